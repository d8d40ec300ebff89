// The members of a swarm have one impact in each market. Once all have played a row, their fills in it get their final prices.
import { stepsPerUnit } from "../../core/decimal.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import type { OwnImpact } from "../bars/own-impact.ts";
import { type Flow, impactOf } from "../layers/impact-laws.ts";
import { DEFAULT_MODEL, planOf } from "../layers/market-layers.ts";
import { ReactiveBarLoop } from "../layers/reactive-bar-loop.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import { takeJointly } from "./joint-order.ts";
import { MemberImpact, type Taking } from "./member-impact.ts";
import type { MemberRun } from "./member-run.ts";

export class SwarmImpact {
  readonly #markets: readonly MarketImpact[];

  /** @param runs started, and before their first row */
  constructor(runs: readonly MemberRun[]) {
    const traders = runs.flatMap((run) => run.started.sleeves.map((sleeve) => ({ run, sleeve })));
    // A symbol bears the name of its venue, if the data has several.
    const bySymbol = Map.groupBy(traders, ({ sleeve }) => sleeve.terms.bars.symbol);
    this.#markets = Array.from(bySymbol.values(), (own) => new MarketImpact(own));
    for (const run of runs) run.pausesTwice = true;
  }

  /** Settles the rows that all members have played, and shows the moved candles to those that wait at this close. */
  settle(closeMs: number): void {
    const repriced = new Set<MemberImpact>();
    for (const market of this.#markets) market.settle(repriced);
    for (const [{ account }, own] of Map.groupBy(repriced, ({ run }) => run))
      account.markAnew(own.map(({ sleeve }) => sleeve));
    for (const { members } of this.#markets)
      for (const { run, sleeve } of members)
        if (run.pausedMs === closeMs && sleeve.loop instanceof ReactiveBarLoop) sleeve.loop.showRow();
  }

  /** A member's impact, less what the same fills would have paid with only its own orders in the market. */
  causedByOthers(run: MemberRun): number {
    const own = this.#markets.flatMap(({ members }) => members.filter((member) => member.run === run));
    return own.reduce((sum, { causedByOthers }) => sum + causedByOthers, 0);
  }
}

class MarketImpact {
  readonly members: readonly MemberImpact[];
  readonly #settled: OwnImpact;
  /** The time of the last settled fill, and the members' settled positions together. */
  #nowNs: Nanos = 0;
  #lots: Lots = 0;

  constructor(traders: readonly { readonly run: MemberRun; readonly sleeve: Sleeve }[]) {
    const { settings, options } = traders[0].run.stage;
    const plan = planOf(settings.marketModel ?? DEFAULT_MODEL, options);
    const flow: Flow = {
      bars: traders[0].sleeve.terms.bars,
      lotsPerUnit: Math.max(...traders.map(({ sleeve }) => stepsPerUnit(sleeve.desk.market.instrument.lot))),
      originMs: Math.min(...traders.map(({ run }) => run.stage.originMs)),
      nowNs: () => this.#nowNs,
      positionLots: () => this.#lots,
    };
    this.#settled = impactOf(plan, flow);
    this.members = traders.map(({ run, sleeve }) => new MemberImpact(run, sleeve, plan, flow));
  }

  /** @param repriced receives the members whose cash has changed */
  settle(repriced: Set<MemberImpact>): void {
    const { members } = this;
    // A member may be ahead, in a row that the others have yet to play.
    let rows = Infinity;
    for (const { run, sleeve } of members) if (run.pausedMs < Infinity) rows = Math.min(rows, sleeve.desk.ticker.rows);

    const orders = jointOrdersOf(members.map((member) => takeDue(member, 2 * rows)));
    for (const takings of orders) this.#take(takings, repriced);
    const isLevel = ({ takings, sleeve }: MemberImpact): boolean =>
      takings.length === 0 && sleeve.desk.ticker.rows <= rows && sleeve.loop.openTicks === undefined;
    const passive = members.filter((member) => member.settledLots !== member.heldLots && isLevel(member));
    if (orders.length + passive.length === 0) return;
    for (const member of passive) this.#hold(member, member.heldLots);
    this.#settled.update();
    for (const member of members) if (member.takings.length === 0) member.follow(this.#settled, this.#lots);
  }

  #take(takings: readonly Taking[], repriced: Set<MemberImpact>): void {
    this.#nowNs = Math.max(this.#nowNs, ...takings.map(({ nowNs }) => nowNs));
    // Resting orders may have changed a position since its last fill as a taker.
    for (const { member, heldLots } of takings) this.#hold(member, heldLots);
    const moves = takeJointly(this.#settled, takings);
    for (const [at, taking] of takings.entries()) {
      const { member, heldLots, lots } = taking;
      this.#hold(member, heldLots + lots);
      if (member.finalise(taking, moves[at])) repriced.add(member);
    }
  }

  #hold(member: MemberImpact, lots: Lots): void {
    this.#lots += lots - member.settledLots;
    member.settledLots = lots;
  }
}

function takeDue({ takings }: MemberImpact, lastStep: number): Taking[] {
  return takings.splice(0, takings.findLastIndex(({ step }) => step <= lastStep) + 1);
}

/**
 * The fills that count as one order, oldest first. A row has three moments: its opening, its inside and its close. In each,
 * the members' first fills go together, then their second ones, as a single strategy's orders follow each other.
 * Inside a candle, stops of opposite sides fire at different times, so they do not cancel out.
 */
function jointOrdersOf(byMember: readonly (readonly Taking[])[]): Taking[][] {
  const placed = byMember.flatMap((takings) => {
    let moment = -1;
    let turn = 0;
    return takings.map((taking) => {
      const before = moment;
      // The way through a candle may come back to its opening price.
      moment = Math.max(before, 2 * taking.step + (taking.isInside ? 1 : 0));
      turn = moment === before ? turn + 1 : 0;
      return { taking, moment, turn, side: taking.isInside ? Math.sign(taking.lots) : 0 };
    });
  });
  placed.sort((a, b) => a.moment - b.moment || a.turn - b.turn || a.side - b.side);
  const groups = Map.groupBy(placed, ({ moment, turn, side }) => `${moment} ${turn} ${side}`);
  return Array.from(groups.values(), (group) => group.map(({ taking }) => taking));
}
