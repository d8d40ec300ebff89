import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";

/** One group takes liquidity right after another far more often than right before it. */
export interface Reaction {
  readonly follower: string;
  readonly leader: string;
  readonly after: number;
  readonly before: number;
  readonly meanDelayNs: Nanos;
  readonly sameSideShare: number;
}

const WINDOW_NS = NS_PER_SECOND;
/** Standard errors. Chance passes this for about one pair in 30,000. */
const SCORE_MIN = 4;
/** The latest groups that a trade is compared with, which bounds its cost. */
const LEADERS_MAX = 32;

/** Counts who trades after whom. Busy times raise the counts of both directions alike, so only their difference tells. */
export class Reactions {
  /** By symbol, oldest first. */
  readonly #recent = new Map<string, { group: string; timeNs: Nanos; sign: number }[]>();
  /** By follower, then by leader. */
  readonly #counts = new Map<string, Map<string, { times: number; delayNs: Nanos; sameSide: number }>>();

  onTake(group: string, { symbol, timeNs, lots }: { symbol: string; timeNs: Nanos; lots: number }): void {
    const recent = entryOf(this.#recent, symbol, () => []);
    while (recent.length > LEADERS_MAX || (recent.length > 0 && timeNs - recent[0].timeNs >= WINDOW_NS)) recent.shift();
    // A burst counts once.
    if (recent.some((take) => take.group === group)) return;
    const leaders = entryOf(this.#counts, group, () => new Map());
    for (const take of recent) {
      if (take.timeNs === timeNs) continue;
      const count = entryOf(leaders, take.group, () => ({ times: 0, delayNs: 0, sameSide: 0 }));
      count.times++;
      count.delayNs += timeNs - take.timeNs;
      count.sameSide += Number(take.sign === Math.sign(lots));
    }
    recent.push({ group, timeNs, sign: Math.sign(lots) });
  }

  of(follower: string): Reaction[] {
    return [...(this.#counts.get(follower) ?? [])].flatMap(([leader, { times: after, delayNs, sameSide }]) => {
      const before = this.#counts.get(leader)?.get(follower)?.times ?? 0;
      if (after - before < SCORE_MIN * Math.sqrt(after + before)) return [];
      return {
        follower,
        leader,
        after,
        before,
        meanDelayNs: Math.round(delayNs / after),
        sameSideShare: sameSide / after,
      };
    });
  }
}

export function entryOf<Value>(map: Map<string, Value>, key: string, create: () => NoInfer<Value>): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}
