import { columnKey } from "../../store/import/delimited-text.ts";
import { blocksWithin } from "../series/spooled-bars.ts";
import { isVendorColumn } from "./further-table.ts";
import { furtherFault, furtherNames, furtherValues, loadFurther } from "./further-values.ts";
import type { FurtherTable } from "./table-types.ts";
import type { BarSource } from "../bar-types.ts";

/** A written file would be read back with such a column as its time, a price, or an event. */
const RESERVED =
  /^(?:ts?|day|start|epoch|[ohlcv]|\d?(?:open|high|low|close|volume)|split|dividend)$|^(?:date|time|unix|opentime|starttime)/;

/** The user's numeric columns for each bar of the period, to be written beside the prices. @throws {UserError} */
export function keptColumns({ facts, spool, further }: BarSource): Map<string, number[]> {
  const kept = new Map<string, number[]>();
  if (further === undefined) return kept;
  const names = furtherNames(further).filter((name) => !isVendorColumn(name) && !RESERVED.test(columnKey(name)));
  loadFurther(further.values(), names);
  const period = { fromMs: facts.firstMs, toMs: facts.lastMs + 1 };
  const valuesOf = (nameIn: (table: FurtherTable) => string | undefined): number[] =>
    furtherValues(further, blocksWithin(spool, period), nameIn);
  for (const name of names)
    if (furtherFault(further, name) === undefined)
      kept.set(
        name,
        valuesOf(() => name),
      );
  if (kept.size > 0 && [...further.values()].some(({ knownAt }) => knownAt !== undefined))
    kept.set(
      "known_at",
      valuesOf(({ knownAt }) => knownAt),
    );
  return kept;
}
