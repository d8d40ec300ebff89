import { assert } from "../../core/assert.ts";
import { parseDecimal } from "../../core/decimal.ts";
import type { InstrumentDescription, MarginAmount } from "../../model/instrument-description.ts";
import { inheritTerms, type MarketTerms } from "../../backtest/instruments/market-terms.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import type { BacktestOptions } from "../../backtest/engine/stage.ts";
import type { BarChunk, Bars } from "../../data/bar-types.ts";
import { type History, realSeriesOf } from "../../backtest/histories/other-history.ts";
import type { RealSeries } from "../../backtest/histories/real-series.ts";

/** A column is taken for a price if it mostly stays within this factor of the close. */
const PRICE_LIKE_FACTOR = 4;
/** Those of 1/8. */
const FACTOR_DECIMALS = 3;

/** A change of units. Each factor is 8, 1 or 1/8, by which floats are multiplied without rounding. */
export interface Scaling {
  readonly price: number;
  readonly qty: number;
  /** Whether the user's columns that look like prices change too. */
  readonly hasColumns?: boolean;
}

/** The same market in other units. Ticks, lots, fees and cash follow, so each order is rounded as before. */
export function scaledMarket(real: History & BacktestSettings, scaling: Scaling): Partial<BacktestOptions> {
  const all = realSeriesOf(real);
  const [bars, ...others] = all.map(({ terms }) =>
    terms.bars.role === "rates" ? terms.bars : scaledBars(terms, scaling),
  );
  const moveColumn = scaling.hasColumns === true ? scaledColumns(all, scaling.price) : undefined;
  return { bars, others, moveColumn, cash: real.cash * scaling.price * scaling.qty };
}

function scaledBars(terms: MarketTerms, scaling: Scaling): Bars {
  const { bars, survey, minNotional } = terms;
  const { price, qty } = scaling;
  const copy: Bars = {
    ...bars,
    chunks: (fromMs) => scaledChunks(bars.chunks(fromMs), scaling),
    allChunks: (fromMs) => scaledChunks(bars.allChunks?.(fromMs) ?? bars.chunks(fromMs), scaling),
  };
  const scaledTerms: MarketTerms = {
    ...terms,
    lot: scaledText(terms.lot, qty),
    minNotional: minNotional && scaledText(minNotional, price * qty),
    survey: { ...survey, first: survey.first * price, lowest: survey.lowest * price, highest: survey.highest * price },
    stated: scaledCharges(terms.stated, scaling),
  };
  const actions = terms.actions.map((action) => ({
    ...action,
    dividend: action.dividend * price,
    ...(action.rollGap !== undefined && { rollGap: action.rollGap * price }),
  }));
  inheritTerms(scaledTerms, { bars: copy, tick: scaledText(terms.tick, price), actions });
  return copy;
}

function* scaledChunks(chunks: Iterable<BarChunk>, { price, qty }: Scaling): Generator<BarChunk> {
  const repriced = (values: Float64Array): Float64Array => values.map((value) => value * price);
  for (const chunk of chunks)
    yield {
      ...chunk,
      open: repriced(chunk.open),
      high: repriced(chunk.high),
      low: repriced(chunk.low),
      close: repriced(chunk.close),
      volume: chunk.volume.map((value) => value * qty),
    };
}

function scaledCharges(stated: InstrumentDescription, { price, qty }: Scaling): InstrumentDescription {
  const { fees, margin } = stated;
  const perContract = (amount: MarginAmount): MarginAmount => (typeof amount === "number" ? amount * price : amount);
  const scaledFees = fees && {
    ...fees,
    perContract: (fees.perContract ?? fees.perShare ?? 0) * price,
    perOrder: (fees.perOrder ?? 0) * price * qty,
    minimum: (fees.minimum ?? 0) * price * qty,
  };
  const scaledMargin = margin && {
    ...(margin.initial !== undefined && { initial: perContract(margin.initial) }),
    ...(margin.maintenance !== undefined && { maintenance: perContract(margin.maintenance) }),
  };
  return { ...stated, ...(scaledFees && { fees: scaledFees }), ...(scaledMargin && { margin: scaledMargin }) };
}

function scaledColumns(all: readonly RealSeries[], factor: number): History["moveColumn"] {
  return (column, symbol) => {
    const series = all.find(({ terms }) => terms.bars.symbol === symbol);
    assert(series !== undefined, "a column belongs to one of the instruments");
    const { openMs, close } = series.rows;
    const ratios = close.map((price, row) => (column.at(openMs[row])?.value ?? NaN) / price).filter(Number.isFinite);
    const near = ratios.filter((ratio) => ratio > 1 / PRICE_LIKE_FACTOR && ratio < PRICE_LIKE_FACTOR);
    if (near.length <= ratios.length / 2) return column;
    return {
      at(closeMs) {
        const known = column.at(closeMs);
        return known && { sinceMs: known.sinceMs, value: known.value * factor };
      },
      staleAt: (closeMs, staleAfterMs) => column.staleAt?.(closeMs, staleAfterMs),
    };
  };
}

function scaledText(decimal: string, factor: number): string {
  return (Number(decimal) * factor).toFixed(parseDecimal(decimal).scale + FACTOR_DECIMALS).replace(/\.?0+$/, "");
}
