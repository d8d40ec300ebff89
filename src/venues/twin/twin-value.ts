import { exp } from "../../core/portable-math.ts";
import type { RandomStream } from "../../core/random.ts";
import type { Nanos } from "../../core/units.ts";
import type { TwinModel } from "./model.ts";
import { FEATURE_NAMES, Feature, numbersOf } from "./model.ts";
import type { StressSchedule } from "./stress-schedule.ts";
import { Table } from "./table.ts";

/**
 * Where the mid is heading. No agent can read it, but the flow leans towards it: that is what makers lose to. Its path depends on
 * seed and time alone, so two strategies can be compared on the same day.
 */
export class TwinValue {
  readonly #model: TwinModel;
  readonly #stress: StressSchedule;
  readonly #startTicks: number;
  readonly #random: RandomStream;
  readonly #dayScales: readonly number[];
  readonly #features = new Float64Array(FEATURE_NAMES.length);
  readonly #moves: Table;
  #ticks: number;
  #nextNs: Nanos;
  #scale = 1;
  #dayEndNs = 0;

  constructor(model: TwinModel, stress: StressSchedule, startTicks: number, random: RandomStream) {
    this.#model = model;
    this.#stress = stress;
    this.#ticks = this.#startTicks = startTicks;
    this.#random = random;
    this.#dayScales = numbersOf(model.dayScales);
    this.#moves = new Table(model.tables.move, this.#features, random);
    this.#nextNs = Math.ceil(random.uniform() * model.moveNs);
  }

  /** @returns the share of the time between two moves that is left */
  advance(nowNs: Nanos): number {
    const { moveNs, dayNs } = this.#model;
    for (; nowNs >= this.#nextNs; this.#nextNs += moveNs) {
      for (; this.#nextNs >= this.#dayEndNs; this.#dayEndNs += dayNs)
        this.#scale = this.#dayScales[this.#random.integer(0, this.#dayScales.length - 1)];
      this.#features[Feature.time] = this.#nextNs % dayNs;
      const scale = this.#scale * this.#stress.multipleAt(this.#nextNs, "volatility");
      const ticks = (this.#random.chance(0.5) ? 1 : -1) * scale * this.#moves.amount();
      this.#ticks *= exp(ticks / this.#startTicks);
    }
    return (this.#nextNs - nowNs) / moveNs;
  }

  /** The value without agents' impact. */
  ticksAt(nowNs: Nanos): number {
    return this.#stress.crashedTicks(nowNs, this.#ticks);
  }
}
