import { EarlierButton } from "../time/earlier.tsx";
import { clockText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { paced } from "../session/paced.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { Panel, Tabs } from "../parts/panel.tsx";
import { WorkingOrders } from "./working-orders.tsx";
import type { FillRow, IntentRow } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useState } from "react";

export function OrdersPanel(): ReactNode {
  const { run, desk, history } = useFlight();
  const [tab, setTab] = useState(run.isOnBars === true ? 1 : 0);
  const past: Column<FillRow | IntentRow>[] = [
    [
      "Side",
      22,
      ({ side, market }) => (
        <>
          <span className={`arrow ${side}`}>{labelText(side)}</span> {marketText(run, market)}
        </>
      ),
      "text",
    ],
    ["Agent", 18, ({ agent }) => agent, "text"],
    ["Price", 16, ({ market, priceTicks }) => (priceTicks === null ? "Market" : priceText(run, market, priceTicks))],
    ["Size", 13, ({ market, lots }) => <b>{quantityText(run, market, lots)}</b>],
    ["Time", run.isOnBars === true ? 24 : 16, ({ timeNs }) => clockText(run, timeNs)],
  ];
  const fills = (desk === undefined || tab === 1) && (
    <Table
      rows={history.fills.filter((fill) => fill.desk === null || fill.desk === desk?.name).reverse()}
      columns={past}
      empty={["No fills", "Fills of a desk or of your own agents appear here."]}
    />
  );
  if (desk === undefined)
    return (
      <Panel title="Fills" note={<EarlierButton rows={history.fills} />}>
        {fills}
      </Panel>
    );
  return (
    <Panel
      title="Orders"
      note={tab > 0 && <EarlierButton rows={tab === 1 ? history.fills : history.intents} />}
      tabs={<Tabs labels={[<WorkingCount key="working" />, "Fills", "Denied"]} selected={tab} onSelect={setTab} />}
    >
      {tab === 0 && <WorkingOrders />}
      {fills}
      {tab === 2 && (
        <Table
          rows={history.intents
            .filter((intent) => intent.desk === desk.name && !intent.isShadow && intent.verdict === "denied")
            .reverse()}
          empty={["No recent denials", "Orders that the risk stage refuses appear here."]}
          columns={[
            ...past,
            [
              "Reason",
              26,
              ({ rule, explanation }) => (
                <span className="warning" title={explanation ?? undefined}>
                  {labelText(rule ?? "")}
                </span>
              ),
              "text",
            ],
          ]}
        />
      )}
    </Panel>
  );
}

const WorkingCount = paced(() => `Working ${useFlight().desk?.orders.length}`, 500);
