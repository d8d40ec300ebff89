import type { Checkpoint } from "../order-tape.ts";
import type { BacktestOptions, BacktestRecord } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import type { OutsideTest } from "./outside-tests.ts";
import type { UnseenData } from "./unseen-data.ts";

/** A finished backtest, and the means to run it again. */
export interface CheckSubject {
  readonly record: BacktestRecord;
  readonly checkpoints: readonly Checkpoint[];
  readonly settings: BacktestSettings;
  /** Whether to spend four more full runs: on other fees, and on a look ahead that begins late. */
  readonly isThorough?: boolean;
  /** Left out for code in a sandbox, which can reach nothing. */
  readonly unseen?: UnseenData | undefined;
  /** Whether services have answered the agent. */
  readonly hasAnswers?: boolean;
  readonly outsideTests?: readonly OutsideTest[];
  /** Must load the agent anew, so that it keeps nothing and reads its files again. */
  readonly rerun: (change: Partial<BacktestOptions>) => Promise<BacktestRecord>;
}
