import { EarlierButton } from "../time/earlier.tsx";
import { clockText, durationText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { useFlight } from "../session/flight.ts";
import { type LiveColumn, liveTable } from "../parts/live-table.tsx";
import { Panel, Tabs } from "../parts/panel.tsx";
import { PENS } from "../parts/surface.ts";
import type { FillRow, IntentRow, OrderView } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useState } from "react";
import { atFill } from "../session/address.ts";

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

const SIDES = { buy: "Buy", sell: "Sell" };

const ORDER_COLUMNS: LiveColumn<OrderView | FillRow | IntentRow>[] = [
  [
    "Side",
    30,
    (row, { run }) => [
      [`${SIDES[row.side]}${"isStop" in row ? " stop" : ""} ${marketText(run, row.market)}`, PENS[row.side]],
    ],
    "text",
  ],
  ["Agent", 20, ({ agent }) => [[agentText(agent), PENS.text]], "text"],
  [
    "Price",
    19,
    ({ market, priceTicks }, { run }) => [
      [priceTicks === null ? "Market" : priceText(run, market, priceTicks), PENS.figures],
    ],
  ],
];

const HISTORY_COLUMNS: LiveColumn<FillRow | IntentRow>[] = [
  ...ORDER_COLUMNS,
  ["Size", 15, ({ market, lots }, { run }) => [[quantityText(run, market, lots), PENS.figures]]],
  ["Time", 34, ({ timeNs }, { run }) => [[clockText(run, timeNs), PENS.figures]]],
];

const WorkingOrders = liveTable<OrderView>({
  rowsOf: ({ desk }) =>
    desk?.orders.toSorted((a, b) => a.market - b.market || (b.priceTicks ?? 0) - (a.priceTicks ?? 0)) ?? [],
  empty: ["No working orders", "An order stays here until it is filled or canceled."],
  minor: ["Agent", "Filled"],
  columns: [
    ...ORDER_COLUMNS,
    ["Open", 15, ({ market, openLots }, { run }) => [[quantityText(run, market, openLots), PENS.figures]]],
    ["Filled", 15, ({ market, filledLots }, { run }) => [[quantityText(run, market, filledLots), PENS.figures]]],
    [
      "Age",
      15,
      ({ sentNs, isAtDesk }, { now }) => [
        [isAtDesk ? "at desk" : durationText(sentNs === null ? null : now.timeNs - sentNs), PENS.figures],
      ],
    ],
  ],
});

const Fills = liveTable<FillRow>({
  rowsOf: ({ history, desk }) =>
    history.fills.filter((fill) => fill.desk === null || fill.desk === desk?.name).reverse(),
  empty: ["No fills", "Fills of a desk or of your own agents appear here."],
  columns: HISTORY_COLUMNS,
  minor: ["Agent"],
  onRow: (fill, { go }) => go(atFill(fill)),
});

const Denials = liveTable<IntentRow>({
  rowsOf: ({ history, desk }) =>
    history.intents
      .filter((intent) => intent.verdict === "denied" && intent.desk === desk?.name && !intent.isShadow)
      .reverse(),
  empty: ["No recent denials", "Orders that the risk stage refuses appear here."],
  minor: ["Agent", "Price", "Size"],
  columns: [
    ...HISTORY_COLUMNS,
    ["Reason", 28, ({ rule, explanation }) => [[labelText(rule ?? ""), PENS.warning, explanation ?? ""]], "text"],
  ],
});
