// What the variants of a table have in common. The whole engine works it out once, by starting the first of them.
import { isDeepStrictEqual } from "node:util";
import { type Loaded, remoteOf } from "../../../agents/strategy/remote/remote-protocol.ts";
import { RunningStrategy } from "../../../agents/strategy/running-strategy.ts";
import type { Candles } from "../../../agents/strategy/tables/table-rows.ts";
import type { MadeTable } from "../../../agents/strategy/tables/table-source.ts";
import { assert } from "../../../core/assert.ts";
import { firstFrom } from "../../../core/first-from.ts";
import type { Bars } from "../../../data/bar-types.ts";
import type { TrackRecord } from "../../../results/performance/track-record.ts";
import type { BacktestOptions } from "../../backtest-record.ts";
import { BarCursor } from "../../engine/bar-cursor.ts";
import { type Stage, stageOf } from "../../engine/stage.ts";
import { start } from "../../engine/started-backtest.ts";
import { speltAsBars } from "../../inputs/spellings.ts";
import { type Obstacle, obstacleInOptions, obstacleOnStage } from "./known-cases.ts";
import { type PeriodRows, periodRowsOf } from "./period-rows.ts";

/** The options in which the variants differ. A table has no use for the seed. */
const OF_VARIANT: ReadonlySet<string> = new Set<keyof BacktestOptions>(["agent", "parameters", "seed"]);

export interface SharedStage {
  /** Nothing has traded on it. Its recorder knows where the record starts. */
  readonly stage: Stage;
  /** Its presence tells the checks of an order that a strategy has made it. */
  readonly strategy: RunningStrategy;
  readonly candles: Candles;
  readonly rows: PeriodRows;
  /** Where the record starts, and at whose close the first decision is made. */
  readonly firstRow: number;
  readonly decidingRow: number;
  readonly warmUp: TrackRecord["warmUp"];
}

interface Known {
  readonly options: BacktestOptions;
  /** Stands for the file, whose class states the warm-up for all variants. */
  readonly loaded: Loaded | undefined;
  /** They decide which columns the candles have. */
  readonly words: MadeTable["words"];
  readonly shared: SharedStage | Obstacle;
}

/** The last one on each history. */
const known = new WeakMap<Bars, Known>();

/** @throws {UserError} as the whole engine would */
export function sharedStageFor(options: BacktestOptions, { words }: MadeTable): SharedStage | Obstacle {
  const loaded = remoteOf(options.agent)?.loaded();
  const last = known.get(options.bars);
  const isSame = last !== undefined && last.loaded === loaded && isDeepStrictEqual(last.words, words);
  if (isSame && differOnlyAsVariants(last.options, options)) return last.shared;
  const shared = sharedStageOf(options);
  known.set(options.bars, { options, loaded, words, shared });
  return shared;
}

function differOnlyAsVariants(one: BacktestOptions, other: BacktestOptions): boolean {
  const names = Object.keys({ ...one, ...other }) as (keyof BacktestOptions)[];
  return names.every((name) => one[name] === other[name] || OF_VARIANT.has(name));
}

function sharedStageOf(options: BacktestOptions): SharedStage | Obstacle {
  const ofOptions = obstacleInOptions(options);
  if (ofOptions !== undefined) return { obstacle: ofOptions };
  if (remoteOf(options.agent)?.loaded().handlers.includes("onBars") === true) return { obstacle: "weights" };
  const stage = stageOf(speltAsBars(options));
  const ofStage = obstacleOnStage(stage);
  if (ofStage !== undefined) return { obstacle: ofStage };

  const { sleeves, fairStart, readByHost } = start(stage, options);
  const [{ host, desk, loop, terms }] = sleeves;
  const { strategy } = host.agent;
  const [candles] = host.port.table?.candles ?? [];
  assert(candles !== undefined && strategy instanceof RunningStrategy, "a table is a strategy with candles");
  const read = readByHost.get(host);
  if (read?.isEmpty === false && candles.closeMs.some((ms) => read.isStaleAt(desk.market, ms)))
    return { obstacle: "a stale column" };

  // The strategy layer knows when the warm-up is over, and where the record starts.
  const cursor = new BarCursor(terms.bars, stage.fromMs);
  do {
    if (cursor.openMs >= stage.toMs) return { obstacle: "too few bars for the warm-up" };
    loop.step(cursor);
    cursor.next();
  } while (!strategy.isSteady);
  assert(desk.account.lots === 0 && desk.venue.orders.all.length === 0, "nothing has traded yet");
  return {
    stage,
    strategy,
    candles,
    rows: periodRowsOf(candles, terms.bars, stage.calendar),
    firstRow: firstFrom(candles.openMs, fairStart.lateStart?.fromMs ?? stage.startMs),
    decidingRow: firstFrom(candles.openMs, cursor.openMs) - 1,
    warmUp: fairStart.warmUp,
  };
}
