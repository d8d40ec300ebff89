import { numberText } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { tableOf } from "../../results/report/html.ts";
import { findingsHtml, panelHtml, panelPage } from "../../results/report/results/panel-page.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { TrainingReport } from "./train-model.ts";
import { reasonsOf, taskText, trainingTables } from "./training-text.ts";

const STYLE = `.verdict{grid-column:1/-1;margin:0;padding:12px 16px}.verdict b{display:block;font-size:22px}
.verdict b::first-letter{text-transform:uppercase}
.results svg.dots{width:100%;height:auto;fill:currentColor;font-size:12px}.dots line{stroke:currentColor;opacity:.4}
@media screen and (max-width:640px){.results svg.dots{box-sizing:border-box;padding-left:24px;overflow:visible;font-size:20px}}`;

interface Context {
  readonly madeUp?: string | undefined;
  readonly title: string;
  readonly findings: readonly Finding[];
  /** What it takes to repeat the training, by name. */
  readonly origins: Readonly<Record<string, string>>;
}

export function trainingPage(report: TrainingReport, { madeUp, title, findings, origins }: Context): string {
  const { verdict, scoreName, calibration, blocks } = report;
  const tables = trainingTables(report);
  const table = (name: keyof typeof tables): string => tableOf(tables[name][0], tables[name].slice(1));
  const isClassifier = scoreName === "AUC";
  const valueText = (value: number): string =>
    isClassifier ? `${numberText(100 * value, 1)}%` : `${numberText(1e4 * value)} bp`;
  const calibrated = dots({
    points: calibration.map(({ forecast, outcome }) => [forecast, outcome]),
    line: (forecast) => forecast,
    xText: valueText,
    yText: valueText,
  });
  const overTime = dots({
    points: blocks.map(({ fromMs, score }) => [fromMs, score]),
    line: () => (isClassifier ? 0.5 : 0),
    xText: timeText,
    yText: (score) => numberText(score, 3),
  });
  const panels = [
    {
      title: "Against simpler models",
      remark: `on the test rows; intervals from ${blocks.length} blocks`,
      html: table("scores"),
    },
    {
      title: "Calibration",
      remark: "outcome against forecast, in tenths; the line is ideal",
      width: 3,
      html: calibrated,
    },
    { title: `${scoreName} over time`, remark: "by block; the line is chance", width: 3, html: overTime },
    { title: "Features", remark: "weights for one standard deviation", width: 3, html: table("features") },
    { title: "Split", remark: "by time, in UTC", width: 3, html: table("rows") },
    { title: "Origin", html: tableOf([], Object.entries(origins), "left") },
  ] as const;
  return panelPage({
    kind: "training",
    madeUp,
    heading: title,
    subtitleHtml: taskText(report),
    style: STYLE,
    parts: [
      `<p class="verdict"><b>${verdict}</b> ${reasonsOf(report).join(" ")}</p>`,
      findings.length === 0 ? "" : findingsHtml(findings),
      ...panels.map((panel) => panelHtml({ ...panel, isEssential: true })),
    ],
  });
}

interface Dots {
  /** From left to right. */
  readonly points: readonly (readonly [x: number, y: number])[];
  /** A straight line to compare them with. */
  readonly line: (x: number) => number;
  readonly xText: (x: number) => string;
  readonly yText: (y: number) => string;
}

function dots({ points, line, xText, yText }: Dots): string {
  const [[left], [right]] = [points[0], points[points.length - 1]];
  const heights = [...points.map(([, y]) => y), line(left), line(right)];
  const [low, high] = [Math.min(...heights), Math.max(...heights)];
  const across = (x: number): string => (80 + (510 * (x - left)) / (right - left || 1)).toFixed(1);
  const down = (y: number): string => (210 - (195 * (y - low)) / (high - low || 1)).toFixed(1);
  return `<svg class="dots" viewBox="0 0 600 240" role="img" aria-label="${points.length} values from ${yText(low)} to ${yText(high)}">
<line x1="${across(left)}" y1="${down(line(left))}" x2="${across(right)}" y2="${down(line(right))}"/>
${[low, (low + high) / 2, high].map((y) => `<text x="66" y="${down(y)}" dy="4" text-anchor="end">${yText(y)}</text>`).join("")}
<text x="76" y="234">${xText(left)}</text><text x="594" y="234" text-anchor="end">${xText(right)}</text>
${points.map(([x, y]) => `<circle cx="${across(x)}" cy="${down(y)}" r="4"><title>${xText(x)}: ${yText(y)}</title></circle>`).join("")}
</svg>`;
}
