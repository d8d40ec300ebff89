import type { Amount } from "../amount.ts";
import { sumOf, times } from "../amount.ts";
import { remember } from "../history.ts";
import type { Contract, Sides } from "./contract.ts";
import type { UsdmBroker } from "./usdm-broker.ts";

const PERIOD_MS = 300_000;
/** Binance's top traders are this share of the accounts, by margin balance. */
const TOP_SHARE = 0.2;

interface Trader {
  readonly lots: number;
  readonly balance: Amount;
}

/** Notes who is long and who is short, if five minutes have ended in the last second. */
export function notePositioning(broker: UsdmBroker, contract: Contract): void {
  const { now } = broker.clock;
  if (now % PERIOD_MS >= 1_000) return;
  const { market, index, mark } = contract;
  const time = now - (now % PERIOD_MS);
  const traders = tradersOf(broker, contract)
    .filter(({ lots }) => lots !== 0)
    .sort((one, other) => Number(other.balance - one.balance));
  const top = traders.slice(0, Math.ceil(TOP_SHARE * traders.length));
  remember(contract.positioning, {
    id: time,
    time,
    index,
    mark,
    price: market.price(market.lastTicks),
    openLots: openLotsOf(broker, contract),
    accounts: sidesOf(traders, () => 1),
    topAccounts: sidesOf(top, () => 1),
    topLots: sidesOf(top, Math.abs),
  });
}

export function openLotsOf({ actor }: UsdmBroker, { market }: Contract): number {
  let lots = 0;
  for (let owner = 0; owner < actor.venue.ledger.accountCount; owner++)
    lots += Math.max(0, market.book.position(owner));
  return lots;
}

/** Clients, and the population's agents. An agent's balance is its cash and the value of its position. */
function tradersOf({ accounts, actor }: UsdmBroker, { market, mark }: Contract): Trader[] {
  const { ledger } = actor.venue;
  const { quoteAsset, tickLotUnits } = market.listed;
  const traders = accounts.map((account) => ({
    lots: account.in(market).positions.reduce((net, { lots }) => net + lots, 0),
    balance: account.wallet + sumOf(account.positions, ({ unrealizedPnl }) => unrealizedPnl),
  }));
  const clients = new Set(accounts.flatMap(({ positions }) => positions.map(({ owner }) => owner)));
  for (let owner = 0; owner < ledger.accountCount; owner++) {
    if (clients.has(owner)) continue;
    const lots = market.book.position(owner);
    const cash = (BigInt(ledger.balance(owner, quoteAsset)) * market.notional(1, 1)) / BigInt(tickLotUnits);
    traders.push({ lots, balance: cash + times(market.qty(lots), mark) });
  }
  return traders;
}

function sidesOf(traders: readonly Trader[], weightOf: (lots: number) => number): Sides {
  const sides = { long: 0, short: 0 };
  for (const { lots } of traders) sides[lots > 0 ? "long" : "short"] += weightOf(lots);
  return sides;
}
