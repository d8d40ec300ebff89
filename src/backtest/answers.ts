import { hash } from "node:crypto";
import { messageOf } from "../agents/guard/isolation.ts";
import type { Answer } from "../agents/port.ts";
import { UserError } from "../core/errors.ts";
import type { Nanos } from "../core/units.ts";
import type { Outside } from "../kernel/outside.ts";
import type { Question } from "../kernel/questions.ts";
import { plural } from "../runs/performance/figure-text.ts";
import type { Finding } from "../runs/performance/track-record.ts";

export interface BarQuestion extends Omit<Question, "actor"> {
  /** Names its answer in place of the hash. */
  readonly key?: string | undefined;
}

/** What a service answered in a backtest. Checks and replays take it from here, as a service may charge for each call. */
export interface RecordedAnswer {
  /** Hash of the service's name and the request. */
  readonly key: string;
  readonly askedNs: Nanos;
  readonly latencyNs: Nanos;
  readonly content: Omit<Answer, "question">;
}

export async function askService(outside: Outside, question: BarQuestion): Promise<RecordedAnswer> {
  const startMs = performance.now();
  const { question: _, ...content } = await outside.ask(question);
  const { askedNs, latencyNs = Math.ceil((performance.now() - startMs) * 1e6) } = question;
  return { key: keyOf(question), askedNs, latencyNs, content: JSON.parse(JSON.stringify(content)) as typeof content };
}

/** Answers one run's questions from the record. A question at another time gets the last answer before it. */
export function answerer(recorded: readonly RecordedAnswer[]): (question: BarQuestion) => RecordedAnswer {
  const byKey = Map.groupBy(recorded, ({ key }) => key);
  const used = new Map<string, number>();
  return (question) => {
    const key = question.key ?? keyOf(question);
    const answers = byKey.get(key) ?? [];
    let count = used.get(key) ?? 0;
    while (count < answers.length && answers[count].askedNs < question.askedNs) count++;
    if (answers.at(count)?.askedNs === question.askedNs) count++;
    if (count === 0)
      throw new UserError(`the agent has a new question for ${question.service}, and a rerun calls no service`);
    used.set(key, count);
    return answers[count - 1];
  };
}

export function serviceFindings(answers: readonly RecordedAnswer[]): Finding[] {
  if (answers.length === 0) return [];
  const errors = answers.flatMap(({ content }) => content.error ?? []);
  const failed = errors.length === 0 ? "" : ` ${errors.length} failed, the first with: ${errors[0].slice(0, 200)}.`;
  const sentence = `The agent asked services ${plural(answers.length, "question")}: make sure that they do not know the future, which no check can see.${failed}`;
  return [{ check: "services", severity: "warning", sentence }];
}

export function keyOf({ service, request }: Pick<Question, "service" | "request">): string {
  try {
    return hash("sha256", JSON.stringify([service, request])).slice(0, 32);
  } catch (error) {
    throw new UserError(`the request for ${service}: expected a JSON value; ${messageOf(error).split("\n")[0]}`);
  }
}
