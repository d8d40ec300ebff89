// The compliance log of a paper or live desk.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isOfEarlierEdition } from "../../core/edition.ts";
import type { Nanos } from "../../core/units.ts";
import type { FillText } from "../../runs/events/desk-fills.ts";
import { rowsOf } from "../../runs/performance/sources/session-record.ts";
import { type FillRow, RESULT_FILES } from "../../runs/summary/session-results.ts";
import { type DeskSessions, stepsOf, type WalkOptions } from "./desk-sessions.ts";
import { fillRowOf, type SessionRow, tapedRowOf, watchRows } from "./session-rows.ts";

/**
 * A row's evidence. `replay`: a replay that had decided all as on the tape. `tape`: the tape's own words for a decision.
 * `fills`: the desk's file of fills. `recomputed`: as `replay`, but by other rules than the session's.
 */
export type Basis = "replay" | "recomputed" | "tape" | "fills";

export interface LoggedRow extends SessionRow {
  readonly epoch: number;
  readonly basis: Basis;
}

/** Yields what a desk did, in the order in which it learned of it. No row comes from a replay that has differed. */
export async function* sessionLog(
  desk: DeskSessions,
  options: Omit<WalkOptions, "watch">,
): AsyncGenerator<LoggedRow, undefined> {
  const fills = new OwnFills(await readFills(desk.folder));
  const strategies = strategiesOf(desk);
  for (const session of desk.sessions) {
    const { epoch, header } = session;
    const basis = header !== undefined && isOfEarlierEdition(header) ? "recomputed" : "replay";
    /** What the replay has done since the last step. */
    const unproven: (SessionRow | FillText)[] = [];
    const keep = (row: SessionRow | FillText): void => void unproven.push(row);
    const steps = stepsOf(session, { ...options, watch: (replayed) => watchRows(replayed, keep, keep) });
    for await (const { timeNs, decisions, isReplayed } of steps) {
      if (isReplayed) {
        for (const row of unproven.splice(0))
          yield* "kind" in row ? [{ ...row, epoch, basis } as const] : fills.booked(row, epoch, basis);
        continue;
      }
      yield* fills.until(epoch, timeNs);
      for (const row of decisions.flatMap((decision) => tapedRowOf(decision) ?? []))
        yield { ...row, strategy: strategies.get(groupOf(row.by ?? "")), epoch, basis: "tape" };
    }
    yield* fills.until(epoch, Infinity);
  }
  if (options.signal?.aborted === true) return;
  const later = [...fills.until(Infinity, Infinity)];
  for (const epoch of new Set(later.map((row) => row.epoch)))
    options.onGap({ kind: "trimmed", epoch, reason: "its tape is gone" });
  yield* later;
}

/** The name of an agent's group in the scenario. */
export function groupOf(agent: string): string {
  return agent.replace(/-\d+$/, "");
}

/** By group. */
export function strategiesOf({ headers, name: desk }: DeskSessions): Map<string, string> {
  const groups = headers.flatMap(({ scenario }) => [...scenario.agents, ...scenario.population]);
  return new Map(groups.filter((group) => group.desk === desk).map(({ name, strategy = name }) => [name, strategy]));
}

async function readFills(folder: string): Promise<FillRow[]> {
  const path = join(folder, RESULT_FILES.fills);
  const rows: FillRow[] = [];
  if (existsSync(path)) for await (const row of rowsOf<FillRow>(path)) rows.push(row);
  return rows;
}

/** Gives each fill of a desk's file to the log exactly once: where the replay books it, or else where the tape has a gap. */
class OwnFills {
  /** In the file's order. */
  readonly #waiting: Set<FillRow>;
  /** By key, also those that are in the log already. */
  readonly #byKey: Map<string, FillRow[]>;
  readonly #fillIds: ReadonlySet<string>;

  constructor(rows: readonly FillRow[]) {
    this.#fillIds = new Set(rows.map(({ fillId }) => fillId));
    this.#waiting = new Set(rows);
    this.#byKey = Map.groupBy(rows, (row) => keyOf(row));
  }

  /** The row of a fill that the replay has booked. None if it is in the log: after a crash, a desk books it again. */
  *booked(fill: FillText, epoch: number, basis: Basis): Generator<LoggedRow> {
    const same = this.#byKey.get(keyOf(fill));
    // Other rules may share a fill out in another way, or make up a trade between two agents, so only a new id counts then.
    const isNew = basis === "replay" || (fill.clientOrderId !== "" && !this.#fillIds.has(fill.fillId));
    if (same === undefined && isNew) {
      // The file is not synced, so a power cut may have taken it. The exchange's report is on the tape.
      this.#byKey.set(keyOf(fill), []);
      yield { ...fillRowOf(fill), epoch, basis };
    }
    const own = same?.find((row) => row.epoch <= epoch && this.#waiting.has(row));
    if (own !== undefined) yield this.#take(own);
  }

  /** The fills that are left of earlier epochs, and of this one up to that time. */
  *until(epoch: number, timeNs: Nanos): Generator<LoggedRow> {
    for (const row of this.#waiting) {
      if (row.epoch > epoch || (row.epoch === epoch && row.timeNs > timeNs)) return;
      yield this.#take(row);
    }
  }

  #take(row: FillRow): LoggedRow {
    this.#waiting.delete(row);
    return { ...fillRowOf(row), epoch: row.epoch, basis: "fills" };
  }
}

/** A trade between two agents of the desk has no id of its own, and a reversal has those of the fill that it undoes. */
function keyOf({ agent, venue, symbol, side, clientOrderId, fillId, price, qty }: FillText): string {
  return [agent, venue, symbol, side, clientOrderId, fillId, Number(price), Number(qty)].join(" ");
}
