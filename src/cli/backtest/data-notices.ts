import type { BacktestInputs } from "../../backtest/inputs/backtest-inputs.ts";
import { isPrintedNote, ownNotes } from "../../backtest/inputs/extra-data.ts";
import { plural } from "../../core/figure-text.ts";
import type { Results } from "../../results/performance/results.ts";
import type { Finding } from "../../model/finding.ts";
import type { Terminal } from "../shell/terminal.ts";
import { findingText } from "../../results/performance/findings/finding-text.ts";

/** Prints each note and warning on the data once. Guesses come before the run, since a wrong one may be why it fails. */
export class DataNotices {
  readonly #terminal: Terminal;
  readonly #wantsNotes: boolean;
  readonly #printed = new Set<string>();

  constructor(terminal: Terminal, { notes = true }: { readonly notes?: boolean | undefined }) {
    this.#terminal = terminal;
    this.#wantsNotes = notes;
  }

  beforeRun({ dataFindings }: Pick<BacktestInputs, "dataFindings">, warnings: readonly string[]): void {
    for (const warning of warnings) {
      const isCritical = dataFindings?.some(
        ({ sentence, severity }) => sentence === warning && severity === "critical",
      );
      this.#terminal.log(`${isCritical ? "critical" : "warning"}: ${warning}`);
      // A critical finding is repeated beside the figures that it voids.
      if (!isCritical) this.#printed.add(warning);
    }
    this.notes(dataFindings);
  }

  notes(findings: readonly Finding[] = []): void {
    if (!this.#wantsNotes) return;
    const fresh = findings.filter((finding) => isPrintedNote(finding) && !this.#printed.has(findingText(finding)));
    for (const line of ownNotes(fresh)) this.#terminal.log(line);
    for (const finding of fresh) this.#printed.add(findingText(finding));
  }

  /** Results without what has been printed. One line stands for those warnings, so that the summary alone still tells of them. */
  withoutRepeats<Judged extends Pick<Results, "findings">>(results: Judged): Judged {
    if (this.#terminal.isQuiet) return results;
    const isRepeat = (finding: Finding): boolean => this.#printed.has(findingText(finding));
    const warnings = results.findings.filter((finding) => isRepeat(finding) && finding.severity === "warning");
    const sentence = `See ${plural(warnings.length, "warning")} on the data, above and in the report.`;
    const findings = results.findings.flatMap((finding) => {
      if (finding === warnings[0]) return { check: finding.check, severity: finding.severity, sentence };
      return isRepeat(finding) ? [] : finding;
    });
    return { ...results, findings };
  }
}
