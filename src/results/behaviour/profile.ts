import type { Nanos } from "../../core/units.ts";

export const STYLES = [
  "liquidity provider",
  "arbitrageur",
  "momentum trader",
  "contrarian",
  "other taker",
  "occasional",
] as const;
export type Style = (typeof STYLES)[number];

/** How an agent or a group has traded (docs/reference/results.md). A measure without data is null. */
export interface Profile {
  readonly fills: number;
  /** Bought plus sold, by quote asset, in ordinary units. */
  readonly turnover: Readonly<Record<string, number>>;
  /** The mean age of the lots that were closed. */
  readonly holdingNs: Nanos | null;
  /** The share of lots that took liquidity. */
  readonly aggressiveness: number;
  /** From -1 to 1: taking against or with other agents' recent orders, and against or with the price's recent move. */
  readonly crowding: number | null;
  readonly chasing: number | null;
}

const NO_SUMS = {
  fills: 0,
  lots: 0,
  takenLots: 0,
  closedLots: 0,
  closedLotNs: 0,
  takes: 0,
  hedges: 0,
  crowding: 0,
  chasing: 0,
};

/** With fewer fills, or fewer takes, a style would be chance. */
const EVIDENCE_MIN = 5;
/** Up to half of an arbitrageur's takes are second legs; a third with three legs. */
const HEDGES_MIN = 0.25;

/** The sums behind a profile. Those of a group are the sums of its agents'. */
export class Tally {
  readonly sums = { ...NO_SUMS };
  readonly #turnover = new Map<string, number>();

  addTurnover(asset: string, amount: number): void {
    this.#turnover.set(asset, (this.#turnover.get(asset) ?? 0) + amount);
  }

  add(other: Tally): void {
    for (const key of Object.keys(NO_SUMS) as (keyof typeof NO_SUMS)[]) this.sums[key] += other.sums[key];
    for (const [asset, amount] of other.#turnover) this.addTurnover(asset, amount);
  }

  get profile(): Profile {
    const { fills, lots, takenLots, closedLots, closedLotNs, takes, crowding, chasing } = this.sums;
    return {
      fills,
      turnover: Object.fromEntries(this.#turnover),
      holdingNs: closedLots === 0 ? null : Math.round(closedLotNs / closedLots),
      aggressiveness: takenLots / lots,
      crowding: takes === 0 ? null : crowding / takes,
      chasing: takes === 0 ? null : chasing / takes,
    };
  }

  get style(): Style {
    const { fills, lots, takenLots, takes, hedges, chasing } = this.sums;
    if (fills >= EVIDENCE_MIN && takenLots < lots / 3) return "liquidity provider";
    if (takes < EVIDENCE_MIN) return "occasional";
    if (hedges >= HEDGES_MIN * takes) return "arbitrageur";
    // At least three takes in four, and two standard errors from a fair coin.
    if (Math.abs(chasing) < Math.max(takes / 2, 2 * Math.sqrt(takes))) return "other taker";
    return chasing > 0 ? "momentum trader" : "contrarian";
  }
}
