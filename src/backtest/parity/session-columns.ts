import { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import type { OpenColumn, OpenTexts } from "../../agents/strategy/own-column.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { seriesId } from "../../desk-host/own-data/series-memory.ts";
import { datedValues } from "../../desk-host/own-data/series-rows.ts";
import { AsOfTexts } from "../../agents/own-data/as-of-texts.ts";
import type { TextRow } from "../../desk/model/entries/own-texts-entry.ts";

export interface Openers {
  readonly openColumn: OpenColumn;
  readonly openTexts: OpenTexts;
  readonly recordedColumns: readonly string[];
}

/** The user's own data as it arrived over all epochs of a session, with the rows that the desk has since forgotten. */
export class SessionColumns {
  readonly #columns = new Map<string, AsOfColumn>();
  /** By agent. */
  readonly #names = new Map<string, Set<string>>();
  readonly #texts = new Map<string, TextRow[]>();

  /** Call it for each epoch in order, before the desk starts. */
  watch({ memory }: Desk): void {
    // What an epoch inherits counts too, since a crash cuts off the end of the tape before it.
    memory.add({ follow: (entry) => this.#take(entry), remembered: () => [] });
    memory.listeners.add((entry) => this.#take(entry));
  }

  /** For a backtest of these agents. */
  openersFor(agents: readonly string[]): Openers {
    const openColumn: OpenColumn = ({ name, market: { symbol } }) =>
      agents.flatMap((agent) => this.#columns.get(seriesId({ agent, name, symbol })) ?? []).at(0) ?? new AsOfColumn();
    const openTexts: OpenTexts = ({ name, market: { symbol } }) =>
      new AsOfTexts(agents.flatMap((agent) => this.#texts.get(seriesId({ agent, name, symbol })) ?? []));
    const recordedColumns = [...new Set(agents.flatMap((agent) => [...(this.#names.get(agent) ?? [])]))];
    return { openColumn, openTexts, recordedColumns };
  }

  #take(entry: DeskEntry): void {
    if (entry.kind === "ownTextsKept") {
      const rows = this.#texts.get(seriesId(entry)) ?? [];
      rows.push(...entry.rows);
      this.#texts.set(seriesId(entry), rows);
    }
    if (entry.kind !== "ownDataKept") return;
    const column = this.#columns.get(seriesId(entry)) ?? new AsOfColumn();
    column.add(datedValues(entry.rows));
    this.#columns.set(seriesId(entry), column);
    this.#names.set(entry.agent, (this.#names.get(entry.agent) ?? new Set<string>()).add(entry.name));
  }
}
