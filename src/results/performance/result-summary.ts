import { ReportClock } from "../report/results/clock.ts";
import { type Verdict, weighFindings } from "./findings/weigh.ts";
import { type Figure, headlineFigures } from "./headline-figures.ts";
import { withPairsJoined } from "./hedged-trades.ts";
import type { Results } from "./results.ts";
import type { TrackRecord } from "./track-record.ts";
import type { Finding } from "../../model/finding.ts";

const DOUBTS_SHOWN = 3;
/** The curve keeps the lowest and the highest point of each of so many stretches. */
const CURVE_STRETCHES = 150;
const CURVE_DIGITS = 8;

/** What the terminal, the report, the dashboard and a notebook show first. It is plain JSON, and no text in it is escaped. */
export interface ResultSummary {
  /** Set if the prices are made up. It comes before everything else. */
  readonly madeUp?: string;
  /** Such as "dip on BTCUSDT, 1h bars". */
  readonly title: string;
  readonly period: string;
  /** The currency in which the account counts, such as USDT. Releases up to 0.4.0 did not store it. */
  readonly currency?: string;
  /** Labels that must be shown, such as "scripted stand-in". */
  readonly stamps: readonly string[];
  readonly verdict: Verdict;
  readonly figures: readonly Figure[];
  /** What buy and hold has bought. It pays no costs. */
  readonly benchmark: string;
  readonly curve: SummaryCurve;
  /** The three heaviest. */
  readonly doubts: readonly Finding[];
  /** These and the following lists are folded away. */
  readonly otherDoubts: readonly Finding[];
  readonly notes: readonly Finding[];
  readonly passed: readonly Finding[];
}

/** A few hundred points, with the highs and lows of the equity. */
export interface SummaryCurve {
  readonly timeMs: readonly number[];
  readonly equity: readonly number[];
  /** What the starting cash has become by buying and holding, or null while there is no price. */
  readonly held: readonly (number | null)[];
}

export function summaryOf(results: Results): ResultSummary {
  const record = withPairsJoined(results.record);
  const { verdict, doubts, notes, passed } = weighFindings(results.findings, {
    hasHedgedPairs: results.carry !== undefined,
  });
  const folded = doubts.slice(DOUBTS_SHOWN);
  return {
    ...(record.madeUp !== undefined && { madeUp: record.madeUp }),
    title: `${record.name} on ${record.market ?? record.instrument}`,
    period: new ReportClock(record).period,
    currency: record.currency,
    stamps: record.stamps ?? [],
    verdict,
    figures: headlineFigures({ ...results, record }),
    benchmark: record.instrument,
    curve: thinCurve(record),
    doubts: doubts.slice(0, DOUBTS_SHOWN),
    otherDoubts: folded.filter(({ severity }) => severity !== "note"),
    notes: [...folded.filter(({ severity }) => severity === "note"), ...notes],
    passed,
  };
}

function thinCurve({ curve: { timeMs, equity, price }, startingCash }: TrackRecord): SummaryCurve {
  const kept = new Set<number>();
  const stretch = Math.ceil(timeMs.length / CURVE_STRETCHES);
  for (let first = 0; first < timeMs.length; first += stretch) {
    const values = equity.slice(first, first + stretch);
    for (const extreme of [Math.min(...values), Math.max(...values)]) kept.add(first + values.indexOf(extreme));
  }
  const points = [...timeMs.keys()].filter((point) => point === 0 || point === timeMs.length - 1 || kept.has(point));
  const firstPrice = price.find((each) => !Number.isNaN(each)) ?? NaN;
  const rounded = (amount: number): number => Number(amount.toPrecision(CURVE_DIGITS));
  return {
    timeMs: points.map((point) => timeMs[point]),
    equity: points.map((point) => rounded(equity[point])),
    held: points.map((point) =>
      firstPrice > 0 && !Number.isNaN(price[point]) ? rounded((startingCash * price[point]) / firstPrice) : null,
    ),
  };
}
