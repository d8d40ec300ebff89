import { auditContracts, type AuditResult } from "../../chain/audit/audit.ts";
import { SEVERITIES, type Severity } from "../../chain/audit/finding.ts";
import { installPackages } from "../../chain/local/install.ts";
import { SOLC } from "../../chain/packages.ts";
import { ExitCode } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { plural } from "../../core/figure-text.ts";
import { createTerminal, styled } from "../shell/terminal.ts";

export interface AuditCommandOptions {
  readonly remap: readonly string[];
  readonly solc: readonly string[];
  readonly failOn: Severity;
  readonly slither: boolean;
  readonly json?: boolean | undefined;
}

const COLOURS = { high: "red", medium: "yellow", low: "dim" } as const;

/** `tradeswarm audit <paths...>`. @returns the exit code */
export async function auditCommand(paths: readonly string[], options: AuditCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  installPackages([SOLC], (message) => terminal.log(message));
  const result = await auditContracts(paths, {
    remappings: options.remap,
    compilers: options.solc,
    slither: options.slither,
  });
  if (options.json === true) terminal.outJson(result);
  else terminal.out(auditText(result));
  const failing = SEVERITIES.slice(0, SEVERITIES.indexOf(options.failOn) + 1);
  if (result.findings.some(({ severity }) => failing.includes(severity))) return ExitCode.failed;
  return result.notAudited.length > 0 ? ExitCode.inconclusive : ExitCode.ok;
}

function auditText({ findings, ignored, audited, notAudited, skipped, slither, notLookedFor }: AuditResult): string {
  const counts = SEVERITIES.map((level) => `${findings.filter(({ severity }) => severity === level).length} ${level}`);
  const compilers = [...new Set(audited.map(({ compiler }) => compiler))].join(", ");
  return [
    ...findings.map(
      ({ file, line, severity, rule, reason }) =>
        `${printable(file)}:${line}  ${styled(COLOURS[severity], severity)}  ${rule}\n  ${printable(reason)}\n`,
    ),
    ...notAudited.map(
      ({ file, reason }) => `${printable(file)}  ${styled("red", "not audited")}\n  ${printable(reason)}\n`,
    ),
    ...ignored.map(({ file, line, rule }) => `Ignored by a comment: ${rule} at ${printable(file)}:${line}`),
    ...(skipped.length > 0 ? [`Skipped unless named: ${printable(skipped.join(", "))}`] : []),
    `Not looked for: ${notLookedFor.join(", ")}. A clean result does not prove a contract safe.`,
    ...(slither === "not installed"
      ? ["Slither looks for more, and is run if it is installed: pip install slither-analyzer"]
      : []),
    ...(audited.length > 0
      ? [
          `Audited ${plural(audited.length, "file")} with solc ${compilers}${slither === "ran" ? " and Slither" : ""}: ${counts.join(", ")}.`,
        ]
      : []),
    ...(notAudited.length > 0 ? [`${plural(notAudited.length, "file")} could not be audited.`] : []),
  ].join("\n");
}
