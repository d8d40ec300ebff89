// `--against` for advisers: the same backtest with fixed answers, and with the model's own answers at the wrong times.
import { resolve } from "node:path";

import type { Outcome } from "../../agents/advice/question.ts";
import { assert } from "../../core/assert.ts";
import { loadFreshModule } from "../../loading/inputs/agent-modules.ts";
import { withConsole } from "../host/agent-console.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import type { Interruption } from "../engine/interruption.ts";
import { type BacktestRecord, runWithServices } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import { outcomeOf } from "../trader/evaluation.ts";
import type { GivenAdvice } from "./advised.ts";
import type { FixedAnswers } from "./fixed-answers.ts";
import { gapsOf, judgeGaps, type ModelWorth, type Shifts, worthFinding, worthTable } from "./model-worth.ts";

/** Answers without skill beat all of these once in twenty times. */
const SHIFTS = 19;

interface Comparing {
  readonly file: string | undefined;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  /** What an agent got from an adviser in the real run, in order. */
  readonly answersOf: (agent: string, adviser: string) => readonly Outcome[];
  readonly show: ((share: number, text: string) => void) | undefined;
  readonly interruption: Interruption | undefined;
}

export async function compareWithFixed(
  checked: CheckedBacktest,
  rivals: readonly FixedAnswers[],
  comparing: Comparing,
): Promise<CheckedBacktest> {
  if (rivals.length === 0) return checked;
  const { record } = checked;
  const against: ModelWorth[] = [];
  let shifts: Shifts | undefined;
  for (const rival of rivals) {
    comparing.show?.(against.length / rivals.length, `against ${rival.label}`);
    const fixed = await runWith(fixedAdvice(rival), checked, comparing);
    const gaps = gapsOf(record, fixed);
    const isAhead = gaps.periods.some(({ gap }) => gap.low > 0);
    if (isAhead) shifts ??= await tryShifts(fixedAdvice(rival), checked, comparing);
    against.push(judgeGaps({ rival, record, fixed, gaps, dice: checked.repeat, shifts: isAhead ? shifts : undefined }));
  }
  const findings = [...against.map((worth) => worthFinding(worth)), ...(record.findings ?? [])];
  const tables = [...(record.tables ?? []), ...against.map((worth) => worthTable(worth))];
  return { ...checked, against, record: { ...record, findings, tables } };
}

/** A model that answers at random beats a fixed answer too, if the rule loses and the model halves its size. */
async function tryShifts(fixed: GivenAdvice, checked: CheckedBacktest, comparing: Comparing): Promise<Shifts> {
  const returns: number[] = [];
  for (let shift = 0; shift <= SHIFTS; shift++) {
    const share = shift / (SHIFTS + 1);
    comparing.show?.(share, "trying its answers at other times");
    returns.push(outcomeOf(await runWith(shiftedAdvice(share, fixed, comparing), checked, comparing)).totalReturn);
  }
  const [unshifted, ...others] = returns;
  return { count: SHIFTS, beaten: others.filter((other) => other < unshifted).length };
}

function fixedAdvice({ answers }: FixedAnswers): GivenAdvice {
  return ({ strategy, adviser: name }) => {
    const found = answers.find(({ member = strategy, adviser }) => member === strategy && adviser.name === name);
    assert(found !== undefined, "every adviser has a fixed answer");
    return { answer: found.answer };
  };
}

/** The answers keep their order, and so their runs and their fees. They begin at this share of the list, and wrap around. */
function shiftedAdvice(share: number, fixed: GivenAdvice, { answersOf }: Comparing): GivenAdvice {
  const counts = new Map<readonly Outcome[], number>();
  return (asker) => {
    const answers = answersOf(asker.agent, asker.adviser);
    if (answers.length === 0) return fixed(asker);
    const count = counts.get(answers) ?? Math.floor(share * answers.length);
    counts.set(answers, count + 1);
    return answers[count % answers.length];
  };
}

function runWith(
  givenAdvice: GivenAdvice,
  { answers }: CheckedBacktest,
  comparing: Comparing,
): Promise<BacktestRecord> {
  const { file, inputs, settings } = comparing;
  return withConsole("nowhere", async () => {
    const { create: agent, services } =
      file === undefined ? { create: inputs.agent, services: inputs.services } : await loadFreshModule(resolve(file));
    const options = { ...settings, ...inputs, agent, givenAdvice, plots: "none", isCompared: false } as const;
    return (await runWithServices(options, services, answers, comparing.interruption)).record;
  });
}
