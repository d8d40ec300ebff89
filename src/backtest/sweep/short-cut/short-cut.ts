// Plays a table of signals on one market with the engine's own venue, exits, account and books. It leaves out the strategy
// layer, the guard, the risk stage and the reports, and gives up wherever one of those might have a say.
import { remoteOf } from "../../../agents/strategy/remote/remote-protocol.ts";
import { RunningStrategy } from "../../../agents/strategy/running-strategy.ts";
import { flagsFor, nextFlagged } from "../../../agents/strategy/tables/follow-row.ts";
import type { TableSource } from "../../../agents/strategy/tables/table-source.ts";
import { assert } from "../../../core/assert.ts";
import { firstFrom } from "../../../core/first-from.ts";
import type { TrackRecord } from "../../../runs/performance/track-record.ts";
import type { BacktestOptions } from "../../backtest-record.ts";
import { BarCursor } from "../../engine/bar-cursor.ts";
import type { Sleeve } from "../../engine/sleeve.ts";
import { speltAsBars } from "../../inputs/spellings.ts";
import { type Stage, stageOf } from "../../engine/stage.ts";
import { start } from "../../engine/started-backtest.ts";
import { BareDesk, LIQUIDATION } from "./bare-desk.ts";
import { obstacleInOptions, obstacleInTable, obstacleOnStage } from "./known-cases.ts";
import { type PeriodRows, periodRowsOf } from "./period-rows.ts";
import { QuietMarks } from "./quiet-marks.ts";
import { TableTrader } from "./table-trader.ts";

/** Why the whole engine must run. */
export interface Obstacle {
  readonly obstacle: string;
}

/**
 * The record has no true run-up and drawdown of each trade, tags of closes, curve or drawdown of the benchmark. So it
 * is good only for a `RunSummary`. The caller must close the strategy's process.
 * @throws {UserError} as the whole engine would
 */
export function takeShortCut(options: BacktestOptions, source: TableSource): TrackRecord | Obstacle {
  const ofOptions = obstacleInOptions(options);
  if (ofOptions !== undefined) return { obstacle: ofOptions };
  if (remoteOf(options.agent)?.loaded().handlers.includes("onBars") === true) return { obstacle: "weights" };
  const stage = stageOf(speltAsBars(options));
  const ofStage = obstacleOnStage(stage);
  if (ofStage !== undefined) return { obstacle: ofStage };

  const { sleeves, fairStart, readByHost } = start(stage, options);
  const [sleeve] = sleeves;
  const { table } = sleeve.host.port;
  assert(table !== undefined && "flags" in table.rows, "a table without onBars has signals");
  const read = readByHost.get(sleeve.host);
  if (read?.isEmpty === false && table.candles[0].closeMs.some((ms) => read.isStaleAt(sleeve.desk.market, ms)))
    return { obstacle: "a stale column" };
  const { name, settings, venues } = stage;
  const { terms } = source.made(settings.parameters);
  const cursor = new BarCursor(sleeve.terms.bars, stage.fromMs);
  const ofStart = obstacleInTable(table.rows, terms) ?? playWarmUp(sleeve, cursor, stage);
  if (ofStart !== undefined) return { obstacle: ofStart };

  const rows = periodRowsOf(table.candles[0], sleeve.terms.bars, stage.calendar);
  const desk = new BareDesk(sleeve);
  const trader = new TableTrader({ sleeve, desk, closes: rows.close, signals: table.rows, terms });
  const marks = new QuietMarks(rows, sleeve, stage.recorder);
  const obstacle = playRows(
    { rows, flags: table.rows.flags, desk, trader, marks },
    firstFrom(rows.openMs, cursor.openMs),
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
  readonly rows: PeriodRows;
  readonly flags: Uint8Array;
  readonly desk: BareDesk;
  readonly trader: TableTrader;
  readonly marks: QuietMarks;
}

/** @returns why it has given up; undefined at the end of the period */
function playRows({ rows, flags, desk, trader, marks }: Play, firstRow: number): string | undefined {
  let soughtFlags = 0;
  let flaggedRow = 0;
  for (let row = firstRow; row < flags.length && desk.obstacle === undefined;) {
    if (soughtFlags !== flagsFor(desk.lots) || flaggedRow < row) {
      soughtFlags = flagsFor(desk.lots);
      flaggedRow = nextFlagged(flags, row, soughtFlags);
    }
    const end = desk.endOfSleep(rows, row, flaggedRow);
    if (end === row) desk.play(rows, row++);
    else {
      marks.add(row, end);
      if (marks.isRuined) return LIQUIDATION;
      row = end;
    }
    trader.decide(row - 1);
    desk.age(rows.closeMs[row - 1]);
  }
  return desk.obstacle;
}
