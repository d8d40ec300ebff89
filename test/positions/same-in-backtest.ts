import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { barsOf } from "../../src/testing/scripted-backtest.ts";
import type { Holding, StrategyView } from "./judge/evidence.ts";
import { demand, isSamePrice } from "./judge/evidence.ts";
import type { Call, Venue } from "./judge/steps.ts";
import { CASH, FEE_RATE, FIRST_PRICES, LOT, NOTIONAL_MIN, rounded, SYMBOLS } from "./judge/steps.ts";
import type { Played } from "./player.ts";
import { puppet } from "./puppet.ts";

/** A backtest pays no fee in the coin and no spread, which shifts its sizes a little, and with them its averages. */
const QTY_SLACK = 0.004;
const PRICE_SLACK = 0.19;

/** Makes the desk's calls in a backtest whose bars give the same fills. @throws {Violation} if `holding` or `orders` differ */
export function demandSameInBacktest(played: readonly Played[], venue: Venue, barMs: number): void {
  if (played.length === 0) return;
  const views = new Map<number, StrategyView>();
  const strategy = puppet({
    callsAt(view) {
      views.set(view.closeMs, view);
      const index = played.findIndex(({ atMs, step }) => atMs === view.closeMs && "calls" in step);
      const step = played[index]?.step;
      return index >= 0 && "calls" in step
        ? step.calls.map((call) => (venue === "spot" ? netOfFee(call) : call))
        : undefined;
    },
  });
  const firstMs = played[0].atMs - 2 * barMs;
  const [bars, ...others] = SYMBOLS.map((symbol) =>
    Object.assign(barsOf(candlesOf(played, symbol, { firstMs, barMs }), barMs, firstMs), { symbol }),
  );
  const terms = { cash: CASH, fee: FEE_RATE, tick: "0.01", lot: String(LOT), volumeShare: 0, intervalMs: barMs };
  const minimum = venue === "spot" && { minNotional: String(NOTIONAL_MIN) };
  runBacktest({ agent: onBarsOf(strategy, {}), bars, others, ...terms, ...minimum });

  for (const [index, { step, view }] of played.entries()) {
    const past = views.get(view.closeMs) as StrategyView;
    for (const symbol of Object.keys(view.holdings)) {
      const desk = view.holdings[symbol];
      const backtest = past.holdings[symbol];
      // That shift may lift the desk's dust above the minimum, and from there the fills differ.
      const isSellableRest = backtest.qty <= QTY_SLACK && backtest.qty * view.closes[symbol] >= NOTIONAL_MIN;
      if (venue === "spot" && desk.qty === 0 && isSellableRest) return;
      const slack = PRICE_SLACK + (venue === "spot" ? shiftOfAverage(played.slice(0, index + 1), symbol) : 0);
      demand(areAlike(desk, backtest, slack), "backtest and desk have the same plan", { after: step, desk, backtest });
    }
    demand(tagsOf(view) === tagsOf(past), "backtest and desk have the same orders", {
      after: step,
      desk: view.orders,
      backtest: past.orders,
    });
  }
}

/** A move is a gap, as it was on the desk. A bar in which a limit fills opens at that limit. */
function candlesOf(
  played: readonly Played[],
  symbol: string,
  { firstMs, barMs }: { firstMs: number; barMs: number },
): number[][] {
  const rows: number[][] = [];
  let close = FIRST_PRICES[symbol];
  for (let openMs = firstMs; openMs <= played[played.length - 1].view.closeMs; openMs += barMs) {
    let open = close;
    for (const { step, atMs, limitPrice } of played) {
      if (atMs !== openMs || !("move" in step) || step.move !== symbol) continue;
      close = step.to;
      open = rounded(limitPrice ?? close, 2);
    }
    rows.push([open, Math.max(open, close), Math.min(open, close), close]);
  }
  return rows;
}

/** A purchase of what the desk was left with after its fee in the coin. */
function netOfFee(call: Call): Call {
  if (call[0] !== "buy" && call[0] !== "submit") return call;
  const [method, symbol, order] = call;
  if (order.side === "sell" || order.qty === undefined) return call;
  return [method, symbol, { ...order, qty: order.qty * (1 - FEE_RATE) }];
}

/** How far the coins that the desk has paid as fees can have moved the average price of its present position. */
function shiftOfAverage(played: readonly Played[], symbol: string): number {
  const lastFlat = played.findLastIndex(({ view }) => view.holdings[symbol].qty === 0);
  const views = played.slice(lastFlat + 1).map(({ view }) => view);
  if (views.length === 0) return 0;
  const sizes = views.map(({ holdings }) => holdings[symbol].qty);
  // A suspended market has no close.
  const prices = views.flatMap(({ closes }) => (symbol in closes ? closes[symbol] : []));
  const feeShare = (FEE_RATE * Math.max(...sizes)) / Math.min(...sizes);
  return feeShare * (Math.max(...prices) - Math.min(...prices));
}

function areAlike(a: Holding, b: Holding, slack: number): boolean {
  const haveSizes = (["qty", "stopQty"] as const).every(
    (field) => Math.abs((a[field] ?? 0) - (b[field] ?? 0)) <= QTY_SLACK,
  );
  return (
    haveSizes &&
    (["entryPrice", "stopPrice", "profitPrice"] as const).every((field) => isSamePrice(a[field], b[field], slack))
  );
}

function tagsOf({ orders }: StrategyView): string {
  return orders.map(({ tag }) => tag).join();
}
