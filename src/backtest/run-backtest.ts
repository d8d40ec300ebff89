import { UserError } from "../core/errors.ts";
import { Outside, type Services } from "../kernel/outside.ts";
import {
  answerer,
  askAdviser,
  type BarQuestion,
  recaller,
  refuseNew,
  serviceAsker,
  type RecordedAnswer,
} from "./model-calls/answers.ts";
import type { BarDesk } from "./orders/bar-desk.ts";
import type { Asking } from "./host/bar-mail.ts";
import { Interrupted, type Interruption, playInterruptibly } from "./engine/interruption.ts";
import { play } from "./engine/play.ts";
import type { BacktestOptions, BacktestRecord } from "./backtest-record.ts";
import { stageOf } from "./engine/stage.ts";
import { remoteOf } from "../agents/strategy/remote/remote-protocol.ts";
import { BarCursor, type Row } from "./engine/bar-cursor.ts";
import { speltAsBars } from "./inputs/spellings.ts";
import { recordOf, start } from "./engine/started-backtest.ts";
import { swarmBacktest } from "./swarm/swarm-backtest.ts";
import { swarmOf } from "../loading/inputs/swarm-module.ts";
import { hasAnswerers } from "./advice/advised.ts";
import { withAdviceTotals } from "./advice/with-advice-totals.ts";

export type { BacktestOptions, BacktestRecord };

/**
 * Runs one agent over bars, behind the guard and the desk's risk stage. Writes nothing.
 * @throws {UserError} if the settings do not fit the data, or the agent fails
 */
export function runBacktest(options: BacktestOptions): BacktestRecord {
  return complete(backtest(options), answerer(options.answers ?? []));
}

export interface OpenBacktest {
  /** By instrument. */
  readonly desks: readonly BarDesk[];
  readonly cursors: readonly Row[];
  readonly originMs: number;
  /** The account's. */
  readonly currency: string;
  /** The sum over several venues, or at the mids of books. Otherwise each instrument's desk knows the whole account. */
  readonly ofVenues?: { readonly cash: number; readonly equity: () => number } | undefined;
  /** When the next rows open; Infinity at the end. */
  readonly nextMs: () => number;
  readonly step: () => void;
  readonly finish: () => BacktestRecord;
}

/** A backtest before its first bar, for a caller that steps it itself. */
export function openBacktest(options: BacktestOptions): OpenBacktest {
  if (swarmOf(options.agent) !== undefined)
    throw new UserError("a swarm cannot be stepped bar by bar: take one member");
  const stage = stageOf(speltAsBars(options));
  const { mail, originMs } = stage;
  const started = start(stage, options);
  const { sleeves, onBooks } = started;
  const portfolio = onBooks ?? started.portfolio;
  const answer = answerer(options.answers ?? []);
  const shared = {
    desks: sleeves.map(({ desk }) => desk),
    originMs,
    currency: stage.rates.currency,
    finish: () => recordOf(stage, started),
  };
  if (portfolio !== undefined) {
    const step = (): void => complete(portfolio.step(), answer);
    // Books take a last step, at the end itself.
    const toMs = onBooks === undefined ? stage.toMs : Infinity;
    const nextMs = (): number => (portfolio.nextMs >= toMs ? Infinity : portfolio.nextMs);
    const sum = { cash: stage.settings.cash, equity: (): number => portfolio.account.equity };
    const ofVenues = stage.venues.length > 1 || onBooks !== undefined ? sum : undefined;
    return { ...shared, ofVenues, cursors: portfolio.holdings.map(({ cursor }) => cursor), nextMs, step };
  }
  const [
    {
      terms: { bars },
      loop,
    },
  ] = sleeves;
  const cursor = new BarCursor(bars, stage.fromMs);
  const step = (): void => {
    loop.advanceTo(cursor.openMs);
    if (!mail.isEmpty) complete(mail.deliver((cursor.openMs + bars.intervalMs - originMs) * 1e6), answer);
    loop.step(cursor);
    cursor.next();
  };
  const nextMs = (): number => (loop.isRuined || cursor.openMs >= stage.toMs ? Infinity : cursor.openMs);
  return { ...shared, cursors: [cursor], nextMs, step };
}

function complete<Result>(run: Asking<Result>, answer: ReturnType<typeof answerer>): Result {
  let step = run.next();
  while (step.done !== true) step = run.next(step.value.map(answer));
  return step.value;
}

/**
 * Like `runBacktest`, but waits for services and models to answer the agent's questions.
 * @param services undefined if none may be called
 * @param earlier answers that are used again, as far as they go
 */
export async function runWithServices(
  options: BacktestOptions,
  services: Services | undefined,
  earlier: readonly RecordedAnswer[] = [],
  interruption?: Interruption,
): Promise<{ record: BacktestRecord; answers: RecordedAnswer[] }> {
  const outside = new Outside(services ?? {});
  const recall = recaller(earlier);
  const askService = serviceAsker(outside, options);
  const ask = (question: BarQuestion): Promise<RecordedAnswer> => {
    if (question.isAdvice === true) return askAdviser(options.askModel, question, options.repeat);
    return services === undefined ? refuseNew(question) : askService(question);
  };
  const answers: RecordedAnswer[] = [];
  const run = backtest(options);
  let recalled: (RecordedAnswer | undefined)[] = [];
  const playToNewQuestion = (given: RecordedAnswer[]): ReturnType<typeof run.next> => {
    for (let batch = given; ;) {
      for (const answer of batch) answers.push(answer);
      const step = run.next(batch);
      if (step.done === true) return step;
      recalled = step.value.map((question) => recall(question));
      batch = recalled.filter((answer) => answer !== undefined);
      if (batch.length < recalled.length) return step;
    }
  };
  const playOn = (given: RecordedAnswer[]): Promise<ReturnType<typeof run.next>> =>
    playInterruptibly(interruption, options.agent, () => playToNewQuestion(given));
  let isBrokenOff = false;
  try {
    let step = await playOn([]);
    while (step.done !== true) {
      const coming = step.value.map(async (question, at) => recalled[at] ?? ask(question));
      // If one question meets a stop, the others that are being paid for must still reach the cache.
      await Promise.allSettled(coming);
      step = await playOn(await Promise.all(coming));
    }
    return { record: step.value, answers };
  } catch (error) {
    isBrokenOff = error instanceof Interrupted;
    throw error;
  } finally {
    // After a model's stop, this ends the process of a strategy in Python. A generator that was broken off cannot be entered.
    if (!isBrokenOff) run.return(undefined as never);
    outside.close();
  }
}

/** A backtest that pauses at each of its agents' questions. */
export function* backtest(options: BacktestOptions): Asking<BacktestRecord> {
  return yield* hasAnswerers(options.agent) ? withAdviceTotals(options, playWhole) : playWhole(options);
}

function* playWhole(options: BacktestOptions): Asking<BacktestRecord> {
  if (swarmOf(options.agent) !== undefined) return yield* swarmBacktest(options);
  if (options.weights !== undefined)
    throw new UserError("--weight needs a swarm: give several files, or one with members");
  try {
    const stage = stageOf(speltAsBars(options));
    const started = start(stage, options);
    const { sleeves, portfolio } = started;
    yield* started.onBooks?.play() ?? portfolio?.play(options.accountOf !== undefined) ?? play(sleeves[0], stage);
    return recordOf(stage, started);
  } finally {
    remoteOf(options.agent)?.close();
  }
}
