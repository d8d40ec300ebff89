import type { ModelRequest } from "../../agents/ai/model-protocol.ts";
import { intervalText } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { DecisionLog } from "../../trading/decision-log.ts";
import type { DecisionTotals } from "../../trading/decision-log.ts";
import type { RecordedAnswer } from "../answers.ts";
import type { BacktestInputs } from "../backtest-inputs.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import { OrderTape } from "../order-tape.ts";
import { backtest, type BacktestOptions } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import type { CappedModel } from "./capped-model.ts";
import { withTrader } from "./cast-trader.ts";
import type { CandleTrader } from "./cast-trader.ts";
import { tradedSeries } from "./fit-trader.ts";

export interface TraderRun extends CheckedBacktest {
  readonly trader: CandleTrader;
  readonly totals: DecisionTotals;
  readonly lessons: { readonly reviews: number; readonly failedReviews: number; readonly wereShown: boolean };
  /** The lines of its file of decisions. */
  readonly steps: readonly Buffer[];
}

interface TraderJob {
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  /** Replaces some of those, as another history does. */
  readonly variant?: Omit<BacktestOptions, "agent">;
  readonly model: Pick<CappedModel, "answer">;
  /** Called before each request. */
  readonly onProgress?: (share: number, timeMs: number) => void;
}

/** Runs an AI trader over candles. Writes nothing. @throws {UserError} if the model stops the run, or is never asked */
export async function runTrader(
  trader: CandleTrader,
  { inputs, settings, variant, model, onProgress }: TraderJob,
): Promise<TraderRun> {
  const [tape, log] = [new OrderTape(), new DecisionLog()];
  const steps: Buffer[] = [];
  const answers: RecordedAnswer[] = [];
  const series = tradedSeries(inputs);
  const [firstMs, lastMs] = [
    Math.min(...series.map((bars) => bars.firstMs)),
    Math.max(...series.map((bars) => bars.lastMs)),
  ];
  log.listeners.add((event) => void steps.push(Buffer.from(`${JSON.stringify(event)}\n`)));
  const lessons = { reviews: 0, failedReviews: 0, wereShown: false };
  log.listeners.add((event) => {
    if (event.kind === "begun") lessons.wereShown ||= [event.snapshot["lessons"] ?? []].flat().length > 0;
    if (event.kind !== "ended" || !event.decision.endsWith(".review")) return;
    lessons.reviews++;
    if (event.failure !== null) lessons.failedReviews++;
  });
  const run = backtest({
    ...settings,
    ...withTrader(inputs, trader),
    ...variant,
    name: trader.name,
    onCommand: tape.onCommand,
    onDecision: (event) => log.add(event),
  });
  let step = run.next();
  while (step.done !== true) {
    for (const question of step.value) {
      const { key = "", askedNs, latencyNs = 0 } = question;
      onProgress?.(askedNs / 1e6 / (lastMs - firstMs), firstMs + askedNs / 1e6);
      // The agent's clock may jump over a weekend between two requests, which must not shorten the real wait.
      const request = { ...(question.request as ModelRequest), timeoutMs: Math.ceil(trader.settings.timeout / 1e6) };
      answers.push({ key, askedNs, latencyNs, content: { answer: await model.answer(request) } });
    }
    step = run.next(answers.slice(-step.value.length));
  }
  const totals = log.totals.at(0);
  if (totals === undefined)
    throw new UserError(
      `${trader.name} made no decision: the data ends before its indicators on ${intervalText(Math.max(...trader.settings.timeframes) / 1e6)} bars are ready. Give it more data, or shorter timeframes`,
    );
  return { trader, totals, lessons, steps, answers, record: step.value, orders: tape.checkpoints, layers: undefined };
}
