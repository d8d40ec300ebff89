import { exp, ln } from "../../core/portable-math.ts";
import { RandomStream } from "../../core/random.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_HOUR } from "../../core/units.ts";
import type { Stress, TwinModel } from "./model.ts";

/** How a market behaves, as multiples of its calm self. */
interface Mood {
  /** The rate of events. */
  readonly pace: number;
  readonly depth: number;
  readonly volatility: number;
}

const CALM: Mood = { pace: 1, depth: 1, volatility: 1 };
/** A crash brings its own jumps, so the value's usual moves stay as they are, and it ends exactly as deep as was asked. */
const FALLING: Mood = { pace: 16, depth: 0.15, volatility: 1 };
const SHAKEN: Mood = { pace: 3, depth: 0.5, volatility: 2.5 };
const NERVOUS: Mood = { pace: 1.4, depth: 1, volatility: 1.4 };
const SHAKEN_NS = NS_PER_HOUR / 4;
const NERVOUS_NS = 6 * NS_PER_HOUR;

const CRASH_JUMPS = 60;
/** A jump's standard deviation, in mean jumps. One jump in three is then a rebound. */
const JUMP_DEVIATION = 2.5;

interface Spell extends Mood {
  readonly fromNs: Nanos;
  readonly toNs: Nanos;
}

type Crash = Extract<Stress, { kind: "crash" }> & {
  /** The share of the value that is left after each jump. A twin of version 1 has none, and falls in a straight line. */
  readonly path: readonly number[] | undefined;
};

/** What a scenario's crashes and dry books do to a twin at each moment. */
export class StressSchedule {
  readonly #crashes: Crash[] = [];
  readonly #spells: Spell[] = [];

  constructor(stresses: readonly Stress[], version: TwinModel["version"], seed: number) {
    const random = RandomStream.named(seed, "twin", "crashes");
    for (const stress of stresses) {
      if (stress.kind === "dry") {
        this.#spells.push({ ...CALM, depth: stress.depth, fromNs: stress.at, toNs: stress.at + stress.for });
      } else if (version === 1) {
        this.#crashes.push({ ...stress, path: undefined });
      } else if (stress.percent !== 0) {
        const endNs = stress.at + stress.over;
        this.#crashes.push({ ...stress, path: crashPath(1 - stress.percent / 100, random) });
        this.#spells.push(
          { ...FALLING, fromNs: stress.at, toNs: endNs },
          { ...SHAKEN, fromNs: endNs, toNs: endNs + SHAKEN_NS },
          { ...NERVOUS, fromNs: endNs + SHAKEN_NS, toNs: endNs + NERVOUS_NS },
        );
      }
    }
  }

  /** Where stresses overlap, the worst one counts. */
  multipleAt(nowNs: Nanos, of: keyof Mood): number {
    let multiple = 1;
    for (const spell of this.#spells) {
      if (nowNs < spell.fromNs || nowNs >= spell.toNs) continue;
      multiple = of === "depth" ? Math.min(multiple, spell.depth) : Math.max(multiple, spell[of]);
    }
    return multiple;
  }

  /** Whether a crash is making its jumps. */
  isPanic(nowNs: Nanos): boolean {
    return this.multipleAt(nowNs, "pace") === FALLING.pace;
  }

  /** What the crashes up to now have left of a value. */
  crashedTicks(nowNs: Nanos, calmTicks: number): number {
    let ticks = calmTicks;
    for (const { at, over, percent, path } of this.#crashes) {
      if (nowNs <= at) continue;
      const progress = Math.min(1, (nowNs - at) / over);
      ticks *= path === undefined ? 1 - (percent / 100) * progress : path[Math.ceil(progress * CRASH_JUMPS) - 1];
    }
    return ticks;
  }
}

/** A random walk in logarithms that is tied to its end. It may overshoot on the way. */
function crashPath(shareLeft: number, random: RandomStream): number[] {
  const walk: number[] = [];
  let deviation = 0;
  while (walk.length < CRASH_JUMPS) {
    deviation += random.normal(0, JUMP_DEVIATION / CRASH_JUMPS);
    walk.push(deviation);
  }
  return walk.map((strayed, jump) => {
    const progress = (jump + 1) / CRASH_JUMPS;
    return exp(ln(shareLeft) * (progress + strayed - progress * deviation));
  });
}
