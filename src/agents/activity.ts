import { exp } from "../core/portable-math.ts";
import type { Nanos } from "../core/units.ts";
import { NS_PER_MINUTE, NS_PER_SECOND } from "../core/units.ts";
import { CounterStream } from "./counter-stream.ts";
import { PATH_SECONDS_MAX } from "./fundamental.ts";
import type { HeadlineOptions } from "./headlines.ts";
import { Headlines } from "./headlines.ts";
import type { FundamentalPath } from "./port.ts";

export interface ActivityOptions {
  /** The daily pattern repeats after this time. */
  readonly day: Nanos;
  /** Extra activity at both ends of the day, as a multiple of the base level. */
  readonly rush: number;
  /** Extra variance of the value at the start of the day, as a multiple of what activity alone gives. */
  readonly overnightNews: number;
  /** Standard deviations of the fast and the slow random part of the logarithm of activity. */
  readonly bursts: number;
  readonly waves: number;
  /** How the rush and the overnight news fade: exponentially, or along a bell curve. */
  readonly fade?: keyof typeof FADES | undefined;
  readonly headlines?: HeadlineOptions | undefined;
}

/** Activity is constant for this long. */
const STEP_NS = 10 * NS_PER_SECOND;
const BURST_KEPT = exp(-STEP_NS / (20 * NS_PER_SECOND));
const WAVE_KEPT = exp(-STEP_NS / (30 * NS_PER_MINUTE));
/** What is left of the rush after a share of the day. */
const FADES = {
  sharp: (share: number): number => exp(-share / (1 / 6)),
  round: (share: number): number => exp(-9 * share * share),
};
const PATH_NS_MAX = (PATH_SECONDS_MAX - 1) * NS_PER_SECOND;

/**
 * A value whose news comes unevenly: the given path, read by a clock that runs fast while the market is busy (Clark 1973).
 * Trading keeps pace with activity and variance with its square, so volatility is proportional to volume. Both clocks
 * are expected to gain one day a day, headlines apart, and depend on seed, name and time alone.
 */
export class ActivePath implements FundamentalPath {
  readonly meanTicks: number;
  readonly kappaPerNs: number;
  readonly #path: FundamentalPath;
  readonly #options: ActivityOptions;
  readonly #noise: CounterStream;
  readonly #headlines: Headlines | undefined;
  /** What the two clocks show at the start of each step, as far as anybody has asked. */
  readonly #businessNs = [0];
  readonly #newsNs = [0];
  /** By step of the day: how much each clock is expected to gain. */
  readonly #businessGainsNs: readonly number[];
  readonly #newsGainsNs: readonly number[];
  #burst: number;
  #wave: number;

  constructor(path: FundamentalPath, options: ActivityOptions & { readonly seed: number; readonly name: string }) {
    this.meanTicks = path.meanTicks;
    this.kappaPerNs = path.kappaPerNs;
    this.#path = path;
    this.#options = options;
    this.#noise = CounterStream.named(options.seed, options.name, "activity");
    this.#headlines = options.headlines && new Headlines({ ...options, ...options.headlines });
    this.#burst = this.#noise.normal(0, 2);
    this.#wave = this.#noise.normal(0, 3);
    const steps = Math.ceil(options.day / STEP_NS);
    const fading = Array.from({ length: steps }, (_, step) => FADES[options.fade ?? "sharp"](step / steps));
    const levels = fading.map((early, step) => 1 + options.rush * (early + fading[steps - 1 - step]));
    this.#businessGainsNs = gainsOf(levels);
    this.#newsGainsNs = gainsOf(
      levels.map((level, step) => level * level * (1 + options.overnightNews * fading[step])),
    );
  }

  valueAt(timeNs: Nanos): number {
    const value = this.#path.valueAt(Math.min(PATH_NS_MAX, this.#read(this.#newsNs, timeNs)));
    return this.#headlines === undefined ? value : value * this.#headlines.factorAt(withinPath(timeNs));
  }

  timeAfter(fromNs: Nanos, businessNs: Nanos): Nanos {
    const clock = this.#businessNs;
    const goalNs = Math.min(PATH_NS_MAX, Math.max(0, this.#read(clock, fromNs) + businessNs));
    let step = Math.floor(withinPath(fromNs) / STEP_NS);
    while (clock[step] > goalNs) step--;
    while (clock[step + 1] <= goalNs) this.#extendPast(++step);
    return (step + (goalNs - clock[step]) / (clock[step + 1] - clock[step])) * STEP_NS;
  }

  #read(clock: readonly number[], timeNs: Nanos): Nanos {
    const steps = withinPath(timeNs) / STEP_NS;
    const step = Math.floor(steps);
    this.#extendPast(step);
    return clock[step] + (steps - step) * (clock[step + 1] - clock[step]);
  }

  #extendPast(last: number): void {
    const { bursts, waves } = this.#options;
    const headlines = this.#headlines;
    const variance = bursts * bursts + waves * waves;
    for (let step = this.#newsNs.length - 1; step <= last; step++) {
      this.#burst = faded(this.#burst, BURST_KEPT, this.#noise.normal(step, 0));
      this.#wave = faded(this.#wave, WAVE_KEPT, this.#noise.normal(step, 1));
      const log = bursts * this.#burst + waves * this.#wave;
      const ofDay = step % this.#newsGainsNs.length;
      const surgeNs = headlines ? headlines.surgeAt((step + 1) * STEP_NS) - headlines.surgeAt(step * STEP_NS) : 0;
      this.#businessNs.push(this.#businessNs[step] + this.#businessGainsNs[ofDay] * exp(log - variance / 2) + surgeNs);
      this.#newsNs.push(this.#newsNs[step] + this.#newsGainsNs[ofDay] * exp(2 * (log - variance)));
    }
  }
}

function withinPath(timeNs: Nanos): Nanos {
  return Math.min(PATH_NS_MAX, Math.max(0, timeNs));
}

/** The levels, scaled to a mean of one step. */
function gainsOf(levels: readonly number[]): number[] {
  const mean = levels.reduce((sum, level) => sum + level, 0) / levels.length;
  return levels.map((level) => (STEP_NS * level) / mean);
}

/** The next value of an autoregressive process of variance 1. */
function faded(value: number, kept: number, shock: number): number {
  return kept * value + Math.sqrt(1 - kept * kept) * shock;
}
