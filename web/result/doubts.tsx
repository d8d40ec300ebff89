import { countText, labelText, withTrueMinus } from "../format.ts";
import { Panel } from "../parts/panel.tsx";
import type { ResultSummary } from "../../src/results/performance/result-summary.ts";
import type { Finding } from "../../src/model/finding.ts";
import type { ReactNode } from "react";
import { findingText } from "../../src/results/performance/findings/finding-text.ts";

/** The heaviest doubts, with all other findings folded below them. */
export function DoubtsPanel({ summary }: { summary: ResultSummary }): ReactNode {
  const { doubts, otherDoubts, notes, passed } = summary;
  return (
    <Panel title="Doubts">
      {doubts.length === 0 && <p className="finding prose">The checks have found no reason for doubt.</p>}
      <Findings findings={doubts} />
      <Folded title={countText(otherDoubts.length, "more doubt")} findings={otherDoubts} />
      <Folded title={countText(notes.length, "note")} findings={notes} />
      <Folded title={`${countText(passed.length, "check")} passed`} findings={passed} />
    </Panel>
  );
}

/** The class that colours a severity, if it has a colour. */
export function toneOf(severity: Finding["severity"]): string | undefined {
  return severity === "critical" || severity === "warning" ? severity : undefined;
}

function Folded({ title, findings }: { title: string; findings: readonly Finding[] }): ReactNode {
  if (findings.length === 0) return null;
  return (
    <details className="group">
      <summary>{title}</summary>
      <Findings findings={findings} />
    </details>
  );
}

function Findings({ findings }: { findings: readonly Finding[] }): ReactNode {
  return findings.map((finding, index) => (
    <p key={index} className="finding prose foreign">
      <b className={toneOf(finding.severity)}>{labelText(finding.severity)}:</b> {withTrueMinus(findingText(finding))}
    </p>
  ));
}
