import { memberColumnOf } from "../../agents/strategy/member-columns.ts";
import type { ColumnRequest, OwnColumn } from "../../agents/strategy/own-column.ts";
import { namesText } from "../../core/names-text.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import type { PlotRow, PlotsEntry } from "../../desk/model/entries/swarm-entry.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import type { DeskOwnData } from "../own-data/desk-own-data.ts";
import type { DeskSeries } from "../own-data/desk-series.ts";
import { agentsOf } from "./member-state.ts";

/** After a restart, a publisher gets this long before its column counts as stale. */
const FIRST_PLOT_MS = 30_000;

export interface ColumnParts {
  readonly ownData: DeskOwnData;
  readonly nowMs: () => number;
  /** The symbol of an agent that is one of several copies. */
  readonly symbolOf: (agent: number) => string | undefined;
  /** The latest close that an agent can have read. */
  readonly seenMs: (agent: number) => number;
  /** The closes that it would read if it started now. */
  readonly windowOf: (agent: number) => SeriesWindow;
}

interface Reading {
  readonly reader: number;
  /** Undefined if the member has copies, and none for the reader's symbol. */
  readonly publisher: number | undefined;
  readonly plot: string;
  readonly series: DeskSeries;
}

/** Brings what members plot to those that read it. A reader's series is journaled as it has seen it, like one from a file. */
export class DeskColumns implements DurableStage {
  readonly #desk: DeskAgentsDependencies;
  readonly #parts: ColumnParts;
  /** By agent and name. */
  readonly #latest = new Map<string, Map<string, PlotRow>>();
  readonly #readings: Reading[] = [];

  constructor(desk: DeskAgentsDependencies, parts: ColumnParts) {
    this.#desk = desk;
    this.#parts = parts;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "plotsKept") return;
    const latest = this.#latest.get(entry.agent) ?? new Map<string, PlotRow>();
    for (const row of entry.rows) if (row[1] >= (latest.get(row[0])?.[1] ?? -Infinity)) latest.set(row[0], row);
    this.#latest.set(entry.agent, latest);
  }

  *remembered(): Iterable<PlotsEntry> {
    for (const [agent, latest] of this.#latest) yield { kind: "plotsKept", agent, rows: [...latest.values()] };
  }

  /** @returns undefined unless the column is a member's */
  open(reader: number, request: ColumnRequest): OwnColumn | undefined {
    const { roster, swarm } = this.#desk.options;
    const { member = "", plot = "" } = memberColumnOf(request.name) ?? {};
    const strategy = roster.strategies.indexOf(member);
    const agents = strategy < 0 ? [] : agentsOf(roster, strategy);
    if (agents.length === 0 || swarm?.fileColumns.includes(request.name) === true) return undefined;

    const series = this.#parts.ownData.openOfMember(roster.agents[reader], request);
    if (this.#readings.some((reading) => reading.series === series)) return series;
    const publisher = agents.find(
      (agent) => agents.length === 1 || this.#parts.symbolOf(agent) === request.market.symbol,
    );
    series.hasLostItsWriter = () => publisher !== undefined && this.#desk.isOutForGood(publisher);
    const reading = { reader, publisher, plot, series };
    this.#readings.push(reading);
    const latest = this.#plotsOf(publisher)?.get(plot);
    if (latest !== undefined) this.#give(reading, latest);
    return series;
  }

  /** @param rows what one handler has plotted */
  publish(publisher: number, rows: readonly PlotRow[]): void {
    const entry = { kind: "plotsKept", agent: this.#desk.options.roster.agents[publisher], rows } as const;
    this.#desk.write(entry);
    this.follow(entry);
    for (const reading of this.#readings) {
      const row = reading.publisher === publisher ? rows.find(([name]) => name === reading.plot) : undefined;
      if (row !== undefined) this.#give(reading, row);
    }
  }

  publishersOf(reader: number): number[] {
    return [...new Set(this.#readings.flatMap((each) => (each.reader === reader ? (each.publisher ?? []) : [])))];
  }

  /** Names the columns of a reader that have never had a value. */
  tellOfMissing(reader: number): void {
    const { record, options } = this.#desk;
    for (const { publisher, series } of this.#readings.filter((each) => each.reader === reader)) {
      if (series.kept.rows.length > 0) continue;
      const plotted = [...(this.#plotsOf(publisher)?.keys() ?? [])];
      const others = plotted.length === 0 ? "" : `; that member plots ${namesText(plotted)}`;
      record.notice(
        `${options.roster.names[reader].title}: the column ${series.kept.key.name} has no value yet${others}`,
      );
    }
  }

  #plotsOf(publisher: number | undefined): ReadonlyMap<string, PlotRow> | undefined {
    return publisher === undefined ? undefined : this.#latest.get(this.#desk.options.roster.agents[publisher]);
  }

  #give({ reader, series }: Reading, [, knownMs, value]: PlotRow): void {
    const { seenMs, windowOf, nowMs } = this.#parts;
    series.addNews([[knownMs, knownMs, value]], seenMs(reader), () => windowOf(reader));
    series.judgedFromMs = Math.min(series.judgedFromMs, nowMs() + FIRST_PLOT_MS);
  }
}
