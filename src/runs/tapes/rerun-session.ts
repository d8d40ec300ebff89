import { isDeepStrictEqual } from "node:util";
import type { AgentFactory } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskJournal } from "../../desk/journal/desk-journal.ts";
import type { Actor, ActorContext } from "../../kernel/actor.ts";
import { DESK_ISOLATION } from "../../loading/watchdog/watchdog.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import type { Decision } from "./decisions.ts";
import { bareDecisions, watchDecisions } from "./decisions.ts";
import type { TapeHeader, TapeLine } from "./session-tape.ts";
import { readTape } from "./session-tape.ts";
import { type InputLine, wordsOf } from "./tape-columns.ts";
import { earlierNs } from "../../core/instants.ts";

export interface Difference {
  readonly timeNs: Nanos;
  /** Null on the side that decided nothing. */
  readonly session: Decision | null;
  readonly backtest: Decision | null;
}

export interface Rerun {
  inputs: number;
  decisions: number;
  /** Decisions before the first difference. */
  equal: number;
  /** False if the tape was cut off, as by a crash. */
  hasEnded: boolean;
  difference: Difference | null;
}

/**
 * Runs a desk in simulated time on the inputs of a session. It stops at the first difference: from there on, the recorded
 * reports answer orders that the backtest has not sent.
 */
export async function rerunSession(
  path: string,
  header: TapeHeader,
  factories: ReadonlyMap<string, AgentFactory>,
  watch: (desk: TapedDesk["desk"]) => void,
): Promise<Rerun> {
  const desk = new TapedDesk(header, factories);
  watch(desk.desk);
  const rerun: Rerun = { inputs: 0, decisions: 0, equal: 0, hasEnded: false, difference: null };
  for await (const line of readTape(path)) {
    if (rerun.difference === null) desk.take(line);
    if (line[0] === "end") rerun.hasEnded = true;
    else if (line[0] === "input") rerun.inputs++;
    else if (line[0] === "step") {
      const [, timeNs, spentNs, ...decisions] = line;
      rerun.decisions += decisions.length;
      if (rerun.difference === null) compare(rerun, bareDecisions(decisions), desk.step(timeNs, spentNs));
    }
  }
  return rerun;
}

function compare(rerun: Rerun, recorded: readonly Decision[], repeated: readonly Decision[]): void {
  for (let at = 0; at < Math.max(recorded.length, repeated.length); at++, rerun.equal++) {
    const pair = [recorded.at(at), repeated.at(at)];
    if (isDeepStrictEqual(pair[0], pair[1])) continue;
    const timeNs = Math.min(...pair.map((decision) => decision?.timeNs ?? Infinity));
    const [session, backtest] = pair.map((decision) => (decision?.timeNs === timeNs ? decision : null));
    rerun.difference = { timeNs, session, backtest };
    return;
  }
}

/** A desk that is busy with each event for as long as it was in the session. */
export class TapedDesk {
  readonly desk: StandaloneDesk["desk"];
  /** This desk makes no checkpoints, but must number its journal's entries alike. */
  #checkpointEntry = 0;
  #lastEntry = 0;
  readonly #kernel: StandaloneDesk["kernel"];
  readonly #decisions: Decision[] = [];
  #step: { timeNs: Nanos; spentNs: Nanos } | undefined;

  constructor(header: TapeHeader, factories: ReadonlyMap<string, AgentFactory>) {
    const { scenario, desk: name, isPaper, epoch, startNs, opened, earlier } = header;
    const journal: DeskJournal = {
      opened,
      earlier,
      onDurable: () => undefined,
      write: () => (++this.#lastEntry === this.#checkpointEntry ? ++this.#lastEntry : this.#lastEntry),
    };
    const desk = prepareDesk(scenario, { name, isPaper, factories, journal, isolation: DESK_ISOLATION });
    this.desk = desk;
    watchDecisions(desk, (decision) => this.#decisions.push(decision));
    const timed = (actor: Actor): Actor => ({
      onStart: (context) => this.#handle(context, () => actor.onStart?.(context)),
      onMessage: (context, words, at) => this.#handle(context, () => actor.onMessage(context, words, at)),
      admits: (context, at) => actor.admits?.(context, at) ?? true,
      onTimer: (context, tag) => this.#handle(context, () => actor.onTimer?.(context, tag)),
    });
    this.#kernel = new StandaloneDesk(scenario, { desk, timed, startNs, life: epoch }).kernel;
  }

  /** Takes an input, or a number of the journal. It ignores other lines: a step is for `step`. */
  take(line: TapeLine): void {
    if (line[0] === "firstEntry") this.#lastEntry = line[1] - 1;
    else if (line[0] === "checkpoint") this.#checkpointEntry = line[1];
    else if (line[0] === "input") this.#input(line);
  }

  #input(line: InputLine): void {
    const [, timeNs, to] = line;
    this.#kernel.run(earlierNs(timeNs));
    this.#kernel.inject(to, wordsOf(line), timeNs);
  }

  /** Runs until the desk has handled an event at this time. @returns the decisions since the last step */
  step(timeNs: Nanos, spentNs: Nanos): Decision[] {
    this.#step = { timeNs, spentNs };
    this.#kernel.run(timeNs);
    this.#step = undefined;
    return this.#decisions.splice(0);
  }

  #handle(context: ActorContext, act: () => void): void {
    act();
    if (this.#step?.timeNs !== this.#kernel.nowNs) return;
    context.spend(this.#step.spentNs);
    this.#kernel.pause();
  }
}
