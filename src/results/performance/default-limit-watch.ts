import { LOSS_LIMITS, type LossKind } from "../../desk/model/limits.ts";

/** A desk rounds its limits down to whole units of money, so it may reach them a little sooner. */
const ROUNDING = 1e-5;
const OF_DAY_START = 1 - LOSS_LIMITS.dailyLoss.defaultPercent / 100 + ROUNDING;
const OF_PEAK = 1 - LOSS_LIMITS.drawdown.defaultPercent / 100 + ROUNDING;

/** When a run first lost as much as each default loss limit of a desk allows. A limit that it never reached is left out. */
export type LimitTimes = Partial<Record<LossKind, number>>;

/** Holds a run's equity against the default loss limits of a desk, without enforcing them. */
export class DefaultLimitWatch {
  readonly reachedMs: LimitTimes = {};
  #peak = NaN;

  constructor(startingCash: number) {
    this.#peak = startingCash;
  }

  add(timeMs: number, equity: number, dayStart: number): void {
    if (equity > this.#peak) this.#peak = equity;
    if (equity <= OF_PEAK * this.#peak) this.reachedMs.drawdown ??= timeMs;
    if (equity <= OF_DAY_START * dayStart) this.reachedMs.dailyLoss ??= timeMs;
  }
}
