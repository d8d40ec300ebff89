// A Freqtrade file helps to choose its data, and the data then tell it the market.
import { basename, resolve } from "node:path";
import { beginPhase } from "../../core/phase.ts";
import { namesPerpetual } from "../../core/symbol-spelling.ts";
import { type AskedRun, type FreqtradeRun, freqtradeRunOf, mayBeFreqtrades } from "../../runs/freqtrade/config-run.ts";
import { type BacktestSettings, settingsAt } from "../settings.ts";
import { type BacktestInputs, type LoadedCode, loadCode } from "./backtest-inputs.ts";

export interface OpenedFile {
  /** Undefined for any other strategy. */
  readonly run: FreqtradeRun | undefined;
  /** Set if it had to be loaded. */
  readonly code: LoadedCode | undefined;
  settingsOnData(settings: BacktestSettings, inputs: BacktestInputs): BacktestSettings;
}

/** @param hasLeverage whether the user has given one @throws {UserError} */
export async function openFreqtradeFile(asked: AskedRun, hasLeverage: boolean): Promise<OpenedFile> {
  using _ = beginPhase(`loading ${basename(asked.file)}`);
  let code: LoadedCode | undefined;
  const run = await freqtradeRunOf(asked, async () => {
    if (mayBeFreqtrades(resolve(asked.file))) code = await loadCode(asked.file);
    return code?.agent;
  });
  const settingsOnData: OpenedFile["settingsOnData"] = (settings, { bars, funding }) => {
    if (run === undefined) return settings;
    const { parameters, leverage = 1 } = run.inMarket({
      isFutures: funding !== undefined || namesPerpetual(bars.symbol) || bars.listed?.isPerpetual,
      leverage: hasLeverage ? settingsAt(settings, bars.venue).leverage : undefined,
    });
    return { ...settings, parameters, ...(!hasLeverage && { leverage }) };
  };
  return { run, code, settingsOnData };
}
