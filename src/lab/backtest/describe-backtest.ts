import type { Instrument } from "../../model/instrument.ts";
import { MS_PER_DAY } from "../../runs/performance/calendar.ts";
import type { Finding, TrackDetails, TrackRecord } from "../../runs/performance/track-record.ts";
import { intervalText, timeText } from "../data/bar-time.ts";
import type { BarFacts, Funding } from "../data/bar-types.ts";
import { TRIM_MAX } from "./bar-desk.ts";
import type { BacktestSettings } from "./settings.ts";
import { fundingOf } from "./funding-by-symbol.ts";

export interface BacktestCounts {
  readonly bars: number;
  readonly orders: number;
  readonly ambiguousBars: number;
  /** Orders that were denied, rejected or cut, by reason. */
  readonly refusals: Readonly<Record<string, number>>;
  /** Orders of targets that were cut only a little. */
  readonly trims: number;
  readonly lossLimitsReached: number;
  readonly isLiquidated: boolean;
}

interface Backtest {
  readonly record: TrackRecord;
  readonly series: readonly BarFacts[];
  readonly funding: Funding | undefined;
  readonly instruments: readonly Instrument[];
  readonly settings: BacktestSettings;
  readonly counts: BacktestCounts;
  readonly gatherMs: number;
  readonly notices: ReadonlyMap<string, number>;
  readonly layers: readonly [string, string][];
}

const FUNDS_HINT = "trade a smaller share of the equity, or raise --leverage";
const HINTS: Readonly<Record<string, string>> = {
  freeBalance: FUNDS_HINT,
  insufficientFunds: FUNDS_HINT,
  reducingOnly: "a closing order found nothing left to close",
  maxQty: "use a larger --lot",
  invalidIntent: "check for quantities below one lot and for missing prices",
};

/** What the report says about a backtest's assumptions, and the findings that need no second run. */
export function describeBacktest(
  backtest: Backtest,
): Pick<TrackDetails, "market" | "assumptions" | "findings" | "limitsBroken"> {
  const { series, counts, gatherMs } = backtest;
  const layer = backtest.settings.marketModel?.layer ?? "bars";
  return {
    market: `${series.length > 10 ? `${series.length} instruments` : series.map(({ symbol }) => symbol).join(", ")}, ${intervalText(gatherMs || series[0].intervalMs)} bars${layer === "bars" ? "" : `, ${layer}`}`,
    assumptions: [...new Map([...assumptionsOf(backtest), ...backtest.layers])],
    findings: [
      ...orderFindings(backtest),
      ...fundingFindings(backtest),
      ...noticeFindings(backtest),
      dataFinding(series),
    ],
    limitsBroken: counts.lossLimitsReached + Number(counts.isLiquidated),
  };
}

function assumptionsOf({ series, funding, instruments, settings }: Backtest): [string, string][] {
  const { fee, makerFee = fee, slippage, volumeShare, leverage, maintenance, borrow, delayBars, intrabar } = settings;
  const limits = Object.entries(settings.limits).map(([name, value]) => `${name} ${value}`);
  const delay = delayBars > 0 ? `, after a delay of ${delayBars} bars` : "";
  return [
    [
      "Fills",
      `From the next opening${delay}; limit orders only if traded through; high and low in the ${intrabar} order`,
    ],
    [
      "Volume",
      series.some(({ hasVolume }) => hasVolume) && volumeShare > 0
        ? `At most ${rateText(volumeShare)} of each bar`
        : "No limit",
    ],
    ["Fees", `Taker ${rateText(fee)}, maker ${rateText(makerFee)}, slippage ${rateText(slippage)}`],
    [
      "Margin",
      `Leverage up to ${leverage}, maintenance ${rateText(maintenance)}, borrowing at ${rateText(borrow)} a year`,
    ],
    ["Funding", funding === undefined ? "None" : `From a file of ${funding.rate.length} rates`],
    ["Risk limits", limits.join(", ") || "None"],
    ...series.flatMap((bars, at): [string, string][] => {
      const { tick, lot } = instruments[at];
      const which = series.length > 1 ? ` (${bars.symbol})` : "";
      return [
        [`Instrument${which}`, `Tick ${tick.text}, lot ${lot.text}, minimum notional ${settings.minNotional ?? 0}`],
        [`Data${which}`, [`${bars.count} ${bars.kind}, SHA-256 ${bars.sha256}.`, ...bars.assumptions].join(" ")],
      ];
    }),
  ];
}

function* orderFindings({ record, counts, settings }: Backtest): Iterable<Finding> {
  if (counts.isLiquidated) {
    const sentence = `The account was liquidated by ${timeText(record.endMs)}, which ended the run: use a stop or less leverage.`;
    yield { check: "liquidation", severity: "critical", sentence };
  }
  if (counts.trims > 0) {
    const sentence = `Targets were cut by up to ${rateText(TRIM_MAX)} of the buying power (${counts.trims} of ${counts.orders} orders), to cover fees and price moves: slightly smaller weights avoid it.`;
    yield { check: "targets", severity: "note", sentence };
  }
  const refusals = Object.entries(counts.refusals).toSorted(([, a], [, b]) => b - a);
  if (refusals.length === 0) return;
  const reasons = refusals.map(([reason, count]) => `${count} for ${reason}`).join(", ");
  const other =
    Object.keys(settings.limits).length > 0 ? "check the limits" : "check the orders' sizes, prices and flags";
  const hint = [...new Set(refusals.map(([reason]) => HINTS[reason] ?? other))].join("; ");
  yield {
    check: "orders",
    severity: record.fills.length === 0 ? "critical" : "warning",
    sentence: `Orders were cut or refused (${reasons}; ${counts.orders} sent): ${hint}.`,
  };
}

function* fundingFindings({ record, funding, series }: Backtest): Iterable<Finding> {
  if (funding === undefined) return;
  const sentences = series.flatMap((bars) => {
    const times = fundingOf(funding, bars.symbol)?.timeMs;
    if (times === undefined) return `${bars.symbol} has no funding rates.`;
    const [firstMs, lastMs] = [times[0], times[times.length - 1]];
    const [startMs, endMs] = [
      Math.max(record.startMs, bars.firstMs),
      Math.min(record.endMs, bars.lastMs + bars.intervalMs),
    ];
    if (firstMs <= startMs + MS_PER_DAY && lastMs >= endMs - MS_PER_DAY) return [];
    const whose = series.length > 1 ? ` of ${bars.symbol}` : "";
    return `Funding${whose} is known only from ${timeText(firstMs)} to ${timeText(lastMs)}: test that period alone.`;
  });
  if (sentences.length > 0) yield { check: "funding", severity: "warning", sentence: sentences.join(" ") };
}

/** To warm up on the first rows of a file is the usual case, and only a note. */
function* noticeFindings({ notices }: Backtest): Iterable<Finding> {
  for (const [isWarmUp, alike] of Map.groupBy(notices, ([text]) => text.startsWith("too little history"))) {
    const sentence = alike
      .map(([text, count]) => `${text[0].toUpperCase()}${text.slice(1)}${count > 1 ? ` (${count} times)` : ""}.`)
      .join(" ");
    yield isWarmUp
      ? { check: "history", severity: "note", sentence }
      : { check: "universe", severity: "warning", sentence };
  }
}

export function defectSentences(series: readonly BarFacts[]): string[] {
  return series.flatMap(({ symbol, defects }) =>
    defects.map(({ sentence }) => (series.length > 1 ? `${symbol}: ${sentence}` : sentence)),
  );
}

function dataFinding(series: readonly BarFacts[]): Finding {
  const defects = defectSentences(series);
  return defects.length === 0
    ? { check: "data", severity: "passed", sentence: "The data has no gaps, duplicates or impossible bars." }
    : { check: "data", severity: "warning", sentence: defects.join(" ") };
}

function rateText(fraction: number): string {
  return `${Number((fraction * 100).toFixed(4))}%`;
}
