import { NS_PER_SECOND } from "../../../core/units.ts";
import { quantile } from "../../../core/statistics/descriptive.ts";
import { RowKind } from "../../../store/columnar/recording-chunk.ts";
import type { DrivingRecording } from "../../../world/driven-books.ts";
import type { Scenario } from "../../../world/scenario/schema.ts";
import { BLOCKS_MIN } from "../../../results/performance/statistics/block-ratio.ts";
import { HORIZONS_SECONDS } from "../../../results/performance/maker/markouts.ts";
import { LATENCY_NS, type PanelMarket, flyRule } from "./fly-rule.ts";
import { FILLED_ORDERS_MIN, measureRule } from "./measure-rule.ts";
import { type Block, type PanelResult, type PanelScale, RULE_KINDS, type RuleResult } from "./panel-result.ts";
import { PANEL_RULES, TASK_PACES } from "./rules.ts";
import { rankCorrelation, verdictOn } from "./verdicts.ts";

/** A recording cannot react, so the rules stay this many times smaller and rarer than its trades. */
const SMALLNESS = 10;
const PACE_SECONDS_MAX = 60;

export interface PanelOptions {
  /** The twin: one instrument, as long as the recording, whose first row is at time 0. */
  readonly scenario: Scenario;
  readonly recording: DrivingRecording;
  /** The blocks that count, in order of time. */
  readonly judged: readonly Block[];
  /** Gets the share that is done, from 0 to 1. */
  readonly onProgress?: ((share: number) => void) | undefined;
}

/** Runs each rule of the panel alone on the recording and on the twin, and compares. */
export async function runPanel({ scenario, recording, judged, onProgress }: PanelOptions): Promise<PanelResult> {
  const scale = scaleOf(scenario, recording);
  const recorded = recordedMarket(scenario, recording);
  const rules: RuleResult[] = [];
  const rejections: string[] = [];
  for (const { create, ...rule } of PANEL_RULES) {
    const real = await flyRule(create(scale), recorded);
    const twin = await flyRule(create(scale), { scenario });
    const taskNs = rule.kind === "execution" ? TASK_PACES * scale.paceSeconds * NS_PER_SECOND : undefined;
    rules.push({ ...rule, ...measureRule({ real, twin }, { judged, endNs: scenario.duration, taskNs }) });
    if (real.rejections + twin.rejections > 0)
      rejections.push(
        `Rejected orders of the ${rule.name} count as unfilled: ${real.rejections} on the recording, ${twin.rejections} on the twin.`,
      );
    onProgress?.(rules.length / PANEL_RULES.length);
  }
  return {
    ...scale,
    latencyNs: LATENCY_NS,
    blocks: judged.length,
    rules,
    rankCorrelation: rankCorrelation(rules),
    verdicts: RULE_KINDS.map((kind) => verdictOn(kind, rules)),
    leftOut: [...leftOutOf(rules), ...rejections],
  };
}

export function recordedMarket(scenario: Scenario, recording: DrivingRecording): PanelMarket {
  const [{ symbol }] = scenario.venues[0].instruments;
  const flow = { twin: undefined, population: [], recorded: { symbol, speed: 1 } };
  return { scenario: { ...scenario, ...flow }, recording };
}

export function scaleOf({ venues, duration }: Scenario, { rows, lot }: DrivingRecording): PanelScale {
  const sizes: number[] = [];
  for (let row = 0; row < rows.rows; row++)
    if (rows.kind[row] === RowKind.trade || rows.kind[row] === RowKind.orderExecute) sizes.push(rows.qty[row]);
  const medianLots = ((quantile(sizes, 0.5) ?? 0) * Number(lot)) / Number(venues[0].instruments[0].lot);
  return {
    orderLots: Math.max(1, Math.round(medianLots / SMALLNESS)),
    paceSeconds: Math.min(PACE_SECONDS_MAX, Math.ceil((SMALLNESS * duration) / NS_PER_SECOND / sizes.length)),
  };
}

function leftOutOf(rules: readonly RuleResult[]): string[] {
  const horizons = HORIZONS_SECONDS.filter((horizon) => !rules[0].afterFill.some(({ seconds }) => seconds === horizon));
  const scarce = (market: "real" | "twin", place: string): string[] => {
    const names = rules
      .filter(({ profitBp, afterFill }) => !profitBp[market] || afterFill.some(({ moveBp }) => !moveBp[market]))
      .map(({ name, filledOrders }) => `${name} (${filledOrders[market]})`);
    const needs = `${FILLED_ORDERS_MIN} filled orders, spread over ${BLOCKS_MIN} blocks`;
    return names.length === 0
      ? []
      : [`A rule's figures need ${needs}. On the ${place} some are missing for: ${names.join(", ")}.`];
  };
  return [
    ...horizons.map(
      (seconds) =>
        `The move ${seconds} s after a fill needs ${BLOCKS_MIN} judged blocks that begin at least ${2 * seconds} s apart.`,
    ),
    ...scarce("real", "recording"),
    ...scarce("twin", "twin"),
  ];
}
