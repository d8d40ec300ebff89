import type { Facts, ToolCalled } from "../../agents/decision-event.ts";
import { printable } from "../../core/printable.ts";
import type { DecisionRecord } from "../../runs/decisions/decision-record.ts";
import { expectationText, outcomeText } from "../../runs/decisions/outcome-text.ts";
import { modelText } from "../../results/report/decision-rows.ts";
import { timeText } from "../../results/report/summary-section.ts";
import { styled } from "../shell/terminal.ts";
import { momentText, QuestionRows, questionsTotal, type Row } from "./question-rows.ts";
import { failedReplyRows, waitNsOf } from "./reply-rows.ts";

const LABEL_COLUMNS = 12;
const TEXT_COLUMNS = 68;
const LINE = new RegExp(`\\S.{0,${TEXT_COLUMNS - 1}}(?= |$)|\\S{${TEXT_COLUMNS}}`, "gu");
/** The parts of a result that are shown. `--json` has all. */
const VERDICT = ["rule", "asked", "allowed", "allowed_quantity", "loss_at_stop", "gain_at_take_profit", "next"];

/** Decisions and questions for people, in 80 columns. @param all those of the run, before any filter */
export function decisionsText(records: readonly DecisionRecord[], all: readonly DecisionRecord[] = records): string {
  const isQuestion = ({ adviser }: DecisionRecord): boolean => adviser !== undefined;
  const rows = new QuestionRows(all);
  const blocks = records.map((record) => (isQuestion(record) ? questionText(record, rows) : decisionText(record)));
  if (all.length === 0 || !all.every(isQuestion))
    blocks.push(decisionsTotal(records.filter((record) => !isQuestion(record))));
  if (all.some(isQuestion)) blocks.push(questionsTotal(records.filter(isQuestion)));
  return blocks.join("\n\n");
}

function decisionsTotal(records: readonly DecisionRecord[]): string {
  const scored = records.flatMap(({ outcome }) => outcome?.expectations ?? []);
  const met = scored.filter(({ isRight }) => isRight).length;
  return `Decisions: ${records.length}. Expectations met: ${met} of ${scored.length}.`;
}

function questionText(record: DecisionRecord, rows: QuestionRows): string {
  const { time, agent, adviser, requests } = record;
  const latencyNs = waitNsOf(record);
  const wait = latencyNs === null || latencyNs === 0 ? "" : `, and ${timeText(latencyNs)} of waiting`;
  const cost = requests.length === 0 ? "" : costText(record) + wait;
  return blockText(`${momentText(Date.parse(time))}  ${agent} asks ${adviser}`, [...rows.of(record), ["cost", cost]]);
}

function costText({ requests }: DecisionRecord): string {
  const usd = requests.reduce((sum, { costMicroUsd }) => sum + costMicroUsd, 0) / 1e6;
  return requests.some((each) => each.isPriceUnknown) ? "price unknown" : `${usd.toFixed(4)} USD`;
}

function decisionText(record: DecisionRecord): string {
  const { time, agent, wokenBy, snapshot, observation, reason, failure, rung, calls, fills } = record;
  const latencyNs = waitNsOf(record);
  const listed = (key: string, fields: readonly string[]): string =>
    ((snapshot[key] ?? []) as Facts[])
      .map((facts) => `${String(facts["symbol"])} ${fieldsText(facts, fields)}`)
      .join("; ");
  const rows: Row[] = [
    ["model", modelText(record)],
    ["woken by", wokenBy.join(", ")],
    ["saw", listed("markets", ["bid", "ask"])],
    ["held", listed("positions", ["direction", "base_quantity", "unrealised_pnl"])],
    ...newsRows(record),
    ...failedReplyRows(record),
    ["observed", observation],
    failure === null ? ["reason", reason] : ["abstained", `${failure.kind}: ${reason}; rung: ${rung}`],
    ...calls.flatMap(callRows),
    ...fills.map(({ isExit, side, quantity, symbol, price, atNs }): Row => [
      isExit ? "exit" : "fill",
      `${side} ${quantity} ${symbol} at ${price} after ${timeText(atNs - record.atNs)}`,
    ]),
    ...outcomeRows(record),
    ["took", latencyNs === null ? "" : `${timeText(latencyNs)} and ${costText(record)}`],
  ];
  return blockText(`${time}  ${agent}`, rows);
}

function blockText(title: string, rows: readonly Row[]): string {
  const lines = rows.flatMap(([label, text]) =>
    (printable(text).match(LINE) ?? []).map(
      (line, index) => (index === 0 ? `  ${label} ` : "").padEnd(LABEL_COLUMNS) + line,
    ),
  );
  return [styled("bold", printable(title)), ...lines].join("\n");
}

function newsRows({ outsideTexts, requests }: DecisionRecord): readonly Row[] {
  if (outsideTexts === undefined) return [];
  const reading = requests.find(({ failure }) => failure === null)?.text ?? "";
  return [...outsideTexts.map((text): Row => ["news", text]), ["read as", reading]];
}

function callRows({ tool, input, result }: ToolCalled): readonly Row[] {
  const { status } = result;
  if (typeof status !== "string") return [["read", tool]];
  const given = input instanceof Object ? fieldsText(input as Facts, Object.keys(input)) : JSON.stringify(input);
  return [
    ["called", `${tool}: ${given}`],
    ["verdict", `${status} ${fieldsText(result, VERDICT)}`.trim().replace(" ", ": ")],
  ];
}

function outcomeRows({ expectations, outcome }: DecisionRecord): readonly Row[] {
  if (outcome === null)
    return expectations.map(({ symbol, direction }) => ["expected", `${symbol} ${direction}: not scored yet`]);
  return [
    ...outcome.expectations.map((expectation): Row => ["expected", expectationText(expectation)]),
    ["outcome", outcomeText(outcome.profit)],
  ];
}

function fieldsText(facts: Facts, fields: readonly string[]): string {
  const text = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));
  return fields
    .filter((field) => field in facts)
    .map((field) => `${field.replaceAll("_", " ")} ${text(facts[field])}`)
    .join(", ");
}
