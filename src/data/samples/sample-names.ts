import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";

/** The names that stand for sample candles wherever a file of candles is expected. */
export const SAMPLES = ["sample:pattern", "sample:random"] as const;

export type Sample = (typeof SAMPLES)[number];

export const DEFAULT_SAMPLE: Sample = "sample:pattern";

/** The market of a sample, where neither the strategy nor `--symbol` names one. */
export const SAMPLE_SYMBOL = "SAMPLE";

export function isSample(source: unknown): source is Sample {
  return SAMPLES.includes(source as Sample);
}

/** The error for a path of market data at which there is nothing. It names what works instead. */
export function missingDataError(path: string): UserError {
  const name = path.toLowerCase();
  if (/^samples?(?::|$)/.test(name) || SAMPLES.some((sample) => sample.endsWith(`:${name}`)))
    return new UserError(`${path}: expected the sample ${SAMPLES.join(" or ")}${didYouMean(path, SAMPLES)}`);
  const problem = path === "" ? "--data: expected a file or a folder, found an empty name" : `${path}: does not exist`;
  return new UserError(`${problem}${didYouMean(path, SAMPLES).replace(/\?$/, "")}. ${WHERE_CANDLES_ARE}`);
}

export const WHERE_CANDLES_ARE =
  "Get candles with tradeswarm data download BTCUSDT --from 2022-01-01 --interval 1h --out data/, or leave out --data to backtest on a made-up sample";
