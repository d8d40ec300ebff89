import type { Desk } from "../../desk-host/desk.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { marketOf } from "../../world/markets.ts";
import type { World } from "../../world/world.ts";

/**
 * Differences between a desk that has canceled all orders and its market.
 * @param submitted how often each of its orders reached the venue
 */
export function worldFaults(world: World, desk: Desk, submitted: ReadonlyMap<number, number>): readonly string[] {
  const faults: string[] = [];
  const { portfolio } = desk.path;
  for (const [orderId, times] of submitted) if (times > 1) faults.push(`order ${orderId} came ${times} times`);
  for (const [venue, { account }] of world.sessions.entries()) {
    const resting = world.venues[venue].venue.books
      .flatMap((book) => book.orders())
      .filter(({ owner }) => owner === account);
    if (resting.length > 0)
      faults.push(`${resting.length} orders rest at venue ${venue}, of which the desk does not know`);
    for (const [asset, { code }] of portfolio.listing.assets.assets.entries()) {
      const [ours, theirs] = [portfolio.balances[venue].of(asset), BigInt(world.ledger.balance(account, asset))];
      if (ours !== theirs) faults.push(`${ours} units of ${code}, and the ledger has ${theirs}`);
    }
  }
  for (const { number, venue, listed } of portfolio.listing.markets) {
    const held = BigInt(portfolio.positions[number].lots) * BigInt(listed.lotUnits);
    const theirs = BigInt(world.ledger.balance(world.sessions[venue].account, listed.baseAsset));
    if (held !== theirs)
      faults.push(`a position of ${held} in ${listed.instrument.symbol}, and the ledger has ${theirs}`);
  }
  if (portfolio.quarantine.count > 0) faults.push(`${portfolio.quarantine.count} fills fit no order`);
  if (desk.record.halts > 0) faults.push(`halted by ${[...desk.record.mismatches.keys()].join(", ")}`);
  return faults;
}

/** Differences between the status of a desk that has canceled all orders and its market. */
export function statusFaults(world: World, { positions, orders, halts, quarantined }: DeskStatus): readonly string[] {
  const faults: string[] = [];
  for (const { venue, symbol, lots } of positions) {
    const { baseAsset, lotUnits } = world.listing(marketOf(world.markets, { symbol, venue })).listed;
    const account = world.sessions.find((session) => session.venue === venue)?.account ?? -1;
    const theirs = world.ledger.balance(account, baseAsset) / lotUnits;
    if (lots !== theirs) faults.push(`a position of ${lots} lots in ${symbol}, and the ledger has ${theirs}`);
  }
  if (orders.working > 0 || orders.unknown.length > 0) faults.push(`${orders.working} orders work on`);
  if (halts > 0) faults.push(`halted ${halts} times`);
  if (quarantined > 0) faults.push(`${quarantined} fills fit no order`);
  return faults;
}
