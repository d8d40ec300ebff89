import { MovingMoments } from "../parts/moving-moments.ts";

export type Regime = "trending" | "ranging";

/** Tells trends from ranges by Kaufman's efficiency ratio: the net move over the distance travelled. */
export class RegimeDetector {
  readonly #net = new MovingMoments();
  readonly #travelled = new MovingMoments();

  see(move: number, steps: number): Regime {
    this.#net.add(move, steps);
    this.#travelled.add(Math.abs(move), steps);
    // A random walk's ratio is about 1 / sqrt(steps).
    return Math.abs(this.#net.mean) * Math.sqrt(steps) > this.#travelled.mean ? "trending" : "ranging";
  }
}
