import { isObject } from "../../agents/guard/shape.ts";
import type { ExtraSource } from "../inputs/extra-data.ts";
import { delayMsOf, extraFiles } from "../../data/own/extra-files.ts";

/** A file, rows such as `{ date: "2024-01-02", mood: 0.4 }`, or columns of equal length. */
type Table = string | readonly object[] | Readonly<Record<string, ArrayLike<unknown>>>;
interface DelayedTable {
  readonly data: Table;
  readonly delay?: string;
}

export type ExtraData = Table | DelayedTable | readonly (Table | DelayedTable)[];

/** A program's `extraData` and `extraDelay`. @throws {UserError} */
export function extraSources(given: ExtraData, delays: readonly string[]): ExtraSource[] {
  const isList = Array.isArray(given) && given.every((item) => !isRow(item));
  const tables = (isList ? (given as unknown[]) : [given]).map((item, at) => {
    const { data, delay } = isDelayed(item) ? item : { data: item, delay: undefined };
    return { data, delay, path: typeof data === "string" ? data : `extraData${isList ? `[${at}]` : ""}` };
  });
  const byPath = new Map(tables.map((table) => [table.path, table]));
  return extraFiles([...byPath.keys()], delays).map(({ path, delayMs }) => {
    const { data, delay } = byPath.get(path) ?? {};
    return {
      path,
      delayMs:
        delay === undefined
          ? delayMs
          : delayMsOf(typeof delay === "string" ? delay : JSON.stringify(delay), `${path}: delay`),
      data: typeof data === "string" ? undefined : data,
    };
  });
}

function isDelayed(item: unknown): item is { readonly data: unknown; readonly delay?: unknown } {
  return isObject(item) && "data" in item && Object.keys(item).every((key) => key === "data" || key === "delay");
}

function isRow(item: unknown): boolean {
  if (!isObject(item) || Array.isArray(item) || isDelayed(item)) return false;
  return Object.values(item).some((value) => !Array.isArray(value) && !ArrayBuffer.isView(value));
}
