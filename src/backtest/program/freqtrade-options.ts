// What `config` and a Freqtrade file itself add to the options of a program's call.
import { intervalText, parseInterval } from "../../core/bar-interval.ts";
import { readConfigFile } from "../../runs/freqtrade/config-file.ts";
import { filledBy } from "../../runs/freqtrade/config-options.ts";
import { type OpenedFile, openFreqtradeFile } from "../inputs/freqtrade-inputs.ts";
import { symbolsOf } from "../inputs/typed-symbols.ts";

interface Options {
  readonly config?: string;
  readonly symbol?: string | readonly string[];
  readonly interval?: string;
  readonly parameters?: Readonly<Record<string, unknown>>;
  readonly limits?: Readonly<Record<string, unknown>>;
  readonly cash?: unknown;
  readonly fee?: unknown;
  readonly leverage?: unknown;
}

/** The options of any other strategy stay as they are. @throws {UserError} */
export async function freqtradeOptions<Given extends Options>(
  file: string,
  given: Given,
): Promise<OpenedFile & { options: Given }> {
  const config = given.config === undefined ? undefined : readConfigFile(given.config);
  const typed = {
    symbols: symbolsOf(given.symbol),
    intervalMs: parseInterval(given.interval ?? ""),
    cash: typeof given.cash === "number" ? given.cash : undefined,
  };
  const filled = config && filledBy(config, typed);
  const { symbols, intervalMs, cash } = filled ?? typed;
  const { parameters = {}, limits = {} } = given;
  const opened = await openFreqtradeFile(
    { file, parameters, positionsMax: limits["positionsMax"], symbols, filled },
    given.leverage !== undefined,
  );
  const defaults = {
    ...(cash !== undefined && given.cash === undefined && { cash }),
    ...(config?.fee !== undefined && given.fee === undefined && { fee: config.fee }),
    ...(intervalMs !== undefined && { interval: intervalText(intervalMs) }),
    ...(opened.run?.symbols !== undefined && { symbol: opened.run.symbols }),
  };
  return { ...opened, options: { ...given, ...defaults } };
}
