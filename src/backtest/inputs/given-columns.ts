// The columns that stand beside the candles, as a table gets them: with their gaps, their flags and their texts.
import type { ColumnForm } from "../../agents/strategy/tables/table-rows.ts";
import type { BarSource } from "../../data/bar-types.ts";
import { extraNames, isNumeric } from "../../data/own/market-columns.ts";
import type { TableColumn } from "../../data/own/table-types.ts";

/**
 * The forms of those that have been loaded, by name. A column with `known_at` is left out, since its values do not belong
 * to their own candles.
 */
export function givenColumnsOf(sources: readonly BarSource[]): Map<string, ColumnForm> {
  const tables = sources.flatMap(({ further }) => [...(further?.values() ?? [])]);
  const dated = tables.flatMap(({ names, knownAt }) => (knownAt === undefined ? [] : names));
  const others = new Set([...extraNames(sources), ...dated]);
  const forms = new Map<string, ColumnForm>();
  for (const name of new Set(tables.flatMap(({ names }) => names))) {
    const columns = others.has(name) ? [] : tables.flatMap(({ loaded }) => loaded.get(name) ?? []);
    const form = columns.length === 0 ? undefined : formOf(columns);
    if (form !== undefined) forms.set(name, form);
  }
  return forms;
}

/** @returns undefined if it has too many different texts */
function formOf(columns: readonly TableColumn[]): ColumnForm | undefined {
  if (columns.some((column) => isNumeric(column)))
    return { kind: columns.every(({ hasOnlyFlags }) => hasOnlyFlags === true) ? "flags" : "numbers" };
  if (columns.every(({ texts = 0 }) => texts === 0)) return { kind: "numbers" };
  if (columns.some(({ texts = 0, textsByCode }) => texts > 0 && textsByCode === undefined)) return undefined;
  return { kind: "texts", textsByCode: [...new Map(columns.flatMap(({ textsByCode = [] }) => [...textsByCode]))] };
}
