import { median } from "./aggregate.ts";
import { Suspicion } from "./suspicion.ts";

export const MISCONDUCTS = ["liar", "colluder", "copy", "late"] as const;
export type Misconduct = (typeof MISCONDUCTS)[number];

export interface Accusation {
  readonly peer: string;
  readonly misconduct: Misconduct;
}

/** Each round looks at every pair. */
export const SCREENED_PEERS_MAX = 200;

/** The chance of any false accusation, over all peers, all tests and all time. */
const ALPHA = 0.01;
/** How often an honest peer may look suspicious. */
const HONEST_CHANCE = 0.25;
/** How often two liars who toss their own coins err to the same side. */
const SAME_SIDE_CHANCE = 0.5;
/** Two values count as the same within these shares of the tolerance, and of the distance to most other peers. */
const COPY_SHARE = 0.05;
const COPY_REACH_SHARE = 0.15;

/** One suspicion of each kind, or one for each other peer. */
type Suspect = Readonly<Record<Misconduct, readonly Suspicion[]>> & { found: readonly Misconduct[] };

/** Finds a dishonest minority among peers who estimate the same number in rounds. docs/simulation/peers.md defines honesty. */
export class PeerScreen {
  readonly #tolerance: number;
  readonly #suspects: ReadonlyMap<string, Suspect>;
  /** The most that are fewer than a third. */
  readonly #liarsMax: number;
  /** Accused peers whose estimates count in this round all the same. */
  readonly #heard = new Set<string>();

  /** @param tolerance how far honest estimates may always be apart; it widens when most peers scatter more */
  constructor(peers: readonly string[], tolerance: number) {
    this.#tolerance = tolerance;
    this.#liarsMax = Math.floor((peers.length - 1) / 3);
    const alpha = ALPHA / MISCONDUCTS.length / peers.length;
    const tests = (length: number, chanceMax: number): Suspicion[] =>
      Array.from({ length }, () => new Suspicion({ chanceMax, alpha: alpha / length }));
    const suspect = (): Suspect => ({
      found: [],
      liar: tests(1, HONEST_CHANCE),
      late: tests(1, HONEST_CHANCE),
      colluder: tests(peers.length, SAME_SIDE_CHANCE),
      copy: tests(peers.length, HONEST_CHANCE),
    });
    this.#suspects = new Map(peers.map((peer) => [peer, suspect()]));
  }

  /**
   * Whether a peer's estimate of the last round should enter a median. With fewer than a third of liars, that median
   * leaves the honest range only when the median of all does, whoever is accused.
   */
  trusts(peer: string): boolean {
    return this.#suspects.get(peer)?.found.length === 0 || this.#heard.has(peer);
  }

  /** What a peer stands accused of. */
  misconductsOf(peer: string): readonly Misconduct[] {
    return this.#suspects.get(peer)?.found ?? [];
  }

  /** @param estimates those that came in time, in order of arrival. @returns the new accusations */
  observe(estimates: ReadonlyMap<string, number>): Accusation[] {
    const arrivals = new Map(
      [...estimates].filter(([peer, value]) => this.#suspects.has(peer) && !Number.isNaN(value)),
    );
    const sorted = Float64Array.from(arrivals.values()).sort((a, b) => a - b);
    // If most are missing, the fault may be the receiver's own connection.
    if (2 * arrivals.size > this.#suspects.size) this.#test(arrivals, sorted);
    const accusations = [...this.#suspects].flatMap(([peer, suspect]) => {
      const before = suspect.found;
      suspect.found = MISCONDUCTS.filter((misconduct) => suspect[misconduct].some(({ holds }) => holds));
      return suspect.found
        .filter((misconduct) => !before.includes(misconduct))
        .map((misconduct) => ({ peer, misconduct }));
    });
    this.#hear(arrivals, sorted);
    return accusations;
  }

  #test(arrivals: ReadonlyMap<string, number>, sorted: Float64Array): void {
    const [peers, order] = [[...this.#suspects.keys()], [...arrivals.keys()]];
    const ranks = peers.map((peer) => order.indexOf(peer));
    const values = peers.map((peer) => arrivals.get(peer) ?? Number.NaN);
    // The narrowest span that holds a majority is no wider than the honest range, if the honest ones are all in.
    const spans = sorted.subarray(peers.length >> 1).map((high, at) => high - sorted[at]);
    const tolerance = Math.max(this.#tolerance, 2 * Math.min(...spans));
    const sides = values.map((value) => sideOf(value, values, tolerance));
    for (const [own, { late, liar, copy, colluder }] of [...this.#suspects.values()].entries()) {
      late[0].observe(ranks[own] < 0);
      if (ranks[own] < 0) continue;
      liar[0].observe(sides[own] !== 0);
      const reach = sorted.map((value) => Math.abs(value - values[own])).sort((a, b) => a - b)[
        sorted.length - 1 - this.#liarsMax
      ];
      const sameWithin = Math.min(COPY_SHARE * tolerance, COPY_REACH_SHARE * reach);
      for (let other = 0; other < values.length; other++) {
        if (other === own) continue;
        copy[other].observe(Math.abs(values[own] - values[other]) < sameWithin && ranks[other] < ranks[own]);
        colluder[other].observe(sides[own] * sides[other] > 0);
      }
    }
  }

  /** Takes accused peers back, the most moderate first, until the median has enough peers on each side to include an honest one. */
  #hear(arrivals: ReadonlyMap<string, number>, sorted: Float64Array): void {
    this.#heard.clear();
    // An estimate that is in time is no worse for those that were not.
    for (const peer of arrivals.keys())
      if (this.misconductsOf(peer).every((each) => each === "late")) this.#heard.add(peer);
    const middle = median([...sorted]) ?? 0;
    const [low, high] =
      sorted.length > 2 * this.#liarsMax
        ? [sorted[this.#liarsMax], sorted[sorted.length - 1 - this.#liarsMax]]
        : [middle, middle];
    const counted = [...arrivals].flatMap(([peer, value]) => (this.trusts(peer) ? value : []));
    const shunned = [...arrivals].filter(([peer]) => !this.trusts(peer));
    for (const [peer, value] of shunned.sort(([, a], [, b]) => Math.abs(a - middle) - Math.abs(b - middle))) {
      const result = median(counted) ?? Number.NaN;
      if (result >= low && result <= high) return;
      this.#heard.add(peer);
      counted.push(value);
    }
  }
}

/** 1 or -1 for a value too far above or below half of all peers, and so from at least one honest peer; else 0. */
function sideOf(value: number, values: readonly number[], tolerance: number): number {
  let above = 0;
  let below = 0;
  for (const other of values) {
    if (value - other > tolerance) above++;
    else if (other - value > tolerance) below++;
  }
  return 2 * Math.max(above, below) >= values.length ? Math.sign(above - below) : 0;
}
