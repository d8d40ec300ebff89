// Plays a table of signals on one market with the engine's own venue, exits, account and books. It leaves out the strategy
// layer, the guard, the risk stage and the reports, and gives up wherever one of those might have a say.
import { flagsFor, nextFlagged } from "../../../agents/strategy/tables/follow-row.ts";
import type { MadeTable, TableSource } from "../../../agents/strategy/tables/table-source.ts";
import { checkTerms } from "../../../agents/strategy/tables/table-terms.ts";
import { UserError } from "../../../core/errors.ts";
import type { TrackRecord } from "../../../results/performance/track-record.ts";
import type { Tally } from "../../../results/performance/track-recorder.ts";
import type { BacktestOptions } from "../../backtest-record.ts";
import { openSleeves } from "../../engine/sleeve.ts";
import { withTableName } from "../../host/backtest-tables.ts";
import { closeProcesses } from "../../host/close-processes.ts";
import { BareDesk, LIQUIDATION } from "./bare-desk.ts";
import { type Obstacle, obstacleInTable } from "./known-cases.ts";
import type { PeriodRows } from "./period-rows.ts";
import { QuietMarks } from "./quiet-marks.ts";
import { type SharedStage, sharedStageFor } from "./shared-stage.ts";
import { TableTrader } from "./table-trader.ts";

/** The whole engine then fails too, and says where. */
const NOT_MADE: Obstacle = { obstacle: "a table that cannot be made" };

/**
 * The record has no true run-up and drawdown of each trade, tags of closes, curve or drawdown of the benchmark. So it
 * is good only for a `RunSummary`.
 */
export interface ShortRun {
  readonly record: TrackRecord;
  /** Set in place of the record's fills and trades. */
  readonly tally: Tally | undefined;
}

/**
 * The caller must close the strategy's process.
 * @param keepsRows whether the record needs its fills, its trades, and more of each day than the equity
 * @throws {UserError} as the whole engine would
 */
export function takeShortCut(
  options: BacktestOptions,
  source: TableSource,
  { keepsRows }: { readonly keepsRows: boolean },
): ShortRun | Obstacle {
  const parameters = options.parameters ?? {};
  const made = madeTable(options, source);
  if (made === undefined) return NOT_MADE;
  const shared = sharedStageFor(options, made);
  if ("obstacle" in shared) return shared;
  const { stage, candles } = shared;
  if (!hasSoundTerms(made, shared)) return NOT_MADE;
  const { name, venues, settings } = stage;
  const { timeoutMs } = settings;
  const signals = withTableName(name, () => source.signals(parameters, candles, { timeoutMs, hasPlots: false }));
  const { terms } = made;
  const ofTable = obstacleInTable(signals, terms);
  if (ofTable !== undefined) return { obstacle: ofTable };

  // Only the account, the venue and the record are new.
  const recorder = stage.recorder.anew({ keepsRows });
  const [sleeve] = openSleeves({ ...stage, recorder, options: { ...stage.options, agent: options.agent } });
  const { rows, strategy, warmUp } = shared;
  const desk = new BareDesk(sleeve);
  const trader = new TableTrader({ sleeve, desk, strategy, closes: rows.close, signals, terms });
  const marks = new QuietMarks(rows, sleeve, recorder);
  marks.add(shared.firstRow, shared.decidingRow + 1);
  trader.decide(shared.decidingRow);
  const obstacle = playRows({ rows, flags: signals.flags, desk, trader, marks }, shared.decidingRow + 1);
  if (obstacle !== undefined) return { obstacle };
  const record = recorder.finish({ name, mode: "backtest", instrument: sleeve.terms.bars.symbol, venues, warmUp });
  return { record, tally: recorder.tally };
}

/** @returns undefined if the class fails for these parameters, which also ends its process */
function madeTable(options: BacktestOptions, source: TableSource): MadeTable | undefined {
  try {
    return source.made(options.parameters ?? {});
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    closeProcesses(options.agent);
    return undefined;
  }
}

function hasSoundTerms({ terms }: MadeTable, { candles }: SharedStage): boolean {
  try {
    checkTerms(terms, candles.market);
    return true;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return false;
  }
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
