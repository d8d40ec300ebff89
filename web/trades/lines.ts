import { lineColour } from "../parts/drawing.ts";
import type { Candle, TradeChart, TradeView } from "../../src/runs/dashboard/trades/trade-views.ts";
import { type ChartLine, linesOf } from "./chart-lines.ts";

export type ColouredLine = ChartLine & { readonly colour: string };

/** The lines of one indicator on the prices share a colour. */
export function colouredLinesOf(candles: readonly Candle[]): ColouredLine[] {
  const lines = linesOf(candles);
  const ownerOf = ({ name, group, isPrice }: ChartLine): string => (isPrice ? group : name);
  const owners = [...new Set(lines.map(ownerOf))];
  return lines.map((line) => Object.assign(line, { colour: lineColour(owners.indexOf(ownerOf(line))) }));
}

/** The groups that need a scale of their own, below the prices. */
export function panesOf(lines: readonly ChartLine[]): string[] {
  return [...new Set(lines.filter(({ isPrice }) => !isPrice).map(({ group }) => group))];
}

/** The index of the candle in which a time falls, or of the nearest before. */
export function candleAt(candles: readonly Candle[], timeMs: number): number {
  return Math.max(
    0,
    candles.findLastIndex((candle) => candle.timeMs <= timeMs),
  );
}

/** The price of a trade's first fill, if a split has restated its entry price since. Candles and fills stay as they were. */
export function priceBeforeSplit(
  { side, entryPrice }: Pick<TradeView, "side" | "entryPrice">,
  { fills }: TradeChart,
): number | undefined {
  const prices = fills.filter((fill) => (fill.side === "buy") === (side === "long")).map(({ price }) => price);
  const slack = 1e-6 * Math.abs(entryPrice);
  const isAmong =
    prices.some((price) => price <= entryPrice + slack) && prices.some((price) => price >= entryPrice - slack);
  return isAmong ? undefined : prices.at(0);
}
