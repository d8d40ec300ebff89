// The request of a backtest, a sweep or a stress test on candles, with what `--config` and a Freqtrade file add to it.
import { withConsole } from "../../backtest/host/agent-console.ts";
import type { BacktestInputs, LoadedCode } from "../../backtest/inputs/backtest-inputs.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import { type BacktestFlags, requestOfFlags } from "./backtest-options.ts";

export interface StrategyRequest extends Awaited<ReturnType<typeof requestOfFlags>> {
  /** Set if the strategy had to be loaded to choose its data. */
  readonly code?: LoadedCode | undefined;
  /** The settings with what only the data can tell, such as whether a Freqtrade file trades futures. */
  settingsFor(inputs: BacktestInputs): BacktestSettings;
}

/** @throws {UserError} */
export async function strategyRequest(file: string, given: BacktestFlags): Promise<StrategyRequest> {
  if (given.config === undefined && !file.endsWith(".py")) {
    const plain = await requestOfFlags(file, given);
    return { ...plain, settingsFor: () => plain.settings };
  }
  const { askedRunOf, readConfigFlags } = await import("../trade/config-flags.ts");
  const { openFreqtradeFile } = await import("../../backtest/inputs/freqtrade-inputs.ts");
  const configured = await readConfigFlags(given);
  const flags = { ...configured.flags, config: undefined };
  const hasLeverage = flags.leverage !== undefined;
  const opened = await withConsole("stderr", () => openFreqtradeFile(askedRunOf(file, configured), hasLeverage));
  const { run, code } = opened;
  const request = await requestOfFlags(file, { ...flags, symbol: run?.symbols ?? flags.symbol });
  const settings = { ...request.settings, ...(run && { parameters: run.parameters }) };
  const sources = opened.withOptionalPairs(request.sources);
  return { ...request, sources, code, settings, settingsFor: (inputs) => opened.settingsOnData(settings, inputs) };
}
