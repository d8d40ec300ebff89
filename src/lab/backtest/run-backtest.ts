import { createAgent } from "../../agents/create-agent.ts";
import { AgentGuard } from "../../agents/guard/agent-guard.ts";
import { makeReadOnly } from "../../agents/guard/read-only.ts";
import { messageOf } from "../../agents/guard/isolation.ts";
import type { AgentFactory, AgentHandlers, AgentSetup } from "../../agents/port.ts";
import { UserError } from "../../core/errors.ts";
import { Outside, type Services } from "../../kernel/outside.ts";
import { Calendar } from "../../runs/performance/calendar.ts";
import type { TrackRecord } from "../../runs/performance/track-record.ts";
import { TrackRecorder } from "../../runs/performance/track-recorder.ts";
import { BACKTEST_ISOLATION } from "../../runs/watchdog/watchdog.ts";
import { intervalText, timeText } from "../data/bar-time.ts";
import type { Bars, Funding } from "../data/bar-types.ts";
import { answerer, askService, type RecordedAnswer } from "./answers.ts";
import { BacktestBooks } from "./backtest-books.ts";
import { BarDesk, type Verdicts } from "./bar-desk.ts";
import type { BarCommand } from "./bar-host.ts";
import type { BarLoop } from "./bar-loop.ts";
import { type Asking, BarMail } from "./bar-mail.ts";
import { BarCursor, play, type Playback } from "./play.ts";
import { Portfolio, type Sleeve } from "./portfolio.ts";
import { marketOfBars, surveyOf } from "./bar-market.ts";
import type { BacktestCounts } from "./describe-backtest.ts";
import { describeBacktest } from "./describe-backtest.ts";
import type { BacktestSettings, GivenSettings } from "./settings.ts";
import { settingsOf } from "./settings.ts";
import { DEFAULT_MODEL, layerAssumptions, planOf } from "./layers/market-layers.ts";
import type { OpenMarket } from "./layers/open-market.ts";
import { openMarket } from "./layers/open-market.ts";
import type { RecordedBook } from "./layers/recorded-book.ts";

export interface BacktestOptions extends GivenSettings {
  readonly agent: AgentFactory<never>;
  readonly bars: Bars;
  /** Further instruments on the same account. Each gets its own instance of the agent. */
  readonly others?: readonly Bars[] | undefined;
  /** The answers that services gave in an earlier run. */
  readonly answers?: readonly RecordedAnswer[] | undefined;
  readonly verdicts?: Verdicts | undefined;
  /** When the agent starts, if that is before the first row. */
  readonly startMs?: number | undefined;
  /** The order book behind the trades. It sets tick and lot. */
  readonly book?: RecordedBook | undefined;
  readonly name?: string | undefined;
  readonly funding?: Funding | undefined;
  /** Runs only the bars that open in this period. The market and the agent's clock stay those of all bars. */
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
  /** Receives each order, replace and cancel as the agent sends it. The run may change the object later. */
  readonly onCommand?: ((timeMs: number, command: BarCommand) => void) | undefined;
  readonly onProgress?: ((share: number, timeMs: number) => void) | undefined;
}

export interface BacktestRecord extends TrackRecord {
  readonly counts: BacktestCounts;
  /** Length of the agent's bars. */
  readonly barMs: number;
  /** Whether the agent ran at every event. */
  readonly hasTicks: boolean;
}

/**
 * Runs one agent over bars, behind the guard and the desk's risk stage. Writes nothing.
 * @throws {UserError} if the settings do not fit the data, or the agent fails
 */
export function runBacktest(options: BacktestOptions): BacktestRecord {
  return complete(backtest(options), answerer(options.answers ?? []));
}

export interface OpenBacktest {
  readonly desk: BarDesk;
  readonly loop: Pick<BarLoop, "step" | "isRuined">;
  readonly finish: () => BacktestRecord;
}

/** A backtest before its first bar, for a caller that steps the loop itself. @throws {UserError} for several instruments */
export function openBacktest(options: BacktestOptions): OpenBacktest {
  const stage = stageOf(options);
  const { series, mail, originMs } = stage;
  if (series.length > 1)
    throw new UserError(`a backtest of ${series.length} instruments cannot be shown bar by bar: open its report.html`);
  const sleeve = openSleeve(options.bars, stage);
  const { bars, desk, host, loop } = sleeve;
  const answer = answerer(options.answers ?? []);
  host.agent.handlers.onStart?.(host.agent);
  return {
    desk,
    loop: {
      get isRuined() {
        return loop.isRuined;
      },
      step(chunk, row) {
        loop.advanceTo(chunk.openMs[row]);
        if (!mail.isEmpty) complete(mail.deliver((chunk.openMs[row] + bars.intervalMs - originMs) * 1e6), answer);
        loop.step(chunk, row);
      },
    },
    finish: () => recordOf(stage, [sleeve]),
  };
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

/** What the instruments of a backtest share. */
interface Stage extends Playback {
  readonly options: BacktestOptions;
  readonly name: string;
  readonly settings: BacktestSettings;
  readonly series: readonly Bars[];
  readonly recorder: TrackRecorder;
  readonly calendar: Calendar;
  readonly startMs: number;
}

function* backtest(options: BacktestOptions): Asking<BacktestRecord> {
  const { bars, others = [], funding } = options;
  const stage = stageOf(options);
  const { settings, recorder } = stage;
  const sleeves = stage.series.map((each) => openSleeve(each, stage));
  const portfolio = others.length === 0 ? undefined : new Portfolio(sleeves, settings, stage, funding);
  for (const { host } of sleeves) host.agent.handlers.onStart?.(host.agent);
  yield* portfolio?.play(recorder) ?? play(sleeves[0].loop, bars, stage);
  return recordOf(stage, sleeves, portfolio);
}

function recordOf(stage: Stage, sleeves: readonly Sleeve[], portfolio?: Portfolio): BacktestRecord {
  const { options, name, settings, recorder } = stage;
  const { bars, funding } = options;
  const record = recorder.finish(
    { name, mode: "backtest", instrument: bars.symbol, parameters: settings.parameters },
    portfolio && (({ instrument }) => portfolio.priceOf(instrument)),
  );
  const plan = planOf(settings.marketModel ?? DEFAULT_MODEL, options);
  const [counts, gatherMs, layers] = [countsOf(sleeves), gatherMsOf(bars, settings), layerAssumptions(plan, options)];
  const instruments = sleeves.map(({ desk }) => desk.market.instrument);
  return {
    ...record,
    ...describeBacktest({ record, series: stage.series, funding, instruments, settings, counts, gatherMs, layers }),
    counts,
    hasTicks: plan.hasTicks,
    barMs: gatherMs || bars.intervalMs,
  };
}

function stageOf(options: BacktestOptions): Stage {
  const { bars, book, name = "strategy", fromMs = -Infinity, toMs = Infinity, onProgress } = options;
  const settings = settingsOf({ ...options, tick: options.tick ?? book?.bookTick, lot: options.lot ?? book?.lot });
  const series = [bars, ...(options.others ?? [])];
  const starts = series.map((each) => new BarCursor(each, fromMs));
  const { startMs = Math.min(...starts.map(({ openMs }) => openMs)) } = options;
  if (startMs >= toMs)
    throw new UserError(
      `the period has no bars: the data runs from ${timeText(bars.firstMs)} to ${timeText(bars.lastMs)}`,
    );
  const calendar = {
    timeZone: settings.timeZone,
    periodsPerYear: Math.max(...series.map((each) => surveyOf(each).periodsPerYear)),
  };
  const currency = marketOfBars(bars, settings).instrument.quote;
  const startPrice = starts[0].chunk.open.at(starts[0].row);
  const recorder = new TrackRecorder({ currency, startingCash: settings.cash, calendar, startMs, startPrice });
  const times = { originMs: Math.min(...series.map(({ firstMs }) => firstMs)), startMs, fromMs, toMs };
  return {
    options,
    name,
    settings,
    series,
    recorder,
    calendar: new Calendar(calendar),
    mail: new BarMail(),
    onProgress,
    ...times,
  };
}

function openSleeve(bars: Bars, stage: Stage): Sleeve {
  const { options, settings, series, recorder, calendar, mail, originMs, startMs } = stage;
  const { seed, delayBars, borrow, volumeShare } = settings;
  const { book, funding } = options;
  const number = series.indexOf(bars) + 1;
  const name = series.length === 1 ? stage.name : `${stage.name}-${number}`;
  const market = marketOfBars(bars, settings);
  const desk = new BarDesk(market, settings, (fill) => {
    books.fill(loop.nowMs, fill);
    loop.isRuined ||= fill.order === undefined;
  });
  desk.verdicts = options.verdicts;
  const carry = { funding, borrow, daysPerYear: calendar.periodsPerYear < 365 ? 360 : 365 };
  const books: BacktestBooks = new BacktestBooks({
    agent: name,
    instrument: market.instrument,
    account: desk.account,
    recorder,
    ...carry,
  });
  const endNs = (bars.lastMs + bars.intervalMs - originMs) * 1e6;
  const handlers = guardedAgent(stage, { name, number, market, endNs }, () => loop.nowMs);
  const onCommand = (command: BarCommand): void => options.onCommand?.(loop.knownMs, command);
  const hosting = { name, seed, delayBars, mail, onCommand };
  const parts = { bars, book, desk, books, calendar, originMs, startMs, volumeShare, handlers, hosting };
  const plan = planOf(settings.marketModel ?? DEFAULT_MODEL, parts);
  const { host, loop }: OpenMarket = openMarket(plan, { ...parts, gatherMs: gatherMsOf(bars, settings) });
  return { bars, desk, host, loop };
}

function countsOf(sleeves: readonly Sleeve[]): BacktestCounts {
  const sum = (count: (sleeve: Sleeve) => number): number => sleeves.reduce((total, each) => total + count(each), 0);
  const reasons = new Set(sleeves.flatMap(({ desk }) => Object.keys(desk.refusals)));
  return {
    bars: sum(({ loop }) => loop.rows),
    orders: sum(({ host }) => host.agent.ordersSubmitted),
    ambiguousBars: sum(({ desk }) => desk.venue.ambiguousBars),
    refusals: Object.fromEntries([...reasons].map((reason) => [reason, sum(({ desk }) => desk.refusals[reason] ?? 0)])),
    lossLimitsReached: Math.max(...sleeves.map(({ desk }) => desk.lossLimitsReached)),
    isLiquidated: sleeves[0].loop.isRuined,
  };
}

function gatherMsOf(bars: Bars, { intervalMs }: BacktestSettings): number {
  if (bars.kind === "trades") return intervalMs ?? 60_000;
  if (intervalMs === undefined || intervalMs === bars.intervalMs) return 0;
  if (intervalMs % bars.intervalMs === 0) return intervalMs;
  throw new UserError(
    `--interval: expected a multiple of the data's ${intervalText(bars.intervalMs)}, found ${intervalText(intervalMs)}`,
  );
}

/** An agent's failure ends the backtest. */
function guardedAgent(
  { options, series, name: file }: Stage,
  own: Pick<AgentSetup, "name" | "number" | "market" | "endNs">,
  nowMs: () => number,
): AgentHandlers {
  const { name, market } = own;
  const { timeoutMs } = options;
  makeReadOnly(market);
  const guard = new AgentGuard(name, {
    stoppedPeers: new Set(),
    markets: [market],
    isolation: BACKTEST_ISOLATION,
    timeoutNs: timeoutMs === undefined ? undefined : timeoutMs * 1e6,
    callsPerSecondMax: undefined,
    isSupervised: false,
    onSetAside: (_agent, handler, error) => {
      throw new UserError(
        `${name} failed in ${handler} at ${timeText(nowMs())}: ${messageOf(error)}${placeOf(error, file)}`,
      );
    },
  });
  const parameters = structuredClone(options.parameters ?? {});
  const setup = { ...own, parameters, peers: series.length, markets: [market], fundamental: undefined };
  return guard.create(() => {
    const handlers = createAgent(options.agent as AgentFactory, setup, { origin: name });
    if ("onBar" in handlers || "onStart" in handlers) return handlers;
    throw new UserError(`${name} would never be called: expected a handler onBar or onStart, found neither`);
  });
}

/** The innermost stack frame in the agent's file, if the agent is named after it. */
function placeOf(error: unknown, name: string): string {
  const frame =
    error instanceof Error ? error.stack?.split("\n").find((line) => line.includes(`/${name}.`)) : undefined;
  return frame === undefined ? "" : `\n${frame.replace(/\?copy=\d+/, "")}`;
}
