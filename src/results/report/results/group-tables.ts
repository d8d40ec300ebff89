import { printable } from "../../../core/printable.ts";
import { moneyText, numberText, percentText, signed } from "../../../core/figure-text.ts";
import type { Results } from "../../performance/results.ts";
import { GROUP_NAMES, groupOf, type TradeGroup } from "../../performance/trade-groups.ts";
import { tableOf } from "../html.ts";

export const GROUPINGS = [
  { list: "byExitReason", title: "By exit reason" },
  { list: "byTag", title: "By tag" },
  { list: "bySide", title: "By side" },
] as const;
type GroupList = keyof typeof GROUP_NAMES;

const PAGE_ROWS_MAX = 41;
const TERMINAL_ROWS_MAX = 7;
const HEAD = ["Trades", "Win rate", "P&L", "Return", "Run-up", "Drawdown"];
const NAME_COLUMNS = 20;
const FIGURE_COLUMNS = [6, 8, 12, 8, 8, 9];

/** Its P&L adds up to the net profit. */
export function groupTable(results: Results, list: GroupList): string {
  const rows = [...groupRows(results, list, PAGE_ROWS_MAX), ...remainderRows(results)];
  const profitFirst = ([name, trades, won, profit, ...means]: string[]): string[] => [
    name,
    profit,
    trades,
    won,
    ...means,
  ];
  return tableOf(profitFirst(["Name", ...HEAD]), rows.map(profitFirst));
}

/** The tables for a terminal. One with a single group would repeat the totals, and is left out. */
export function groupLines(results: Results): string[] {
  const shown = GROUPINGS.filter(({ list }) => results.tradeGroups[list].length > 1);
  if (shown.length === 0) return [];
  const indented = ([name, ...figures]: string[]): string[] => [`  ${name}`, ...figures];
  const rows = shown.flatMap(({ list, title }, at) => [
    at === 0 ? [title, ...HEAD] : [title],
    ...groupRows(results, list, TERMINAL_ROWS_MAX).map(indented),
  ]);
  return [...[...rows, ...remainderRows(results)].map(lineOf), ""];
}

function lineOf([given, ...figures]: string[]): string {
  const name = printable(given).replaceAll(/\s/g, " ");
  const fitted = name.length > NAME_COLUMNS ? `${name.slice(0, NAME_COLUMNS - 1)}…` : name.padEnd(NAME_COLUMNS);
  return `  ${fitted} ${figures.map((figure, column) => figure.padStart(FIGURE_COLUMNS[column])).join(" ")}`;
}

/** The best and the worst groups, with one row for all between them. */
function groupRows({ record, tradeGroups }: Results, list: GroupList, rowsMax: number): string[][] {
  const groups = tradeGroups[list];
  if (groups.length <= rowsMax) return groups.map(rowOf);
  const atEachEnd = (rowsMax - 1) / 2;
  const between = new Set(groups.slice(atEachEnd, -atEachEnd).map(({ name }) => name));
  const trades = record.trades.filter((trade) => between.has(GROUP_NAMES[list](trade)));
  const others = groupOf(`(${numberText(between.size, 0)} others)`, trades);
  return groups.toSpliced(atEachEnd, between.size, others).map(rowOf);
}

function remainderRows({ tradeGroups: { open, otherProfit } }: Results): string[][] {
  const rows: string[][] = [];
  if (open.trades > 0) rows.push(rowOf({ ...open, name: "Still open" }));
  if (Math.abs(otherProfit) >= 0.01)
    rows.push(["Outside of trades", "", "", signed(moneyText(otherProfit)), "", "", ""]);
  return rows;
}

function rowOf({ name, trades, winRate, profit, meanReturn, meanRunUp, meanDrawdown }: TradeGroup): string[] {
  const means = [meanReturn, meanRunUp, meanDrawdown].map((share) => signed(percentText(share)));
  return [name || "(no tag)", numberText(trades, 0), percentText(winRate), signed(moneyText(profit)), ...means];
}
