import { paced } from "../session/paced.tsx";
import { durationText, labelText, marketText, priceText } from "../format.ts";
import { OrdersPanel } from "./orders.tsx";
import { AlertsPanel } from "./alerts.tsx";
import { SwarmMapPanel } from "./swarm-map.tsx";
import { AgentsPanel } from "./agents.tsx";
import { PriceChart } from "./price-chart.tsx";
import { StrategyCandles } from "./strategy-chart.tsx";
import { chartChoice, MARKET_CHART } from "./chart-choice.ts";
import { MarketPanel } from "./market.tsx";
import { PositionsPanel } from "./positions.tsx";
import { BookPanel } from "./book.tsx";
import { type Tile, Tiles } from "./tiles.tsx";
import { useFlight } from "../session/flight.ts";
import { Empty, Panel, Tabs } from "../parts/panel.tsx";
import { DecisionList } from "../decisions/decision-list.tsx";
import { useEntries } from "../decisions/entries.ts";
import { intervalText } from "../../src/core/bar-interval.ts";
import type { IntentRow } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";
import { PeersPanel } from "../views/swarm.tsx";

const Chart = paced(PriceChart, 250);
const PANELS = {
  price: paced(PricePanel, 500),
  book: paced(BookPanel, 500),
  orders: paced(OrdersPanel, 500),
  positions: paced(PositionsPanel, 500),
  decisions: paced(LatestDecisions, 333),
  alerts: paced(AlertsPanel, 500),
  market: paced(MarketPanel, 500),
  swarm: paced(PeersPanel, 500),
  map: paced(SwarmMapPanel, 500),
  agents: paced(AgentsPanel, 1_000),
};
type Layout = Tile<keyof typeof PANELS>[];

const tile = (share: number, ...content: Layout): Layout[number] => [share, content];
const PRICE_AND_BOOK = tile(22, [80, "price"], [22, "book"]);
const AGENTS_AND_ORDERS = tile(17, [54, "agents"], [48, "orders"]);
const WITH_DESK: Layout = [
  tile(102, PRICE_AND_BOOK, AGENTS_AND_ORDERS),
  tile(36, [1, "positions"], [15, "decisions"], [6, "alerts"]),
];
const WITH_DESK_AND_MAP: Layout = [
  tile(102, tile(17, [80, "price"], [22, "book"]), tile(22, [52, "agents"], tile(50, [20, "map"], [9, "orders"]))),
  tile(36, [1, "positions"], [15, "decisions"], [8, "alerts"]),
];
const CHART_AND_ORDERS = tile(102, [37, "price"], tile(17, [48, "agents"], [54, "orders"]));
const WITHOUT_BOOK: Layout = [CHART_AND_ORDERS, tile(36, [1, "positions"], [15, "decisions"], [8, "alerts"])];
const ON_BARS: Layout = [CHART_AND_ORDERS, tile(36, [1, "positions"], [12, "decisions"])];
const SWARM_ON_BARS: Layout = [tile(1, [33, "price"], AGENTS_AND_ORDERS)];
const withoutDesk = (top: Layout, middle: "orders" | "market" | "swarm"): Layout => [
  tile(1, tile(22, ...top), tile(17, [65, "agents"], [45, middle], [28, "alerts"])),
];
const PRICE: Layout = [
  [110, "price"],
  [28, "book"],
];
const PRICE_AND_MAP: Layout = [
  [65, "price"],
  [22, "book"],
  [51, "map"],
];

export function FlightDeck(): ReactNode {
  const flight = useFlight();
  const { run, desk, now, history, status, live } = flight;
  if (now.markets.length === 0)
    return (
      <Empty title={status.phase === "loading" ? "Loading the run" : "Nothing to show"}>
        The overview needs the run’s journal.
      </Empty>
    );
  const hasMap = (live.now.network?.conversations.length ?? 0) > 0;
  const middle = history.fills.length > 0 ? "orders" : now.swarm ? "swarm" : "market";
  // A desk asks the exchange only for the best prices, unless a strategy decides on the book.
  const hasBook = run.mode === "SIM" || chartChoice(flight).agent?.charts?.hasOnBook !== false;
  const withDesk = hasMap ? WITH_DESK_AND_MAP : hasBook ? WITH_DESK : WITHOUT_BOOK;
  const onBook = desk ? withDesk : withoutDesk(hasMap ? PRICE_AND_MAP : PRICE, middle);
  const onBars = desk ? ON_BARS : SWARM_ON_BARS;
  return <Tiles layout={run.isOnBars === true ? onBars : onBook} panels={PANELS} />;
}

function PricePanel(): ReactNode {
  const flight = useFlight();
  const { run, now, history, market, go } = flight;
  const { strategies, name, agent } = chartChoice(flight);
  const interval = agent?.charts
    ? intervalText(agent.charts.intervalMs).replace(/^\d+/, "$& ")
    : durationText(run.barNs);
  const labels = now.markets.map(({ lastTicks, phase }, index) => (
    <>
      {marketText(run, index)} <span className="muted">{priceText(run, index, lastTicks)}</span>{" "}
      {phase !== "continuous" && <span className="tag warning">{labelText(phase)}</span>}
    </>
  ));
  return (
    <Panel
      title="Price"
      note={
        <>
          {interval} bars
          {strategies.size > 0 && (
            <>
              {" of "}
              <select aria-label="Chart" value={name} onChange={({ target }) => go({ chart: target.value })}>
                {[...strategies.keys(), MARKET_CHART].map((each) => (
                  <option key={each}>{each}</option>
                ))}
              </select>
            </>
          )}
        </>
      }
      tabs={<Tabs labels={labels} selected={market} onSelect={(index) => go({ market: String(index) })} />}
    >
      {agent !== undefined ? (
        <StrategyCandles key={`${agent.name} ${market}`} agent={agent} />
      ) : history.bars.some((bar) => bar.market === market) ? (
        <Chart key={market} />
      ) : (
        <Empty title="No prices yet">The chart starts with the first price.</Empty>
      )}
    </Panel>
  );
}

/** Leaves out unfilled quotes, which would crowd out everything else. */
const isNotable = ({ filledLots, verdict }: IntentRow): boolean => filledLots > 0 || verdict !== "allowed";

function LatestDecisions(): ReactNode {
  const all = useEntries(isNotable);
  // A model mostly decides to wait. Only its latest such decision is shown here.
  const idle = all.find(({ intents }) => intents.length === 0);
  const entries = all.filter((entry) => entry.intents.length > 0 || entry === idle);
  return (
    <Panel title="Decisions" note="AI, filled, cut or denied">
      <DecisionList entries={entries} />
    </Panel>
  );
}
