import type { AgentAccount } from "../agents/agent-account.ts";
import { UserError } from "../core/errors.ts";
import { Outside, type Services } from "../kernel/outside.ts";
import { plotPointsOf } from "../runs/performance/plot-columns.ts";
import type { TrackRecord } from "../runs/performance/track-record.ts";
import { answerer, askService, type RecordedAnswer } from "./answers.ts";
import type { BarDesk } from "./bar-desk.ts";
import type { Asking } from "./bar-mail.ts";
import { describeBacktest, type BacktestCounts } from "./describe-backtest.ts";
import { summaryOf, type InstrumentSummary } from "./instruments/describe-instruments.ts";
import { DEFAULT_MODEL, layerAssumptions, planOf } from "./layers/market-layers.ts";
import { rulesMetBy } from "./met-rules.ts";
import { play } from "./play.ts";
import { Portfolio } from "./portfolio/portfolio.ts";
import { rowsAheadOf } from "./rows-ahead.ts";
import { openSleeves, type Sleeve } from "./sleeve.ts";
import { stageOf, type BacktestOptions as StageOptions, type Stage } from "./stage.ts";
import { remoteOf } from "../agents/strategy/remote/remote-protocol.ts";
import type { OpenColumn } from "../agents/strategy/own-column.ts";
import { BarCursor, type Row } from "./bar-cursor.ts";
import { FairStart } from "./fair-start.ts";
import { speltAsBars } from "./spellings.ts";

export interface BacktestOptions extends StageOptions {
  /** In place of the columns that came with the bars. */
  readonly openColumn?: OpenColumn | undefined;
  /** Makes `agent.desk.account` for the agent of `cast`. */
  readonly accountOf?: ((stage: Stage, sleeves: readonly Sleeve[]) => AgentAccount) | undefined;
}

export interface BacktestRecord extends TrackRecord {
  readonly counts: BacktestCounts;
  readonly instruments: readonly InstrumentSummary[];
  /** Length of the agent's bars. */
  readonly barMs: number;
  /** Whether the agent ran at every event. */
  readonly hasTicks: boolean;
  /** Whether it gets the rows before its start. */
  readonly isWarmed?: boolean;
  /** The columns of the user's own making that it has read. */
  readonly ownColumns?: readonly string[];
}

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
  /** When the next rows open; Infinity at the end. */
  readonly nextMs: () => number;
  readonly step: () => void;
  readonly finish: () => BacktestRecord;
}

/** A backtest before its first bar, for a caller that steps it itself. */
export function openBacktest(options: BacktestOptions): OpenBacktest {
  const stage = stageOf(speltAsBars(options));
  const { mail, originMs } = stage;
  const started = start(stage, options);
  const { sleeves, portfolio } = started;
  const answer = answerer(options.answers ?? []);
  const shared = {
    desks: sleeves.map(({ desk }) => desk),
    originMs,
    currency: stage.rates.currency,
    finish: () => recordOf(stage, started),
  };
  if (portfolio !== undefined) {
    const step = (): void => complete(portfolio.step(), answer);
    const nextMs = (): number => (portfolio.nextMs >= stage.toMs ? Infinity : portfolio.nextMs);
    return { ...shared, cursors: portfolio.holdings.map(({ cursor }) => cursor), nextMs, step };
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

/** Like `runBacktest`, but waits for services to answer the agent's questions. */
export async function runWithServices(
  options: BacktestOptions,
  services: Services,
): Promise<{ record: BacktestRecord; answers: RecordedAnswer[] }> {
  const outside = new Outside(services);
  const answers: RecordedAnswer[] = [];
  const run = backtest(options);
  try {
    let step = run.next();
    while (step.done !== true) {
      const batch = await Promise.all(step.value.map((question) => askService(outside, question)));
      answers.push(...batch);
      step = run.next(batch);
    }
    return { record: step.value, answers };
  } finally {
    outside.close();
  }
}

/** A backtest that pauses at each of its agents' questions. */
export function* backtest(options: BacktestOptions): Asking<BacktestRecord> {
  try {
    const stage = stageOf(speltAsBars(options));
    const started = start(stage, options);
    const { sleeves, portfolio } = started;
    yield* portfolio?.play(options.accountOf !== undefined) ?? play(sleeves[0], stage);
    return recordOf(stage, started);
  } finally {
    remoteOf(options.agent)?.close();
  }
}

interface Started {
  readonly sleeves: readonly Sleeve[];
  readonly portfolio: Portfolio | undefined;
  readonly fairStart: FairStart;
}

function start(stage: Stage, { accountOf, openColumn }: BacktestOptions): Started {
  if (openColumn === undefined) stage.columns.prepare(stage.agents.flatMap(({ columns = [] }) => columns));
  const sleeves = openSleeves(stage);
  const rowsAhead = new Map(sleeves.map((sleeve) => [sleeve.desk.market, rowsAheadOf(sleeve, stage)]));
  for (const { host } of sleeves) {
    host.port.openColumn = openColumn ?? stage.columns.open;
    host.port.barsAhead = (market) => rowsAhead.get(market);
  }
  const portfolio = sleeves.length === 1 && stage.benchmark === undefined ? undefined : new Portfolio(sleeves, stage);
  const account = accountOf?.(stage, sleeves);
  if (account !== undefined) sleeves[0].host.desk = { ...sleeves[0].host.desk, account };
  for (const agent of new Set(sleeves.map(({ host }) => host.agent))) {
    stage.options.onAgent?.(agent);
    agent.handlers.onStart?.(agent);
  }
  return { sleeves, portfolio, fairStart: new FairStart(stage, sleeves, portfolio) };
}

function recordOf(stage: Stage, { sleeves, portfolio, fairStart }: Started): BacktestRecord {
  const { options, name, settings, recorder, barMs, plots, agents, benchmark } = stage;
  const lacks = agents.map(({ universe }) => universe?.lack());
  if (stage.toMs === Infinity && !lacks.includes(undefined))
    throw new UserError(`${name} has too little history: ${lacks[0]}`);
  for (const { desk } of sleeves) if (desk.holdsRemainder) desk.note("remainder");
  const marks = new Map(
    sleeves.map(({ desk, books }, at) => [
      desk.market.symbol,
      { price: portfolio?.holdings[at].price ?? desk.ticker.lastClose, pointValue: books.pointValue },
    ]),
  );
  const record = recorder.finish(
    {
      name,
      mode: "backtest",
      instrument: benchmark?.name ?? sleeves[0].desk.market.symbol,
      ...(plots &&
        (options.plots === "columns" ? { plotColumns: plots.columns } : { plots: plotPointsOf(plots.columns) })),
      parameters: settings.parameters,
      warmUp: fairStart.warmUp,
      interest: stage.interest?.earned,
      ...(sleeves.length > 1 && {
        weights: portfolio?.weights,
        marketCalendars: new Map(sleeves.map(({ desk, terms }) => [desk.market.symbol, terms.days])),
      }),
    },
    ({ instrument }) => marks.get(instrument),
  );
  const plan = planOf(settings.marketModel ?? DEFAULT_MODEL, options);
  const [counts, layers] = [countsOf(sleeves), layerAssumptions(plan, options)];
  const traded = sleeves.map(({ terms }) => terms);
  const instruments = traded.map((terms) => summaryOf(terms, settings));
  options.onMetRules?.(rulesMetBy(stage, sleeves));
  return {
    ...record,
    // A fill bears its row's opening time, and rows of other zones open in between.
    ...(portfolio && settings.rules["own-clocks"] && { fills: record.fills.toSorted((a, b) => a.timeMs - b.timeMs) }),
    ...describeBacktest({ stage, record, traded, instruments, counts, layers }),
    counts,
    instruments,
    ownColumns: stage.columns.madeByUser,
    hasTicks: plan.hasTicks,
    isWarmed: (agents[0].universe?.pastBars ?? 0) > 0,
    barMs,
  };
}

function countsOf(sleeves: readonly Sleeve[]): BacktestCounts {
  const sum = (count: (sleeve: Sleeve) => number): number => sleeves.reduce((total, each) => total + count(each), 0);
  const reasons = new Set(sleeves.flatMap(({ desk }) => Object.keys(desk.refusals)));
  return {
    bars: sum(({ loop }) => loop.ticker.rows),
    orders: sum(({ host, lane }) => (lane === host.port.lanes[0] ? host.ordersSent : 0)),
    ambiguousBars: sum(({ desk }) => desk.venue.ambiguousBars),
    refusals: Object.fromEntries([...reasons].map((reason) => [reason, sum(({ desk }) => desk.refusals[reason] ?? 0)])),
    trims: sum(({ desk }) => desk.trims),
    lossLimitsReached: Math.max(...sleeves.map(({ desk }) => desk.lossLimitsReached)),
    isLiquidated: sleeves[0].loop.isRuined,
  };
}
