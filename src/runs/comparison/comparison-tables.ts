// A comparison of two runs in words, for the terminal and the dashboard alike.
import { amountText, moneyText, numberText, percentText, signed } from "../../core/figure-text.ts";
import type { CodeChange } from "./code-changes.ts";
import {
  type ComparedRun,
  differInCurrency,
  FIGURE_NAMES,
  memberNames,
  periodText,
  type RunComparison,
} from "./compare-runs.ts";
import type { ComparedTrade } from "./first-difference.ts";
import { momentText } from "./run-setup.ts";

/** Each table has its head as its first row, and is empty if there is nothing to show. */
export interface ComparisonTables {
  readonly runs: readonly (readonly [letter: string, run: string, period: string])[];
  /** What each of `runs` has made, and on how much cash. Empty for one that has stored only returns. */
  readonly profits: readonly string[];
  readonly warnings: readonly string[];
  readonly figures: readonly (readonly string[])[];
  readonly options: readonly (readonly string[])[];
  readonly code: readonly (Omit<CodeChange, "a" | "b"> & { readonly title: string })[];
  readonly trade: readonly (readonly string[])[];
  /** What is the same in both. */
  readonly sames: readonly string[];
}

const gainText = (value: number | null): string => signed(percentText(value));

const FIGURES: Record<(typeof FIGURE_NAMES)[number], readonly [string, (value: number | null) => string]> = {
  totalReturn: ["Net return", gainText],
  cagr: ["CAGR", gainText],
  maxDrawdown: ["Max drawdown", percentText],
  sharpe: ["Sharpe ratio", numberText],
  sortino: ["Sortino ratio", numberText],
  trades: ["Closed trades", (value) => numberText(value, 0)],
  winRate: ["Win rate", percentText],
  profitFactor: ["Profit factor", numberText],
  fees: ["Fees", moneyText],
};

const TRADE_ROWS: Record<string, (trade: ComparedTrade) => string> = {
  Position: ({ side, qty, instrument }) => `${side} ${amountText(qty)} ${instrument}`,
  Entry: ({ entryMs, entryPrice }) => `${momentText(entryMs)} at ${amountText(entryPrice)}`,
  Exit: ({ isOpen, exitMs, exitPrice, exitReason }) =>
    isOpen ? "still open" : [`${momentText(exitMs)} at ${amountText(exitPrice)}`, exitReason ?? []].flat().join(", "),
  Profit: ({ profit }) => signed(moneyText(profit)),
};

export function comparisonTables(comparison: RunComparison): ComparisonTables {
  const { madeUp, a, b, warnings, sameMembers = [], options = [], code = [], firstDifferentTrade: trade } = comparison;
  const optionRows = options.map((option) => [option.name, option.a ?? "not given", option.b ?? "not given"]);
  const tradeRows = Object.entries(TRADE_ROWS).map(([name, text], at) => [
    name,
    ...[trade?.a, trade?.b].map((each) => (each ? text(each) : at === 0 ? "no further trade" : "")),
  ]);
  return {
    runs: Object.entries({ A: a, B: b }).map(([letter, run]) => [letter, run.run, periodText(run)]),
    profits: [a, b].map(profitOnCash),
    warnings: madeUp === undefined ? warnings : [madeUp, ...warnings],
    figures: [["", "A", "B", "Difference"], ...figureRows(comparison), ...memberRows(comparison)],
    options: options.length === 0 ? [] : [["Option", "A", "B"], ...optionRows],
    code: code.map(({ a: inA, b: inB, ...rest }) => ({ title: titleOf(inA, inB), ...rest })),
    trade: trade
      ? [
          [`Trade ${numberText(trade.number, 0)}${trade.member === undefined ? "" : `, by ${trade.member}`}`, "A", "B"],
          ...tradeRows,
        ]
      : [],
    sames: [
      ...(comparison.options?.length === 0 ? ["No option differs."] : []),
      ...(comparison.code?.length === 0 ? ["The code is the same."] : []),
      ...(trade === null ? ["All trades are the same."] : []),
      ...(trade && sameMembers.length > 0 ? [`The trades of ${sameMembers.join(", ")} are the same.`] : []),
    ],
  };
}

function profitOnCash({ profit, cash, currency }: ComparedRun): string {
  if (profit === undefined || cash === undefined) return "";
  const unit = currency === undefined ? "" : ` ${currency}`;
  return `${signed(moneyText(profit))}${unit} on ${moneyText(cash)}${unit}`;
}

function figureRows({ a, b }: RunComparison): string[][] {
  return FIGURE_NAMES.flatMap((name) => {
    const [title, text] = FIGURES[name];
    const [inA, inB] = [a.figures[name], b.figures[name]];
    if (inA === null && inB === null) return [];
    // Amounts in two currencies have no difference.
    if (name === "fees" && differInCurrency({ a, b }))
      return [[title, `${text(inA)} ${a.currency}`, `${text(inB)} ${b.currency}`, ""]];
    const difference = inA === null || inB === null || inA === inB ? "" : signed(text(inB - inA));
    return [[title, text(inA), text(inB), difference]];
  });
}

function memberRows(comparison: RunComparison): string[][] {
  const profitText = (profit: number | undefined): string =>
    profit === undefined ? "no member" : signed(moneyText(profit));
  return memberNames(comparison).map((name) => {
    const [inA, inB] = [comparison.a, comparison.b].map(
      ({ members }) => members?.find((each) => each.name === name)?.profit,
    );
    const hasDifference = inA !== undefined && inB !== undefined && inA !== inB && !differInCurrency(comparison);
    const difference = hasDifference ? profitText(inB - inA) : "";
    return [`Profit of ${name}`, profitText(inA), profitText(inB), difference];
  });
}

function titleOf(a: string | null, b: string | null): string {
  if (a === null || b === null) return a === null ? `${b}, only in B` : `${a}, only in A`;
  return a === b ? a : `${a} in A, ${b} in B`;
}
