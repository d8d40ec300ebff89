import { FREQTRADE } from "../../runs/freqtrade/declared.ts";
import { HOUR_MS, intervalText } from "../../core/bar-interval.ts";
import { LOSS_LIMITS } from "../../desk/model/limits.ts";
import { amountText, moneyText, percentText, plural, signed, spanText } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import type { ReportTable } from "../../results/report/table.ts";
import { LIVE_LIMITS } from "../checks/default-limits.ts";
import { OWN_DATA } from "../inputs/extra-data.ts";
import { derivedColumnFindings } from "../luck/backtest-luck.ts";
import { type Holdings, positionText } from "./positions.ts";
import type { CandleStress } from "./run-stress.ts";
import type { Spread } from "./spread.ts";
import { rallyFinding, rallyTable } from "./rally-margin.ts";

const POSITIONS_NAMED = 3;
/** Redrawn months may be idle this much more often than real ones before that is worth a warning. */
const IDLE_EXCESS_MAX = 0.2;
/** A stop in this share of the redrawn histories is a doubt. */
const LIKELY = 0.2;
/** With fewer histories, one in twenty cannot be seen. */
const HISTORIES_MIN = 20;
/** The findings of the real run that say that it did not trade as meant. */
const KEPT_SEVERITIES: ReadonlySet<Finding["severity"]> = new Set(["critical", "warning"]);

/** The worst loss, then its cause, what was held, and what longer times can bring. */
export function worstLossLines({ worst, record, real, redrawn }: CandleStress): string[] {
  if (worst === null) return [`Worst loss: ${record.fills.length === 0 ? "cannot tell" : "none in any run"}`];
  const { share, amount, fromMs, bottomMs, cause, held } = worst;
  const money = `${moneyText(-amount)} of ${moneyText(amount / share)} ${record.currency}`;
  const deepest = Math.min(...[real, redrawn].map(({ whole }) => whole?.drawdown.worst ?? 0));
  return [
    `Worst loss within a month: ${percentText(-share)} of the account`,
    `It lost ${money} in ${spanText(bottomMs - fromMs)}. Cause: ${cause}.`,
    held === null ? "It held nothing at any close: its trades ended within a bar." : `It held up to ${heldText(held)}.`,
    ...(deepest < share ? [`The deepest drawdown of any length was ${percentText(-deepest)}.`] : []),
  ];
}

export function stressTables(stress: CandleStress): ReportTable[] {
  const clock = new ReportClock(stress.record);
  const margins = (stress.margins ?? []).map((margin) => rallyTable(margin, clock, stress.record.currency));
  if (stress.worst === null) return margins;
  const struck = stress.struck.map(({ held, ordered, blows }) => ({
    title: `Shocks to its largest ${positionText(held)}`,
    remark: [
      `On ${clock.brief(held.atMs - 1)} it held ${heldText(held)}.`,
      ...(percentText(ordered.exposure) === percentText(held.exposure)
        ? []
        : [
            `The episodes let its orders fill first, and begin with ${percentText(ordered.exposure)} on ${clock.brief(ordered.atMs - 1)}.`,
          ]),
    ].join(" "),
    head: ["", "loss", "move against it", "loss back then"],
    rows: blows.map(({ kind, name, move, loss, realLoss, isLiquidated }) => [
      isLiquidated === true ? `${name}, liquidated` : name,
      loss === null ? "failed" : percentText(loss),
      percentText(move),
      kind === "episode" ? percentText(realLoss) : "",
    ]),
  }));
  return [...margins, ...struck, ...(stress.redrawn.whole === null ? [] : [spreadTable(stress), limitsTable(stress)])];
}

/** Why the figures cannot be a verdict, if so. */
export function doubtOf({ lack, worst, record }: CandleStress): string | undefined {
  if (lack !== null) return `The stress test cannot tell how bad a month can get: ${lack}.`;
  if (worst !== null || record.fills.length > 0) return undefined;
  return "The stress test cannot tell: the strategy never traded. Its backtest may say why.";
}

/** What a reader should know beside the figures, the most urgent first. */
export function stressFindings(stress: CandleStress): Finding[] {
  const { record, failures, marginCalls, struck, badDays, real, redrawn } = stress;
  const found: Finding[] = [];
  const add = (severity: Finding["severity"], check: string, sentence: string): number =>
    found.push({ check, severity, sentence });
  const histories = redrawn.whole?.count ?? 0;
  const doubt = doubtOf(stress);
  if (failures.length > 0) {
    const [{ cause, failure }] = failures;
    const failed = `The strategy failed in ${plural(failures.length, "run")}, which the figures leave out`;
    add("critical", "failures", `${failed}. The first was ${cause}: ${failure.split("\n")[0]}`);
  }
  if ((stress.worst?.share ?? 0) <= -1) add("critical", "ruin", "It can lose the whole account: use less leverage.");
  if (marginCalls.length > 0 && (record.venues?.length ?? 0) > 1) {
    const calls = `A venue liquidated its positions in ${plural(marginCalls.length, "run")} (first: ${marginCalls[0]})`;
    add(
      "critical",
      "margin",
      `${calls}. Gains at another venue hide that loss only while prices stay there: give it more of --cash, or hold less.`,
    );
  } else if (marginCalls.length > 0) {
    const calls = `A margin call closed positions in ${plural(marginCalls.length, "run")} (first: ${marginCalls[0]})`;
    add("critical", "margin", `${calls}. An account that cannot trade on looks safe afterwards: give it more --cash.`);
  }
  found.push(...(stress.margins ?? []).map((margin) => rallyFinding(margin)));
  const halved = redrawn.whole?.chances.halved ?? 0;
  if (halved > 0)
    add("warning", "losses", `It lost half or more from a peak in ${percentText(halved)} of the redrawn histories.`);
  found.push(...stopFindings(stress));
  if (doubt !== undefined) add("not checked", "verdict", doubt);
  if (struck.length === 0)
    add("not checked", "shocks", "It held nothing at any close of the real history, so no shock could be struck.");
  if (histories > 0 && histories < HISTORIES_MIN)
    add("warning", "histories", `The 95% line of a whole run needs --histories ${HISTORIES_MIN} or more.`);

  const idle = redrawn.month?.chances.idle ?? 0;
  const realIdle = real.month?.chances.idle ?? 0;
  if (idle > realIdle + IDLE_EXCESS_MAX) {
    const counts = `It did nothing in ${percentText(idle)} of the redrawn months, and in ${percentText(realIdle)} of the real ones`;
    const causes = "It may depend on price levels or slow signals, have met a limit, or need more --cash";
    add("warning", "idle", `${counts}, so they understate its risk. ${causes}.`);
  }
  found.push(
    ...(record.findings ?? []).filter(({ severity, check }) => KEPT_SEVERITIES.has(severity) || check === FREQTRADE),
  );
  found.push(...derivedColumnFindings(record.ownColumns, OWN_DATA));
  if (badDays !== null && record.fills.length > 0) {
    const { count, losing, meanMarketReturn, meanReturn } = badDays;
    const means = `On average the market made ${percentText(meanMarketReturn)} on them, and the strategy ${signed(percentText(meanReturn))}`;
    add("note", "bad days", `It lost on ${losing} of the market's ${plural(count, "worst real day")}. ${means}.`);
  }
  return found;
}

/** The daily limit ends with its day. After a drawdown, a desk waits for a person. */
function stopFindings({ record, redrawn: { whole, metOwnLimits } }: CandleStress): Finding[] {
  if (whole === null) return [];
  const { share, defaultPercent } = LOSS_LIMITS.drawdown;
  const chance = whole.chances.drawdownLimit;
  const findings: Finding[] = [];
  if (share in record.defaultLimits && chance >= LIKELY) {
    const sentence = `It fell ${defaultPercent}% below its peak in ${percentText(chance)} of the redrawn histories. By default, paper and live stop new entries there: hold less, or state a drawdown limit that you can bear.`;
    findings.push({ check: LIVE_LIMITS, severity: "warning", sentence });
  }
  if (metOwnLimits > 0) {
    const sentence = `It reached a loss limit of yours in ${metOwnLimits} of ${whole.count} histories. A limit stops new entries, and open positions can go on losing.`;
    findings.push({ check: "limits", severity: metOwnLimits / whole.count >= LIKELY ? "warning" : "note", sentence });
  }
  return findings;
}

function heldText({ exposure, positions }: Holdings): string {
  const named = positions.slice(0, POSITIONS_NAMED).map(({ symbol, qty, share }) => {
    const size = positions.length === 1 ? "" : ` (${percentText(Math.abs(share))})`;
    return `${qty > 0 ? "long" : "short"} ${amountText(Math.abs(qty))} ${symbol}${size}`;
  });
  const rest = positions.length > named.length ? ` and ${positions.length - named.length} more` : "";
  return `${percentText(exposure)} of its equity: ${named.join(", ")}${rest}`;
}

function spreadTable({ real, redrawn, rowMs }: CandleStress): ReportTable {
  const step = rowMs > HOUR_MS ? `${intervalText(rowMs)} bar` : "hour";
  const figures = [
    [`worst ${step} of a month`, "month", "worstHour"],
    ["drawdown in a month", "month", "drawdown"],
    ["return of a month", "month", "totalReturn"],
    ["drawdown in a year", "year", "drawdown"],
    ["drawdown of the whole run", "whole", "drawdown"],
    ["return of the whole run", "whole", "totalReturn"],
  ] as const;
  const rows = figures.flatMap(([label, length, figure]) => {
    const drawn = redrawn[length]?.[figure];
    if (drawn === undefined) return [];
    const values = [drawn.median, drawn.p5, drawn.worst, real[length]?.[figure].worst ?? null];
    return [[label, ...values.map((value) => signed(percentText(value)))]];
  });
  return {
    title: "Redrawn histories",
    remark: `${plural(redrawn.whole?.count ?? 0, "run")} with ${plural(redrawn.month?.count ?? 0, "month")}. One in twenty is worse than the 95% line.`,
    head: ["", "median", "95% line", "worst", "real worst"],
    rows,
  };
}

function limitsTable({ redrawn: { month, year, whole } }: CandleStress): ReportTable {
  const row = (label: string, chance: keyof Spread["chances"]): string[] => [
    label,
    ...[month, year, whole].map((spread) => percentText(spread?.chances[chance] ?? null)),
  ];
  return {
    title: "Chance of reaching the loss limits of live trading",
    remark: "In the redrawn histories, without shocks. By default, paper and live stop new entries at the first two.",
    head: ["", "in a month", "in a year", "in the whole run"],
    rows: [
      row(`${LOSS_LIMITS.dailyLoss.defaultPercent}% lost in a day`, "dailyLossLimit"),
      row(`${LOSS_LIMITS.drawdown.defaultPercent}% below the peak`, "drawdownLimit"),
      row("50% below the peak", "halved"),
      row("everything lost", "ruin"),
    ],
  };
}
