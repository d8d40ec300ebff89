import { printable } from "../../core/printable.ts";
import { FREQTRADE } from "../../runs/freqtrade/declared.ts";
import type { Finding } from "../../model/finding.ts";
import { wrap } from "../../results/report/results/results-text.ts";
import { findingText } from "../../results/performance/findings/finding-text.ts";

/** All differences from Freqtrade among the findings, in 80 columns. Empty if there is none. */
export function freqtradeText(findings: readonly Finding[]): string {
  const lines = findings
    .filter(({ check }) => check === FREQTRADE)
    .toSorted((a, b) => Number(a.severity === "note") - Number(b.severity === "note"))
    .flatMap((finding) =>
      wrap(printable(findingText(finding)), 68).map(
        (line, at) => `  ${(at === 0 ? finding.severity : "").padEnd(10)}${line}`,
      ),
    );
  return lines.length === 0 ? "" : ["Differences from Freqtrade", ...lines].join("\n");
}

/** For a text in which `freqtradeText` tells of the others. */
export function withoutFreqtrade(findings: readonly Finding[]): Finding[] {
  return findings.filter(({ check }) => check !== FREQTRADE);
}
