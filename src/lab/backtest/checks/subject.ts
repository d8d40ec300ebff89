import type { Checkpoint } from "../order-tape.ts";
import type { BacktestOptions, BacktestRecord } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";

/** A finished backtest, and the means to run it again. */
export interface CheckSubject {
  readonly record: BacktestRecord;
  readonly checkpoints: readonly Checkpoint[];
  readonly settings: BacktestSettings;
  /** Whether to spend four more full runs: on other fees, and on a look ahead that begins late. */
  readonly isThorough?: boolean;
  /** Must load the agent anew, so that it keeps nothing and reads its files again. */
  readonly rerun: (change: Partial<BacktestOptions>) => Promise<BacktestRecord>;
}
