import { UserError } from "../../core/errors.ts";
import type { Problem } from "../../core/errors.ts";
import type { Lots, Nanos, Units } from "../../core/units.ts";
import type { ScopeKind } from "./scope-kind.ts";
import { SCOPE_KINDS } from "./scope-kind.ts";

/**
 * A scope's limits, by their configuration names; an omitted limit does not apply. Money is in the smallest unit of the
 * asset in which the desk reports, shares and distances are in millionths, and times in nanoseconds.
 */
export interface Limits {
  readonly orderLotsMax?: Lots;
  readonly orderNotionalMax?: Units;
  readonly positionLotsMax?: Lots;
  readonly grossExposureMax?: Units;
  readonly netExposureMax?: Units;
  readonly concentrationMax?: number;
  readonly positionsMax?: number;
  readonly dailyLossMax?: Units;
  readonly drawdownMax?: Units;
  readonly tradeRiskMax?: Units;
  readonly stopRequired?: 0 | 1;
  readonly collarMax?: number;
  readonly slippageMax?: number;
  readonly referenceAgeMax?: Nanos;
  readonly moveMax?: number;
  readonly volatilityMax?: number;
  readonly ordersPerSecondMax?: number;
  readonly isRestricted?: 0 | 1;
  readonly windowOpens?: Nanos;
  readonly windowCloses?: Nanos;
  readonly mayHold?: 0 | 1;
  readonly closeAhead?: Nanos;
  readonly dailyLossShareMax?: number;
  readonly drawdownShareMax?: number;
}

export type LimitName = keyof Limits;

/** Limits by name, as a person writes them. */
export type LimitTexts = Readonly<Record<string, string | number | boolean>>;

export interface LimitEntry {
  readonly name: LimitName;
  readonly unit: "lots" | "money" | "millionths" | "count" | "ns" | "time of day" | "yes or no";
  readonly meaning: string;
}

const table = {
  orderLotsMax: ["lots", "Largest order."],
  orderNotionalMax: ["money", "Largest value of an order."],
  positionLotsMax: ["lots", "Largest position in each market of the scope, working orders included, long or short."],
  grossExposureMax: ["money", "Largest sum of the values of all positions, long and short, working orders included."],
  netExposureMax: ["money", "Largest value of long less short positions, in either direction, in the worst case."],
  concentrationMax: ["millionths", "Largest position in one market, as a share of the desk's equity."],
  positionsMax: ["count", "Most markets with a position or a working order."],
  dailyLossMax: ["money", "Loss since the day's start from which on positions may only be reduced."],
  drawdownMax: ["money", "Fall from the highest equity ever from which on positions may only be reduced."],
  tradeRiskMax: ["money", "Most that may be lost between an order's price and its stop."],
  stopRequired: ["yes or no", "Whether an intent must have a stop."],
  collarMax: ["millionths", "How far an order's price may be from the reference price on the paying side."],
  slippageMax: ["millionths", "How much a taking order may pay beyond the mid, by the book as it is."],
  referenceAgeMax: ["ns", "How old the reference price may be."],
  moveMax: ["millionths", "How far the mid may have moved since the decision was made."],
  volatilityMax: ["millionths", "Highest volatility, as one standard deviation of a minute's returns."],
  ordersPerSecondMax: ["count", "Orders a second in the long run, and most at once."],
  isRestricted: ["yes or no", "Whether positions may only be reduced because the instrument is on a list."],
  windowOpens: ["time of day", "Time of day from which positions may be opened; midnight by default."],
  windowCloses: [
    "time of day",
    "Time from which they may only be reduced; they are closed before it. Midnight by default.",
  ],
  mayHold: ["yes or no", "Whether positions may be held beyond the window's end; the narrowest scope decides."],
  closeAhead: ["ns", "How long before the window closes positions are closed; a minute by default."],
  dailyLossShareMax: ["millionths", "Like dailyLossMax, as a share of the day's opening equity."],
  drawdownShareMax: ["millionths", "Like drawdownMax, as a share of the highest equity."],
} as const satisfies Record<LimitName, readonly [LimitEntry["unit"], string]>;

/** All limits, from which their table in the docs is made. Journals name them by index, so add new ones last. */
export const LIMITS: readonly LimitEntry[] = Object.entries(table).map(([name, [unit, meaning]]) => ({
  name: name as LimitName,
  unit,
  meaning,
}));

/** An account that counts in a coin may hold less, and limit its loss to a part of one. */
const FRACTION_CASH_MIN = 500;

/** Each kind of loss can be limited in money and as a share. `defaultPercent` is for a new desk. */
export const LOSS_LIMITS = {
  dailyLoss: { money: "dailyLossMax", share: "dailyLossShareMax", defaultPercent: 10 },
  drawdown: { money: "drawdownMax", share: "drawdownShareMax", defaultPercent: 25 },
} as const;
export type LossKind = keyof typeof LOSS_LIMITS;
export const LOSS_KINDS: readonly LossKind[] = ["dailyLoss", "drawdown"];
export const LOSS_NAMES: readonly string[] = Object.values(LOSS_LIMITS).flatMap(({ money, share }) => [money, share]);

export function defaultShare({ defaultPercent }: (typeof LOSS_LIMITS)[LossKind]): string {
  return `${defaultPercent}%`;
}

/** The loss limits that a new desk has besides the stated ones. A stated limit replaces its default, also as `none`. */
export function defaultLossLimits(stated: LimitTexts): LimitTexts {
  const unstated = Object.values(LOSS_LIMITS).filter(({ money, share }) => !(money in stated || share in stated));
  return Object.fromEntries(unstated.map((loss) => [loss.share, defaultShare(loss)]));
}

/** Reads `drawdownMax=25%` as `drawdownShareMax=25%`, and likewise the daily loss. */
export function withSharesNamed<Value>(given: Readonly<Record<string, Value>>): Record<string, Value> {
  const entries = Object.entries(given).map(([name, value]) => {
    const loss = Object.values(LOSS_LIMITS).find(({ money }) => money === name);
    const isPercent = typeof value === "string" && value.endsWith("%");
    return [loss !== undefined && isPercent ? loss.share : name, value] as const;
  });
  return Object.fromEntries(entries);
}

/** A number is an amount of money, and one below 1 on a larger account is meant as a share. @throws {UserError} */
export function checkLossAmounts(limits: Readonly<Record<string, unknown>>, cash: number, place = "--limit "): void {
  for (const { money } of Object.values(LOSS_LIMITS)) {
    const amount = Number(limits[money]);
    if (amount > 0 && amount < 1 && cash >= FRACTION_CASH_MIN)
      throw new UserError(
        `${place}${money}: ${amount} would be an amount of money: for a share of the equity, write ${Number(`${amount}e2`)}%`,
      );
  }
}

/** A limit to be set, as it comes from a person. */
export interface LimitSetting {
  readonly scope: string;
  readonly name: string;
  readonly limit: string;
  /** Undefined takes the limit away. */
  readonly value: number | undefined;
}

/** Everything that is wrong with a setting, apart from the scope's name. */
export function problemsOfSetting(setting: LimitSetting, path: string): readonly Problem[] {
  const problems: Problem[] = [];
  const problem = (message: string): unknown => problems.push({ path, message });
  if (!SCOPE_KINDS.includes(setting.scope as ScopeKind)) {
    problem(`expected a scope of ${SCOPE_KINDS.join(", ")}, found ${JSON.stringify(setting.scope)}`);
  }
  const entry = LIMITS.find(({ name }) => name === setting.limit);
  if (entry === undefined) problem(`there is no limit ${JSON.stringify(setting.limit)}`);
  const { value } = setting;
  if (value === undefined || entry === undefined) return problems;
  if (!(entry.unit === "money" ? Number.isInteger(value) : Number.isSafeInteger(value)) || value < 0) {
    problem(`${entry.name}: expected a whole number of ${entry.unit} from 0 on, found ${value}`);
  } else if (entry.unit === "yes or no" && value > 1) {
    problem(`${entry.name}: expected 1 for yes or 0 for no, found ${value}`);
  }
  return problems;
}

/** A change of limits, for the audit: its author, and the new and previous values. */
export interface LimitChange {
  /** Counts up from 1; the version that holds from this change on. */
  readonly version: number;
  readonly atNs: Nanos;
  readonly by: string;
  readonly settings: readonly (LimitSetting & { readonly before: number | undefined })[];
}
