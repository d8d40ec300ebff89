import { UserError } from "../../core/errors.ts";
import { exp } from "../../core/portable-math.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE } from "../../core/units.ts";
import { describedByName } from "../../model/known-symbols.ts";
import type { TableSpec } from "../../venues/twin/model.ts";
import { positiveDecimal } from "../../world/scenario/fields.ts";
import type { Bars } from "../../data/bars.ts";
import { assumedModel } from "./assumed-model.ts";
import { allBlocks } from "./blocks.ts";
import type { CandleFacts } from "./candle-facts.ts";
import { candleFactsOf } from "./candle-facts.ts";
import { rounded } from "./classes.ts";
import type { Figures } from "./figures.ts";
import { HORIZONS_S, figuresOf } from "./figures.ts";
import type { Tuning } from "./tune-model.ts";
import { tiltedKinds, tuneModel, withValues } from "./tune-model.ts";
import type { TwinMarket } from "./twin-scenario.ts";
import { coarser, instrumentNotes, scenarioOf, scenarioText, tapeTwin } from "./twin-scenario.ts";
import type { Figure, Twin, TwinOptions } from "./twin.ts";

const EVENTS_PER_SECOND = 2;
const TRADES_PER_SECOND = 0.3;
const TURNOVER_PER_SECOND = 1_000;
const BLOCK_NS = 15 * NS_PER_MINUTE;
const PRICE_TICKS_MIN = 10;
/** Computed prices and volumes have any number of decimals. A grid is made coarser until these hold. */
const PRICE_TICKS_MAX = 2e7;
const TRADE_LOTS_MAX = 1e6;

export interface CandleOptions extends TwinOptions {
  /** For candles, which do not show it. Twice a second's volatility if left out. */
  readonly spreadBps?: number | undefined;
  /** Inferred if left out. */
  readonly tick?: string | undefined;
  readonly lot?: string | undefined;
}

/** Fits price, volatility, volume and their days' variety, and assumes the book. */
export async function twinOfCandles(
  bars: Bars,
  file: string,
  { spreadBps, onProgress, ...given }: CandleOptions = {},
): Promise<Twin> {
  const facts = candleFactsOf(bars, file);
  const qtyPerSecond = (facts.turnoverPerSecond ?? TURNOVER_PER_SECOND) / facts.price;
  const market = marketOf(bars, facts, qtyPerSecond / TRADES_PER_SECOND, given);
  const lotsPerSecond = qtyPerSecond / Number(market.lot);
  const tradesPerSecond = Math.min(TRADES_PER_SECOND, lotsPerSecond / 3);
  const moveTicks = HORIZONS_S.map((seconds) => market.priceTicks * Math.sqrt(seconds * facts.variance));
  const wanted: Figures = {
    seconds: 0,
    midTicks: market.priceTicks,
    spreadTicks: Math.max(1, spreadBps === undefined ? 2 * moveTicks[0] : (market.priceTicks * spreadBps) / 1e4),
    depthLots: lotsPerSecond / tradesPerSecond,
    behindLots: 0,
    eventsPerSecond: EVENTS_PER_SECOND,
    tradesPerSecond,
    lotsPerSecond,
    moveTicks,
    markoutTicks: NaN,
    sideCorrelation: NaN,
  };
  const model = await tuneModel(assumedModel(wanted, facts), {
    market,
    wanted,
    blockNs: BLOCK_NS,
    eventsPerRound: 20_000,
    correct,
    onProgress: (share) => onProgress?.(share, "flying the twin"),
  });
  const tape = await tapeTwin(scenarioOf(market, { ...model, dayScales: "1" }), model);
  const found = figuresOf(tape, allBlocks(model.dayNs, model.dayNs));
  const spread = `${rounded((1e4 * found.spreadTicks) / found.midTicks, 2)} bp`;
  return {
    source: "candles",
    symbol: bars.symbol,
    text: scenarioText(market, model),
    notes: [
      `Assumed, because the file shows no book: a spread of ${spread} (--spread sets it), the depth, the sizes of orders, ${rounded(found.eventsPerSecond, 2)} events and ${rounded(found.tradesPerSecond, 2)} trades a second, and how well informed takers are. Do not judge a maker or an execution rule by this twin.`,
      `The tick is ${market.tick} and the lot ${market.lot}: inferred, unless --tick or --lot set them.`,
      ...(facts.turnoverPerSecond === undefined
        ? [`Assumed, because the file has no volumes: a turnover of ${TURNOVER_PER_SECOND} a second.`]
        : [
            `Volumes are read as amounts of ${describedByName(bars.symbol, bars.contract?.kind === "future").base ?? bars.symbol}, worth ${rounded((facts.turnoverPerSecond * facts.dayMs) / 1e3, 2).toLocaleString("en-US")} a day. The figures count that worth in lots at the last close.`,
          ]),
      ...facts.notes,
      ...bars.assumptions,
      ...(bars.defects.length > 0 ? ["The file has defects, which tradeswarm data inspect lists."] : []),
      ...instrumentNotes(market),
    ],
    judge: () =>
      Promise.resolve({
        method: [
          "Nothing is judged out of sample. The figures compare an average day of the twin with what it was fitted to.",
        ],
        figures: figureRows(wanted, found, facts),
        scores: [],
        leftOut: [{ label: "all scores, and the panel of strategies", reason: "they need a recording of the book" }],
        panel: null,
      }),
  };
}

/** The value's moves are right as they are drawn, so only spread, trades and sizes are corrected. */
const correct: Tuning["correct"] = (model, miss) => {
  const { tables } = model;
  const size = exp(miss(({ lotsPerSecond }) => lotsPerSecond));
  const trades = Math.min(
    0,
    miss(({ tradesPerSecond }) => tradesPerSecond),
  );
  const by = size * exp(-trades / 2);
  const sized = (table: TableSpec): TableSpec => withValues(table, (lots) => Math.max(1, Math.round(lots * by)));
  return {
    ...model,
    tables: {
      ...tables,
      kind: tiltedKinds(tables.kind, { improve: -miss((each) => each.spreadTicks), takeAll: trades, takePart: trades }),
      addLots: sized(tables.addLots),
      takeLots: sized(tables.takeLots),
      revealLots: sized(tables.revealLots),
    },
  };
};

function marketOf(
  { symbol, contract, ...bars }: Bars,
  { price, startMs }: CandleFacts,
  tradeQty: number,
  given: CandleOptions,
): TwinMarket {
  for (const grid of ["tick", "lot"] as const) {
    if (given[grid] !== undefined && !positiveDecimal.safeParse(given[grid]).success)
      throw new UserError(`--${grid}: expected a step such as 0.01, found ${given[grid]}`);
  }
  const known = given.tick ?? contract?.tick ?? describedByName(symbol, contract?.kind === "future").tick;
  const tick = known === undefined ? coarser(bars.tick, price / PRICE_TICKS_MAX) : String(known);
  const lot = given.lot ?? coarser(bars.lot, Math.max(tradeQty / TRADE_LOTS_MAX, 0.5e-7 / Number(tick)));
  const priceTicks = Math.round(price / Number(tick));
  if (priceTicks < PRICE_TICKS_MIN)
    throw new UserError(`a price of ${price} leaves no room for a book with a tick of ${tick}: set a finer --tick`);
  return { symbol, venue: "XSIM", tick, lot, contract, priceTicks, startNs: startMs * NS_PER_MILLISECOND };
}

function figureRows(wanted: Figures, found: Figures, { turnoverPerSecond }: CandleFacts): Figure[] {
  const volume = turnoverPerSecond === undefined ? null : 60 * wanted.lotsPerSecond;
  return [
    { name: "spread", label: "mean spread", unit: "ticks", real: null, twin: found.spreadTicks },
    { name: "volume", label: "volume", unit: "lots a minute", real: volume, twin: 60 * found.lotsPerSecond },
    {
      name: "volatility60s",
      label: "volatility over 60 s",
      unit: "ticks",
      real: wanted.moveTicks[2],
      twin: found.moveTicks[2],
    },
  ].map((row) => ({ ...row, otherHalf: null, default: null }));
}
