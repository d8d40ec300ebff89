import { DAY_MS } from "../../core/bar-interval.ts";
import { resultsByPeriod } from "../../results/performance/breakdown.ts";
import { percentText, plural, spanText } from "../../core/figure-text.ts";
import { exposure } from "../../results/performance/statistics/exposure.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import type { RoundTrip, TrackRecord } from "../../results/performance/track-record.ts";
import { meanWeight, positionsOf } from "./bets.ts";

const PLOTS_MAX = 8;
const YEARS_MAX = 30;
const NAME_CHARS_MAX = 40;

/** What a strategy did, in a few lines for its author. Like the brief, they name no dates. */
export function behaviourOf(record: TrackRecord): string[] {
  if (record.fills.length === 0) return ["Exposure: none, since no order was filled.", ...plotLines(record)];
  return [exposureLine(record), ...plotLines(record), ...tradeLines(record), yearsLine(record)];
}

function exposureLine(record: TrackRecord): string {
  const positions = positionsOf(record).flat();
  const shorts = positions.filter(({ qty }) => qty < 0);
  const largest = positions.reduce((most, { weight }) => Math.max(most, Math.abs(weight)), 0);
  const average = `on average ${percentText(meanWeight(positions, record))} of equity (${percentText(meanWeight(shorts, record))} short)`;
  return `Exposure: in the market ${percentText(exposure(record))} of the time. Valued at its fills, it held ${average}, and at most ${percentText(largest)} in one position.`;
}

function plotLines({ plots = [] }: TrackRecord): string[] {
  const byName = [...Map.groupBy(plots, ({ name }) => name)];
  const lines = byName.slice(0, PLOTS_MAX).map(([name, points]) => {
    const values = points.map(({ value }) => value).filter((value) => Number.isFinite(value));
    const at = (share: number): number => Number(quantile(values, share)?.toPrecision(3));
    const range = values.length === 0 ? "never a number" : `from ${at(0)} to ${at(1)}, median ${at(0.5)}`;
    return `Plot ${quoted(name)}: ${range}.`;
  });
  return byName.length > PLOTS_MAX ? [...lines, `Left out: ${plural(byName.length - PLOTS_MAX, "plot")}.`] : lines;
}

function tradeLines({ trades, openTrades, startMs }: TrackRecord): string[] {
  const all = [...trades, ...openTrades];
  const byProfit = all.toSorted((a, b) => a.profit - b.profit);
  const samples = { First: all.at(0), Best: byProfit.at(-1), Worst: byProfit.at(0), Last: all.at(-1) };
  const won = trades.filter(({ profit }) => profit > 0).length;
  return [
    `Trades from flat to flat: ${trades.length} closed, of which ${won} won, and ${openTrades.length} open at the end.`,
    ...Object.entries(samples).flatMap(([title, trade]) =>
      trade ? `${title} trade: ${tradeText(trade, startMs)}.` : [],
    ),
  ];
}

function tradeText(trade: RoundTrip, startMs: number): string {
  const { side, instrument, entryMs, exitMs, exitReason } = trade;
  const day = Math.floor((entryMs - startMs) / DAY_MS) + 1;
  const end = exitReason === undefined ? "still open" : `closed by ${quoted(exitReason)}`;
  return `${side} ${instrument} from day ${day} for ${spanText(exitMs - entryMs)}, ${percentText(trade.return ?? null)}, ${end}`;
}

function yearsLine(record: TrackRecord): string {
  const years = resultsByPeriod(record, "year").map(
    ({ totalReturn, equity }, at) => `year ${at + 1} ${percentText(totalReturn)} (${plural(equity.length - 1, "day")})`,
  );
  return `Returns: ${years.slice(-YEARS_MAX).join(", ")}.`;
}

function quoted(name: string): string {
  return JSON.stringify(name.slice(0, NAME_CHARS_MAX));
}
