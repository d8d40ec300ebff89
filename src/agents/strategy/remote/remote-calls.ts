import { parseDuration } from "../../../core/duration.ts";
import { INT32_MAX, type Nanos } from "../../../core/units.ts";
import type { AgentSignal } from "../../agent-desk.ts";
import type { Bar } from "../../bar.ts";
import { marketNamed } from "../../guard/market-of.ts";
import { mismatch } from "../../guard/shape.ts";
import type { Market } from "../../market.ts";
import type { Model } from "../../models/with-models.ts";
import type { NewOrder, RunningAgent } from "../../port.ts";
import { marketSavedAs } from "../plain-numbers.ts";
import { marketRow } from "./remote-protocol.ts";
import { bookRow } from "./remote-books.ts";

/** Keeps a page well below the size of a question. */
const PAGE_BARS = 4_000;

export type Calls = Readonly<Record<string, (agent: RunningAgent, ...given: never[]) => unknown>>;

/** The calls of a strategy in another process. It names markets by symbol, and the guard checks all arguments. */
export function remoteCalls(markets: readonly Market[], places: ReadonlyMap<Market, number>): Calls {
  /** By symbol and interval: the bars that the other side has. A series makes new objects after an adjustment. */
  const sent = new Map<string, { readonly last: Bar | undefined; readonly count: number }>();
  return {
    submit: (agent, symbol, order) => agent.submit(marketNamed("submit", symbol, markets), withSignal(order, markets)),
    buy: (agent, symbol, order) => agent.buy(marketNamed("buy", symbol, markets), order),
    sell: (agent, symbol, order) => agent.sell(marketNamed("sell", symbol, markets), order),
    cancel: (agent, symbol, id) => agent.cancel(marketNamed("cancel", symbol, markets), id),
    cancelAll: (agent, symbol) => agent.cancelAll(marketNamed("cancelAll", symbol, markets)),
    replace: (agent, symbol, id, terms) => agent.replace(marketNamed("replace", symbol, markets), id, terms),
    close: (agent, symbol, options) => agent.close(marketNamed("close", symbol, markets), options),
    setExits: (agent, symbol, exits) => agent.setExits(marketNamed("setExits", symbol, markets), exits),
    hedge: (agent, symbol, options) => agent.hedge(marketNamed("hedge", symbol, markets), options),
    target: (agent, weights, options) => agent.target(weights, options),
    ask: (agent, name, facts, { latency, ...options }: { latency?: unknown }) =>
      agent.ask(
        name,
        facts,
        latency === undefined ? options : { ...options, latencyNs: nanosOf("ask: latency", latency) },
      ),
    book: (agent, symbol) => bookRow(agent.book(symbol)),
    holding: (agent, symbol) => holdingRow(agent, symbol),
    trades: (agent, symbol, { count }: { count?: number }) =>
      agent
        .trades(symbol, count)
        .map(({ side, entryMs, exitMs, net, exitReason, tag = null, funding, dividends }) => [
          side,
          entryMs,
          exitMs,
          net,
          exitReason,
          tag,
          funding,
          dividends,
        ]),
    late: (agent) => agent.late,
    symbols: (agent) => agent.symbols,
    seed: (agent, purpose) => agent.random(purpose).integer(0, INT32_MAX - 1),
    orders: (agent) =>
      agent.orders
        .filter(({ market }) => places.has(market))
        .map((order) => Object.assign({}, order, { market: places.get(order.market) })),
    history: (agent, symbol: string, { count, ...options }: { count?: number; interval?: string }) => {
      const [key, bars] = [`${symbol} ${options.interval}`, agent.history(symbol, count, options)];
      const known = sent.get(key) ?? { last: undefined, count: 0 };
      const shared = bars.findLastIndex((bar) => bar === known.last) + 1;
      const from = shared <= known.count ? shared : 0;
      const page = bars.slice(from, from + PAGE_BARS);
      // It keeps as many as its longest call has asked for.
      const keep = from === 0 ? 0 : Math.max(from, known.count - page.length);
      sent.set(key, { last: bars[from + page.length - 1], count: keep + page.length });
      const rows = page.map((bar) => barRow(bar, places));
      return { keep, rows, count: bars.length, isWhole: from + page.length === bars.length };
    },
  };
}

/** A desk goes by the prices of a signal only if it has the order's own market, which it tells by the object. */
function withSignal(order: NewOrder, markets: readonly Market[]): NewOrder {
  const named = order.signal as (AgentSignal & Pick<Market, "symbol" | "venue">) | undefined;
  if (named === undefined) return order;
  const market = marketSavedAs(named, markets);
  return market === undefined ? order : { ...order, signal: { ...named, market } };
}

/** In rows and outputs, NaN and the infinities travel as text. */
export function modelCalls(models: Readonly<Record<string, Model>>): Calls {
  return {
    forecast: (_, name: string, symbol?: string) => finite(models[name].forecast(symbol)),
    predict: (_, name: string, row: readonly unknown[]) =>
      Array.from(models[name].predict(row.map(Number)), (output) => finite(output) ?? String(output)),
    model: (_, name: string, member: Exclude<keyof Model, "forecast" | "predict">) => {
      const value = models[name][member];
      return typeof value === "number" ? finite(value) : value;
    },
  };
}

/** A market that is only watched has no place, and is spelt out. */
export function barRow(bar: Bar, places: ReadonlyMap<Market, number>): unknown[] {
  const { market, openMs, closeMs, open, high, low, close, volume, adjustment = null } = bar;
  const row = [places.get(market) ?? marketRow(market), openMs, closeMs, open, high, low, close, volume, adjustment];
  if (bar.fundingRate !== undefined) row.push(bar.fundingRate);
  // Only a bar with a rate has it.
  if (bar.fundingPaid !== undefined) row.push(bar.fundingPaid);
  return row;
}

/** The row of a flat holding ends early, since each bar carries one. */
export function holdingRow(agent: RunningAgent, market: Market | string): (number | string | null)[] {
  const holding = agent.holding(market);
  const { qty, entryPrice, value, stopPrice, profitPrice } = holding;
  const row = [qty, entryPrice, value, stopPrice, profitPrice].map(finite);
  if (qty === 0) return row;
  const { stopQty, entryMs, barsHeld, entries, bestPrice, tag = null, gain } = holding;
  return [...row, stopQty, finite(entryMs), barsHeld, entries, finite(bestPrice), tag, finite(gain)];
}

export function finite(value: number | undefined): number | null {
  return value !== undefined && Number.isFinite(value) ? value : null;
}

export function nanosOf(place: string, text: unknown): Nanos {
  const ns = typeof text === "string" ? parseDuration(text) : undefined;
  if (ns === undefined) throw new TypeError(place + mismatch('a duration in whole nanoseconds, such as "1.5s"', text));
  return ns;
}
