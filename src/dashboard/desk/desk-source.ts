import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "../../core/assert.ts";
import { errorText, UserError } from "../../core/errors.ts";
import { areAlike, nextToRelease } from "../../desk/monitor/kill-sources.ts";
import type { WrittenTape } from "../../runs/tapes/session-tape.ts";
import type { Update } from "../../runs/dashboard/protocol.ts";
import { filterHistory, joined, reduce } from "../../runs/dashboard/reduce.ts";
import type { DashboardState, DeskView, KillView, Row, RunStatus } from "../../runs/dashboard/state.ts";
import type { ControlRequest } from "../../live/control/control-requests.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { haltFromOutside } from "../../live/halt/halt-from-outside.ts";
import { checkCommand } from "../check-command.ts";
import type { Point } from "../playback/playback.ts";
import { RunArchive } from "../run-archive.ts";
import type { Action, ControlCommand, DashboardSource } from "../source.ts";
import { SessionTrades } from "../trades/session-trades.ts";
import type { DeskCharts } from "./desk-charts.ts";
import type { DeskResultsPlace } from "./earlier-starts.ts";
import { earlierStarts } from "./earlier-starts.ts";
import { flattenAdvice } from "../earlier-commands.ts";
import type { KillGrade } from "../../desk/model/kill-grade.ts";

const BY = "dashboard";
const PATIENCE_MS = 2_000;
/** The desk is asked shortly before the server's next tick while somebody watches, and seldom otherwise. */
const WATCHED_MS = 10;
const IDLE_MS = 500;

export interface DeskMessage {
  readonly update: Update;
  readonly tape: WrittenTape | undefined;
}

/** A copy of a desk's view. Commands go through its control socket, so a kill is latched on disk like any other. */
export class DeskSource implements DashboardSource {
  readonly hasEarlierServers = true;
  readonly archive: RunArchive | undefined;
  trades: SessionTrades | undefined;
  charts: DeskCharts | undefined;
  #problems: string[] = [];
  readonly #folder: DeskFolder;
  readonly #ask: () => void;
  readonly #changedAt = new WeakMap<Row, number>();
  #state: DashboardState;
  #tape: WrittenTape | undefined;
  #askedMs: number | undefined;

  constructor(folder: DeskFolder, { update, tape }: DeskMessage, ask: (after: number) => void) {
    this.#folder = folder;
    this.#state = reduce(undefined, update);
    this.#tape = tape;
    this.archive =
      tape && new RunArchive({ folder: dirname(tape.path), runs: dirname(tape.path) }, () => this.#tape ?? tape);
    this.#ask = (): void => {
      if (this.#askedMs === undefined) ask(this.#state.sequence);
      this.#askedMs ??= performance.now();
    };
    setInterval(this.#ask, IDLE_MS).unref();
  }

  /** Adds what the desk's results know. Call it before the first client connects. */
  async recall(results: DeskResultsPlace): Promise<void> {
    this.trades = new SessionTrades(results.folder);
    try {
      const { bars, points, fills, decisions } = await earlierStarts(results, this.#state);
      const { history } = this.#state;
      const all = {
        bars: joined(bars, history.bars),
        points: joined(points, history.points),
        fills: joined(fills, history.fills),
        decisions: joined(decisions, history.decisions),
      };
      this.#state = { ...this.#state, history: { ...history, ...all } };
    } catch (error) {
      this.#problems = [`The desk’s earlier starts cannot be shown: ${errorText(error)}`];
    }
  }

  get events(): number {
    return this.#state.now.event;
  }

  get memoryBytes(): number {
    return this.#state.status.memoryBytes;
  }

  get status(): DashboardSource["status"] {
    const silence =
      "The desk does not answer, so these are its last known values. The kill switch halts it at its venues.";
    return { ...this.#state.status, problems: this.#isSilent ? [silence] : this.#problems };
  }

  get #isSilent(): boolean {
    return performance.now() - (this.#askedMs ?? Infinity) > PATIENCE_MS;
  }

  /** The desk writes its tape about once a second. */
  async reach({ event, timeNs }: Point): Promise<void> {
    const to = Math.min(event, this.events);
    const untilMs = performance.now() + 2 * PATIENCE_MS;
    while (this.#tape !== undefined && this.#tape.event < to && this.#tape.timeNs <= timeNs) {
      if (performance.now() > untilMs) throw new UserError(`the desk's tape ends at event ${this.#tape.event}`);
      this.#ask();
      await sleep(WATCHED_MS);
    }
  }

  receive({ update, tape }: DeskMessage): void {
    this.#tape = tape;
    this.#askedMs = undefined;
    this.#state = reduce(this.#state, update);
    for (const row of Object.values<readonly Row[]>({ ...update.history }).flat())
      this.#changedAt.set(row, update.sequence);
  }

  update(present: RunStatus, after?: number): Update {
    setTimeout(this.#ask, WATCHED_MS);
    const { sequence, now, history } = this.#state;
    const status = { ...present, sentMs: this.#state.status.sentMs };
    if (after === undefined || after > sequence) return { kind: "snapshot", ...this.#state, status };
    const changed = filterHistory(history, (row) => (this.#changedAt.get(row) ?? 0) > after);
    return { kind: "changes", after, sequence, status, now, history: changed };
  }

  prepare(command: ControlCommand): Action {
    assert("desk" in command && command.kind !== "limit", "a desk's process offers only its switches");
    checkCommand(this.#state.now.desks, command);
    if (command.kind === "switch")
      return { perform: () => this.#send({ ask: "switch", strategy: command.strategy, to: command.to }) };
    if (command.kind === "close")
      return { perform: () => this.#send({ ask: "close", agent: command.agent, market: command.market }) };
    const { scope, name } = command;
    const request: ControlRequest =
      command.kind === "kill"
        ? { ask: "kill", scope, name, grade: command.grade, by: BY }
        : { ask: "resume", scope, name, grade: command.grade, by: command.by };
    return { perform: () => this.#send(request) };
  }

  async #send(request: ControlRequest): Promise<string> {
    const [before] = this.#state.now.desks;
    const answer = await requestDesk(this.#folder, request, { patienceMs: PATIENCE_MS }).catch(() => "absent");
    if (typeof answer !== "string") {
      if ("problem" in answer) throw new UserError(answer.problem);
      const untilMs = performance.now() + 2 * PATIENCE_MS;
      for (; performance.now() < untilMs; await sleep(WATCHED_MS)) {
        if (this.#shows(request, before)) return "";
        this.#ask();
      }
      if (!this.#isSilent) throw new UserError("the desk took the command, but does not show its effect");
    }
    if (request.ask === "kill") return this.#haltAtVenues(request.grade);
    throw new UserError("the desk does not answer");
  }

  #shows(request: ControlRequest, before: DeskView): boolean {
    const [{ kills, strategies, closes }] = this.#state.now.desks;
    if (request.ask === "close") return closes !== before.closes;
    if (request.ask === "switch")
      return strategies.some(({ name, state }) => name === request.strategy && state === request.to);
    if (request.ask !== "kill" && request.ask !== "resume") return true;
    const isHere = ({ scope, name }: KillView): boolean => scope === request.scope && name === request.name;
    if (request.ask === "kill") return kills.some((kill) => isHere(kill) && kill.grade === request.grade);
    const released = nextToRelease(before.kills.filter(isHere), request);
    return released === undefined || !kills.some((kill) => isHere(kill) && areAlike(kill, released));
  }

  async #haltAtVenues(grade: KillGrade): Promise<string> {
    const { venues, notLatched } = await haltFromOutside(this.#folder, BY);
    const problems = venues.flatMap((halt) => {
      if (halt.kind === "failed") return `${halt.venue} is NOT halted: ${halt.message}.`;
      return halt.resting === 0 ? [] : `${halt.venue} has not confirmed that all orders are gone.`;
    });
    if (notLatched !== undefined) problems.push(`The desk may trade after a restart: ${notLatched}.`);
    if (grade === "flatten") {
      const halted = problems.length === 0 ? "All of it was halted at its venues instead, so every" : "Every";
      problems.push(`${halted} position is still open. ${flattenAdvice(this.#folder.path)}`);
    }
    if (problems.length > 0) throw new UserError(`The desk did not answer. ${problems.join(" ")}`);
    return "The desk did not answer, so all of it was halted at its venues. Its orders are canceled; positions and their stops stay.";
  }
}
