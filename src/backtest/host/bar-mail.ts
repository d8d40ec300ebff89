import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Answer, Note } from "../../agents/port.ts";
import { unixMsOf } from "../../agents/strategy/strategy-port.ts";
import type { Nanos } from "../../core/units.ts";
import { structuredProblem } from "../../model/structured.ts";
import type { BarQuestion, RecordedAnswer } from "../model-calls/answers.ts";

/** A computation that pauses for the answers to its questions. */
export type Asking<Result> = Generator<readonly BarQuestion[], Result, readonly RecordedAnswer[]>;

/** How a swarm keeps a member in step with the others. */
export interface Pace {
  /** Whether it pauses at each close a second time, after `onDecided`. */
  readonly pausesTwice: boolean;
  /** Rows have closed, and no agent has had its bar. @returns an empty list of questions, which the member yields */
  pauseAt(closeMs: number): readonly BarQuestion[];
  /** The agents have had the bars of that close. */
  onDecided(): void;
}

/** The questions, answers and notes of a backtest's agents. They are delivered between two rows of the data. */
export class BarMail {
  isEmpty = true;
  /** Whether an answer is being handled. */
  isAnswering = false;
  readonly #questions: (BarQuestion & { readonly onAnswer: (answer: Answer) => void })[] = [];
  /** The earliest first. */
  readonly #answers: { readonly dueNs: Nanos; readonly deliver: () => void }[] = [];
  readonly #notes: { readonly agent: HostedAgent; readonly note: Note }[] = [];
  readonly #listeners = new Map<number, Set<HostedAgent>>();
  #asked = 0;
  /** When the answer being handled was due, so that the latencies of a dialogue add up within a bar. */
  #answeredNs = 0;
  readonly isTrusted: boolean;

  /** The requests of a trusted agent are not checked, copied or hashed: their answers go by number. */
  constructor({ isTrusted = false } = {}) {
    this.isTrusted = isTrusted;
  }

  /** When the last answer was due. The agent's own clock stands at the close before that. */
  get answeredNs(): Nanos {
    return this.#answeredNs;
  }

  ask(
    agent: HostedAgent,
    { service, request, latencyNs }: Pick<BarQuestion, "service" | "request" | "latencyNs">,
    onAnswer: (answer: Answer) => void,
  ): number {
    const askedNs = Math.max(agent.nowNs, this.#answeredNs);
    const question = {
      service,
      request: this.isTrusted ? request : copyOf("ask", request),
      ...(this.isTrusted
        ? { key: String(this.#asked + 1) }
        : { own: { name: service, marketMs: unixMsOf(agent.host) } }),
      askedNs,
      latencyNs,
    };
    return this.post(question, onAnswer);
  }

  /** @returns the question's number */
  post(question: Omit<BarQuestion, "number">, onAnswer: (answer: Answer) => void): number {
    this.#questions.push({ ...question, number: ++this.#asked, onAnswer });
    this.isEmpty = false;
    return this.#asked;
  }

  /** Runs `deliver` at this time, in turn with the answers of services. */
  at(dueNs: Nanos, deliver: () => void): void {
    const place = this.#answers.findLastIndex((each) => each.dueNs <= dueNs) + 1;
    this.#answers.splice(place, 0, { dueNs, deliver });
    this.isEmpty = false;
  }

  listen(agent: HostedAgent, topic: number): void {
    this.#listeners.set(topic, (this.#listeners.get(topic) ?? new Set()).add(agent));
  }

  publish(sender: HostedAgent, topic: number, given: unknown): void {
    const isNumbers = Array.isArray(given) && given.every((value) => typeof value === "number");
    for (const agent of this.#listeners.get(topic) ?? []) {
      if (agent === sender) continue;
      const body = isNumbers ? { values: [...given] } : { values: [], content: copyOf("publish", given) };
      this.#notes.push({ agent, note: { from: sender.name, topic, sentNs: sender.nowNs, ...body } });
      this.isEmpty = false;
    }
  }

  /** Delivers all notes, and the answers that are due before a time. */
  *deliver(beforeNs: Nanos): Asking<void> {
    for (;;) {
      while (this.#notes.length > 0)
        for (const { agent, note } of this.#notes.splice(0)) agent.handlers.onNote?.(agent, note);
      if (this.#questions.length > 0) yield* this.#collect();
      const next = this.#answers.at(0);
      this.isEmpty = next === undefined;
      if (next === undefined || next.dueNs >= beforeNs) return;
      this.#answers.shift();
      this.#answeredNs = next.dueNs;
      this.isAnswering = true;
      next.deliver();
      this.isAnswering = false;
    }
  }

  *#collect(): Asking<void> {
    const questions = this.#questions.splice(0);
    for (const [at, { latencyNs, content }] of (yield questions).entries()) {
      const { onAnswer, askedNs, number } = questions[at];
      this.at(askedNs + latencyNs, () => onAnswer({ question: number, ...structuredClone(content) }));
    }
  }
}

function copyOf(call: string, value: unknown): unknown {
  const problem = structuredProblem({ value });
  if (problem !== undefined) throw new TypeError(`${call}: ${problem}`);
  return structuredClone(value);
}
