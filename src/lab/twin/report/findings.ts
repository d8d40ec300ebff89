import { numberText, plural } from "../../../core/figure-text.ts";
import type { Finding } from "../../../model/finding.ts";
import type { PanelResult } from "../panel/panel-result.ts";
import type { Score } from "../scores.ts";
import type { Figure, Judgement } from "../twin.ts";

const FIGURE_MISS_MAX = 0.3;
const MAKER_EFFECT_MAX = 0.2;
const TOTAL_VARIATION_MAX = 0.1;
const RANK_CORRELATION_MIN = 0.7;
const SEVERITIES = ["critical", "warning", "note", "passed"];
const SEVERITY_OF = {
  flatters: "critical",
  mixed: "critical",
  harsher: "warning",
  unknown: "warning",
  open: "note",
} as const;

export const CLOSE_MEANS = `A score is close within twice the distance between the real halves, or within ${TOTAL_VARIATION_MAX} of total variation.`;

/** What a user must know before trusting a twin. Flattery comes first. */
export function twinFindings({ panel, figures, scores, leftOut }: Judgement): Finding[] {
  const findings = [
    ...panelFindings(panel),
    ...figureFindings(figures),
    ...figures.flatMap(differenceFindings),
    ...makerFindings(figures),
    ...scoreFindings(scores),
  ]
    // An assumed book was tuned to the very figures that it meets, so it has passed nothing.
    .map((finding): Finding =>
      panel === null && finding.severity === "passed" ? { ...finding, severity: "note" } : finding,
    );
  if (panel !== null && leftOut.length > 0) {
    const sentence = `The recording cannot support ${plural(leftOut.length, "score")}, named below.`;
    findings.push({ check: "left out", severity: "note", sentence });
  }
  return findings.toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

export function isClose({ type, distances: { twin, otherHalf } }: Score): boolean {
  return twin !== null && twin <= Math.max(2 * (otherHalf ?? 0), type === "distribution" ? TOTAL_VARIATION_MAX : 0);
}

/** How far the twin is above the real figure, as a share of it. */
export function missOf({ real, twin, tolerance }: Figure): number | null {
  return real === null || twin === null || real === 0 || tolerance !== undefined ? null : twin / real - 1;
}

function panelFindings(panel: PanelResult | null): Finding[] {
  if (panel === null) {
    const sentence = "The file shows no book, so the twin's is assumed. Whether it flatters a strategy is unknown.";
    return [{ check: "book", severity: "warning", sentence }];
  }
  const { verdicts, rankCorrelation: found } = panel;
  return [
    ...verdicts.map(({ kind, verdict, sentence }) => ({ check: kind, severity: SEVERITY_OF[verdict], sentence })),
    {
      check: "ranks",
      severity: (found ?? 0) >= RANK_CORRELATION_MIN ? "passed" : "warning",
      sentence:
        found === null
          ? "Too few rules traded enough to be ranked."
          : `The rules' ranks by profit on the twin and on the recording have a correlation of ${numberText(found)}.`,
    },
  ];
}

function figureFindings(figures: readonly Figure[]): Finding[] {
  const compared = figures.filter((figure) => missOf(figure) !== null);
  const misses = compared.flatMap((figure) => {
    const miss = missOf(figure) ?? 0;
    const text = `${figure.label} (${numberText(100 * Math.abs(miss), 0)}% too ${miss > 0 ? "high" : "low"})`;
    return Math.abs(miss) > FIGURE_MISS_MAX ? [text] : [];
  });
  const unsteady = compared.filter((figure) =>
    [figure.twin, figure.otherHalf].every((twin) => Math.abs(missOf({ ...figure, twin }) ?? 0) > FIGURE_MISS_MAX),
  );
  const excuse = unsteady.length === 0 ? "" : ` The recording's other half misses ${unsteady.length} of these too.`;
  const found = tally("figures", compared.length, misses, `within ${100 * FIGURE_MISS_MAX}% of the real market`);
  return found.map((finding) => ({ ...finding, sentence: finding.sentence + excuse }));
}

function differenceFindings({ name, label, unit, real, twin, tolerance }: Figure): Finding[] {
  if (tolerance === undefined || real === null || twin === null) return [];
  const amount = (value: number): string => `${numberText(value)} ${unit}`.trim();
  const flattery =
    name === "markout" && twin - real > tolerance ? " Expect your limit orders to do worse with real money." : "";
  const sentence = `The ${label} is ${amount(twin)} on the twin and ${amount(real)} on the recording.${flattery}`;
  return [{ check: name, severity: Math.abs(twin - real) <= tolerance ? "passed" : "warning", sentence }];
}

function makerFindings(figures: readonly Figure[]): Finding[] {
  const { twin = null, withMaker = null } = figures.find(({ name }) => name === "volume") ?? {};
  if (twin === null || twin === 0 || withMaker === null) return [];
  const change = withMaker / twin - 1;
  const sentence = `With a small maker in the twin, the others trade ${numberText(100 * Math.abs(change), 0)}% ${change < 0 ? "less" : "more"}.`;
  return [{ check: "presence", severity: Math.abs(change) < MAKER_EFFECT_MAX ? "passed" : "warning", sentence }];
}

function scoreFindings(scores: readonly Score[]): Finding[] {
  const far = scores.filter((score) => !isClose(score));
  const beaten = scores.filter(({ distances }) => (distances.twin ?? Infinity) >= (distances.default ?? Infinity));
  const [farLabels, beatenLabels] = [far, beaten].map((some) => some.map(({ label }) => label));
  return [
    ...tally("scores", scores.length, farLabels, "close to the recording"),
    ...tally("scores", scores.length, beatenLabels, "nearer than the default market"),
  ];
}

function tally(check: string, count: number, misses: readonly string[], claim: string): Finding[] {
  if (count === 0) return [];
  const sentence = `The twin is ${claim} on ${count - misses.length} of ${count} ${check}.`;
  if (misses.length === 0) return [{ check, severity: "passed", sentence }];
  return [{ check, severity: "warning", sentence: `${sentence} It misses: ${misses.join(", ")}.` }];
}
