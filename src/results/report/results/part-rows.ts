import { sum } from "../../../core/statistics/descriptive.ts";
import { moneyText, numberText, signed } from "../../../core/figure-text.ts";

export type FigureRow = readonly [name: string, value: string, remark: string];

interface ProfitPart {
  readonly name: string;
  readonly amount: number;
  readonly remark: string;
}

/** A row for each part of a profit, and last for their sum. The largest part takes the rounding. */
export function partRows(parts: readonly ProfitPart[], profit: number): FigureRow[] {
  const decimals = moneyText(profit).split(".")[1].length;
  const rounded = (amount: number): number => Number(amount.toFixed(decimals));
  const textOf = (amount: number): string => signed(numberText(amount, decimals));
  const amounts = parts.map(({ amount }) => rounded(amount));
  const sizes = amounts.map((amount) => Math.abs(amount));
  amounts[sizes.indexOf(Math.max(...sizes))] += rounded(profit) - sum(amounts);
  const rows = parts.map(({ name, remark }, at): FigureRow => [name, textOf(amounts[at]), remark]);
  return [...rows, ["Profit", textOf(profit), "their sum"]];
}

/** The rows must hold no text of the user's. */
export function figuresTable(rows: readonly FigureRow[]): string {
  const html = rows.map(
    ([name, value, remark]) => `<tr><td>${name}<br><small>${remark}</small></td><td>${value}</td></tr>`,
  );
  return `<table>${html.join("")}</table>`;
}
