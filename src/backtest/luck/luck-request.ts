import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { checkCostConfirmed } from "../model-calls/paid-calls.ts";
import { checkCandles } from "../histories/other-history.ts";
import { UserError } from "../../core/errors.ts";

export interface LuckRequest {
  /** On how many histories without an edge to run it again. A verdict needs 19 or more. */
  readonly luck?: number;
  /** Runs all of them, also once the rest cannot change the verdict. */
  readonly allHistories?: boolean;
  /** Allows many runs of a strategy that calls a paid model or another service. */
  readonly confirmCost?: boolean;
}

interface Job {
  readonly file: string | undefined;
  readonly inputs: BacktestInputs;
  /** On each history. */
  readonly runs: number;
  /** How the user says `confirmCost`. */
  readonly option: string;
}

/** Refuses a backtest or a sweep before anything has run or been paid. @throws {UserError} */
export function checkRequest(request: LuckRequest, job: Job): void {
  const { luck, confirmCost: isConfirmed = false } = request;
  const { inputs, runs } = job;
  checkAllHistories(request);
  if (luck !== undefined && inputs.usualLayer !== undefined)
    throw new UserError(
      "the luck test redraws candles, and cannot serve a strategy with books: leave it out, and see the intervals of the markouts",
    );
  if (luck !== undefined) {
    checkCandles([inputs.bars, ...inputs.others], "the luck test");
    checkCostConfirmed({ ...job, runs: (luck + 1) * runs, isConfirmed });
  } else if (runs > 1) checkCostConfirmed({ ...job, inputs: undefined, isConfirmed });
}

/** @throws {UserError} */
export function checkAllHistories({ luck, allHistories }: LuckRequest): void {
  if (allHistories === true && luck === undefined) throw new UserError("--all-histories needs --luck");
}
