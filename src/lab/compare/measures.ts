import type { InstrumentSummary, Summary } from "../../results/summary/summary.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { Value } from "../../results/performance/statistics/estimate.ts";

/** A run's figures by name. The unit is part of the name, so amounts of different assets are never compared. */
export type Measures = ReadonlyMap<string, Value>;

type Row = readonly [name: string, value: number | string | null];
type MarketLabel = (market: { readonly venue: string; readonly symbol: string }) => string;

/** What it takes to tell markets apart in a measure's name. */
export type MarketNaming = "none" | "symbol" | "venue";

const MARKET_LABELS: Readonly<Record<MarketNaming, MarketLabel>> = {
  none: () => "",
  symbol: ({ symbol }) => ` of ${symbol}`,
  venue: ({ symbol, venue }) => ` of ${symbol} at ${venue}`,
};

/** Names markets as loosely as all scenarios allow, so that a renamed venue still finds its counterpart. */
export function marketNaming(scenarios: readonly Scenario[]): MarketNaming {
  const lists = scenarios.map(({ venues }) =>
    venues.flatMap(({ instruments }) => instruments.map(({ symbol }) => symbol)),
  );
  if (lists.every((symbols) => symbols.length === 1)) return "none";
  return lists.every((symbols) => new Set(symbols).size === symbols.length) ? "symbol" : "venue";
}

export function measuresOf(summary: Summary, naming: MarketNaming): Measures {
  const label = MARKET_LABELS[naming];
  const { instruments, groups, desks, places = [], money } = summary;
  const rows: Row[] = [
    ...instruments.flatMap((market) => marketRows(market, label(market))),
    ...groups.map(({ name, profit, asset }): Row => [`P&L of ${name} (${asset})`, profit]),
    ...desks.map(({ name, profit, asset }): Row => [`P&L of desk ${name} (${asset})`, profit]),
    ...places.map(({ name, profit, asset }): Row => [`P&L in ${name} (${asset})`, profit]),
    ...money
      .filter(({ asset }) => instruments.some(({ quote }) => quote === asset))
      .map(({ asset, fees }): Row => [`fee income (${asset})`, fees]),
    ...systemRows(summary),
  ];
  return new Map(
    rows.map(([name, value]) => [name, value === null || !Number.isFinite(Number(value)) ? null : Number(value)]),
  );
}

function marketRows(market: InstrumentSummary, of: string): Row[] {
  return [
    [`mean spread${of} (${market.quote})`, market.meanSpread],
    [`one-minute volatility${of} (bp)`, market.volatility1mBps],
    [`return autocorrelation${of}`, market.autocorrelation1m],
    [`average price${of} (${market.quote})`, market.trades === 0 ? null : market.averagePrice],
    [`volume${of}`, market.volume],
    [`trade count${of}`, market.trades],
    [`command count${of}`, market.commands],
    [`rejection count${of}`, market.rejected],
    [`halt count${of}`, market.halts],
  ];
}

function* systemRows({ network, ledger, surveillance }: Summary): Generator<Row> {
  if (surveillance !== undefined) yield ["surveillance alert count", surveillance.alerts.length + surveillance.dropped];
  if (network !== undefined)
    yield ["count of dropped packets", Object.values(network.dropped).reduce((sum, count) => sum + count, 0)];
  if (ledger === undefined) return;
  const seconds = (ns: number): Value => (ledger.batchesFinal === 0 ? null : ns / 1e9);
  yield ["median time to finality (s)", seconds(ledger.finality.p50Ns)];
  yield ["longest time to finality (s)", seconds(ledger.finality.maxNs)];
  yield ["count of final blocks undone", ledger.reverted];
  yield ["count of payments spent twice", ledger.spentTwice];
}
