import { EarlierButton } from "../time/earlier.tsx";
import { clockText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { paced } from "../session/paced.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { Panel, Tabs } from "../parts/panel.tsx";
import { WorkingOrders } from "./working-orders.ts";
import type { FillRow, IntentRow, RunInfo } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useState } from "react";

const Fills = paced(FillTable, 50);
const Denials = paced(DenialTable, 50);

export function OrdersPanel(): ReactNode {
  const { run, desk, history } = useFlight();
  const [tab, setTab] = useState(run.isOnBars === true ? 1 : 0);
  if (desk === undefined)
    return (
      <Panel title="Fills" note={<EarlierButton rows={history.fills} />}>
        <Fills />
      </Panel>
    );
  return (
    <Panel
      title="Orders"
      note={tab > 0 && <EarlierButton rows={tab === 1 ? history.fills : history.intents} />}
      tabs={<Tabs labels={[`Working ${desk.orders.length}`, "Fills", "Denied"]} selected={tab} onSelect={setTab} />}
    >
      {tab === 0 && <WorkingOrders />}
      {tab === 1 && <Fills />}
      {tab === 2 && <Denials />}
    </Panel>
  );
}

function FillTable(): ReactNode {
  const { run, desk, history } = useFlight();
  return (
    <Table
      rows={history.fills.filter((fill) => fill.desk === null || fill.desk === desk?.name).reverse()}
      keyOf={({ id }) => id}
      columns={commonColumns(run)}
      empty={["No fills", "Fills of a desk or of your own agents appear here."]}
    />
  );
}

function DenialTable(): ReactNode {
  const { run, desk, history } = useFlight();
  return (
    <Table
      rows={history.intents
        .filter((intent) => intent.desk === desk?.name && !intent.isShadow && intent.verdict === "denied")
        .reverse()}
      keyOf={({ id }) => id}
      empty={["No recent denials", "Orders that the risk stage refuses appear here."]}
      columns={[
        ...commonColumns(run),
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
  );
}

function commonColumns(run: RunInfo): Column<FillRow | IntentRow>[] {
  return [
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
}
