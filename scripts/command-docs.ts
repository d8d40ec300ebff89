import { readFileSync } from "node:fs";
import { join } from "node:path";

import { createProgram } from "../src/cli/program.ts";
import { scenarioSections } from "../src/cli/simulate/scenario-fields.ts";
import { ExitCode } from "../src/core/errors.ts";

/** What each exit code means; one for each of the registry. */
const EXIT_CODES: { readonly [Name in keyof typeof ExitCode]: string } = {
  ok: "All is well: the run came to its end, the replay is equal.",
  failed: "A check failed, or an actor: the replay differs, the journal is corrupt, an agent threw.",
  usage: "The command line, the scenario or a file is not right. Nothing was written.",
  inconclusive:
    "Nothing was found wrong, but not everything could be proven: the journal is torn, or has no end; a desk's model gave no usable answer.",
  interrupted: "Ctrl-C, or SIGTERM. What was recorded until then is whole.",
};

/** Every command with what it does. Each prints its own examples and options. */
export function renderCommands(): string {
  const rows = createProgram(() => undefined).commands.map((each) => `| \`${each.name()}\` | ${each.description()} |`);
  return ["| command | what it does |", "| --- | --- |", ...rows].join("\n");
}

/** The fields at the top of a scenario. `tradeswarm schema` explains those below them. */
export function renderScenarioFields(): string {
  const [{ fields }] = scenarioSections();
  const rows = fields.map(({ name, type, preset, meaning }) => `| \`${name}\` | ${type} | ${preset} | ${meaning} |`);
  return ["| field | type | if left out | |", "| --- | --- | --- | --- |", ...rows].join("\n");
}

export function renderExitCodes(): string {
  const rows = Object.entries(EXIT_CODES).map(
    ([name, text]) => `| ${ExitCode[name as keyof typeof ExitCode]} | ${text} |`,
  );
  return ["| code | |", "| --- | --- |", ...rows].join("\n");
}

/** A scenario that is shipped, as an example. */
export function renderScenario(file: string): string {
  const text = readFileSync(join(import.meta.dirname, "..", "scenarios", file), "utf8");
  return `\`\`\`yaml\n${text.trimEnd()}\n\`\`\``;
}
