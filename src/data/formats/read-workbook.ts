import { statSync } from "node:fs";
import { basename } from "node:path";
import { UserError } from "../../core/errors.ts";
import { beginPhase } from "../../core/phase.ts";
import type { TextSource } from "../../store/import/line-reader.ts";
import { memorySource } from "../series/memory-source.ts";
import { isTextName } from "../own/column-roles.ts";

/** A larger workbook may take a second, in which its library reports nothing. */
const LONG_BYTES = 2 ** 20;

/** The sheets of an Excel workbook that are not empty, each as CSV with a line for each row. */
export async function sheetsOf(path: string, { writesMidnight = false } = {}): Promise<TextSource[]> {
  using _ = beginPhase(`reading ${basename(path)}`, { isLong: statSync(path).size > LONG_BYTES });
  const { default: readWorkbook } = await import("read-excel-file/node");
  const sheets = await readWorkbook(path).catch((error: unknown) => {
    throw new UserError(`${path}: is damaged, or no Excel workbook: ${(error as Error).message.split("\n")[0]}`);
  });
  return sheets
    .filter(({ data }) => data.length > 0)
    .map(({ sheet, data }) => {
      const text = withMergedDates(data)
        .map((row, at) => row.map((cell) => fieldOf(at === 0 ? nameOf(cell) : cell, writesMidnight)).join(","))
        .join("\n");
      return memorySource(Buffer.from(text), { name: sheet, place: `${path}: ${sheet}` });
    });
}

/** pandas merges the cells of a date over the rows of its symbols. */
function withMergedDates(rows: unknown[][]): unknown[][] {
  // A headline without a time must not get an earlier one's.
  if (isTextName(String(rows[0][1]))) return rows;
  for (let i = 1; i < rows.length; i++)
    if (rows[i - 1][0] instanceof Date && typeof rows[i][1] === "string") rows[i][0] ??= rows[i - 1][0];
  return rows;
}

function nameOf(cell: unknown): unknown {
  return typeof cell === "string" ? cell.replaceAll('"', " ") : cell;
}

function fieldOf(cell: unknown, writesMidnight: boolean): string {
  if (typeof cell === "string") return `"${cell.replaceAll(/[\r\n]/g, " ").replaceAll('"', '""')}"`;
  if (typeof cell === "number" || typeof cell === "boolean") return String(cell);
  if (!(cell instanceof Date) || Number.isNaN(cell.getTime())) return "";
  // A cell counts days in a double, which can miss a whole second by a little. It has no zone.
  const secondMs = Math.round(cell.getTime() / 1000) * 1000;
  const text = (Math.abs(secondMs - cell.getTime()) <= 1 ? new Date(secondMs) : cell).toISOString();
  const isClock = /^(?:1899-12-3|1904-01-01)/.test(text);
  if (isClock) return text.slice(11, 19);
  return text.replace(writesMidnight ? "Z" : /(?:(?:T00:00:00)?\.000)?Z$/, "").replace("T", " ");
}
