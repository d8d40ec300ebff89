// The sessions of a paper or live desk, as far as its tapes still hold them.
import { realpathSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { AgentFactory } from "../../agents/port.ts";
import { isOfEarlierEdition } from "../../core/edition.ts";
import { errorText, UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { loadFreshAgent } from "../../loading/inputs/agent-modules.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { decidesAsTaped, type TapedDecision } from "./decisions.ts";
import { changedFilesOf, codeOfTape, findTapes } from "./find-tapes.ts";
import { TapedDesk } from "./rerun-session.ts";
import { findStart, type SessionStart } from "./session-start.ts";
import { checkTape, readTape, type TapeHeader, type TapeLine } from "./session-tape.ts";
import type { InputLine } from "./tape-columns.ts";
import { type TapeFile, tapeFilesIn } from "./tape-files.ts";

/** One desk's results folder. */
export interface DeskSessions {
  readonly folder: string;
  readonly name: string;
  /** Of each session whose first file can be read, oldest first. There is at least one. */
  readonly headers: readonly TapeHeader[];
  readonly sessions: readonly Session[];
}

/** A desk from one start to the next. */
export interface Session {
  readonly epoch: number;
  readonly header: TapeHeader | undefined;
  /** It outlasts the tape, unless an earlier release ran the session. */
  readonly start: SessionStart | undefined;
  /** The files that are left of its tape, in order. */
  readonly parts: readonly TapePart[];
  /** Why its first file cannot be used, if it has one. */
  readonly damage?: string | undefined;
}

interface TapePart extends TapeFile {
  /** When the folder was opened. A running desk writes on. */
  readonly bytes: number;
}

/** Where a session's tape, or its replay, does not tell all that happened. */
export interface Gap {
  /**
   * `trimmed`: a tape or a part of one is gone. `damaged`: it cannot be read. `differs`: the replay is not what happened.
   * `cutOff`: the tape has no end. `changed`: the code is not the session's. `recomputed`: the session is of an earlier
   * edition, so whatever its replay adds to the tape's decisions may not be what happened.
   */
  readonly kind: "trimmed" | "damaged" | "differs" | "cutOff" | "changed" | "recomputed";
  readonly epoch: number;
  /** Undefined if it begins with the session. */
  readonly fromNs?: Nanos | undefined;
  readonly reason: string;
}

/** An event that the desk has handled, with the decisions that the tape has for it. */
export interface Step {
  readonly timeNs: Nanos;
  /** What has entered the desk since the step before. */
  readonly inputs: readonly InputLine[];
  readonly decisions: readonly TapedDecision[];
  /** Whether the replay has handled it too, and has decided the same up to here. */
  readonly isReplayed: boolean;
}

export interface WalkOptions {
  /** A folder with the agents' files, in place of the session's own copy. */
  readonly agents?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with the replay's desk before it starts. What that desk does counts only once a replayed step follows. */
  readonly watch: (desk: Desk, header: TapeHeader) => void;
  readonly onGap: (gap: Gap) => void;
}

/**
 * The desks of a paper run, or the one of a results folder.
 * @param headerOf by default it checks each whole tape
 * @throws {UserError} if one has no tape that can be read
 */
export async function openSessions(run: string, headerOf: typeof checkTape = checkTape): Promise<DeskSessions[]> {
  const desks: DeskSessions[] = [];
  for (const folder of new Set(findTapes(run).map((tape) => dirname(tape)))) {
    const sessions = await sessionsIn(folder, headerOf);
    const headers = sessions.flatMap(({ header }) => header ?? []);
    if (headers.length === 0) throw new UserError(sessions.flatMap(({ damage }) => damage ?? []).join("\n"));
    desks.push({ folder, name: headers[0].desk, headers, sessions });
  }
  return desks;
}

/** Has an entry for each epoch from 1 on, also where nothing is left of its tape. */
async function sessionsIn(folder: string, headerOf: typeof checkTape): Promise<Session[]> {
  const files = tapeFilesIn(folder).map((file) => ({ ...file, bytes: statSync(file.path).size }));
  const byEpoch = Map.groupBy(files, ({ epoch }) => epoch);
  const sessions: Session[] = [];
  for (let epoch = 1; epoch <= Math.max(...byEpoch.keys()); epoch++) {
    const parts = byEpoch.get(epoch) ?? [];
    try {
      const header = parts.at(0)?.part === 1 ? await headerOf(parts[0].path) : undefined;
      sessions.push({ epoch, parts, header, start: header ?? findStart(folder, epoch) });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const start = findStart(folder, epoch);
      sessions.push({ epoch, parts: parts.slice(1), header: undefined, start, damage: error.message });
    }
  }
  return sessions;
}

/** Replays a session for as long as that gives the decisions on its tape, and then only reads the tape. */
export async function* stepsOf(session: Session, options: WalkOptions): AsyncGenerator<Step, undefined> {
  const { epoch, header, parts, damage } = session;
  let lastNs: Nanos | undefined;
  let hasEnded = false;
  const inputs: InputLine[] = [];
  let taped: TapedDesk | undefined;
  /** No replay goes on behind a gap. */
  const gap = (kind: Gap["kind"], reason: string): void => {
    taped = undefined;
    options.onGap({ kind, epoch, fromNs: lastNs, reason });
  };

  if (damage !== undefined) gap("damaged", damage);
  else if (header === undefined) gap("trimmed", `${parts.length === 0 ? "its tape" : "the start of its tape"} is gone`);
  else taped = await replayOf(header, dirname(parts[0].path), options, gap);
  if (header !== undefined && taped !== undefined && isOfEarlierEdition(header)) {
    const reason = `the rules have changed since tradeswarm ${header.versions.tradeswarm} ran it`;
    options.onGap({ kind: "recomputed", epoch, reason });
  }

  for (const [at, { path, part, bytes }] of parts.entries()) {
    if (at > 0 && part !== parts[at - 1].part + 1) gap("trimmed", `a part of its tape before ${path} is gone`);
    for await (const line of linesOf(path, bytes, (reason) => gap("damaged", reason))) {
      if (options.signal?.aborted === true) return;
      const difference = taped && differenceAt(taped, line);
      if (difference !== undefined) gap("differs", difference);
      hasEnded ||= line[0] === "end";
      if (line[0] === "input") inputs.push(line);
      if (line[0] !== "step") continue;
      const [, timeNs, , ...decisions] = line;
      lastNs = timeNs;
      yield { timeNs, inputs: inputs.splice(0), decisions, isReplayed: taped !== undefined };
    }
  }
  if (parts.length > 0 && !hasEnded) gap("cutOff", "its tape has no end, as when a desk still runs or was killed");
}

/** Undefined if the session's agents cannot be made again as they were. */
async function replayOf(
  header: TapeHeader,
  folder: string,
  { agents, watch }: WalkOptions,
  gap: (kind: Gap["kind"], reason: string) => void,
): Promise<TapedDesk | undefined> {
  try {
    const { files } = await codeOfTape(header, realpathSync(folder), agents);
    const changed = changedFilesOf(files);
    // Equal decisions would not be enough: the tape has neither the prices of stops nor the features.
    if (changed.length > 0) {
      gap(
        "changed",
        `${changed.join(", ")} changed since, so it is not replayed; --agents names a folder with the original`,
      );
      return undefined;
    }
    const factories = new Map<string, AgentFactory>();
    for (const { role, name, path } of files) if (role === "agent") factories.set(name, await loadFreshAgent(path));
    const taped = new TapedDesk(header, factories);
    watch(taped.desk, header);
    return taped;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    gap("differs", `it cannot be replayed: ${errorText(error)}`);
    return undefined;
  }
}

/** Gives the replay a line. @returns why it is no longer what happened, if it is not */
function differenceAt(taped: TapedDesk, line: TapeLine): string | undefined {
  try {
    taped.take(line);
    if (line[0] !== "step") return undefined;
    const [, timeNs, spentNs, ...decisions] = line;
    if (decidesAsTaped(taped.step(timeNs, spentNs), decisions)) return undefined;
    return "its replay decides differently, and tradeswarm parity says why";
  } catch (error) {
    return `its replay fails: ${errorText(error)}`;
  }
}

async function* linesOf(path: string, bytes: number, onDamage: (reason: string) => void): AsyncGenerator<TapeLine> {
  try {
    if (bytes > 0) yield* readTape(path, { start: 0, end: bytes - 1 });
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    onDamage(error.message);
  }
}
