import { numberText, plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import { formatDuration } from "../../core/duration.ts";
import { NS_PER_DAY, NS_PER_HOUR, NS_PER_SECOND } from "../../core/units.ts";
import { paceUnder } from "../../desk/execution/quote-pace.ts";
import { limitsText, type RateSummary } from "../ticks/order-rate.ts";

/** Quotes that wait in more of their seconds than this are no longer those that the strategy states. */
const HELD_SHARE_MAX = 0.1;
/** In less time, a ladder's first orders would pass for its rate. */
const QUOTED_NS_MIN = 20 * NS_PER_SECOND;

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
