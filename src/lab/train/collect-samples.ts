import { BOOK_INTERVAL_MS } from "../../agents/models/forecaster.ts";
import { isOfBook } from "../../agents/models/model-features.ts";
import type { ModelFeatures } from "../../agents/models/model-features.ts";
import { withModels } from "../../agents/models/with-models.ts";
import type { BarSettings } from "../../agents/strategy/bar-settings.ts";
import { onBarsOf } from "../../agents/strategy/declared-agent.ts";
import { intervalText, parseInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { Sample } from "../../learning/samples.ts";
import type { BacktestData } from "../../backtest/inputs/backtest-data.ts";
import { DEFAULT_MODEL } from "../../backtest/layers/market-layers.ts";
import { runBacktest } from "../../backtest/run-backtest.ts";
import type { GivenSettings } from "../../backtest/settings.ts";
import { numericExtraNames } from "../../data/own/market-columns.ts";
import { OWN_DATA } from "../../backtest/inputs/extra-data.ts";
import type { Finding } from "../../model/finding.ts";

/** About 1.2 GB. A row costs as much as 30 values besides its own. */
const VALUES_MAX = 150_000_000;
const ROW_VALUES = 30;

/** None depends on the level of prices, so one model can serve several instruments. */
const BAR_FEATURES: ModelFeatures = {
  return1: { indicator: "roc", parameters: [1] },
  return5: { indicator: "roc", parameters: [5] },
  return20: { indicator: "roc", parameters: [20] },
  rsi: { indicator: "rsi", parameters: [14] },
  zScore: { indicator: "zScore", parameters: [20] },
  range: { indicator: "natr", parameters: [14] },
  volume: { indicator: "zScore", parameters: [20], source: "volume" },
};

const BOOK_FEATURES: ModelFeatures = {
  imbalance: { kind: "imbalance" },
  orderFlow: { kind: "orderFlow", length: 10 },
  return10: { kind: "return", length: 10 },
};

export interface SampleRequest {
  readonly aheadMs: number;
  /** A strategy's exports, and its name. */
  readonly features?: ModelFeatures | undefined;
  readonly bars?: BarSettings | undefined;
  readonly name?: string | undefined;
  readonly settings?: GivenSettings;
  readonly onProgress?: (share: number) => void;
}

export interface SampleTable {
  readonly features: ModelFeatures;
  readonly intervalMs: number;
  readonly aheadMs: number;
  /** On the user's own data. */
  readonly findings?: readonly Finding[];
  /** The columns of that data which the features read. */
  readonly ownColumns?: readonly string[];
  /** By time. */
  readonly samples: readonly Sample[];
}

/** Backtests a strategy that only watches, so that each row is what a model would get in a run. @throws {UserError} */
export function collectSamples(data: BacktestData, request: SampleRequest): SampleTable {
  const { aheadMs, name = "train", settings = {}, bars = {}, onProgress } = request;
  const { features = defaultFeatures(data) } = request;
  const names = Object.keys(features);
  const ofBook = names.filter((each) => isOfBook(features[each]));
  if (ofBook.length > 0 && data.bars.kind !== "trades")
    throw new UserError(
      `--data: expected a recording, which has quotes and trades for ${ofBook.join(", ")}, found candles`,
    );
  const ofCandles = Math.max(...[data.bars, ...data.others].map((each) => each.intervalMs));
  const ofTrades = ofBook.length > 0 || aheadMs % 60_000 !== 0 ? BOOK_INTERVAL_MS : 60_000;
  const intervalMs = settings.intervalMs ?? parseInterval(bars.interval ?? "") ?? (ofCandles || ofTrades);
  if (aheadMs % intervalMs !== 0)
    throw new UserError(
      `--ahead: expected a multiple of the interval of ${intervalText(intervalMs)}, found ${intervalText(aheadMs)}`,
    );

  const samples: Sample[] = [];
  const firstMs = Math.min(...[data.bars, ...data.others].map((each) => each.firstMs));
  const rowsMax = Math.floor(VALUES_MAX / (ROW_VALUES + names.length));
  const onSample = (sample: Sample): void => {
    // Bars before --from only warm the features up.
    if (sample.timeMs > firstMs && samples.push(sample) > rowsMax)
      throw new UserError(`expected at most ${rowsMax} rows, found more: use a longer --interval, or --from`);
  };
  const handler = data.others.length > 0 || bars.symbols !== undefined ? "onBars" : "onBar";
  const watcher = withModels(() => ({ [handler]: () => undefined }), {
    "in training": { key: "", features, aheadMs, intervalMs, onSample },
  });
  const { findings = [], ownColumns = [] } = runBacktest({
    ...data,
    ...settings,
    name,
    intervalMs,
    onProgress,
    agent: onBarsOf(watcher, bars),
    marketModel: ofBook.length > 0 ? { ...DEFAULT_MODEL, layer: "ticks" } : undefined,
  });
  return {
    findings: findings.filter(({ check }) => check === OWN_DATA),
    ownColumns,
    features,
    intervalMs,
    aheadMs,
    samples: samples.sort((a, b) => a.timeMs - b.timeMs),
  };
}

/** Those that suit the data, and each numeric column of `--extra-data`. */
function defaultFeatures({ bars, book }: BacktestData): ModelFeatures {
  const features = { ...(book === undefined ? BAR_FEATURES : BOOK_FEATURES) };
  for (const [at, column] of numericExtraNames([bars.source]).entries()) {
    const plain = column.replaceAll(/\W+/g, "_").slice(0, 40);
    const isFree = /^[a-z]/i.test(plain) && !(plain in features);
    features[isFree ? plain : `column${at + 1}_${plain}`] = { column };
  }
  return features;
}
