// The compliance log of a paper or live desk.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isOfEarlierEdition } from "../../core/edition.ts";
import type { Nanos } from "../../core/units.ts";
import type { FillText } from "../../results/events/desk-fills.ts";
import { rowsOf } from "../../results/performance/sources/session-record.ts";
import { type FillRow, RESULT_FILES } from "../../results/summary/session-results.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { type DeskSessions, type Session, stepsOf, type WalkOptions } from "../tapes/desk-sessions.ts";
import { FillKeys } from "./fill-keys.ts";
import { marketRowReader, watchBars } from "./market-rows.ts";
import { fillRowOf, type SessionRow, startRowOf, tapedRowOf, watchRows } from "./session-rows.ts";

/**
 * A row's evidence. `replay`: a replay that had decided all as on the tape. `tape`: the tape's own words for a decision.
 * `fills`: the desk's file of fills. `recomputed`: as `replay`, but by other rules than the session's.
 */
export type Basis = "replay" | "recomputed" | "tape" | "fills";

export interface LoggedRow extends SessionRow {
  readonly epoch: number;
  readonly basis: Basis;
}

export interface LogOptions extends Omit<WalkOptions, "watch"> {
  /** When the desk's clock showed 0. */
  readonly originMs: number | undefined;
  readonly hasMarketData: boolean;
}

/** Yields what a desk did, in the order in which it learned of it. No row comes from a replay that has differed. */
export async function* sessionLog(desk: DeskSessions, options: LogOptions): AsyncGenerator<LoggedRow, undefined> {
  const fills = new OwnFills(await readFills(desk.folder), () => new FillKeys(desk.name, options.originMs));
  for (const session of desk.sessions) {
    const code = session.start?.code;
    for await (const row of rowsOfSession(desk, session, fills, options))
      yield row.source === "desk" ? { ...row, code } : row;
  }
  if (options.signal?.aborted === true) return;
  const later = [...fills.until(Infinity, Infinity)];
  for (const epoch of new Set(later.map((row) => row.epoch)))
    options.onGap({ kind: "trimmed", epoch, reason: "its tape is gone" });
  yield* later;
}

async function* rowsOfSession(
  desk: DeskSessions,
  session: Session,
  fills: OwnFills,
  options: LogOptions,
): AsyncGenerator<LoggedRow, undefined> {
  const { epoch, header, start } = session;
  const basis = header !== undefined && isOfEarlierEdition(header) ? "recomputed" : "replay";
  const strategies = strategiesOf(desk);
  const marketRowsOf = options.hasMarketData && start !== undefined ? marketRowReader(start.scenario) : () => [];
  /** What the replay has done since the last step. */
  const unproven: (SessionRow | FillText)[] = [];
  const keep = (row: SessionRow | FillText): void => void unproven.push(row);
  const watch = (replayed: Desk): void => {
    watchRows(replayed, keep, keep);
    if (options.hasMarketData) watchBars(replayed, keep);
  };

  if (start !== undefined) yield { ...startRowOf(start, desk.name), epoch, basis: "tape" };
  for await (const { timeNs, inputs, decisions, isReplayed } of stepsOf(session, { ...options, watch })) {
    for (const row of inputs.flatMap(marketRowsOf)) yield { ...row, epoch, basis: "tape" };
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

/** The row of a line of the desk's own file of fills. */
export function loggedFillOf(fill: FillRow, key: string): LoggedRow {
  return {
    ...fillRowOf(fill),
    tag: fill.valued?.tag,
    reason: fill.valued?.exit,
    key,
    epoch: fill.epoch,
    basis: "fills",
  };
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
  /** In the file's order, each with its column `key`. */
  readonly #waiting: Map<FillRow, string>;
  /** By key, also those that are in the log already. */
  readonly #byKey: Map<string, FillRow[]>;
  readonly #fillIds: ReadonlySet<string>;
  /** For the fills that the file lacks. */
  readonly #replayKeys: FillKeys;

  constructor(rows: readonly FillRow[], newKeys: () => FillKeys) {
    const keys = newKeys();
    this.#replayKeys = newKeys();
    this.#fillIds = new Set(rows.map(({ fillId }) => fillId));
    this.#waiting = new Map(rows.map((row) => [row, keys.next(row)]));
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
      yield { ...fillRowOf(fill), key: this.#replayKeys.next(fill), epoch, basis };
    }
    const own = same?.find((row) => row.epoch <= epoch && this.#waiting.has(row));
    if (own !== undefined) yield this.#take(own);
  }

  /** The fills that are left of earlier epochs, and of this one up to that time. */
  *until(epoch: number, timeNs: Nanos): Generator<LoggedRow> {
    for (const row of this.#waiting.keys()) {
      if (row.epoch > epoch || (row.epoch === epoch && row.timeNs > timeNs)) return;
      yield this.#take(row);
    }
  }

  #take(row: FillRow): LoggedRow {
    const logged = loggedFillOf(row, this.#waiting.get(row) as string);
    this.#waiting.delete(row);
    return logged;
  }
}

/** A trade between two agents of the desk has no id of its own, and a reversal has those of the fill that it undoes. */
function keyOf({ agent, venue, symbol, side, clientOrderId, fillId, price, qty }: FillText): string {
  return [agent, venue, symbol, side, clientOrderId, fillId, Number(price), Number(qty)].join(" ");
}
