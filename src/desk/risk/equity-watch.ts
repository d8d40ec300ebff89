import type { Nanos, Units } from "../../core/units.ts";
import { LOSS_KINDS, type LossKind } from "../model/limits.ts";

/** The equity of a scope, in the reporting asset. */
export interface EquityPoint {
  readonly equity: Units;
  /** Equity when the day began. */
  readonly dayStart: Units;
  /** Highest equity ever. */
  readonly peak: Units;
}

/**
 * Follows the equity of every scope, by its number. The monitor updates it at each valuation. The peak is what a
 * drawdown is measured from, so it must outlive the process.
 */
export class EquityWatch {
  readonly #equity: Float64Array;
  readonly #dayStart: Float64Array;
  readonly #peak: Float64Array;
  /** The part of each loss that belongs to money which has been taken out since. Only limits in per cent leave it out. */
  readonly #takenOut: Readonly<Record<LossKind, Float64Array>>;
  /** How much of its budget the accounts do not cover. Limits in per cent go by the rest. */
  readonly #lacking: Float64Array;
  /** Whether it was restored from an earlier epoch, in which case opening values are not reset. */
  isKept = false;
  /** The kept equity of the accounts counted other assets than the desk lists now. */
  isOfOtherAssets = false;
  /** Time of the last change, in this epoch or an earlier one. */
  valuedNs: Nanos = 0;
  /** Brings a scope's equity up to date between valuations. Set by whoever values the desk. */
  revalue: ((scope: number, nowNs: Nanos) => void) | undefined = undefined;

  constructor(scopes: number) {
    this.#equity = new Float64Array(scopes);
    this.#dayStart = new Float64Array(scopes);
    this.#peak = new Float64Array(scopes);
    this.#lacking = new Float64Array(scopes);
    this.#takenOut = { dailyLoss: new Float64Array(scopes), drawdown: new Float64Array(scopes) };
  }

  /** The equity with which a scope begins, before anything was traded. */
  open(scope: number, equity: Units): void {
    this.#equity[scope] = equity;
    this.#dayStart[scope] = equity;
    this.#peak[scope] = equity;
  }

  update(scope: number, equity: Units): void {
    this.#equity[scope] = equity;
    this.#peak[scope] = Math.max(this.#peak[scope], equity);
    // The money that is left has reached a new peak of its own.
    const { drawdown: takenOut } = this.#takenOut;
    if (takenOut[scope] > this.drawdown(scope)) takenOut[scope] = this.drawdown(scope);
  }

  /** Books an inflow or outflow that is not profit or loss. */
  shift(scope: number, units: Units): void {
    this.#equity[scope] += units;
    this.#dayStart[scope] += units;
    this.#peak[scope] += units;
  }

  /** Counts a cost that the scope's equity leaves out towards its daily loss and drawdown. */
  charge(scope: number, units: Units): void {
    this.#dayStart[scope] += units;
    this.#peak[scope] += units;
  }

  /**
   * Keeps a scope's losses the same in per cent, after its capital has changed by a factor. Money that comes in brings
   * back what has been taken out of them, and no more.
   */
  resize(scope: number, factor: number): void {
    for (const kind of LOSS_KINDS) {
      const takenOut = this.#takenOut[kind][scope];
      const lostUnits = this.shareStart(scope, kind) - this.#equity[scope];
      const next = Math.round(takenOut + lostUnits * (1 - factor));
      this.#takenOut[kind][scope] =
        factor < 1 ? next : Math.min(Math.max(next, Math.min(0, takenOut)), Math.max(0, takenOut));
    }
  }

  startDay(): void {
    this.#dayStart.set(this.#equity);
    this.#takenOut.dailyLoss.fill(0);
  }

  /** Drawdowns are measured from the present equity on. */
  resetPeaks(): void {
    this.#peak.set(this.#equity);
    this.#takenOut.drawdown.fill(0);
  }

  /** Restores the state of an earlier epoch. */
  restore(scope: number, { equity, dayStart, peak }: EquityPoint): void {
    this.isKept = true;
    this.#equity[scope] = equity;
    this.#dayStart[scope] = dayStart;
    this.#peak[scope] = peak;
  }

  setLacking(scope: number, units: Units): void {
    this.#lacking[scope] = units;
  }

  lacking(scope: number): Units {
    return this.#lacking[scope];
  }

  restoreTakenOut(scope: number, kind: LossKind, units: Units): void {
    this.#takenOut[kind][scope] = units;
  }

  takenOut(scope: number, kind: LossKind): Units {
    return this.#takenOut[kind][scope];
  }

  /** The equity from which a limit in per cent measures a loss. */
  shareStart(scope: number, kind: LossKind): Units {
    return (kind === "dailyLoss" ? this.#dayStart : this.#peak)[scope] - this.#takenOut[kind][scope];
  }

  /** The loss as a limit in per cent counts it. */
  shareLoss(scope: number, kind: LossKind): Units {
    return Math.max(0, this.shareStart(scope, kind) - this.#equity[scope]);
  }

  equity(scope: number): Units {
    return this.#equity[scope];
  }

  dayStart(scope: number): Units {
    return this.#dayStart[scope];
  }

  peak(scope: number): Units {
    return this.#peak[scope];
  }

  /** The loss since the day's start; 0 after a gain. */
  dailyLoss(scope: number): Units {
    return Math.max(0, this.#dayStart[scope] - this.#equity[scope]);
  }

  drawdown(scope: number): Units {
    return this.#peak[scope] - this.#equity[scope];
  }

  /** By scope, to be kept. */
  points(): readonly EquityPoint[] {
    return Array.from(this.#equity, (equity, scope) => ({
      equity,
      dayStart: this.#dayStart[scope],
      peak: this.#peak[scope],
    }));
  }
}
