import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";
import type { Clock } from "./clock.ts";
import { Waiting, drive } from "./drive.ts";
import type { Driver, RunEnd, RunOptions } from "./driver.ts";
import { answeredQuestion, HandedInputs, JoinedInputs, RecordedInputs } from "./external-input.ts";
import type { ExternalInput } from "./external-input.ts";
import type { Kernel } from "./kernel.ts";
import type { Outside } from "./outside.ts";
import type { Question } from "./questions.ts";

export interface VirtualDriverOptions {
  readonly clock: Clock;
  /** Kernel time per wall time: 1 is real time, 60 a minute a second. As fast as possible by default. */
  readonly pace?: number;
  /** What came in from outside in the run that is replayed, in order of time. */
  readonly inputs?: Iterable<ExternalInput>;
  /** Answers the actors' questions, except those whose answers are among the inputs. */
  readonly outside?: Outside | undefined;
}

/** Kernel time goes from event to event, as fast as possible or held back to a pace. */
export class VirtualDriver implements Driver {
  readonly #kernel: Kernel;
  readonly #clock: Clock;
  #pace: number;
  readonly #handed = new HandedInputs();
  readonly #inputs: JoinedInputs;
  readonly #waiting = new Waiting();
  /** Up to when events may happen, by the pace. */
  #horizonNs: () => Nanos;
  #lastStampNs: Nanos = 0;

  constructor(kernel: Kernel, options: VirtualDriverOptions) {
    const { clock, pace = Infinity, inputs = [], outside } = options;
    assert(pace > 0, "a pace is above 0");
    this.#kernel = kernel;
    this.#clock = clock;
    this.#pace = pace;
    // The possibility of a later input does not keep an idle run alive.
    this.#handed.isOpen = false;
    const recorded = outside === undefined ? inputs : [...inputs];
    this.#inputs = new JoinedInputs(new RecordedInputs(recorded), this.#handed);
    this.#horizonNs = () => kernel.nowNs;
    if (outside !== undefined) {
      const answers = new Map(Array.from(recorded, (input) => [answeredQuestion(input), input]));
      kernel.questions.onAsked = (question) => {
        const answer = answers.get(question.number);
        if (answer === undefined) void this.#answer(outside, question);
        else if ("records" in answer) outside.recall(question, answer.records);
      };
    }
  }

  run(options: RunOptions = {}): Promise<RunEnd> {
    const clock = this.#clock;
    const pace = this.#pace;
    const startMs = clock.nowMs();
    const startNs = this.#kernel.nowNs;
    const pacedNs = (): Nanos => startNs + Math.floor((clock.nowMs() - startMs) * 1e6 * pace);
    this.#horizonNs = pace === Infinity ? () => this.#kernel.nowNs : pacedNs;
    const horizonNs = pace === Infinity ? () => Infinity : pacedNs;
    return drive(this.#kernel, { clock, pace, inputs: this.#inputs, waiting: this.#waiting, horizonNs }, options);
  }

  /** Sets the pace of the next call of `run`. Until then, inputs enter right after the last event. */
  setPace(pace: number): void {
    assert(pace > 0, "a pace is above 0");
    this.#pace = pace;
    this.#horizonNs = () => this.#kernel.nowNs;
  }

  /** Holds the kernel's time until the answer is here, so that it arrives when it should, however slow the service is. */
  async #answer(outside: Outside, question: Question): Promise<void> {
    const { askedNs, latencyNs, actor } = question;
    const { questions } = this.#kernel;
    questions.hold(question, askedNs + Math.max(1, latencyNs ?? 1));
    const { records, tookNs } = await outside.timedAnswer(question, this.#clock);
    this.#handed.add({ timeNs: askedNs + Math.max(1, latencyNs ?? tookNs), to: actor, records, rank: question.number });
    questions.release(question);
    this.#waiting.end();
  }

  /** The time at which something would enter that is handed in now: later than everything that has happened. */
  get entryNs(): Nanos {
    return Math.max(this.#horizonNs(), this.#kernel.reachedNs + 1, this.#lastStampNs);
  }

  /** Hands a directive to the carrier, at a moment between two slices; it enters at `timeNs`, the `entryNs` of just now. */
  direct(timeNs: Nanos, directive: unknown): void {
    assert(
      timeNs > this.#kernel.reachedNs && timeNs >= this.#lastStampNs,
      "a directive enters later than what happened",
    );
    this.#lastStampNs = timeNs;
    this.#handed.add({ timeNs, directive });
    this.#waiting.end();
  }

  /** Hands a message of whole 16-word records to an actor, at a moment between two slices. @returns when it enters */
  hand(to: number, records: Int32Array): Nanos {
    const timeNs = this.entryNs;
    this.#lastStampNs = timeNs;
    this.#handed.add({ timeNs, to, records: records.slice() });
    this.#waiting.end();
    return timeNs;
  }
}
