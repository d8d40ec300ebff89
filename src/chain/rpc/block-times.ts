import type { Endpoints, Header } from "./endpoints.ts";

const TIMES_KEPT_MAX = 10_000;
/** The gaps between so many blocks show the chain's pace, even if some slots were missed. */
const PACE_BLOCKS = 4n;

/** Finds blocks by their time, with few calls. Times are in seconds. */
export class BlockTimes {
  readonly #endpoints: Endpoints;
  readonly #seconds = new Map<bigint, number>();

  constructor(endpoints: Endpoints) {
    this.#endpoints = endpoints;
  }

  async of(number: bigint): Promise<number> {
    const seconds = this.#seconds.get(number) ?? Number((await this.#endpoints.header(number)).timestamp);
    this.learn(number, seconds);
    return seconds;
  }

  learn(number: bigint, seconds: number): void {
    if (this.#seconds.size >= TIMES_KEPT_MAX) this.#seconds.clear();
    this.#seconds.set(number, seconds);
  }

  /** The earliest time that the next block can have, if the chain keeps its pace. */
  async ofNext(head: Header): Promise<number> {
    this.learn(head.number, Number(head.timestamp));
    let gapSeconds = Infinity;
    for (let number = head.number; number > head.number - PACE_BLOCKS && number > 0n; number--)
      gapSeconds = Math.min(gapSeconds, (await this.of(number)) - (await this.of(number - 1n)));
    return Number(head.timestamp) + (gapSeconds === Infinity ? 0 : gapSeconds);
  }

  /** The first block of this time or later; the one after `newest` if there is none. */
  async firstFrom(seconds: number, newest: bigint): Promise<bigint> {
    let earlier = -1n;
    let later = newest + 1n;
    // A bisection that starts near the newest block, where most questions are.
    for (let stride = 1n; later - earlier > 1n; stride *= 4n) {
      const middle = (earlier + later) / 2n;
      const tried = later - stride > middle ? later - stride : middle;
      if ((await this.of(tried)) >= seconds) later = tried;
      else earlier = tried;
    }
    return later;
  }
}
