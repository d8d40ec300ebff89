import type { ReportTable, TextTable } from "../../results/report/table.ts";
import { grouped } from "../../core/grouped.ts";
import { styled, table } from "./terminal.ts";

/** Rows of a list that are shown; the report and the JSON have all. */
const ROWS_SHOWN = 20;

/** A table with all its rows, under its title and remark. */
export function reportTableText({ title, remark = "", ...content }: ReportTable): string {
  const heading = styled("bold", title) + (remark === "" ? "" : styled("dim", ` (${remark})`));
  return `${heading}\n${tableText({ terminalRows: Infinity, ...content })}`;
}

/** A table for a terminal, indented. A long list is cut short. */
export function tableText({
  head,
  rows,
  align,
  isProse,
  pageColumns = 0,
  terminalRows = ROWS_SHOWN,
}: TextTable): string {
  const isList = head.length > 0;
  const shown = isList ? [head, ...rows.slice(0, terminalRows)] : rows;
  const columns = shown.map((row) => row.slice(0, row.length - pageColumns));
  const text =
    isProse === true ? proseText(columns) : table(columns, { indent: "  ", ...(align === undefined ? {} : { align }) });
  const more = isList ? rows.length - terminalRows : 0;
  return more > 0 ? `${text}\n  and ${grouped(String(more))} more` : text;
}

/** Each row as a paragraph: its first cell, then a labelled line for each other one. */
function proseText([head, ...rows]: TextTable["rows"]): string {
  const width = Math.max(...head.map((label) => label.length));
  const lines = (cell: string, column: number): string[] => {
    if (column === 0) return [`  ${cell}`];
    return cell
      .split("\n")
      .filter((line) => line !== "")
      .map((line, index) => `      ${(index === 0 ? head[column] : "").padEnd(width)}  ${line}`);
  };
  return rows.flatMap((row) => row.flatMap(lines)).join("\n");
}
