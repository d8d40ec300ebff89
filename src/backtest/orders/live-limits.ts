import { LOSS_LIMITS } from "../../desk/model/limits.ts";
import { numberText, plural } from "../../runs/performance/figure-text.ts";
import { netProfit } from "../../runs/performance/performance.ts";
import type { Finding, TrackRecord } from "../../runs/performance/track-record.ts";
import { ReportClock } from "../../runs/report/results/clock.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import { formatDuration } from "../../core/duration.ts";
import { NS_PER_DAY, NS_PER_HOUR, NS_PER_SECOND } from "../../core/units.ts";
import { paceUnder } from "../../desk/execution/quote-pace.ts";
import { isStatedIn } from "./stated-desk.ts";
import { limitsText, type RateSummary } from "../ticks/order-rate.ts";

/** Quotes that wait in more of their seconds than this are no longer those that the strategy states. */
const HELD_SHARE_MAX = 0.1;
/** In less time, a ladder's first orders would pass for its rate. */
const QUOTED_NS_MIN = 20 * NS_PER_SECOND;

/** Says where the default loss limits of `paper` and `live` would have held a backtest's entries back. */
export function liveLimitFindings(record: BacktestRecord): Finding[] {
  // Its own limits have cut the curve short, so it does not show how much room the strategy needs.
  if (record.counts.lossLimitsReached > 0) return [];
  const { timeMs, equity, drawdown } = record.daily;
  const { findings = [] } = record;
  const drawdownPercent = LOSS_LIMITS.drawdown.defaultPercent;
  const dailyPercent = LOSS_LIMITS.dailyLoss.defaultPercent;
  const effects: string[] = [];
  const options: string[] = [];

  const breach = drawdown.findIndex((depth) => -depth >= drawdownPercent / 100);
  if (breach >= 0 && !isStatedIn(findings, "drawdown")) {
    const clock = new ReportClock(record);
    const refusedMs = firstEntryBelowPeak(record, drawdownPercent / 100);
    const refusal =
      refusedMs === undefined ? "" : `; the first refused trade would be around ${clock.brief(refusedMs)}`;
    const roomyPercent = Math.floor(-100 * record.drawdowns[0].depth) + 1;
    effects.push(
      `stopped new entries on ${clock.closing(timeMs[breach])} (${drawdownPercent}% below the peak${refusal})`,
    );
    options.push(`--limit drawdownMax=${roomyPercent < 100 ? `${roomyPercent}%` : "none"}`);
  }

  // The record has no low of each day, so a loss that was earned back before the close is missed.
  const badDays = equity.filter((close, day) => day > 0 && close <= equity[day - 1] * (1 - dailyPercent / 100)).length;
  if (badDays > 0 && !isStatedIn(findings, "dailyLoss")) {
    effects.push(`paused trading on at least ${plural(badDays, "day")} (${dailyPercent}% lost in a day)`);
    options.push("--limit dailyLossMax=none");
  }

  if (effects.length === 0) return [];
  // A strategy that loses needs no more room.
  const advice = netProfit(record) > 0 ? `: ${options.join(" ")} changes that` : "";
  const sentence = `In live trading, the default loss limits would have ${effects.join(" and ")}${advice}.`;
  return [{ check: "live limits", severity: "warning", sentence }];
}

/** Says where a venue's order limits have held quotes back, or would have held other orders back. */
export function orderRateFindings({ orderRates = [] }: BacktestRecord): Finding[] {
  const findings: Finding[] = [];
  const excesses = orderRates.flatMap(({ venue, broken }) =>
    broken.map(({ limit, peak, isOfDesk }) => {
      const who = isOfDesk ? "live's default ordersPerSecondMax" : venue || "--order-rate";
      return `${peak} in ${formatDuration(limit.windowNs)}, where ${who} allows ${limit.messages}`;
    }),
  );
  if (excesses.length > 0) {
    const sentence = `The order rate is too high for live: ${excesses.join("; ")}. Send fewer orders, or use agent.quote.`;
    findings.push({ check: "order rate", severity: "warning", sentence });
  }
  const held = orderRates.filter(({ secondsHeld }) => secondsHeld > 0);
  if (held.length > 0) {
    const places = held.map(
      ({ venue, limits, secondsHeld, secondsAsked }) =>
        `in ${secondsHeld} of the ${plural(secondsAsked, "second")} with new ones at ${venue} (${limitsText(limits)})`,
    );
    const isOften = held.some(({ secondsHeld, secondsAsked }) => secondsHeld > HELD_SHARE_MAX * secondsAsked);
    const sentence = `The order rate held quotes back ${places.join(" and ")}: raise their tolerance, or state your limit with --order-rate.`;
    findings.push({ check: "held quotes", severity: isOften ? "warning" : "note", sentence });
  }
  return [...findings, ...orderRates.flatMap(dailyRateFindings)];
}

/** A limit over hours or a day holds quotes back only after a time that a short backtest never reaches. */
function dailyRateFindings({ venue, limits, quotes, quotedNs }: RateSummary): Finding[] {
  if (quotedNs < QUOTED_NS_MIN) return [];
  const perSecond = (NS_PER_SECOND * quotes) / quotedNs;
  return limits.flatMap((limit): Finding[] => {
    const { lastsNs, steadyPerSecond } = paceUnder(limit, perSecond);
    if (limit.windowNs < NS_PER_HOUR || lastsNs <= quotedNs || lastsNs >= NS_PER_DAY) return [];
    const after = `${numberText(lastsNs / NS_PER_HOUR, 1)} hours`;
    const sentence = `${numberText(perSecond)} quotes a second cannot last a day at ${venue}: after ${after}, its limit of ${limitsText([limit])} leaves ${numberText(steadyPerSecond)}. Raise their tolerance.`;
    return [{ check: "daily quotes", severity: "warning", sentence }];
  });
}

/** An open position may earn a breach back unharmed. This is the first trade that opens after a day that was so deep down. */
function firstEntryBelowPeak({ daily, trades, openTrades }: TrackRecord, share: number): number | undefined {
  const entriesMs = [...trades, ...openTrades].map(({ entryMs }) => entryMs).toSorted((a, b) => a - b);
  let day = 0;
  for (const entryMs of entriesMs) {
    while (daily.timeMs[day + 1] <= entryMs) day++;
    if (-daily.drawdown[day] >= share) return entryMs;
  }
  return undefined;
}
