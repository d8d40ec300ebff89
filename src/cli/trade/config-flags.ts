// Fills a command's options from `--config`.
import type { Filled } from "../../runs/freqtrade/config-options.ts";
import type { ConfigFile } from "../../runs/freqtrade/config-file.ts";
import type { RunPlan } from "../shell/plan-options.ts";
import type { AskedRun } from "../../runs/freqtrade/config-run.ts";
import { pairs } from "../backtest/backtest-options.ts";
import { symbolsOf } from "../../backtest/inputs/typed-symbols.ts";

type ConfigFlags = Pick<RunPlan, "config" | "symbol" | "interval" | "cash" | "fee">;

export interface Configured<Flags> {
  readonly flags: Flags;
  /** Both are undefined without the option. */
  readonly file?: ConfigFile;
  readonly filled?: Filled;
}

/** @throws {UserError} */
export async function readConfigFlags<Flags extends ConfigFlags>(flags: Flags): Promise<Configured<Flags>> {
  if (flags.config === undefined) return { flags };
  const file = (await import("../../runs/freqtrade/config-file.ts")).readConfigFile(flags.config);
  const { filledBy } = await import("../../runs/freqtrade/config-options.ts");
  const cash = typeof flags.cash === "number" ? flags.cash : undefined;
  const filled = filledBy(file, { symbols: symbolsOf(flags.symbol), intervalMs: flags.interval, cash });
  const { symbols: symbol, intervalMs: interval } = filled;
  return {
    flags: { ...flags, symbol, interval, cash: flags.cash ?? filled.cash, fee: flags.fee ?? file.fee },
    file,
    filled,
  };
}

/** @throws {UserError} */
export function askedRunOf(
  file: string,
  { flags, filled }: Configured<Pick<RunPlan, "set" | "limit" | "symbol">>,
): AskedRun {
  const { positionsMax } = pairs("--limit", flags.limit ?? []);
  return { file, parameters: pairs("--set", flags.set ?? []), positionsMax, symbols: symbolsOf(flags.symbol), filled };
}
