import { formatDuration } from "../../core/duration.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import { countsText } from "../../results/report/summary-section.ts";
import { type Estimate, sideOf } from "../../results/performance/statistics/estimate.ts";
import { conditionOf } from "./conditions.ts";
import { type ConditionResult, type Day, type StressResult, sumCounts } from "./stress-result.ts";

const FEW_BARS = 30;
/** With fewer days, an interval of profits as skewed as these says little. */
const DAYS_MIN = 5;
const NOTICES_SHOWN = 3;

/** What a reader should know, the most urgent first. */
export function stressFindings(result: StressResult): string[] {
  const days = result.conditions.flatMap((condition) => condition.days);
  const failed = days.filter(({ failure }) => failure !== null);
  const idle = days.filter(({ fills }) => fills === 0);
  const notices = [...new Set(days.flatMap((day) => day.notices))];
  const found: string[] = [];
  if (failed.length > 0)
    found.push(
      `The strategy failed on ${failed.length} of ${plural(days.length, "day")}. Such days are included in the figures. The first failure: ${failed[0].failure}\nRepeat it with: ${failed[0].command}`,
    );
  const ruined = days.filter(({ drawdown }) => drawdown >= 1);
  if (ruined.length > 0)
    found.push(`The account lost all its equity on ${ruined.length} of ${plural(days.length, "day")}.`);
  if (idle.length === days.length)
    found.push(`The strategy never traded, so these days say nothing about it. ${whyIdle(idle, result)}`);
  else {
    if (idle.length > 0)
      found.push(`It did not trade on ${idle.length} of ${days.length} days. ${whyIdle(idle, result)}`);
    found.push(...missedStrikes(result), ...verdicts(result));
  }
  if (days.some(({ denied }) => "budget" in denied || "freeBalance" in denied))
    found.push(
      "Its cash did not cover all of its orders: --cash gives it more. A future is paid in full unless you state its margin, as in --instrument ES:margin.initial=12000.",
    );
  found.push(...notices.slice(0, NOTICES_SHOWN).map((notice) => `The desk noted: ${notice}`));
  if (notices.length > NOTICES_SHOWN) found.push(`--json has ${plural(notices.length - NOTICES_SHOWN, "more note")}.`);
  const { barNs, dayNs } = result;
  if (barNs !== null && dayNs < FEW_BARS * barNs)
    found.push(
      `A day has only ${plural(Math.floor(dayNs / barNs), "whole bar")} of ${formatDuration(barNs)}, so indicators rest largely on a made-up past. Try a longer --duration or a shorter --interval.`,
    );
  return found;
}

function missedStrikes({ conditions, symbol, dayNs }: StressResult): string[] {
  return conditions.flatMap(({ name, days }) => {
    const { isTimed, hurtSide } = conditionOf(name, { seed: 0, duration: dayNs });
    const held = days.flatMap(({ strike }) => strike?.heldQty ?? []);
    const flat = held.filter((qty) => qty === 0).length;
    const favoured = held.filter((qty) => qty * hurtSide < 0).length;
    const lead = (count: number): string => `${name}: on ${count} of ${plural(days.length, "day")} the strategy`;
    const absence = isTimed ? `held no ${symbol} when the stress began` : `never held ${symbol} in time for the stress`;
    const side = hurtSide > 0 ? "short" : "long";
    const opposite = hurtSide > 0 ? "rally" : "crash";
    return [
      flat > 0 && `${lead(flat)} ${absence}. Such days do not show what a position can lose.`,
      favoured > 0 &&
        `${lead(favoured)} was ${side} when the stress began. What a ${side} can lose shows under --stress ${opposite}.`,
    ].filter((sentence) => sentence !== false);
  });
}

function whyIdle(days: readonly Day[], { barNs, dayNs }: StressResult): string {
  if (days.every(({ failure }) => failure !== null)) return "It failed before its first fill.";
  if (days.every(({ intents, denied }) => intents === 0 && Object.keys(denied).length === 0)) {
    const warmUp =
      barNs === null
        ? ""
        : ` To warm up, it may need more than the ${plural(Math.floor(dayNs / barNs), "bar")} of a day.`;
    return `It sent no order: its signal never came, or its size was less than one lot.${warmUp}`;
  }
  const [denied, ended] = [sumCounts(days.map((day) => day.denied)), sumCounts(days.map((day) => day.ended))];
  const hint = "invalidIntent" in denied ? " An order for less than one lot is invalid, so more --cash may help." : "";
  if (Object.keys(denied).length > 0) return `The desk held orders back (${countsText(denied)}).${hint}`;
  return Object.keys(ended).length > 0
    ? `Its orders ended unfilled (${countsText(ended)}).`
    : "The market never reached its orders.";
}

function verdicts({ conditions: [calm, ...stressed], asset }: StressResult): string[] {
  if (calm.days.length < DAYS_MIN) return [`It takes at least ${DAYS_MIN} days to tell a result from chance.`];
  const money = (amount: number): string => `${moneyText(Math.abs(amount))} ${asset}`;
  const doubt = (found: Estimate): string =>
    sideOf(found) === "open" ? `, but ${calm.days.length} days cannot tell that from chance.` : ".";
  const effect = ({ name, againstCalm, days }: ConditionResult): string => {
    if (days.every(({ profit }, at) => profit === calm.days[at].profit)) return `${name}: no day's profit changed.`;
    const { mean } = againstCalm;
    return `${name}: on average it did ${money(mean)} ${mean < 0 ? "worse" : "better"} than on a calm day${doubt(againstCalm)}`;
  };
  const { mean, low } = calm.meanProfit;
  const caution = low > 0 ? " A simulation can flatter: confirm this on a recording." : "";
  return [
    `${calm.name}: on average it ${mean < 0 ? "lost" : "earned"} ${money(mean)} a day${doubt(calm.meanProfit)}${caution}`,
    ...stressed.map(effect),
  ];
}
