import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { errorText, UserError } from "../core/errors.ts";
import { RateWindow } from "../core/rate-window.ts";
import { KILL_GRADES } from "../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../desk/model/scope-kind.ts";
import { STRATEGY_STATES } from "../desk/model/strategy-state.ts";
import type { Command } from "../runs/dashboard/protocol.ts";
import type { CommandStatus } from "../runs/dashboard/state.ts";
import { commandText } from "./command-text.ts";
import type { Action, DashboardSource } from "./source.ts";
import { EarlierCommands } from "./earlier-commands.ts";

const COMMANDS_FILE = "commands.jsonl";
const KEYS_MAX = 10_000;
const COMMANDS_PER_SECOND_MAX = 100;
const SHOWN_MAX = 20;

const key = z.string().min(1).max(100);
const text = z.string().trim().min(1).max(1_000);
const target = { key, desk: z.string(), scope: z.enum(SCOPE_KINDS), name: z.string() };
/** Built for the first command, since most runs get none. */
const schema: z.ZodType<Command> = z.lazy(() =>
  z.discriminatedUnion("kind", [
    z.strictObject({ kind: z.literal("kill"), ...target, grade: z.enum(KILL_GRADES) }),
    z.strictObject({
      kind: z.literal("resume"),
      ...target,
      reason: text,
      grade: z.enum(KILL_GRADES).optional(),
      by: text.optional(),
    }),
    z.strictObject({ kind: z.literal("limit"), ...target, limit: text, value: text }),
    z.strictObject({ kind: z.literal("switch"), key, desk: z.string(), strategy: text, to: z.enum(STRATEGY_STATES) }),
    z.strictObject({ kind: z.literal("close"), key, desk: z.string(), agent: text, market: z.int().min(0) }),
    z.strictObject({ kind: z.literal("pause"), key }),
    z.strictObject({ kind: z.literal("play"), key }),
    z.strictObject({ kind: z.literal("pace"), key, pace: z.number().min(0.1).max(1_000).nullable() }),
    z.strictObject({ kind: z.literal("fault"), key, fault: text }),
    z.strictObject({
      kind: z.literal("fork"),
      key,
      event: z.int().min(0),
      set: text,
      keepsLater: z.boolean().optional(),
    }),
  ]),
);
const NEEDS = {
  kill: "kill",
  resume: "kill",
  switch: "kill",
  close: "kill",
  limit: "limit",
  pause: "pace",
  play: "pace",
  pace: "pace",
  fault: "fault",
  fork: "fork",
} as const;

interface Entry {
  readonly command: Command;
  status: CommandStatus;
}

/** Checks, logs and performs commands, each key once, and follows them until they have taken effect. */
export class Commands {
  readonly #source: DashboardSource;
  readonly #earlier: EarlierCommands | undefined;
  readonly #entries = new Map<string, Entry>();
  readonly #rate = new RateWindow({ eventsMax: COMMANDS_PER_SECOND_MAX });
  readonly #pending = new Map<Entry, () => boolean>();
  readonly #kills = new Set<Promise<void>>();
  /** Set once the log has failed. Commands still work, since a full disk must not block a kill. */
  problem: string | undefined;

  constructor(source: DashboardSource) {
    this.#source = source;
    if (source.hasEarlierServers === true)
      this.#earlier = new EarlierCommands(join(source.status.folder, COMMANDS_FILE), Date.now());
  }

  get latest(): CommandStatus[] {
    const earlier = this.#earlier?.at(Date.now()).filter((status) => !this.#entries.has(status.key)) ?? [];
    const own = [...this.#entries.values()].slice(-SHOWN_MAX).map(({ status }) => status);
    return [...earlier, ...own].slice(-SHOWN_MAX);
  }

  /** @throws {UserError} if the command is refused, in which case nothing has changed */
  submit(body: string): CommandStatus {
    const command = parseCommand(body);
    if (command.kind !== "kill" && !this.#rate.admits(performance.now()))
      throw new UserError(`expected at most ${COMMANDS_PER_SECOND_MAX} commands a second, found more`);
    this.settle();
    const known = this.#entries.get(command.key);
    if (known !== undefined) {
      if (isDeepStrictEqual(known.command, command)) return known.status;
      throw new UserError(`key: ${command.key} was already used for a different command`);
    }
    const action = this.#prepare(command);
    const asked = commandText(command);
    const entry: Entry = {
      command,
      status: { key: command.key, kind: command.kind, asked, state: "requested", detail: "" },
    };
    this.#entries.set(command.key, entry);
    const [oldest] = this.#entries.keys();
    if (this.#entries.size > KEYS_MAX) this.#entries.delete(oldest);
    this.#record(entry, "requested");
    const performed: Promise<void> = this.#perform(entry, action).finally(() => this.#kills.delete(performed));
    if (command.kind === "kill") this.#kills.add(performed);
    return entry.status;
  }

  /** Waits for the kills that are under way. A halt at the venues ends its desk, and its outcome must still be told. */
  async finishKills(): Promise<void> {
    await Promise.all(this.#kills);
  }

  /** Acknowledges the commands that have taken effect. */
  settle(): void {
    for (const [entry, isDone] of this.#pending) {
      if (isDone()) this.#record(entry, "acknowledged");
      else if (this.#source.status.phase === "ended") this.#record(entry, "failed", "the run ended first");
    }
  }

  #prepare(command: Command): Action {
    const source = this.#source;
    const { can, phase } = source.status;
    if (can.includes(NEEDS[command.kind])) {
      const action = command.kind === "fork" ? source.archive?.prepareFork(command) : source.prepare?.(command);
      if (action !== undefined) return action;
    }
    throw new UserError(
      `${command.kind} is not available ${phase === "ended" ? "in this finished run" : "in this run"}`,
    );
  }

  async #perform(entry: Entry, action: Action): Promise<void> {
    try {
      const detail = await action.perform((progress) => void (entry.status = { ...entry.status, progress }));
      if (action.isDone === undefined) this.#record(entry, "acknowledged", detail ?? "");
      else this.#pending.set(entry, action.isDone);
    } catch (error) {
      this.#record(entry, "failed", errorText(error));
    }
  }

  #record(entry: Entry, state: CommandStatus["state"], detail = ""): void {
    this.#pending.delete(entry);
    const at = new Date();
    entry.status = { ...entry.status, state, detail, atMs: at.getTime() };
    const line = {
      at: at.toISOString(),
      pid: process.pid,
      event: this.#source.events,
      state,
      detail,
      asked: entry.status.asked,
      command: entry.command,
    };
    try {
      appendFileSync(join(this.#source.status.folder, COMMANDS_FILE), `${JSON.stringify(line)}\n`);
    } catch (error) {
      this.problem = `${COMMANDS_FILE} is incomplete: ${errorText(error)}`;
    }
  }
}

function parseCommand(body: string): Command {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch (error) {
    throw new UserError(`expected a command in JSON: ${errorText(error)}`);
  }
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const problems = error.issues.map(({ path, message }) => ({ path: path.join("."), message }));
  throw new UserError("the command is malformed", { problems });
}
