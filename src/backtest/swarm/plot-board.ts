import { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import { memberColumnOf, publisherFor, readingOrder } from "../../agents/strategy/member-columns.ts";
import type { ColumnRequest } from "../../agents/strategy/own-column.ts";
import { assert } from "../../core/assert.ts";
import type { BarHost } from "../host/bar-host.ts";
import type { Stage } from "../engine/stage.ts";
import type { MemberRun } from "./member-run.ts";

/** Carries what members plot to those that read it as a column. */
export class PlotBoard {
  readonly #runs = new Map<string, MemberRun>();
  /** By publisher, then by its instance, then by the plot's name. Only what somebody reads is kept. */
  readonly #columns = new Map<string, Map<string, AsOfColumn>[]>();

  /**
   * Starts the members, and connects them.
   * @returns them in the order in which they decide at a common close
   * @throws {UserError} for a circle of readers, or an unknown member
   */
  connect(runs: readonly MemberRun[]): MemberRun[] {
    for (const run of runs) this.#runs.set(run.name, run);
    const reads = new Map(runs.map(({ name, stage }) => [name, plotsReadIn(stage)]));
    const ordered = readingOrder(reads).map((name) => this.#runOf(name));
    // Each start opens that member's columns.
    const hosts = ordered.map(({ started }) => [...new Set(started.sleeves.map(({ host }) => host))]);
    for (const [at, { name, stage }] of ordered.entries())
      for (const [instance, columns] of (this.#columns.get(name) ?? []).entries())
        listen(hosts[at][instance], stage, columns);
    return ordered;
  }

  /** @throws {UserError} if the publisher has no instance for the reader's symbol */
  open(reader: string, { name, market }: ColumnRequest): AsOfColumn {
    const wanted = memberColumnOf(name);
    assert(wanted !== undefined, "a member's column has a dot in its name");
    const { agents } = this.#runOf(wanted.member).stage;
    const symbols = agents.map(({ markets }) => markets.map(({ symbol }) => symbol));
    const instance = publisherFor({ reader, column: name, symbol: market.symbol }, symbols);
    const byInstance = this.#columns.get(wanted.member) ?? agents.map(() => new Map<string, AsOfColumn>());
    this.#columns.set(wanted.member, byInstance);
    const column = byInstance[instance].get(wanted.plot) ?? new AsOfColumn();
    byInstance[instance].set(wanted.plot, column);
    return column;
  }

  #runOf(name: string): MemberRun {
    const run = this.#runs.get(name);
    assert(run !== undefined, "the reading order has refused unknown members");
    return run;
  }
}

function plotsReadIn({ agents, columns }: Stage): string[] {
  const names = agents.flatMap((agent) => agent.columns ?? []).map(({ name }) => name);
  return [...new Set(names)].filter((name) => columns.isOfMember(name));
}

/** A value from the handler of a close counts from that close, and any other from just after its moment. */
function listen(host: BarHost, { originMs, mail }: Stage, columns: ReadonlyMap<string, AsOfColumn>): void {
  host.port.onPlot = (name, closeMs, value) => {
    const column = columns.get(name);
    if (column === undefined) return;
    const nowMs = originMs + Math.floor(Math.max(host.nowNs, mail.answeredNs) / 1e6);
    const isOfClose = host.agent.strategy?.orders.isAtClose ?? nowMs === closeMs;
    column.append(isOfClose ? closeMs : nowMs + 1, value);
  };
}
