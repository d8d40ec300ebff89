// A portfolio plays each market's row while the others stand still. Markets crash together, though. So where all lows
// together, or all highs, could take an account below its margin, the markets go through their rows side by side.
import { isReached, onlyReduces, signOf, type TickBar } from "../bars/bar-order.ts";
import { isTraded } from "../engine/bar-loop.ts";
import { wakeUp } from "./dozing.ts";
import type { Holding } from "./holding.ts";
import type { VenueAccounts } from "./venue-accounts.ts";

/** The way from one price of a row to the next is taken in so many steps, in each of which every market moves. */
const STEPS = 200;

/** What a portfolio does while its markets move. */
export interface JointListener {
  /** After orders or a liquidation have acted in a market. */
  afterTrading(holding: Holding): void;
  /** All markets have come to this price of their rows. */
  onTurn(point: "high" | "low" | "close"): void;
}

/** @returns -1 if these rows' lows together could liquidate an account, 1 for their highs, and 0 if neither could */
export function dangerousDirection(due: readonly Holding[], accounts: VenueAccounts): number {
  for (let venueAt = 0; venueAt < accounts.all.length; venueAt++) {
    const { account, liquidatedMs } = accounts.all[venueAt];
    let atLows = account.equity - account.maintenance;
    let atHighs = atLows;
    for (const holding of due) {
      if (holding.venueAt !== venueAt || !isAtStake(holding)) continue;
      atLows += cushionChange(holding, -1);
      atHighs += cushionChange(holding, 1);
    }
    if (liquidatedMs !== undefined || Math.min(atLows, atHighs) > 0) continue;
    const own = due.filter((holding) => holding.venueAt === venueAt && isAtStake(holding));
    if (new Set(own.map((holding) => holding.pair ?? holding)).size > 1) return atLows <= atHighs ? -1 : 1;
  }
  return 0;
}

function isAtStake({ isFlat, state, sleeve }: Holding): boolean {
  return !isFlat || (state === "awake" && sleeve.desk.venue.orders.all.length > 0);
}

/** The change in equity less margin at a row's extreme, if no exit acts and every entry on the way fills. */
function cushionChange(holding: Holding, direction: number): number {
  const { value, markTicks, cursor, maintenanceRate } = holding;
  const toTicks = holding.ticksOf(direction > 0 ? cursor.high : cursor.low);
  const valueThere = markTicks === 0 ? value : (value * toTicks) / markTicks;
  let change = valueThere - value - maintenanceRate * (Math.abs(valueThere) - Math.abs(value));
  if (holding.state !== "awake") return change;

  const tickLotValue = (holding.account.terms.tickLotUnits * holding.rate) / holding.unitsPerMoney;
  for (const order of holding.sleeve.desk.venue.orders.all) {
    const leg = order.legs.find((each) => isReached(each, direction, toTicks));
    if (leg === undefined || order.state === "done" || onlyReduces(order)) continue;
    const gainTicks = signOf(leg.side) * (toTicks - (leg.triggerTicks ?? leg.limitTicks ?? toTicks));
    change += order.leavesLots * tickLotValue * (Math.min(0, gainTicks) - maintenanceRate * Math.abs(toTicks));
  }
  return change;
}

/**
 * Moves the markets to one extreme of their rows together, then to the other, and to the close. `finish` must follow for each.
 * @param first 1 to begin with the highs, -1 for the lows
 */
export function playJointRow(
  due: readonly Holding[],
  first: number,
  { accounts, listener }: { readonly accounts: VenueAccounts; readonly listener: JointListener },
): void {
  const moving = due.filter((each) => (isAtStake(each) || each.isPaired) && isTraded(each.cursor, each.cursor.volume));
  const ways = moving.map((holding) => ({ holding, bar: takePath(holding, accounts) }));
  const turns = first > 0 ? (["high", "low", "close"] as const) : (["low", "high", "close"] as const);
  for (const [at, direction] of [first, -first, first].entries()) {
    // Those that gain move first, so that a step's order liquidates nobody.
    ways.sort((a, b) => direction * (Math.sign(b.holding.account.lots) - Math.sign(a.holding.account.lots)));
    for (let step = 1; step <= STEPS; step++) {
      const targets = ways.map(({ bar }) => {
        const fromTicks = at === 0 ? bar.open : bar[turns[at - 1]];
        return Math.round(fromTicks + (step / STEPS) * (bar[turns[at]] - fromTicks));
      });
      for (const [index, { holding, bar }] of ways.entries()) {
        const { venue } = holding.sleeve.desk;
        if (accounts.all[holding.venueAt].liquidatedMs !== undefined) continue;
        accounts.share(holding);
        let ticks = venue.advance(bar, direction, targets[index]);
        for (; !Number.isNaN(ticks); ticks = venue.advance(bar, direction, targets[index])) {
          holding.markTicks = Math.min(bar.high, Math.max(bar.low, ticks));
          listener.afterTrading(holding);
          accounts.share(holding);
        }
        holding.markTicks = targets[index];
        accounts.value(holding);
      }
    }
    listener.onTurn(turns[at]);
  }
}

function takePath(holding: Holding, accounts: VenueAccounts): TickBar {
  const { loop, cursor, sleeve } = holding;
  if (holding.state !== "awake") {
    wakeUp(holding);
    if (holding.state === "idle") loop.advanceTo(cursor.openMs);
    loop.wakeInRow(cursor);
    holding.state = "awake";
  }
  accounts.share(holding);
  const bar = loop.beginPath(cursor);
  sleeve.desk.venue.takePath(bar);
  return bar;
}
