import { DAY_MS } from "../../core/bar-interval.ts";
import type { DecisionRecord } from "../../runs/decisions/decision-record.ts";
import {
  isTextList,
  orderStepOf,
  orderSteps,
  orderStepText,
  ownPrompt,
  unixMsOf,
  valueText,
} from "../../runs/decisions/question-parts.ts";
import { modelText } from "../../results/report/decision-rows.ts";
import { timeText } from "../../results/report/summary-section.ts";
import { failedReplyRows } from "./reply-rows.ts";

/** `--json` has all of a longer text. */
const SHOWN_CHARS_MAX = 400;

export type Row = readonly [label: string, text: string];

/** Lays out strategies' questions. An adviser's prompt and model are shown at first, and again when they change. */
export class QuestionRows {
  readonly #adviserOfId: ReadonlyMap<string, string | undefined>;
  /** By agent and adviser. */
  readonly #introduced = new Map<string, string>();

  /** @param all also the questions that are not shown, since one may have led to another */
  constructor(all: readonly DecisionRecord[]) {
    this.#adviserOfId = new Map(all.map(({ id, adviser }) => [id, adviser]));
  }

  of(record: DecisionRecord): Row[] {
    const earlier = this.#adviserOfId.get(record.wokenBy[0]);
    return [
      ...this.#introduction(record),
      ["after", earlier === undefined ? "" : `the answer of ${earlier}`],
      ["tag", record.tag ?? ""],
      ...labelled("facts", fieldLines(record.snapshot)),
      ...answerRows(record),
      ...orderRows(record),
    ];
  }

  #introduction(record: DecisionRecord): Row[] {
    const key = `${record.agent} ${record.adviser}`;
    const model = record.isStandIn ? "none" : modelText(record);
    const terms = `${record.promptHash} ${model}`;
    if (this.#introduced.get(key) === terms) return [];
    this.#introduced.set(key, terms);
    return [
      ["prompt", ownPrompt(record)],
      ["model", model],
    ];
  }
}

export function questionsTotal(questions: readonly DecisionRecord[]): string {
  const count = (wanted: DecisionRecord["status"]): number =>
    questions.filter(({ status }) => status === wanted).length;
  const orders = questions.flatMap(orderSteps).filter(({ status }) => status === "sent").length;
  const open = count("unfinished") === 0 ? "" : `, ${count("unfinished")} left open`;
  return `Questions: ${count("concluded")} answered, ${count("abstained")} got otherwise${open}. Orders: ${orders}.`;
}

/** A simulation without a date begins in 1970, so it gets a clock instead. */
export function momentText(unixMs: number): string {
  const iso = new Date(unixMs).toISOString().replace(".000Z", "Z");
  const day = Math.floor(unixMs / DAY_MS);
  if (!iso.startsWith("1970-")) return iso;
  return iso.slice(11, -1) + (day === 0 ? "" : ` +${day}d`);
}

function answerRows(record: DecisionRecord): Row[] {
  const { answer, failure } = record;
  if (answer === undefined) return [["answer", "none yet, or the run ended first"]];
  if (failure === null) return [...failedReplyRows(record), ...labelled("answer", fieldLines(answer))];
  return [["no answer", failure.message], ...failedReplyRows(record), ...labelled("otherwise", fieldLines(answer))];
}

function orderRows(record: DecisionRecord): Row[] {
  const { answer, calls, fills } = record;
  if (answer !== undefined && calls.length === 0) return [["order", "none"]];
  const steps = [...calls, ...fills].sort((a, b) => a.atNs - b.atNs);
  return steps.map((step): Row => {
    if (step.kind === "call") return ["order", orderStepText(orderStepOf(step))];
    const { side, quantity, symbol, price, isExit, exit } = step;
    const time = momentText(unixMsOf(record, step));
    const cause = exit === undefined ? "" : `${exit}: `;
    return [isExit ? "exit" : "fill", `${cause}${side} ${quantity} ${symbol} at ${price}, reported ${time}`];
  });
}

function fieldLines(fields: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(fields).flatMap(([name, value]) =>
    isTextList(value)
      ? value.map(({ text, ageMs }) => `${name}, ${timeText(ageMs * 1e6)} old: ${shortened(text)}`)
      : `${name}: ${shortened(valueText(value))}`,
  );
}

function shortened(text: string): string {
  return text.length <= SHOWN_CHARS_MAX ? text : `${text.slice(0, SHOWN_CHARS_MAX)}… (--json has the rest)`;
}

function labelled(label: string, lines: readonly string[]): Row[] {
  return lines.map((line, at) => [at === 0 ? label : "", line]);
}
