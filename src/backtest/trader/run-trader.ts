import { MODEL_SERVICE, type ModelRequest } from "../../agents/ai/model-protocol.ts";
import { intervalText } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { Outside } from "../../kernel/outside.ts";
import { stepLine } from "../../runs/decisions/decision-file.ts";
import { serviceOfMember } from "../../loading/inputs/swarm-module.ts";
import { DecisionLog } from "../../desk-host/decision-log.ts";
import type { DecisionTotals } from "../../desk-host/decision-log.ts";
import { askAdviser, type BarQuestion, type RecordedAnswer, serviceAsker } from "../model-calls/answers.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import { BacktestCharts } from "../charts/backtest-charts.ts";
import { noteTraderStep } from "../repeat/trader-choices.ts";
import { OrderTape } from "../orders/order-tape.ts";
import { backtest, type BacktestOptions } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import type { CappedModel } from "../model-calls/capped-model.ts";
import { withTrader } from "./cast-trader.ts";
import type { CandleTrader } from "./cast-trader.ts";
import { tradedSeries } from "./fit-trader.ts";

export interface TraderRun extends CheckedBacktest {
  readonly trader: CandleTrader;
  readonly totals: DecisionTotals;
  /** Those of each AI trader, which are several only in a swarm. */
  readonly allTotals: readonly DecisionTotals[];
  readonly lessons: { readonly reviews: number; readonly failedReviews: number; readonly wereShown: boolean };
  /** The lines of its file of decisions. */
  readonly steps: readonly Buffer[];
}

interface TraderJob extends Pick<BacktestOptions, "repeat" | "choices"> {
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  /** Replaces some of those, as another history does. */
  readonly variant?: Omit<BacktestOptions, "agent">;
  readonly model: Pick<CappedModel, "answer"> & Partial<Pick<CappedModel, "advise">>;
  /** Set for the run that is going to be stored. */
  readonly keepsCharts?: boolean;
  /** Called before each request. */
  readonly onProgress?: (share: number, timeMs: number) => void;
}

/**
 * Runs an AI trader over candles, or the swarm of the inputs, whose traders are in the settings. Writes nothing.
 * @throws {UserError} if the model stops the run, or is never asked
 */
export async function runTrader(
  trader: CandleTrader,
  { inputs, settings, variant, model, onProgress, repeat, choices, keepsCharts }: TraderJob,
): Promise<TraderRun> {
  const [tape, log] = [new OrderTape(), new DecisionLog()];
  const steps: Buffer[] = [];
  const answers: RecordedAnswer[] = [];
  const members = Object.values(settings.traders ?? {});
  const series = tradedSeries(inputs);
  const [firstMs, lastMs] = [
    Math.min(...series.map((bars) => bars.firstMs)),
    Math.max(...series.map((bars) => bars.lastMs)),
  ];
  log.listeners.add((event) => void steps.push(Buffer.from(`${stepLine(event)}\n`)));
  if (choices !== undefined) log.listeners.add((event) => noteTraderStep(choices, event));
  const lessons = { reviews: 0, failedReviews: 0, wereShown: false };
  log.listeners.add((event) => {
    if (event.kind === "begun") lessons.wereShown ||= [event.snapshot["lessons"] ?? []].flat().length > 0;
    if (event.kind !== "ended" || !event.decision.endsWith(".review")) return;
    lessons.reviews++;
    if (event.failure !== null) lessons.failedReviews++;
  });
  const recorder = keepsCharts === true ? new BacktestCharts() : undefined;
  const run = backtest({
    ...settings,
    ...(settings.traders === undefined ? withTrader(inputs, trader) : inputs),
    ...variant,
    name: trader.name,
    repeat,
    choices,
    onCommand: tape.onCommand,
    onStage: recorder?.onStage,
    onDecision: (event) => log.add(event),
  });
  const outside = new Outside(inputs.services);
  const askService = serviceAsker(outside, { askService: inputs.askService, repeat });
  const answerTo = async (question: BarQuestion): Promise<RecordedAnswer> => {
    const { key, askedNs, latencyNs = 0, service } = question;
    if (question.isAdvice === true) return askAdviser(model.advise, question, repeat);
    if (key === undefined || question.own !== undefined) return askService(question);
    onProgress?.(askedNs / 1e6 / (lastMs - firstMs), firstMs + askedNs / 1e6);
    const asker = members.find(({ name }) => service === serviceOfMember(name, MODEL_SERVICE)) ?? trader;
    // The agent's clock may jump over a weekend between two requests, which must not shorten the real wait.
    const request = { ...(question.request as ModelRequest), timeoutMs: Math.ceil(asker.settings.timeout / 1e6) };
    return { key, askedNs, latencyNs, content: { answer: await model.answer(request, repeat) } };
  };
  let step = run.next();
  try {
    while (step.done !== true) {
      for (const question of step.value) answers.push(await answerTo(question));
      step = run.next(answers.slice(-step.value.length));
    }
  } finally {
    // After a stop, this ends the processes of a swarm's members.
    run.return(undefined as never);
    outside.close();
  }

  const allTotals = log.totals.filter(({ adviser }) => adviser === undefined);
  const silent = (members.length > 0 ? members : [trader]).find(
    ({ name }) => !allTotals.some(({ agent }) => agent === name),
  );
  if (silent !== undefined)
    throw new UserError(
      `${silent.name} made no decision: the data ends before its indicators on ${intervalText(Math.max(...silent.settings.timeframes) / 1e6)} bars are ready. Give it more data, or shorter timeframes`,
    );
  const [totals] = allTotals;
  return {
    trader,
    totals,
    allTotals,
    lessons,
    steps,
    answers,
    record: step.value,
    charts: recorder?.finish(step.value),
    orders: tape.checkpoints,
    layers: undefined,
  };
}
