// The command that takes a tested strategy to a desk.
import type { BacktestSettings } from "../../backtest/settings.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { descriptionOf, foreignFields } from "../../model/instrument-description.ts";
import { respeltDescriptions } from "../../model/respelt-descriptions.ts";
import { nextStep } from "../shell/next-step.ts";
import { argsOf, type RunPlan } from "../shell/plan-options.ts";
import { paperMarkets, type TestedMarket } from "./paper-venues.ts";
import { pairListIn } from "../../agents/strategy/config-parameter.ts";

/** A simulation takes some seconds for each symbol. */
const SIMULATED_SYMBOLS_MAX = 3;
const SIMULATED_CASH_MAX = 1_000_000;
const PLAIN_SYMBOL = /^[A-Z\d][\w.-]*$/i;

/** What a backtest or a research has tested. */
export interface Trial {
  readonly markets: readonly TestedMarket[];
  readonly settings: BacktestSettings;
  /** The options that go along. */
  readonly plan: RunPlan;
  /** Whether all markets are coins, or contracts on coins. */
  readonly areCoins: boolean;
  /** Of a swarm, the longest bar of any member. */
  readonly barMs: number;
  /** Whether the code of all members lists its symbols, of some, or of none. */
  readonly listsSymbols: "all" | "some" | "none";
  /** Whether a swarm's file gives members their exchanges. */
  readonly namesExchanges?: boolean;
}

/**
 * Pairs of coins go on to an exchange's market data. For anything else there is only a simulated market.
 * @returns undefined if neither can show what was tested
 */
export function stepToDesk(files: readonly string[], trial: Trial): string | undefined {
  const { markets, settings, plan, listsSymbols } = trial;
  const symbols = markets.map(({ symbol }) => symbol);
  const described = respeltDescriptions(settings.instruments ?? [], symbols);
  const suitsExchange =
    trial.areCoins && symbols.every((symbol) => foreignFields(descriptionOf(described, symbol)).length === 0);
  const paper = suitsExchange ? paperMarkets(markets, settings, plan) : undefined;
  if (paper === undefined) return stepToSimulation(files, trial);

  const usesOldNames = listsSymbols !== "none" || trial.namesExchanges === true;
  if (paper.isRenamed && usesOldNames) return undefined;
  // The order of a Freqtrade file's pairs decides which of them get its slots.
  const traded = pairListIn(settings.parameters);
  const chosen = traded && { symbol: [traded.join(",")] };
  return nextStep(["paper", ...files, ...argsOf({ ...plan, ...paper.plan, ...chosen }, "paper")]);
}

/** A simulation lasts three days, or else one bar. Daily bars would show next to nothing there, and longer ones take minutes. */
function stepToSimulation(files: readonly string[], trial: Trial): string | undefined {
  const { markets, settings, plan, barMs, listsSymbols } = trial;
  const fits = ({ symbol, venue }: TestedMarket): boolean => venue === undefined && PLAIN_SYMBOL.test(symbol);
  if (barMs >= DAY_MS || markets.length > SIMULATED_SYMBOLS_MAX || !markets.every(fits)) return undefined;
  const simulated = {
    ...plan,
    symbol: listsSymbols === "all" ? undefined : [markets.map(({ symbol }) => symbol).join(",")],
    cash: plan.cash && Math.min(settings.cash, SIMULATED_CASH_MAX),
  };
  return nextStep(["run", ...files, ...argsOf(simulated, "run")]);
}
