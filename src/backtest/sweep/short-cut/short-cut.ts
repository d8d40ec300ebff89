// Plays a table of signals on one market with the engine's own loop, desk, venue, account and books. It leaves out the
// strategy layer, the guard and the report, and gives up wherever one of those might have a say.
import { remoteOf } from "../../../agents/strategy/remote/remote-protocol.ts";
import { RunningStrategy } from "../../../agents/strategy/running-strategy.ts";
import { flagsFor } from "../../../agents/strategy/tables/follow-row.ts";
import type { Candles, SignalTable } from "../../../agents/strategy/tables/table-rows.ts";
import type { TableSource } from "../../../agents/strategy/tables/table-source.ts";
import { assert } from "../../../core/assert.ts";
import { firstFrom } from "../../../core/first-from.ts";
import type { TrackRecord } from "../../../runs/performance/track-record.ts";
import { MARK_NUMBERS } from "../../../runs/performance/track-recorder.ts";
import type { BacktestOptions } from "../../backtest-record.ts";
import { BarCursor, closeOfRow } from "../../bar-cursor.ts";
import type { Sleeve } from "../../sleeve.ts";
import { speltAsBars } from "../../spellings.ts";
import { type Stage, stageOf } from "../../stage.ts";
import { start } from "../../started-backtest.ts";
import { obstacleInOptions, obstacleInTable, obstacleOnStage } from "./known-cases.ts";
import { TableTrader } from "./table-trader.ts";

const MARKS_MAX = 256;
/** On their way to the record. The only instrument has no lead price. */
const MARKS = new Float64Array(MARK_NUMBERS * MARKS_MAX).fill(NaN);

/** Why the whole engine must run. */
export interface Obstacle {
  readonly obstacle: string;
}

/**
 * The record lacks the run-up and drawdown of each trade, the tags of closes, and all that describes the backtest. So it is
 * good only for a `RunSummary`. The caller must close the strategy's process.
 * @throws {UserError} as the whole engine would
 */
export function takeShortCut(options: BacktestOptions, source: TableSource): TrackRecord | Obstacle {
  const ofOptions = obstacleInOptions(options);
  if (ofOptions !== undefined) return { obstacle: ofOptions };
  if (remoteOf(options.agent)?.loaded().handlers.includes("onBars") === true) return { obstacle: "weights" };
  const stage = stageOf(speltAsBars(options));
  const ofStage = obstacleOnStage(stage);
  if (ofStage !== undefined) return { obstacle: ofStage };

  const { sleeves, fairStart } = start(stage, options);
  const [sleeve] = sleeves;
  const { table } = sleeve.host.port;
  assert(table !== undefined && "flags" in table.rows, "a table without onBars has signals");
  const { name, settings, venues } = stage;
  const { terms } = source.made(settings.parameters);
  const cursor = new BarCursor(sleeve.terms.bars, stage.fromMs);
  const obstacle =
    obstacleInTable(table.rows, terms) ??
    playWarmUp(sleeve, cursor, stage) ??
    playRows(
      { sleeve, cursor, stage, candles: table.candles[0], signals: table.rows },
      new TableTrader(sleeve, table.rows, terms),
    );
  if (obstacle !== undefined) return { obstacle };
  const instrument = sleeve.terms.bars.symbol;
  return stage.recorder.finish({ name, mode: "backtest", instrument, venues, warmUp: fairStart.warmUp });
}

/** The strategy layer makes the first decision, since it knows when the warm-up is over and where the record starts. */
function playWarmUp({ loop, host }: Sleeve, cursor: BarCursor, { toMs }: Stage): string | undefined {
  const { strategy } = host.agent;
  assert(strategy instanceof RunningStrategy, "a table is a strategy");
  do {
    if (cursor.openMs >= toMs) return "too few bars for the warm-up";
    loop.step(cursor);
    cursor.next();
  } while (!strategy.isSteady);
  return undefined;
}

interface Play {
  readonly sleeve: Sleeve;
  readonly cursor: BarCursor;
  readonly stage: Stage;
  readonly candles: Candles;
  readonly signals: SignalTable;
}

/** @returns why it has given up; undefined at the end of the period */
function playRows(play: Play, trader: TableTrader): string | undefined {
  const { sleeve, cursor, stage, candles } = play;
  const { loop, lane } = sleeve;
  const { ticker } = loop;
  const { flags } = play.signals;
  let row = firstFrom(candles.openMs, cursor.openMs);
  // The next row that has one of the sought flags, or else the end of the table.
  let [soughtFlags, flaggedRow] = [0, 0];
  while (cursor.openMs < stage.toMs) {
    if (soughtFlags !== flagsFor(lane.lots) || flaggedRow < row) {
      soughtFlags = flagsFor(lane.lots);
      for (flaggedRow = row; flaggedRow < flags.length && (flags[flaggedRow] & soughtFlags) === 0;) flaggedRow++;
    }
    const decidesMs = flaggedRow < flags.length ? candles.closeMs[flaggedRow] : stage.toMs;
    const end = ticker.endOfSleep(cursor.chunk, cursor.row, cursor.intervalMs, Math.min(decidesMs, trader.agedMs));
    if (end > cursor.row) {
      row += end - cursor.row;
      passQuietRows(play, end);
    } else {
      assert(candles.openMs[row] === cursor.openMs, "each bar has its row");
      loop.playRow(cursor);
      loop.dropBar();
      const obstacle = trader.takeReports(cursor.openMs) ?? trader.decide(row++);
      if (obstacle !== undefined) return obstacle;
      cursor.next();
    }
    if (loop.isRuined) return "a liquidation";
  }
  return undefined;
}

/** Marks the rows of the cursor's chunk up to this one, in which the market sleeps, and moves the cursor there. */
function passQuietRows({ sleeve: { books, loop }, cursor, stage }: Play, end: number): void {
  const { chunk, intervalMs } = cursor;
  const { ticker } = loop;
  const marks = MARKS;
  for (let row = cursor.row; row < end;) {
    let count = 0;
    for (; row < end && count < MARKS_MAX; row++, count++) {
      const close = chunk.close[row];
      const equity = books.equityAt(ticker.ticksOf(close));
      if (equity <= 0) loop.isRuined = true;
      marks[MARK_NUMBERS * count] = closeOfRow(chunk, row, intervalMs);
      marks[MARK_NUMBERS * count + 1] = equity;
      marks[MARK_NUMBERS * count + 2] = close;
    }
    stage.recorder.markEach(marks, count);
  }
  cursor.moveTo(end - 1);
  ticker.onRow(cursor);
  ticker.closeTicks = ticker.ticksOf(cursor.close);
  cursor.next();
}
