import { SequentialTest } from "./sequential-test.ts";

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
/** Two values count as the same within this share of the tolerance. */
const COPY_SHARE = 0.05;

interface Suspect {
  readonly found: Set<Misconduct>;
  readonly liar: SequentialTest;
  readonly late: SequentialTest;
  /** By the other peer. */
  readonly colluder: readonly SequentialTest[];
  readonly copy: readonly SequentialTest[];
}

/** Finds a dishonest minority among peers who estimate the same number in rounds. docs/strategies/swarm.md defines honesty. */
export class PeerScreen {
  readonly #peers: readonly string[];
  readonly #tolerance: number;
  readonly #suspects: ReadonlyMap<string, Suspect>;

  /** @param tolerance how far honest estimates are apart at most, in three rounds of four */
  constructor(peers: readonly string[], tolerance: number) {
    this.#peers = peers;
    this.#tolerance = tolerance;
    const alpha = ALPHA / MISCONDUCTS.length / peers.length;
    const pairTests = (chanceMax: number): SequentialTest[] =>
      peers.map(() => new SequentialTest({ chanceMax, alpha: alpha / peers.length }));
    const suspect = (): Suspect => ({
      found: new Set(),
      liar: new SequentialTest({ chanceMax: HONEST_CHANCE, alpha }),
      late: new SequentialTest({ chanceMax: HONEST_CHANCE, alpha }),
      colluder: pairTests(SAME_SIDE_CHANCE),
      copy: pairTests(HONEST_CHANCE),
    });
    this.#suspects = new Map(peers.map((peer) => [peer, suspect()]));
  }

  trusts(peer: string): boolean {
    return this.#suspects.get(peer)?.found.size === 0;
  }

  /** @param estimates those that came in time, in order of arrival. @returns the new accusations */
  observe(estimates: ReadonlyMap<string, number>): Accusation[] {
    const arrivals = [...estimates.keys()];
    const ranks = this.#peers.map((peer) => arrivals.indexOf(peer));
    const values = this.#peers.map((peer) => estimates.get(peer) ?? Number.NaN);
    const sides = values.map((value) => this.#sideOf(value, values));
    // If most are missing, the fault may be the receiver's own connection.
    const isConnected = 2 * estimates.size > values.length;
    const accusations: Accusation[] = [];
    for (const [own, [peer, suspect]] of [...this.#suspects].entries()) {
      const accuse = (misconduct: Misconduct): void => {
        if (!suspect.found.has(misconduct)) accusations.push({ peer, misconduct });
        suspect.found.add(misconduct);
      };
      if (suspect.late.observe(isConnected && ranks[own] < 0)) accuse("late");
      if (suspect.liar.observe(sides[own] !== 0)) accuse("liar");
      for (let other = 0; other < values.length; other++) {
        if (other === own) continue;
        const isSame = Math.abs(values[own] - values[other]) <= COPY_SHARE * this.#tolerance;
        if (suspect.copy[other].observe(isSame && ranks[other] < ranks[own])) accuse("copy");
        if (suspect.colluder[other].observe(sides[own] * sides[other] > 0)) accuse("colluder");
      }
    }
    return accusations;
  }

  /** 1 or -1 for a value too far above or below half of all peers, and so from at least one honest peer; else 0. */
  #sideOf(value: number, values: readonly number[]): number {
    let above = 0;
    let below = 0;
    for (const other of values) {
      if (value - other > this.#tolerance) above++;
      else if (other - value > this.#tolerance) below++;
    }
    return 2 * Math.max(above, below) >= values.length ? Math.sign(above - below) : 0;
  }
}
