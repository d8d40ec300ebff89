// Nobody can know whether the lows of longs came together with the highs of shorts, or with those of rows that close at other
// times. So the margin is also judged with all positions at their worst prices at once. That changes no fill and no sum.
import type { Ticks } from "../../core/units.ts";
import { isReached } from "../bars/bar-order.ts";
import type { Incidents } from "../results/incidents.ts";
import type { Holding } from "./holding.ts";
import type { MarginBreach } from "./margin-breach.ts";
import type { VenueAccount } from "./venue-accounts.ts";

/** Equity and maintenance margin in the account's currency, or a change in them. */
interface Standing {
  equity: number;
  maintenance: number;
}

/** The rows that are open just after one opening. It can be judged once the last of them has been played. */
interface Overlap {
  readonly openMs: number;
  /** How many margin calls the run had had before. */
  readonly marginCalls: number;
  /** By venue. */
  readonly standings: readonly Standing[];
}

/** A market's way through its row, or that of a pair's legs at one venue. */
interface Way {
  readonly legs: readonly Holding[];
  readonly start: Standing;
  worst: Standing;
}

/** Finds the rows in which a venue's account would be liquidated if its positions had their worst prices together. */
export class WorstPrices {
  readonly #venues: readonly VenueAccount[];
  readonly #incidents: Incidents;
  /** By venue. */
  readonly #breaches: (MarginBreach | undefined)[];
  /** The oldest first. */
  readonly #overlaps: Overlap[] = [];
  /** Of the rows that are being played, if orders may change their positions. */
  readonly #ways = new Map<Holding, Way>();
  #openedMs = NaN;
  #marginCalls = 0;

  constructor(venues: readonly VenueAccount[], incidents: Incidents) {
    this.#venues = venues;
    this.#incidents = incidents;
    this.#breaches = venues.map(() => undefined);
    for (const holding of venues.flatMap(({ holdings }) => holdings))
      holding.sleeve.desk.venue.onPrice = (ticks) =>
        this.#reach(holding, (leg) => (leg === holding ? ticks : leg.markTicks));
  }

  /** The earliest first. Rows that the run's end has left open count at their openings. */
  finish(): MarginBreach[] {
    this.judgeBefore(Infinity);
    return this.#breaches.flatMap((breach) => breach ?? []).sort((a, b) => a.openMs - b.openMs);
  }

  /** These rows are about to be played. @param openedMs the portfolio's last opening */
  beforeRows(due: readonly Holding[], openedMs: number): void {
    if (openedMs !== this.#openedMs) {
      const standings = this.#venues.map(({ account: { equity, maintenance } }) => ({ equity, maintenance }));
      this.#overlaps.push({ openMs: openedMs, marginCalls: this.#marginCalls, standings });
      this.#openedMs = openedMs;
    }
    for (const each of due) {
      const mayTrade = each.state === "awake" && each.sleeve.desk.venue.orders.all.length > 0;
      if (mayTrade || each.isPaired || each.markTicks === 0) this.#begin(each);
      else if (!each.isFlat) this.#addSteady(each);
    }
  }

  /** A market has come to this price of its row, together with the other leg of its pair. */
  onTurn(lead: Holding, point: "high" | "low" | "close"): void {
    for (const leg of legsOf(lead)) this.#reach(leg, (each) => each.ticksOf(each.cursor[point]));
  }

  /** The rows have been played, and their cursors have not moved on. */
  afterRows(): void {
    if (this.#ways.size === 0) return;
    for (const [holding, { legs, start, worst }] of this.#ways)
      if (holding === legs[0]) this.#add(holding, worst.equity - start.equity, worst.maintenance - start.maintenance);
    this.#ways.clear();
  }

  /** The venues have had their chance to liquidate. @param openMs the opening of the oldest row that is still open */
  judgeBefore(openMs: number): void {
    const overlaps = this.#overlaps;
    this.#marginCalls = this.#incidents.countOf("marginCall");
    let judged = 0;
    for (; judged < overlaps.length && overlaps[judged].openMs < openMs; judged++)
      if (overlaps[judged].marginCalls === this.#marginCalls) this.#judge(overlaps[judged]);
    overlaps.splice(0, judged);
  }

  #judge({ openMs, standings }: Overlap): void {
    for (let at = 0; at < standings.length; at++) {
      const { venue, holdings, liquidatedMs } = this.#venues[at];
      if (cushionOf(standings[at]) > 0 || holdings.length < 2 || liquidatedMs !== undefined) continue;
      const first = this.#breaches[at] ?? { venue, openMs, ...standings[at], candles: 0 };
      this.#breaches[at] = { ...first, candles: first.candles + 1 };
    }
  }

  /** A position that stays as it is. In a wide portfolio, a visit to its account would cost a cache miss at each row. */
  #addSteady(holding: Holding): void {
    const { value, markTicks, cursor, maintenanceRate } = holding;
    const isLong = value * markTicks > 0;
    const worstValue = (value * holding.ticksOf(isLong ? cursor.low : cursor.high)) / markTicks;
    this.#add(holding, worstValue - value, maintenanceRate * (Math.abs(worstValue) - Math.abs(value)));
  }

  #begin(holding: Holding): void {
    const together = legsOf(holding);
    const legs = together.filter(({ venueAt }) => venueAt === holding.venueAt);
    const start = standingAt(legs, ({ markTicks }) => markTicks);
    const way = this.#ways.get(legs[0]) ?? { legs, start, worst: start };
    for (const leg of legs) this.#ways.set(leg, way);
    // An extreme with no order on the way may have come first, whichever way the venue takes.
    for (const direction of [-1, 1]) {
      const extremeOf = (leg: Holding): Ticks => leg.ticksOf(direction > 0 ? leg.cursor.high : leg.cursor.low);
      if (!together.some((leg) => meetsOrder(leg, direction, extremeOf(leg)))) this.#reach(holding, extremeOf);
    }
  }

  #reach(holding: Holding, ticksOf: (leg: Holding) => Ticks): void {
    const way = this.#ways.get(holding);
    if (way === undefined) return;
    const standing = standingAt(way.legs, ticksOf);
    if (cushionOf(standing) < cushionOf(way.worst)) way.worst = standing;
  }

  /** Counts a row's worst change in each overlap that it is part of. */
  #add({ cursor, venueAt }: Holding, equity: number, maintenance: number): void {
    const overlaps = this.#overlaps;
    for (let at = overlaps.length - 1; at >= 0 && overlaps[at].openMs >= cursor.openMs; at--) {
      const standing = overlaps[at].standings[venueAt];
      standing.equity += equity;
      standing.maintenance += maintenance;
    }
  }
}

/** The market with the other leg of its pair, if their rows close together. */
function legsOf(holding: Holding): readonly Holding[] {
  const { pair } = holding;
  return pair !== undefined && pair.lead.closeMs === pair.hedge.closeMs ? [pair.lead, pair.hedge] : [holding];
}

/** Only the difference between two of these means anything, since each market's books count the starting cash. */
function standingAt(legs: readonly Holding[], ticksOf: (leg: Holding) => Ticks): Standing {
  const standing = { equity: 0, maintenance: 0 };
  for (const leg of legs) {
    const { account, rate, unitsPerMoney } = leg;
    const ticks = ticksOf(leg);
    standing.equity += ((account.cashUnits + account.valueAt(ticks)) * rate) / unitsPerMoney;
    standing.maintenance += (account.maintenanceAt(ticks) * rate) / unitsPerMoney;
  }
  return standing;
}

function cushionOf({ equity, maintenance }: Standing): number {
  return equity - maintenance;
}

function meetsOrder({ sleeve }: Holding, direction: number, toTicks: Ticks): boolean {
  return sleeve.desk.venue.orders.all.some(
    ({ state, legs }) => state !== "done" && legs.some((leg) => isReached(leg, direction, toTicks)),
  );
}
