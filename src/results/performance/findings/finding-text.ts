import { namesText } from "../../../core/names-text.ts";
import type { Finding } from "../../../model/finding.ts";

/** A finding's sentence with the members whom it concerns, for a reader. */
export function findingText({ members, sentence, likewise }: Omit<Finding, "check">): string {
  const owners = members === undefined ? "" : `${namesText(members)}: `;
  return owners + sentence + (likewise === undefined ? "" : ` Likewise ${namesText(likewise)}.`);
}

/** Findings as `--json` prints them, where each sentence stands alone and so names its members too. */
export function printedFindings(findings: readonly Finding[]): Finding[] {
  return findings.map((finding) => ({ ...finding, sentence: findingText(finding) }));
}
