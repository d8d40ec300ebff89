/** Backtests and sweeps from a program. */
export type { BarArrays, BarRow } from "../data/series/bars-of-arrays.ts";
export type { BacktestCall, BacktestResult } from "../backtest/program/backtest.ts";
export { backtest } from "../backtest/program/backtest.ts";
export type { SweepCall, SweepResult } from "../backtest/program/sweep.ts";
export { sweep } from "../backtest/program/sweep.ts";
export type { InstrumentDescription, InstrumentDescriptions } from "../model/instrument-description.ts";

import { avoidCompilerFault } from "../loading/compiler-fault.ts";
import { allowSlowHandshakes } from "../store/handshake-time.ts";

avoidCompilerFault();
allowSlowHandshakes();
