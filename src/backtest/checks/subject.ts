import type { ComputedTables } from "../host/backtest-tables.ts";
import type { Checkpoint } from "../orders/order-tape.ts";
import type { BacktestOptions, BacktestRecord } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import type { RerunBudget } from "./budget.ts";
import type { OutsideTest } from "./outside-tests.ts";
import type { UnseenData } from "./unseen-data.ts";
import type { UserError } from "../../core/errors.ts";
import type { Finding } from "../../model/finding.ts";
import { NewQuestion } from "../model-calls/answers.ts";
import { ModelStop } from "../model-calls/model-stop.ts";

/** A finished backtest, and the means to run it again. */
export interface CheckSubject {
  readonly record: BacktestRecord;
  readonly checkpoints: readonly Checkpoint[];
  readonly settings: BacktestSettings;
  /** Whether to spend four more full runs: on other fees, and on a look ahead that begins late. */
  readonly isThorough?: boolean;
  /** Set for a long backtest, unless the checks are thorough. */
  readonly budget?: RerunBudget | undefined;
  /** Left out for code in a sandbox, which can reach nothing. */
  readonly unseen?: UnseenData | undefined;
  /** Whether services have answered the agent. */
  readonly hasAnswers?: boolean;
  /** Those of the strategy, or of the members that are tables. */
  readonly tables?: readonly ComputedTables[];
  /** Runs work that never returns to the event loop, so that Ctrl-C can end it. */
  readonly interruptibly?: <Result>(work: () => Result) => Promise<Result>;
  readonly outsideTests?: readonly OutsideTest[];
  /** Must load the agent anew, so that it keeps nothing and reads its files again. */
  readonly rerun: (change: Partial<BacktestOptions>) => Promise<BacktestRecord>;
  /** The same, but it never asks a model, even if the user has allowed that. */
  readonly freeRerun?: CheckSubject["rerun"];
}

/** What no check reads of a rerun. */
export const UNREAD = { plots: "none", keepsCurve: false, isCompared: false, findsStaleColumns: false } as const;

/** What a check says whose rerun has ended early. */
export function unfinishedCheck(check: string, error: UserError): Finding {
  const [reason] = error.message.split("\n");
  if (error instanceof NewQuestion) {
    const sentence = `The ${check} check would ask the advisers new questions: --confirm-cost pays for them, within the cap.`;
    return { check, severity: "not checked", sentence };
  }
  const severity = error instanceof ModelStop ? "not checked" : "warning";
  return { check, severity, sentence: `The ${check} check did not finish: ${reason}.` };
}
