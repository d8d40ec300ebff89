// How much of a result is the model's dice: the figures of `--repeat`, its finding and its table.
import { createHash } from "node:crypto";

import { sum } from "../../core/statistics/descriptive.ts";
import { percentText, signed } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import type { ReportTable } from "../../results/report/table.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import { returnsOf } from "../results/period-returns.ts";
import { agreementOf } from "./agreement.ts";
import type { ChoiceLog } from "./choice-log.ts";
import { type Dice, isBeyondDice, rangeText } from "./dice.ts";
import { REPEAT } from "./one-run.ts";

/** A finding names each return up to this many, and otherwise only the range. */
const RETURNS_NAMED_MAX = 10;

/** What is kept of each run. */
export interface Roll {
  readonly totalReturn: number;
  readonly choices: ChoiceLog;
  /** A hash of all that was answered, word for word. */
  readonly words: string;
}

interface Rolled {
  readonly runs: number;
  /** The reported run first. */
  readonly rolls: readonly Roll[];
  /** Why the runs cannot differ, such as "A scripted stand-in has answered". */
  readonly noDice: string | undefined;
}

export function rollOf({ record, answers }: Pick<CheckedBacktest, "record" | "answers">, choices: ChoiceLog): Roll {
  const hash = createHash("sha256");
  for (const { content } of answers) hash.update(JSON.stringify(content, withoutTime));
  const words = hash.digest("hex");
  return { totalReturn: returnsOf(record.daily, "equity", [record.startMs, Infinity])[0], choices, words };
}

/** How long a model took is no part of what it said. */
function withoutTime(field: string, value: unknown): unknown {
  return field === "tookMs" ? undefined : value;
}

/** Adds the figures, the finding and the table of `--repeat` to the reported run. */
export function withDice<Checked extends CheckedBacktest>(checked: Checked, rolled: Rolled): Checked {
  const { record } = checked;
  const { runs, rolls, noDice } = rolled;
  const returns = rolls.map(({ totalReturn }) => totalReturn);
  const { compared, alike } = agreementOf(
    noDice === undefined ? rolls.map(({ choices }) => choices) : [],
    record.startMs,
  );
  const figures = {
    runs,
    returns,
    low: Math.min(...returns),
    high: Math.max(...returns),
    mean: sum(returns) / returns.length,
    agreement: compared === 0 ? null : alike / compared,
    compared,
  };
  const finding = { check: REPEAT, ...judged(figures, rolled, record) };
  const repeat = { ...figures, sentence: finding.sentence };
  const findings = [finding, ...(record.findings ?? [])];
  return { ...checked, repeat, record: { ...record, findings, tables: [...(record.tables ?? []), diceTable(repeat)] } };
}

type Figures = Omit<Dice, "sentence">;

function judged(figures: Figures, { rolls, noDice }: Rolled, record: BacktestRecord): Omit<Finding, "check"> {
  const { runs, returns } = figures;
  if (noDice !== undefined)
    return { severity: "note", sentence: `${noDice}, so repeating the run says nothing about a model's dice.` };
  if (returns.length === 1)
    return { severity: "not checked", sentence: `Only 1 of ${runs} runs was whole, so the dice were not measured.` };
  const isWhole = returns.length === runs;
  const whole = isWhole ? "" : `Only ${returns.length} of ${runs} runs were whole. `;
  if (figures.low === figures.high && rolls.every(({ words }) => words === rolls[0].words))
    return {
      severity: isWhole ? "note" : "not checked",
      sentence: `${whole}The ${returns.length} runs got the same answers word for word, as from a script or at a temperature of 0, so they could not differ.`,
    };
  const found = `${whole}The ${returns.length} runs returned ${returnsText(figures)}${agreementText(figures)}.`;
  const doubt = doubtOf(figures, record);
  if (doubt !== undefined) return { severity: "warning", sentence: `${found} ${doubt}` };
  if (!isWhole) return { severity: "not checked", sentence: found };
  return { severity: figures.low > 0 ? "passed" : "note", sentence: found };
}

function doubtOf(figures: Figures, record: BacktestRecord): string | undefined {
  const { low, high, mean } = figures;
  if (high <= 0 || low === high) return undefined;
  if (low < 0) return "The dice alone decide between a loss and a gain.";
  if (!isBeyondDice(mean, figures)) return "They differ by more than they gain on average.";
  const [held] = returnsOf(record.daily, "price", [record.startMs, Infinity]);
  if (high > held && !isBeyondDice(mean - held, figures))
    return `The dice swamp any edge over buying and holding, which returned ${change(held)}.`;
  return undefined;
}

function returnsText(figures: Figures): string {
  const { returns } = figures;
  if (returns.length > RETURNS_NAMED_MAX) return `from ${rangeText(figures)}`;
  const texts = returns.toSorted((a, b) => a - b).map((each) => change(each));
  return `${texts.slice(0, -1).join(", ")} and ${texts.at(-1)}`;
}

function agreementText({ agreement }: Figures): string {
  return agreement === null ? "" : `, and agree on ${shareText(agreement)} of their decisions`;
}

function diceTable(dice: Dice): ReportTable {
  const { runs, returns, mean, agreement } = dice;
  const agreeing = agreement === null ? "" : `; they agree on ${shareText(agreement)} of their decisions`;
  return {
    title: returns.length === runs ? `${runs} runs` : `${returns.length} of ${runs} runs`,
    remark: `from ${rangeText(dice)}${agreeing}`,
    head: ["", "return"],
    rows: [
      ...returns.map((each, at) => [at === 0 ? "run 1, reported" : `run ${at + 1}`, change(each)]),
      ["mean", change(mean)],
    ],
  };
}

/** Rounded down, so that only runs without any difference have 100%. */
function shareText(share: number): string {
  return `${Math.floor(100 * share)}%`;
}

function change(fraction: number): string {
  return signed(percentText(fraction));
}
