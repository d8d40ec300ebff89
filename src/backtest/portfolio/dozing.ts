import { assert } from "../../core/assert.ts";
import { STALE_MS } from "../engine/ticker.ts";
import type { Holding } from "./holding.ts";
import type { VenueAccounts } from "./venue-accounts.ts";

// A market without orders dozes: the account values it and the agent gets its bars, but its ticker and books are not
// visited. They are told of the rows when it wakes. In a wide portfolio each visit is a cache miss.

/** Whether nothing but orders would make a market's rows count for more than their prices. */
export function isFitToDoze({ sleeve, hasMembership, hasCarry, isPaired }: Holding): boolean {
  const { desk, rate } = sleeve;
  const isValuedPlainly = rate === undefined && desk.account.terms.initial === undefined;
  return !hasMembership && !hasCarry && !isPaired && isValuedPlainly && !desk.isWatched;
}

/** Its last bar has gone to the host. */
export function dozeIfIdle(holding: Holding): void {
  const { ticker, sleeve } = holding;
  if (holding.wakeUp === undefined || !ticker.sleepsAtAnyPrice || holding.cursor.openMs === Infinity) return;
  const { host } = sleeve;
  const { listener } = host.port;
  const isAlone = host.port.lanes.length === 1;
  if (!host.needsOnlyBars || (isAlone && listener?.isSteady !== true)) return;
  const { account, stake } = holding;
  stake.lots = account.lots;
  stake.dustLots = account.dustLots;
  stake.earnedUnits = account.earnedUnits;
  stake.tickLotUnits = account.terms.tickLotUnits;
  stake.marginRate = account.terms.maintenance.rate;
  stake.marginUnits = account.terms.maintenance.lotUnits;
  holding.isDozing = true;
  holding.dozer = isAlone ? listener : undefined;
  holding.closedMs = ticker.closedMs;
  holding.lane.catchUp = holding.wakeUp;
}

/** Whether a dozing market can doze on through the row that opens, and still find it when it wakes. */
export function dozesThroughRow({ cursor, closeMs, closedMs, actionMs }: Holding): boolean {
  const { openMs } = cursor;
  return !cursor.isAtEndOfTile && cursor.closeMs === closeMs && actionMs > openMs && openMs - closedMs <= STALE_MS;
}

export function closeDozedRow(holding: Holding, account: VenueAccounts): void {
  account.mark(holding, holding.cursor.close);
  holding.closedMs = holding.closeMs;
  holding.dozedRows++;
  holding.isBarDue = true;
}

/** Hands a dozing market's agent the bar that has just closed. */
export function deliverToDozer(holding: Holding): void {
  const { dozer, cursor } = holding;
  const bar = cursor.closedBar(1);
  holding.isBarDue = false;
  if (dozer === undefined) {
    holding.sleeve.host.onBar(bar, holding.lane);
    return;
  }
  assert(dozer.onDozedBar !== undefined, "a steady listener takes quiet bars");
  const hasOnlyRead = dozer.onDozedBar(bar, holding);
  if (hasOnlyRead) return;
  wakeUp(holding);
  holding.sleeve.host.afterQuietBars(bar);
}

/** Leaves a market as it would be if it had not dozed. Its agent may be in the middle of a handler. */
export function wakeUp(holding: Holding): void {
  if (!holding.isDozing) return;
  const { cursor, ticker, loop, dozedRows, isBarDue } = holding;
  const { host } = holding.sleeve;
  const hasPassedHost = holding.dozer === undefined;
  holding.dozer?.catchUp?.();
  holding.isDozing = false;
  holding.dozer = undefined;
  holding.dozedRows = 0;
  holding.isBarDue = false;
  holding.lane.catchUp = undefined;

  cursor.rewind(dozedRows);
  for (let left = dozedRows; left > 0; left--) {
    assert(ticker.canSleep(cursor), "a market dozes only through rows that it would sleep through");
    const isDelivered = left > 1 || !isBarDue;
    if (isDelivered) loop.skip(cursor);
    else loop.pass(cursor);
    if (isDelivered && !hasPassedHost) host.countBars(1, cursor.closeMs, holding.lane.volume + (cursor.volume || 0));
    ticker.markedMs = cursor.closeMs;
    ticker.onClose(holding.ticksOf(cursor.close));
    cursor.next();
  }
  ticker.isInRow = holding.closeMs < Infinity;
}
