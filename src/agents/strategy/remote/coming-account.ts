import { gainAt } from "../../../desk/model/exits.ts";
import type { Bar } from "../../bar.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { PlainHolding } from "../plain-holding.ts";
import { TradeLog } from "../trade-log.ts";

/** What a strategy can read of its account, with the holding in its only market. */
export interface AccountView {
  readonly equity: number;
  readonly cash: number;
  readonly holding: PlainHolding;
}

/** What `HostedAgent` will say at each of these bars, if only the price changes. */
export function comingAccounts(agent: HostedAgent, present: AccountView, bars: readonly Bar[]): AccountView[] {
  const { cash, holding } = present;
  const { qty, entryPrice } = holding;
  if (qty === 0) return bars.map(() => present);
  const [{ market }] = bars;
  const { port } = agent.host;
  const rate = port.rate(market);
  const feeRate = port.feeRate(market);
  const { multiplier = 1 } = market.instrument;
  const open = agent.strategy?.trades.openIn(market);
  const trade = open && { ...open };
  const trades = new TradeLog(() => []);
  trades.setOpen(market, trade);
  return bars.map((bar) => {
    trades.onBar(bar);
    const value = qty * bar.close * rate * multiplier;
    const coming = {
      ...holding,
      value,
      entryMs: trade?.entryMs,
      barsHeld: trade?.barsHeld ?? 0,
      bestPrice: trade?.bestPrice,
      gain: gainAt(qty > 0 ? 1 : -1, { entry: entryPrice, exit: bar.close }, feeRate),
    };
    return { equity: cash + value, cash, holding: coming };
  });
}

export function isSameAccount(one: AccountView, other: AccountView): boolean {
  return Object.is(one.equity, other.equity) && one.cash === other.cash && isSameHolding(one.holding, other.holding);
}

function isSameHolding(one: PlainHolding, other: PlainHolding): boolean {
  return (
    one.qty === other.qty &&
    one.entryPrice === other.entryPrice &&
    one.stopPrice === other.stopPrice &&
    one.profitPrice === other.profitPrice &&
    one.stopQty === other.stopQty &&
    one.entries === other.entries &&
    one.entryMs === other.entryMs &&
    one.barsHeld === other.barsHeld &&
    Object.is(one.bestPrice, other.bestPrice) &&
    Object.is(one.value, other.value) &&
    Object.is(one.gain, other.gain)
  );
}
