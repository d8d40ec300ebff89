import type { Candle } from "../../src/runs/dashboard/trades/trade-views.ts";

export interface ChartLine {
  readonly name: string;
  /** Lines of one indicator share it. */
  readonly group: string;
  readonly isPrice: boolean;
}

const PRICE_INDICATOR =
  /^(?:[serwh]ma|[dt]ema|trima|kama|vwap|linearReg|highest|lowest|sar|supertrend|ichimoku|bollinger|keltner|donchian)\(/;
/** An indicator with nothing but numbers, an interval and a price as its arguments. */
const OF_PRICES = /^\w+\((?:(?:[\d.]+[a-z]*|open|high|low|close|hl2|hlc3|ohlc4)(?:, |(?=\))))*\)$/;
/** A plot that always stays this near the close is taken for a price. */
const NEAR = 0.3;

/** The indicators and plots of some candles, and whether each belongs on the scale of the prices. */
export function linesOf(candles: readonly Candle[]): ChartLine[] {
  const names = [...new Set(candles.flatMap(({ lines }) => Object.keys(lines)))];
  const staysNear = (name: string): boolean =>
    candles.every(({ close, lines }) => !(Math.abs(lines[name] / close - 1) > NEAR));
  const lineOf = (name: string): ChartLine => {
    const indicator = indicatorOf(name);
    if (indicator === undefined) return { name, group: name, isPrice: staysNear(name) };
    if (!PRICE_INDICATOR.test(name) || name.endsWith("direction")) return { name, group: indicator, isPrice: false };
    if (OF_PRICES.test(indicator)) return { name, group: indicator, isPrice: true };

    // An average of another series has that one's scale. Its name ends with the source's, as in sma(9, rsi(14)).
    const source = names.find((each) => [each, indicatorOf(each)].some((title) => indicator.endsWith(`, ${title})`)));
    if (source === undefined) return { name, group: indicator, isPrice: staysNear(name) };
    const { group, isPrice } = lineOf(source);
    return { name, group: isPrice ? indicator : group, isPrice };
  };
  return names.map((name) => lineOf(name));
}

/** The name without its line, such as `upper`. Undefined for a plot or a series of the user's. */
function indicatorOf(name: string): string | undefined {
  return /^\w+\(.*\)/.exec(name)?.[0];
}
