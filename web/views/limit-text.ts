import { labelText, moneyText, numberText } from "../format.ts";
import type { LimitName } from "../../src/desk/model/limits.ts";
import type { DeskView, LimitView } from "../../src/runs/dashboard/state.ts";

const TITLES = new Map<string, string>(
  Object.entries({
    orderLotsMax: "Order size in lots",
    orderNotionalMax: "Order value",
    positionLotsMax: "Position in lots",
    grossExposureMax: "Gross exposure",
    netExposureMax: "Net exposure",
    concentrationMax: "Largest position",
    positionsMax: "Open positions",
    dailyLossMax: "Daily loss",
    drawdownMax: "Drawdown",
    tradeRiskMax: "Risk per trade",
    stopRequired: "Stop required",
    collarMax: "Price collar",
    slippageMax: "Slippage",
    referenceAgeMax: "Age of the last price",
    moveMax: "Move since the decision",
    volatilityMax: "Volatility",
    ordersPerSecondMax: "Orders per second",
    isRestricted: "Reduce only",
    windowOpens: "Trading starts",
    windowCloses: "Trading ends",
    mayHold: "Holding after hours",
    closeAhead: "Closing before the end",
    dailyLossShareMax: "Daily loss",
    drawdownShareMax: "Drawdown",
  } satisfies Record<LimitName, string>),
);

export function limitTitle({ limit }: LimitView): string {
  return TITLES.get(limit) ?? labelText(limit);
}

/** What a limit allows, or how much of it is used. */
export function limitAmountText({ unit, max }: LimitView, amount: string | null): string {
  if (unit === "money") return moneyText(amount);
  if (amount !== null && unit === "yes or no") return amount === "true" ? "Yes" : "No";
  if (amount === null || unit !== "millionths") return numberText(amount);
  // What is used needs no more digits than the limit has.
  const decimals = Math.max(2, /\.(\d+)/.exec(max)?.[1].length ?? 0);
  return `${numberText(Number(Number.parseFloat(amount).toFixed(decimals)))}%`;
}

/** Leaves out the limit by which a desk keeps a member without weight from trading: the members' table says so. */
export function shownLimits({ limits, members = [] }: DeskView): LimitView[] {
  const weightless = new Set(members.filter(({ weight }) => weight === 0).map(({ name }) => name));
  return limits.filter(
    ({ limit, scope, name }) => !(limit === "isRestricted" && scope === "strategy" && weightless.has(name)),
  );
}
