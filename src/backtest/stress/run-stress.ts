import { assert } from "../../core/assert.ts";
import type { Period } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { mean } from "../../core/statistics/descriptive.ts";
import { returnsOf } from "../../results/performance/statistics/returns.ts";
import { beginJob } from "../../loading/watchdog/job-size.ts";
import { Rates } from "../instruments/rates.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import { realSeriesOf } from "../histories/other-history.ts";
import { longestRowMs } from "../histories/real-series.ts";
import { lackOfHistory } from "../luck/luck.ts";
import { Lanes, type Workers } from "../sweep/lanes.ts";
import { endOfData, factsOf, openInputs, type RunAnswer, type RunTask } from "../sweep/run-variant.ts";
import type { Loss, Probed } from "./probe.ts";
import { type Blow, blowsAt, EPISODES_MAX, type Shock, type Target } from "./shocks.ts";
import { type Spread, spreadOf } from "./spread.ts";
import { positionText } from "./positions.ts";
import { type RallyMargin, rallyMarginOf } from "./rally-margin.ts";

/** Fewer days hold too few bad ones to draw from. */
const DAYS_MIN = 180;
const BAD_DAYS_MAX = 20;
/** At most this share of all days count as bad ones. */
const BAD_DAYS_SHARE = 0.05;

export interface StressPlan extends Workers {
  /** How many are redrawn. */
  readonly histories: number;
  readonly shocks: readonly Shock[];
}

/** Losses are negative fractions of the equity. */
export interface CandleStress {
  /** The real run. */
  readonly record: BacktestRecord;
  /** The worst of all runs, within a month. Null if none lost anything. */
  readonly worst: (Loss & { readonly cause: string }) | null;
  /** The largest position of each side that the strategy has had, and what was struck at it. */
  readonly struck: readonly (Target & { readonly blows: readonly BlowResult[] })[];
  /** With several venues, for each that was net short. */
  readonly margins?: readonly RallyMargin[];
  readonly badDays: BadDays | null;
  /** Where rows are longer than an hour, the worst hour is the worst row. */
  readonly rowMs: number;
  readonly real: Spreads;
  readonly redrawn: Spreads;
  /** Why no history was redrawn. */
  readonly lack: string | null;
  /** The runs in which a broker would have closed positions. */
  readonly marginCalls: readonly string[];
  readonly failures: readonly { readonly cause: string; readonly failure: string }[];
}

export interface BlowResult extends Pick<Blow, "kind" | "name" | "move"> {
  /** Null if the strategy failed. */
  readonly loss: number | null;
  /** What the episode cost in the real run, with whatever was held then. */
  readonly realLoss: number | null;
  /** Set if one of several venues closed its positions, which the loss of their sum may not show. */
  readonly isLiquidated?: boolean;
}

/** The days on which the benchmark fell most, as they really were. */
export interface BadDays {
  readonly count: number;
  readonly losing: number;
  readonly meanMarketReturn: number;
  readonly meanReturn: number;
}

export interface Spreads extends Readonly<Record<"month" | "year" | "whole", Spread | null>> {
  /** How many of the runs reached one of the loss limits that were given. */
  readonly metOwnLimits: number;
}

type Outcome = Probed | { readonly failure: string };

/** The real history runs twice, and each blow strikes a long and a short position. */
export function runsAtMost({ histories, shocks }: Pick<StressPlan, "histories" | "shocks">): number {
  return 2 + 2 * (shocks.length + EPISODES_MAX) + histories;
}

/** Runs a strategy on its real history, into shocks and episodes, and on redrawn histories. @throws {UserError} */
export async function runStress(plan: StressPlan): Promise<CandleStress> {
  const { inputs, shocks } = plan;
  const { seed } = inputs.settings;
  const plain = { parameters: {}, seed };
  beginJob(factsOf(inputs));
  await using lanes = new Lanes(plan, runsAtMost(plan));
  const first = await lanes.all[0].run({ ...plain, needsRecord: true, probe: { findsLargest: true } });
  if ("failure" in first) throw new UserError(first.failure);
  const { record, probed: real } = first;
  assert(record !== undefined && real !== undefined, "the record and the probe were asked for");

  const series = realSeriesOf(openInputs(inputs));
  const instruments = series.map(({ terms }) => terms);
  const market = {
    all: series,
    rates: new Rates(record.currency, instruments, inputs.settings.fixedRates),
    barMs: record.barMs,
  };
  // Beside a long and a short position, a hedged one is the least at risk.
  const targets = real.largest.length > 2 ? real.largest.filter(({ side }) => side !== "hedged") : real.largest;
  const aimed = targets.map((held) => {
    const target = { held, ordered: real.largestOrdered.find(({ side }) => side === held.side) ?? held };
    return { ...target, blows: blowsAt(target, shocks, market) };
  });
  const blows = aimed.flatMap((each) => each.blows);
  const windows = blows.flatMap(({ traded }) => traded ?? []);
  const lack = lackOfHistory({ startMs: record.startMs, endMs: endOfData(inputs) }, record.barMs, DAYS_MIN);
  const numbers = Array.from({ length: lack === undefined ? plan.histories : 0 }, (_, at) => at + 1);
  const tasks: RunTask[] = [
    { ...plain, probe: { windows } },
    ...blows.map(({ strike }): RunTask => {
      return { ...plain, history: { kind: "struck", ...strike }, probe: { struckMs: strike.fromMs } };
    }),
    ...numbers.map((number): RunTask => {
      return { ...plain, history: { kind: "redrawn", seed, number, fromMs: record.startMs }, probe: {} };
    }),
  ];
  const causes = [
    "the real history",
    ...aimed.flatMap((each) => each.blows.map(({ name }) => `${name}, at its largest ${positionText(each.held)}`)),
    ...numbers.map((number) => `redrawn history ${number}`),
  ];
  const outcomes = await lanes.runAll(tasks, outcomeOf);

  const [again, ...others] = outcomes.map((outcome) => ("failure" in outcome ? undefined : outcome));
  const realLossIn = (period?: Period): number | null =>
    (period && again?.windowLosses[windows.indexOf(period)]) ?? null;
  const resultOf = (blow: Blow): BlowResult => {
    const { kind, name, move, traded } = blow;
    const probed = others[blows.indexOf(blow)];
    const isLiquidated = probed?.hasMarginCall === true && (record.venues?.length ?? 0) > 1;
    return {
      kind,
      name,
      move,
      loss: probed?.loss.share ?? null,
      realLoss: realLossIn(traded),
      ...(isLiquidated && { isLiquidated }),
    };
  };
  const losses = outcomes.flatMap((outcome, at) => ("loss" in outcome ? { cause: causes[at], ...outcome.loss } : []));
  const failures = outcomes.flatMap((outcome, at) => ("failure" in outcome ? { cause: causes[at], ...outcome } : []));
  if (again !== undefined && again.whole.totalReturn !== real.whole.totalReturn) {
    const failure = "it gave another result when run again, so the shocks may have met other positions";
    failures.push({ cause: causes[0], failure });
  }
  return {
    record,
    worst: losses.sort((a, b) => a.share - b.share).find(({ share }) => share < 0) ?? null,
    struck: aimed.map((each) => ({ ...each, blows: each.blows.map((blow) => resultOf(blow)) })),
    ...(record.shortMargins && { margins: record.shortMargins.map((margin) => rallyMarginOf(margin, shocks)) }),
    badDays: badDaysOf(record),
    rowMs: longestRowMs(series),
    real: spreadsOf([real]),
    redrawn: spreadsOf(others.slice(blows.length).filter((run) => run !== undefined)),
    lack: lack ?? null,
    marginCalls: outcomes.flatMap((outcome, at) => ("loss" in outcome && outcome.hasMarginCall ? causes[at] : [])),
    failures,
  };
}

function outcomeOf(answer: RunAnswer): Outcome {
  if ("failure" in answer) return answer;
  assert(answer.probed !== undefined, "the probe was asked for");
  return answer.probed;
}

function spreadsOf(runs: readonly Probed[]): Spreads {
  return {
    month: spreadOf(runs.flatMap(({ months }) => months)),
    year: spreadOf(runs.flatMap(({ years }) => years)),
    whole: spreadOf(runs.map(({ whole }) => whole)),
    metOwnLimits: runs.filter(({ hasMetLimit }) => hasMetLimit).length,
  };
}

function badDaysOf({ daily }: BacktestRecord): BadDays | null {
  const market = returnsOf(daily.price);
  const own = returnsOf(daily.equity);
  const days = [...market.keys()]
    .filter((day) => market[day] < 0 && daily.price[day] > 0)
    .sort((a, b) => market[a] - market[b])
    .slice(0, Math.min(BAD_DAYS_MAX, Math.floor(BAD_DAYS_SHARE * market.length)));
  if (days.length < 2) return null;
  return {
    count: days.length,
    losing: days.filter((day) => own[day] < 0).length,
    meanMarketReturn: mean(days.map((day) => market[day])),
    meanReturn: mean(days.map((day) => own[day])),
  };
}
