import type { DataSources } from "../inputs/backtest-data.ts";
import { loadInputs } from "../inputs/backtest-inputs.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import type { CandleTrader } from "../settings.ts";
import { castingOf } from "./trader-casting.ts";

export type { CandleTrader };

/** The data, with an idle agent that `withTrader` replaces. @throws {UserError} */
export function loadCandles(sources: DataSources): Promise<BacktestInputs> {
  return loadInputs({ ...sources, agent: () => ({}) });
}

export function withTrader(inputs: BacktestInputs, trader: CandleTrader): BacktestInputs {
  return { ...inputs, name: trader.name, ...castingOf(trader) };
}
