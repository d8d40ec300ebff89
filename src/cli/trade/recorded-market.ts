// The market in which a desk plays a recording without a scenario.
import { existsSync } from "node:fs";
import { usualTermsOf } from "../../connectors/usual-terms.ts";
import { bookFilesAt, type BookFile } from "../../backtest/books/open-books.ts";
import { chunksOf, unixMsOf } from "../../backtest/books/recorded-book.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { decimalGrid, formatOnGrid } from "../../core/decimal.ts";
import { formatTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { exchangeOf, isInverse } from "../../data/recordings/recorded-venues.ts";
import { descriptionOf, type InstrumentDescriptions } from "../../model/instrument-description.ts";
import { readDatasetSummary } from "../../store/columnar/dataset-footer.ts";
import type { DatasetHeader } from "../../store/columnar/dataset-header.ts";
import { RowKind } from "../../store/columnar/recording-chunk.ts";
import { inferredDescription } from "../../world/scenario/described-instruments.ts";
import { venueOf } from "./exchange-listings.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { venueFeesOf } from "./strategy-scenario.ts";
import type { MarketFile } from "./market-scenario.ts";
import { layersFor, scenarioOfFields, type StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";

/** One way: half of a backtest's round trip. */
const DELAY = "5ms";
const PRICED_ROWS: readonly number[] = [RowKind.trade, RowKind.orderExecute];

/**
 * One venue, with the recording's instrument, start and length, and the fees and latency that a backtest assumes.
 * @param data an imported recording, or a folder with one
 * @throws {UserError}
 */
export function recordedMarket(data: string, flags: StrategyFlags): MarketFile {
  const book = onlyBookAt(data);
  const { path, header } = book;
  const { symbol, bookTick } = header.instrument;
  const exchange = exchangeOf(header.instrument);
  const ownLayers = contractLayers(header.instrument);
  const layers = [...ownLayers, ...(layersFor(flags, [symbol]) ?? [])];
  const { base, currency } = inferredDescription(layers, symbol);
  const { tick = bookTick, lot = header.instrument.lot, minNotional: stated } = descriptionOf(layers, symbol);
  const fees = venueFeesOf({}, exchange);
  const isUsual = stated === undefined && header.source.isMadeUp !== true;
  const minNotional = isUsual ? usualTermsOf(exchange, currency).minNotional : undefined;

  const { receiveTimeMin = 0, receiveTimeMax = 0 } = readDatasetSummary(path).footer.times ?? {};
  const startMs = unixMsOf(BigInt(header.startUnixNs), receiveTimeMin);
  const fields = {
    version: 1,
    name: "recording",
    start: formatTimeOfDay((startMs % DAY_MS) * NS_PER_MILLISECOND, 3),
    duration: `${Math.floor((receiveTimeMax - receiveTimeMin) / NS_PER_SECOND) + 1}s`,
    instruments: ownLayers.length === 0 ? undefined : ownLayers,
    venues: [
      {
        name: venueOf(exchange),
        instruments: [
          { symbol, base, quote: currency, tick, lot, minNotional, referencePrice: firstPriceOf(book, String(tick)) },
        ],
        fees,
      },
    ],
    network: { kind: "constant", delay: DELAY },
    recorded: { symbol },
  };
  const scenario = scenarioOfFields(fields);
  return { file: path, scenario, fields: fields as MarketFile["fields"], symbols: [symbol], exchange, startMs };
}

/** A desk plays a recording from its start, so it cannot wait for the end of a training. @throws {UserError} */
export function refuseTrainingData(strategy: StrategyFile, { file, startMs = Infinity }: MarketFile): void {
  const trainings = (strategy.swarm?.opened ?? [strategy]).flatMap((each) => each.trainings ?? []);
  const late = trainings.find(({ toMs }) => toMs > startMs);
  if (late !== undefined)
    throw new UserError(
      `--data: the model ${late.name} has learned from the data until ${timeText(late.toMs)}, and ${file} begins at ${timeText(startMs)}: give a later recording`,
    );
}

/** @throws {UserError} unless the path holds exactly one order book that a desk can value */
export function onlyBookAt(data: string): BookFile {
  if (!existsSync(data)) throw new UserError(`--data: there is no file ${data}`);
  const books = bookFilesAt([{ path: data }]);
  if (books.length === 0)
    throw new UserError(
      `--data: expected an imported order book, found ${data}: make one with tradeswarm record, or from a raw recording with tradeswarm data import`,
    );
  if (books.length > 1)
    throw new UserError(
      `--data: a desk plays one file, and ${data} has ${books.length}: name one of ${namesText(books.map(({ path }) => path))}`,
    );
  const [book] = books;
  if (isInverse(book.header.instrument))
    throw new UserError(
      `--data: ${book.path} holds an inverse contract, which is settled in the coin and cannot be valued: use a linear one, such as BTCUSDT of binance-usdm`,
    );
  return book;
}

/** What the data's vendor says about a share or a future. What the user states goes over it. */
function contractLayers({ symbol, contract }: DatasetHeader["instrument"]): InstrumentDescriptions[] {
  if (contract === undefined) return [];
  const { kind, currency, multiplier } = contract;
  return [{ [symbol]: { kind, ...(currency && { currency }), ...(multiplier && { multiplier }) } }];
}

/** The first trade's price, on the grid of this tick. @throws {UserError} without a trade */
function firstPriceOf({ path, source, header }: BookFile, tick: string): string {
  for (const { rows, kind, price } of chunksOf(source)) {
    const row = kind.subarray(0, rows).findIndex((each) => PRICED_ROWS.includes(each));
    if (row < 0) continue;
    const ticks = Math.round((price[row] * Number(header.instrument.tick)) / Number(tick));
    return formatOnGrid(ticks, decimalGrid(tick));
  }
  throw new UserError(`--data: ${path} has an order book, but no trades`);
}
