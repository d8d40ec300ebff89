import { resolve } from "node:path";
import { loadFreshAgent } from "../runs/inputs/agent-modules.ts";
import { beginJob } from "../runs/watchdog/job-size.ts";
import { timeText } from "../data/bar-time.ts";
import type { Luck } from "./luck/luck.ts";
import { withConsole } from "./agent-console.ts";
import { type RecordedAnswer, ofServices, serviceFindings } from "./answers.ts";
import type { BacktestInputs } from "./backtest-inputs.ts";
import { rerunChecks } from "./checks/rerun-checks.ts";
import { compareWithout } from "./checks/without-members.ts";
import { compareLayers, type LayerRow, layersFinding } from "./layers/compare-layers.ts";
import { type Checkpoint, OrderTape } from "./order-tape.ts";
import { type BacktestOptions, type BacktestRecord, runBacktest, runWithServices } from "./run-backtest.ts";
import type { BacktestSettings } from "./settings.ts";
import { unrecordedModelOf } from "./paid-calls.ts";
import { liveLimitFindings, orderRateFindings } from "./live-limits.ts";
import type { OutsideTest } from "./checks/outside-tests.ts";
import { unseenDataOf } from "./checks/unseen-data.ts";
import { withOutsideTests } from "./checks/look-ahead.ts";
import { type HarderMarket, isOfMaker, tryHarderMarkets } from "./checks/harder-markets.ts";
import type { ModelWorth } from "./advice/model-worth.ts";
import type { CheckSubject } from "./checks/subject.ts";

export interface Checks {
  readonly isChecked: boolean;
  readonly isThorough: boolean;
  readonly isCompared: boolean;
  /** Whether the checks may rerun a strategy that pays a model each time. */
  readonly isCostConfirmed?: boolean | undefined;
  readonly outsideTests?: readonly OutsideTest[] | undefined;
}

interface Job extends Checks, Pick<BacktestOptions, "onDivided" | "onDecision"> {
  /** Undefined for a function, which cannot be loaded anew. */
  readonly file: string | undefined;
  /** Whether the agent's logs go where it sends them, and not to stderr. */
  readonly keepsConsole?: boolean;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  readonly show?: (share: number, text: string) => void;
}

export interface CheckedBacktest {
  readonly record: BacktestRecord;
  readonly orders: readonly Checkpoint[];
  readonly layers: LayerRow[] | undefined;
  /** Of a maker that was checked. */
  readonly harderMarkets?: readonly HarderMarket[];
  readonly answers: RecordedAnswer[];
  readonly luck?: Luck;
  /** Of a strategy with advisers, for each `--against`. */
  readonly against?: readonly ModelWorth[];
}

/** The checks replace the console and the file system for a while, so backtests of one process take turns. */
let running: Promise<unknown> = Promise.resolve();

/** Runs a backtest, then the reruns that check it. @throws {UserError} */
export function runChecked(job: Job): Promise<CheckedBacktest> {
  const result = running.then(() => run(job));
  running = result.catch(() => undefined);
  return result;
}

async function run(job: Job): Promise<CheckedBacktest> {
  const { file, inputs, settings, show, isThorough, isCompared, outsideTests = [] } = job;
  const paid = job.isChecked && job.isCostConfirmed !== true ? unrecordedModelOf(file) : undefined;
  const isChecked = job.isChecked && paid === undefined;
  const remedy =
    paid === undefined
      ? "leave out --no-check"
      : `about eleven reruns would each call ${paid}, which --confirm-cost allows`;
  beginJob([inputs.bars, ...inputs.others]);
  let [phase, shownMs] = ["trading", 0];
  const onProgress = (share: number, timeMs: number): void => {
    if (performance.now() - shownMs < 100) return;
    shownMs = performance.now();
    show?.(share, `${timeText(timeMs).slice(0, 10)}  ${phase}`);
  };
  const options = { ...settings, ...inputs, onProgress };
  const tape = new OrderTape();
  const { record, answers } = await withConsole(job.keepsConsole === true ? "unchanged" : "stderr", () =>
    runWithServices(
      { ...options, plots: "columns", onCommand: tape.onCommand, onDivided: job.onDivided, onDecision: job.onDecision },
      inputs.services,
    ),
  );
  const { checkpoints } = tape;
  const optionsOfRerun = async (change: Partial<BacktestOptions>): Promise<BacktestOptions> => ({
    ...options,
    answers,
    plots: "none",
    keepsCurve: false,
    isCompared: false,
    agent: file === undefined ? inputs.agent : await loadFreshAgent(resolve(file)),
    ...change,
  });
  const freeRerun: CheckSubject["rerun"] = async (change) => runBacktest(await optionsOfRerun(change));
  const payingRerun: CheckSubject["rerun"] = async (change) =>
    (await runWithServices(await optionsOfRerun(change), undefined, answers)).record;
  const rerun = inputs.askModel !== undefined && job.isCostConfirmed === true ? payingRerun : freeRerun;
  const subject = {
    record,
    checkpoints,
    settings,
    rerun,
    freeRerun,
    isThorough,
    outsideTests,
    unseen: isChecked ? unseenDataOf(file) : undefined,
    hasAnswers: ofServices(answers).length > 0,
  };
  const findings = isChecked
    ? await withConsole("nowhere", () => rerunChecks(subject, (check) => void (phase = `checking ${check}`)))
    : [
        {
          check: "reruns",
          severity: "not checked",
          sentence: `Look-ahead, ${isOfMaker(record) ? "latency and queue" : "warm-up and delay"} were not checked: ${remedy}.`,
        } as const,
      ];
  const harder = isChecked
    ? await withConsole("nowhere", () => tryHarderMarkets(subject, (check) => void (phase = `checking ${check}`)))
    : undefined;
  const without = isChecked
    ? await withConsole("nowhere", () => compareWithout(subject, (member) => void (phase = `without ${member}`)))
    : undefined;
  const layers = isCompared
    ? await withConsole("nowhere", () => compareLayers(subject, inputs, (layer) => void (phase = `comparing ${layer}`)))
    : undefined;
  const compared = layers === undefined ? [] : [layersFinding(layers)];
  return {
    layers,
    ...(harder !== undefined && harder.rows.length > 0 && { harderMarkets: harder.rows }),
    answers,
    record: {
      ...record,
      ...(without && { members: without.members }),
      findings: [
        ...orderRateFindings(record),
        ...(record.findings ?? []),
        ...liveLimitFindings(record),
        ...compared,
        ...withOutsideTests(findings, outsideTests),
        ...(harder?.findings ?? []),
        ...(without?.findings ?? []),
        ...serviceFindings(answers),
      ],
    },
    orders: checkpoints,
  };
}
