import { UserError } from "../../core/errors.ts";
import { LOSS_LIMITS, type LossKind } from "../../desk/model/limits.ts";
import type { LimitTexts } from "../../loading/inputs/swarm-file.ts";
import type { Calendar } from "../../core/calendar.ts";
import { expectedValue, limitValue } from "../../world/desk/limit-value.ts";
import type { Restraint } from "../orders/bar-desk.ts";

const DECIMALS = 8;
const AT_DRAWDOWN: Restraint = { reason: "drawdown", untilMs: Infinity };

interface LossLimit {
  readonly money: number;
  readonly share: number;
}

/** Holds a swarm's summed equity against its loss limits, at each close. */
export class SummedLosses {
  /** How often a limit was reached. */
  reached = 0;
  readonly #limits: Readonly<Record<LossKind, LossLimit>>;
  readonly #calendar: Calendar;
  #peak: number;
  #dayStart: number;
  #equity: number;
  #atDailyLoss: Restraint = { reason: "dailyLoss", untilMs: -Infinity };
  #wasAtLimit = false;

  /** @throws {UserError} if a limit cannot be read */
  constructor(limits: LimitTexts, cash: number, calendar: Calendar) {
    this.#limits = { dailyLoss: lossLimitOf(limits, "dailyLoss"), drawdown: lossLimitOf(limits, "drawdown") };
    this.#calendar = calendar;
    this.#peak = cash;
    this.#dayStart = cash;
    this.#equity = cash;
  }

  /** @returns what holds all members back from this close on, if anything does */
  onClose(closeMs: number, equity: number): Restraint | undefined {
    // A close at midnight belongs to the day that ends then.
    if (closeMs > this.#atDailyLoss.untilMs) {
      this.#atDailyLoss = { reason: "dailyLoss", untilMs: this.#calendar.dayOf(closeMs - 1).endMs };
      this.#dayStart = this.#equity;
    }
    this.#equity = equity;
    this.#peak = Math.max(this.#peak, equity);

    let restraint: Restraint | undefined;
    if (isReached(this.#limits.drawdown, this.#peak, equity)) restraint = AT_DRAWDOWN;
    else if (isReached(this.#limits.dailyLoss, this.#dayStart, equity)) restraint = this.#atDailyLoss;
    if (restraint !== undefined && !this.#wasAtLimit) this.reached++;
    this.#wasAtLimit = restraint !== undefined;
    return restraint;
  }
}

function isReached({ money, share }: LossLimit, base: number, equity: number): boolean {
  const loss = Math.max(0, base - equity);
  return loss >= money || loss >= share * base;
}

function lossLimitOf(limits: LimitTexts, kind: LossKind): LossLimit {
  const read = (name: string, unit: "money" | "millionths"): number => {
    if (!(name in limits)) return Infinity;
    const value = limitValue(unit, limits[name], DECIMALS);
    if (value === undefined) throw new UserError(`--limit ${name}: ${expectedValue(unit)}, found ${limits[name]}`);
    return unit === "money" ? Number(limits[name]) : value / 1e6;
  };
  return { money: read(LOSS_LIMITS[kind].money, "money"), share: read(LOSS_LIMITS[kind].share, "millionths") };
}
