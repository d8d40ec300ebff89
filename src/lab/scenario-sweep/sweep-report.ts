import { sizeOf, type Value } from "../../backtest/sweep/space.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { Estimate } from "../../results/performance/statistics/estimate.ts";
import { escapeHtml, pageOf, tableOf } from "../../results/report/html.ts";
import { REPORT_STYLE } from "../../results/report/report-assets.ts";
import { tableHtml } from "../../results/report/table.ts";
import { fittedChart, LINE_COLOURS } from "../study/chart-style.ts";
import { type Curve, drawCurves } from "../study/curve-chart.ts";
import { drawIntervals } from "../study/interval-chart.ts";
import { type Interval, isConstant, type ScenarioSweepResult, type SweptMeasure } from "./sweep-result.ts";
import { chosenMeasures, HOW_TO_READ, measureTable, sweepTitle } from "./sweep-tables.ts";

const STYLE = `
main table { font-size: .85rem; } .measure td + td { white-space: nowrap; } svg { width: 100%; height: auto; }
h3 { font-size: .9rem; font-weight: 500; color: var(--dim); margin: 1rem 0 0; } details { margin: .5rem 0; } summary { cursor: pointer; }`;
const TIME_UNITS = [
  ["minutes", NS_PER_MINUTE],
  ["s", NS_PER_SECOND],
  ["ms", NS_PER_MILLISECOND],
  ["µs", 1_000],
  ["ns", 1],
] as const;
/** Values that span this factor get a logarithmic axis, unless they are evenly spaced. */
const LOG_FROM_FACTOR = 50;
/** What a chart's legend has room for. */
const LEGEND_CHARS_MAX = 80;

/** The first varied field as the axis of a curve. */
interface DoseAxis {
  readonly doseLabel: string;
  readonly scale: "linear" | "log";
  /** By variant. */
  readonly doses: readonly number[];
  /** The variants that agree in all other fields, under the values of these. */
  readonly lines: ReadonlyMap<string, readonly number[]>;
}

/** One HTML file that needs nothing else. @param measure the text of `--measure` */
export function renderSweepReport(result: ScenarioSweepResult, measure: string | undefined): string {
  const { versions, commit, notes, seeds } = result;
  const axis = doseAxisOf(result);
  const chosen = chosenMeasures(result, measure);
  const others = result.measures.filter((each) => !chosen.includes(each));
  const constant = others.filter(isConstant).map(({ name }) => name);
  const origin = [
    ["command", result.command],
    ["seeds", seeds.join(", ")],
    ["program", `tradeswarm ${versions.tradeswarm}, Node ${versions.node}${commit === "" ? "" : `, commit ${commit}`}`],
  ];
  const sections = chosen.map(
    (each) => `<section class="measure"><h2>${escapeHtml(each.name)}</h2>${measureHtml(result, each, axis)}</section>`,
  );
  const folded = others
    .filter((each) => !isConstant(each))
    .map(
      (each) =>
        `<details class="measure"><summary>${escapeHtml(each.name)}</summary>${measureHtml(result, each, axis)}</details>`,
    );
  const body = `<header>
<h1>${escapeHtml(sweepTitle(result))}</h1>
${notes.map((note) => `<p>${escapeHtml(note)}</p>`).join("\n")}
<p class="facts">${HOW_TO_READ}</p>
</header>
<main>
${sections.join("\n")}
<section><h2>Other measures</h2>
${folded.join("\n")}
${constant.length === 0 ? "" : `<p class="facts">The same for all values: ${escapeHtml(constant.join(", "))}.</p>`}
</section>
<section><h2>How it was made</h2>${tableOf([], origin, "left")}</section>
</main>`;
  return pageOf({ title: sweepTitle(result), style: REPORT_STYLE + STYLE, body });
}

/** The table, a chart of the means, and one of the paired differences if there are any. */
function measureHtml(result: ScenarioSweepResult, measure: SweptMeasure, axis: DoseAxis | undefined): string {
  const { name, points } = measure;
  const unit = /\(([^()]+)\)$/.exec(name)?.[1] ?? "";
  const labels = result.variants.map((variant) => Object.values(variant).join(", "));
  const chart = (heading: string, intervals: readonly Interval[]): string => {
    const found = intervals.map(estimateOf);
    const options = { title: `${name}: ${heading}`, unit };
    const rows = labels.map((label, variant) => ({ label, found: found[variant] }));
    const svg = fittedChart((width) =>
      axis === undefined
        ? drawIntervals(rows, { ...options, width })
        : drawCurves(curvesOf(axis, found), { ...options, ...axis, width }),
    );
    return `<h3>${escapeHtml(heading)}</h3>${svg}`;
  };
  const differences = points.map(({ difference }) => difference ?? { mean: 0, low: 0, high: 0 });
  // Without chance, the second chart would be the first one moved.
  const hasSpread = differences.some(({ low, high }) => low !== high);
  return [
    tableHtml(measureTable(result, measure)),
    chart("Mean", points),
    ...(hasSpread ? [chart("Difference to the first row, paired by seed", differences)] : []),
  ].join("\n");
}

function curvesOf({ lines, doses }: DoseAxis, found: readonly Estimate[]): Curve[] {
  return Array.from(lines, ([label, variants]) => ({
    label,
    points: variants
      .map((variant) => ({ dose: doses[variant], found: found[variant] }))
      .sort((a, b) => a.dose - b.dose),
  }));
}

/** Undefined if the first field's values have no sizes, or the lines would be too many to tell apart. */
function doseAxisOf({ varied, variants }: ScenarioSweepResult): DoseAxis | undefined {
  const [first, ...others] = varied;
  const lines = Map.groupBy(variants.keys(), (variant) =>
    others.map((path) => `${path}=${variants[variant][path]}`).join(" "),
  );
  if (lines.size > LINE_COLOURS.length) return undefined;
  const sized = sizesOf(variants.map((variant) => variant[first]));
  if (sized === undefined) return undefined;
  const isLong = [...lines.keys()].join("     ").length > LEGEND_CHARS_MAX;
  const short = Map.groupBy(variants.keys(), (variant) => others.map((path) => variants[variant][path]).join(", "));
  const doseLabel = sized.unit === "" ? first : `${first} (${sized.unit})`;
  return {
    doseLabel: isLong ? `${doseLabel}; lines by ${others.join(", ")}` : doseLabel,
    scale: scaleOf(sized.doses),
    doses: sized.doses,
    lines: isLong ? short : lines,
  };
}

/** The values as numbers of one unit, if they are all numbers, all of the same unit, or all durations. */
function sizesOf(values: readonly Value[]): { doses: number[]; unit: string } | undefined {
  const matches = values.map((value) => /^(-?[\d.]+(?:e[-+]?\d+)?)([a-z%]*)$/i.exec(String(value)));
  const unit = matches[0]?.[2] ?? "";
  const doses = matches.map((match) => (match?.[2] === unit ? Number(match[1]) : NaN));
  if (doses.every(Number.isFinite)) return { doses, unit };
  const durations = values.map((value) => (/[a-z]$/.test(String(value)) ? Number(sizeOf(value)) : NaN));
  if (!durations.every(Number.isFinite)) return undefined;
  const [name, sizeNs] = TIME_UNITS.find(([, ns]) => 2 * ns <= Math.max(...durations)) ?? ["ns", 1];
  return { doses: durations.map((ns) => ns / sizeNs), unit: name };
}

function scaleOf(doses: readonly number[]): DoseAxis["scale"] {
  const sorted = [...new Set(doses)].sort((a, b) => a - b);
  const low = sorted[0];
  const high = sorted[sorted.length - 1];
  const isCrowdedLow = sorted[(sorted.length - 1) >> 1] - low < (high - low) / 4;
  return low > 0 && high >= LOG_FROM_FACTOR * low && isCrowdedLow ? "log" : "linear";
}

function estimateOf({ mean, low, high }: Interval): Estimate {
  return { count: mean === null ? 0 : 1, mean: mean ?? NaN, low: low ?? -Infinity, high: high ?? Infinity };
}
