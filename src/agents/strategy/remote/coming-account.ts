import { gainAt } from "../../../desk/model/exits.ts";
import type { Bar } from "../../bar.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { PlainHolding } from "../plain-holding.ts";
import { TradeLog } from "../trade-log.ts";

type Moving = Pick<PlainHolding, "value" | "entryMs" | "barsHeld" | "bestPrice" | "gain">;

/** What a bar without an event changes of an account with a position. */
export function accountRow(equity: number, { value, entryMs, barsHeld, bestPrice, gain }: Moving): number[] {
  return [equity, value, entryMs ?? NaN, barsHeld, bestPrice ?? NaN, gain];
}

/** What `HostedAgent` will say at each of these bars, if only the price changes. Empty while flat, when nothing does. */
export function comingAccount(agent: HostedAgent, { qty, entryPrice }: PlainHolding, bars: readonly Bar[]): number[][] {
  if (qty === 0) return [];
  const [{ market }] = bars;
  const { port } = agent.host;
  const cash = port.cash();
  const rate = port.rate(market);
  const feeRate = port.feeRate(market);
  const { multiplier = 1 } = market.instrument;
  const open = agent.strategy?.trades.openIn(market);
  const trade = open && { ...open };
  const trades = new TradeLog();
  trades.setOpen(market, trade);
  return bars.map((bar) => {
    trades.onBar(bar);
    const value = qty * bar.close * rate * multiplier;
    return accountRow(cash + value, {
      value,
      entryMs: trade?.entryMs,
      barsHeld: trade?.barsHeld ?? 0,
      bestPrice: trade?.bestPrice,
      gain: gainAt(qty > 0 ? 1 : -1, { entry: entryPrice, exit: bar.close }, feeRate),
    });
  });
}
