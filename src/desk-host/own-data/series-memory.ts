import { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { OwnDataEntry, SeriesRow } from "../../desk/model/entries/own-data-entry.ts";
import { ROWS_A_PAGE } from "./own-data-service.ts";
import { datedValues, rowsFor } from "./series-rows.ts";

export type SeriesKey = Pick<OwnDataEntry, "agent" | "name" | "symbol">;

export interface KeptSeries {
  readonly key: SeriesKey;
  rows: SeriesRow[];
  column: AsOfColumn;
  /** Infinity until its history has been read. */
  settledFromMs: number;
}

export function seriesId({ agent, name, symbol }: SeriesKey): string {
  return JSON.stringify([agent, name, symbol]);
}

/** The user's own data as it has arrived at a desk. A restart and a standby get the past from here, not from the files. */
export class SeriesMemory implements DurableStage {
  readonly #kept = new Map<string, KeptSeries>();

  of({ agent, name, symbol }: SeriesKey): KeptSeries {
    const key = { agent, name, symbol };
    const id = seriesId(key);
    const kept = this.#kept.get(id) ?? { key, rows: [], column: new AsOfColumn(), settledFromMs: Infinity };
    this.#kept.set(id, kept);
    return kept;
  }

  /** The columns whose history an agent has had. */
  namesOf(agent: string): string[] {
    const own = [...this.#kept.values()].filter(
      ({ key, settledFromMs }) => key.agent === agent && settledFromMs < Infinity,
    );
    return [...new Set(own.map(({ key }) => key.name))];
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "ownDataKept") return;
    const kept = this.of(entry);
    for (const row of entry.rows) kept.rows.push(row);
    kept.column.add(datedValues(entry.rows));
    kept.settledFromMs = entry.settledFromMs ?? kept.settledFromMs;
    if (entry.thinnedTo === undefined) return;
    kept.rows = rowsFor(kept.rows, entry.thinnedTo);
    kept.column = new AsOfColumn();
    kept.column.add(datedValues(kept.rows));
  }

  *remembered(): Iterable<OwnDataEntry> {
    // A leader opens its series in another order than its standby hears of them.
    for (const [, { key, rows, settledFromMs }] of [...this.#kept].sort(([a], [b]) => (a < b ? -1 : 1))) {
      for (let at = 0; at < rows.length; at += ROWS_A_PAGE)
        yield { kind: "ownDataKept", ...key, rows: rows.slice(at, at + ROWS_A_PAGE) };
      if (settledFromMs < Infinity) yield { kind: "ownDataKept", ...key, rows: [], settledFromMs };
    }
  }
}
