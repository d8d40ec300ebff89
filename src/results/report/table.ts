import { escapeHtml, tableOf } from "./html.ts";

/** A table of any report. `tableHtml` draws it on a page, and `tableText` in a terminal. */
export interface TextTable {
  /** Empty where the rows speak for themselves. */
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Of words; other columns but the first are numbers, which end at the same place. */
  readonly align?: "left";
  /** A name and a figure in each row, which a page shows as tiles. */
  readonly isFigures?: boolean;
  /** How many of the last columns only a page has room for. */
  readonly pageColumns?: number;
  /** Rows that a terminal shows, if not the usual number. */
  readonly terminalRows?: number;
  /** Cells are lines of text, which a terminal shows one below the other. */
  readonly isProse?: boolean;
}

/** A table under a heading of its own. */
export interface ReportTable extends TextTable {
  readonly title: string;
  /** Shown beside the title: units, or how to read the table. */
  readonly remark?: string;
  /** What the table sums up, which a page draws beside it. */
  readonly distribution?: Distribution;
}

/** A figure of the real history among those of other histories. */
export interface Distribution {
  /** Such as "Sharpe ratio". */
  readonly name: string;
  /** Whether the figures are fractions, to be shown in percent. */
  readonly isShare: boolean;
  readonly real: number | null;
  /** At least one. */
  readonly others: readonly { readonly value: number; readonly isAsGood: boolean }[];
  /** For the legend, such as what could not be drawn. */
  readonly remarks: readonly string[];
}

export function tableHtml({ head, rows, align, isFigures, isProse, terminalRows }: TextTable): string {
  // Lists that can be long scroll within the page.
  if (terminalRows !== undefined)
    return `<div class="list${isProse === true ? " prose" : ""}" tabindex="0">${tableOf(head, rows, align)}</div>`;
  if (isFigures !== true) return tableOf(head, rows, align);
  // An indented row is a part of the last one that is not, and a tile must say so.
  let whole: string | undefined;
  const tiles = rows.map(([name, figure]) => {
    if (!name.startsWith(" ")) whole = name;
    const label = whole === undefined || whole === name ? name : `${whole}, ${name.trim()}`;
    return `<div><dt>${escapeHtml(label)}</dt><dd>${escapeHtml(figure)}</dd></div>`;
  });
  return `<dl>${tiles.join("")}</dl>`;
}
