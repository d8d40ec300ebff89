import { resolve } from "node:path";
import { remoteOf } from "../agents/strategy/remote/remote-protocol.ts";
import { loadFreshAgent } from "../loading/inputs/agent-modules.ts";
import { swarmOf } from "../loading/inputs/swarm-module.ts";
import { keepTables } from "../loading/python/kept-tables.ts";
import { beginJob } from "../loading/watchdog/job-size.ts";
import { timeText } from "../data/time/bar-time.ts";
import type { Luck } from "./luck/luck.ts";
import { withConsole } from "./host/agent-console.ts";
import { type RecordedAnswer, ofServices, serviceFindings } from "./model-calls/answers.ts";
import type { BacktestInputs } from "./inputs/backtest-inputs.ts";
import type { ComputedTables } from "./host/backtest-tables.ts";
import type { RecordedCharts } from "../runs/charts/write-charts.ts";
import { BacktestCharts } from "./charts/backtest-charts.ts";
import { budgetOf, shortenedFindings } from "./checks/budget.ts";
import { checksOf, unambiguousFindings } from "./checks/rerun-checks.ts";
import { memberChecks } from "./checks/without-members.ts";
import { Interrupted, type Interruption, playInterruptibly } from "./engine/interruption.ts";
import type { Finding } from "../model/finding.ts";
import { compareLayers, LAYERS, type LayerRow, layersFinding } from "./layers/compare-layers.ts";
import { type Checkpoint, OrderTape } from "./orders/order-tape.ts";
import { type BacktestOptions, type BacktestRecord, runBacktest, runWithServices } from "./run-backtest.ts";
import type { BacktestSettings } from "./settings.ts";
import { connectedPeerOf } from "./model-calls/paid-calls.ts";
import { orderRateFindings } from "./orders/order-rate-findings.ts";
import {
  LIVE_LIMITS,
  mayMeetDefaultLimits,
  refuseRerun,
  type RerunUnder,
  tryDefaultLimits,
} from "./checks/default-limits.ts";
import type { OutsideTest } from "./checks/outside-tests.ts";
import { unseenDataOf } from "./checks/unseen-data.ts";
import { withOutsideTests } from "./checks/look-ahead.ts";
import { harderMarketChecks, isOfMaker } from "./checks/harder-markets.ts";
import type { Dice } from "./repeat/dice.ts";
import type { ModelWorth } from "./advice/model-worth.ts";
import { type Check, type CheckOutcome, type HarderMarket, pendingFinding } from "./checks/check.ts";
import { type CheckSubject, UNREAD } from "./checks/subject.ts";

export interface Checks {
  readonly isChecked: boolean;
  readonly isThorough: boolean;
  readonly isCompared: boolean;
  /** Whether the checks may rerun a strategy that connects to a server or asks a model each time. */
  readonly isCostConfirmed?: boolean | undefined;
  readonly outsideTests?: readonly OutsideTest[] | undefined;
}

interface Job extends Checks, Pick<BacktestOptions, "onDivided" | "onDecision" | "choices"> {
  /** Undefined for a function, which cannot be loaded anew. */
  readonly file: string | undefined;
  /** Whether the agent's logs go where it sends them, and not to stderr. */
  readonly keepsConsole?: boolean;
  /** False if the run is not going to be stored. */
  readonly keepsCharts?: boolean;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  readonly show?: (share: number, text: string) => void;
  /**
   * Hears of the result before its checks, which `sofar` has as not checked.
   * @returns what may end them. The result then has those that had not ended as not checked.
   */
  readonly onRun?: (sofar: CheckedBacktest, pending: readonly Check[]) => Interruption | undefined;
}

export interface CheckedBacktest {
  readonly record: BacktestRecord;
  readonly orders: readonly Checkpoint[];
  readonly charts?: RecordedCharts | undefined;
  readonly layers: LayerRow[] | undefined;
  /** Of a maker that was checked. */
  readonly harderMarkets?: readonly HarderMarket[];
  readonly answers: RecordedAnswer[];
  readonly luck?: Luck;
  readonly repeat?: Dice;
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
  beginJob([inputs.bars, ...inputs.others]);
  using _ = keepTables();
  let [phase, shownMs] = ["trading", 0];
  const onProgress = (share: number, timeMs: number): void => {
    if (performance.now() - shownMs < 100) return;
    shownMs = performance.now();
    show?.(share, `${timeText(timeMs).slice(0, 10)}  ${phase}`);
  };
  const options = { ...settings, ...inputs, onProgress };
  const tape = new OrderTape();
  const tables: ComputedTables[] = [];
  const recorder = job.keepsCharts === false ? undefined : new BacktestCharts();
  const listeners = {
    onStage: recorder?.onStage,
    onCommand: tape.onCommand,
    onDivided: job.onDivided,
    onDecision: job.onDecision,
    choices: job.choices,
  };
  const mayBeFreqtrade = (remoteOf(inputs.agent) ?? swarmOf(inputs.agent)) !== undefined;
  const whyFindings = mayBeFreqtrade ? (await import("../runs/freqtrade/why.ts")).whyFindings : undefined;
  const { record, answers } = await withConsole(job.keepsConsole === true ? "unchanged" : "stderr", () =>
    runWithServices(
      { ...options, ...listeners, whyFindings, plots: "columns", onTables: (each) => void tables.push(each) },
      inputs.services,
    ),
  );
  const charts = recorder?.finish(record);
  const peer = connectedPeerOf(file);
  const paid = job.isCostConfirmed === true ? undefined : peer;
  const isChecked = job.isChecked && paid === undefined;
  const { checkpoints } = tape;
  const optionsOfRerun = async (change: Partial<BacktestOptions>): Promise<BacktestOptions> => ({
    ...options,
    answers,
    ...UNREAD,
    agent: file === undefined ? inputs.agent : await loadFreshAgent(resolve(file)),
    ...change,
  });
  const freeRerun: CheckSubject["rerun"] = async (change) => {
    const changed = await optionsOfRerun(change);
    return playInterruptibly(interruption, changed.agent, () => runBacktest(changed));
  };
  const payingRerun: CheckSubject["rerun"] = async (change) =>
    (await runWithServices(await optionsOfRerun(change), undefined, answers, interruption)).record;
  const rerun = inputs.askModel !== undefined && job.isCostConfirmed === true ? payingRerun : freeRerun;
  const subject: CheckSubject = {
    record,
    checkpoints,
    settings,
    rerun,
    freeRerun,
    isThorough,
    budget: isChecked && !isThorough ? budgetOf(record, [inputs.bars, ...inputs.others]) : undefined,
    tables,
    interruptibly: (work) => playInterruptibly(interruption, inputs.agent, work),
    outsideTests,
    unseen: isChecked ? unseenDataOf(file) : undefined,
    hasAnswers: ofServices(answers).length > 0,
  };
  const checks = isChecked ? [...checksOf(subject), ...harderMarketChecks(subject), ...memberChecks(subject)] : [];
  if (mayMeetDefaultLimits(record)) {
    const rerunUnder: RerunUnder = (limits) =>
      peer === undefined || isChecked
        ? freeRerun({ limits: { ...settings.limits, ...limits }, ignoresDenials: true })
        : refuseRerun(peer);
    checks.unshift({ name: LIVE_LIMITS, run: () => tryDefaultLimits(record, rerunUnder) });
  }
  if (isCompared && paid === undefined)
    checks.unshift(layersCheck(subject, inputs, (layer) => void (phase = `comparing ${layer}`)));
  const outcomes = new Map<Check, CheckOutcome>(checks.map((check) => [check, { finding: pendingFinding(check) }]));
  const settled = isChecked ? unambiguousFindings(record) : [skippedFinding(record, job.isChecked ? paid : undefined)];
  if (isCompared && paid !== undefined) settled.push(uncomparedFinding(paid));
  const sofar = (): CheckedBacktest => ({
    ...withOutcomes({ record, answers, orders: checkpoints }, { outcomes, settled, outsideTests }),
    charts,
  });

  const interruption = job.onRun?.(sofar(), checks);
  for (const check of checks) {
    phase = check.member === undefined ? `checking ${check.name}` : `without ${check.member}`;
    const outcome = await outcomeUnlessInterrupted(check, interruption);
    if (outcome === undefined) break;
    outcomes.set(check, outcome);
  }
  return sofar();
}

async function outcomeUnlessInterrupted(check: Check, interruption?: Interruption): Promise<CheckOutcome | undefined> {
  try {
    const outcome = await withConsole("nowhere", check.run);
    // The watchdog and the advisers' model hear Ctrl-C too, and the failure that they cause is not the strategy's.
    return interruption?.signal.aborted === true ? undefined : outcome;
  } catch (error) {
    if (error instanceof Interrupted) return undefined;
    throw error;
  }
}

function layersCheck(...comparing: Parameters<typeof compareLayers>): Check {
  const compare = async (): Promise<CheckOutcome> => {
    const layers = await compareLayers(...comparing);
    return { layers, finding: layersFinding(layers) };
  };
  return { name: LAYERS, run: compare };
}

function uncomparedFinding(peer: string): Finding {
  const sentence = `The market models were not compared: each run would connect to ${peer}, which --confirm-cost allows.`;
  return { check: LAYERS, severity: "not checked", sentence };
}

/** @param paid where each rerun would connect to, if that is why there is none */
function skippedFinding(record: BacktestRecord, paid: string | undefined): Finding {
  const remedy =
    paid === undefined
      ? "leave out --no-check"
      : `the strategy connects to ${paid}, which may cost money in each of about eleven reruns. Make that call in a service, whose answers are reused, or add --confirm-cost`;
  const sentence = `Look-ahead, ${isOfMaker(record) ? "latency and queue" : "warm-up and delay"} were not checked: ${remedy}.`;
  return { check: "reruns", severity: "not checked", sentence };
}

interface Judged {
  readonly outcomes: ReadonlyMap<Check, CheckOutcome>;
  /** The findings on reruns that are not made. */
  readonly settled: readonly Finding[];
  readonly outsideTests: readonly OutsideTest[];
}

function withOutcomes(
  { record, answers, orders }: Pick<CheckedBacktest, "record" | "answers" | "orders">,
  { outcomes, settled, outsideTests }: Judged,
): CheckedBacktest {
  const all = [...outcomes.values()];
  const findings = all.flatMap(({ finding }) => finding ?? []);
  const harderMarkets = all.flatMap(({ harderMarket }) => harderMarket ?? []);
  const withouts = new Map(Array.from(outcomes, ([{ member }, { without }]) => [member, without]));
  const members = record.members?.map((member) => ({ ...member, without: withouts.get(member.name) }));
  return {
    layers: all.find(({ layers }) => layers !== undefined)?.layers,
    ...(harderMarkets.length > 0 && { harderMarkets }),
    answers,
    record: {
      ...record,
      ...(members && { members }),
      limited: all.find(({ limited }) => limited !== undefined)?.limited,
      findings: [
        ...orderRateFindings(record),
        ...(record.findings ?? []),
        ...findings.filter(({ check }) => check === LAYERS),
        ...withOutsideTests([...findings.filter(({ check }) => check !== LAYERS), ...settled], outsideTests),
        ...shortenedFindings(findings),
        ...serviceFindings(answers, { isCounted: record.advisers !== undefined }),
      ],
    },
    orders,
  };
}
