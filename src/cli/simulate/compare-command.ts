import { formatDuration } from "../../core/duration.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { comparisonTable, conclusionOf, findingsOf } from "../../lab/compare/comparison-text.ts";
import { compareMeasures } from "../../lab/compare/differences.ts";
import { type Measures, marketNaming, measuresOf } from "../../lab/compare/measures.ts";
import { CONFIDENCE } from "../../results/performance/statistics/estimate.ts";
import { readSingleRun } from "../../loading/inputs/read-scenario.ts";
import { announceStandIns } from "../../loading/inputs/stand-ins.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { costText } from "./contest-flight.ts";
import { runSeparately } from "./separate-runs.ts";
import { sectionText } from "./summary-text.ts";
import { createTerminal } from "../shell/terminal.ts";

const SEEDS_MAX = 10_000;

export interface CompareCommandOptions {
  readonly seeds: number;
  readonly seed: number;
  readonly measure?: string | undefined;
  readonly workers?: number | undefined;
  readonly data?: string | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm compare <a> <b>` @returns the exit code */
export async function compareCommand(
  files: readonly [string, string],
  options: CompareCommandOptions,
): Promise<number> {
  const { seeds, seed } = options;
  if (seeds < 2 || seeds > SEEDS_MAX) throw new UserError(`--seeds: expected 2 to ${SEEDS_MAX}, found ${seeds}`);
  const terminal = createTerminal(options);
  const scenarios = files.map((file) => readSingleRun(file, seed));
  if (options.data !== undefined && scenarios.every(({ recorded }) => recorded === undefined))
    throw new UserError("--data: neither scenario has a recorded book");
  for (const scenario of scenarios) announceStandIns(scenario, terminal);
  terminal.log(costText(scenarios, seeds));
  const runs = await runPairs(files, scenarios, options);
  if (runs === undefined) {
    terminal.log("interrupted: nothing was compared");
    return ExitCode.interrupted;
  }
  const measures = compareMeasures(runs);
  const findings = findingsOf(measures);
  const [a, b] = scenarios.map(({ duration }) => formatDuration(duration));
  const notes = [...runs.notes, ...(a === b ? [] : [`A lasts ${a} and B ${b}: totals differ for that reason alone.`])];
  if (options.json === true) {
    terminal.outJson({ a: files[0], b: files[1], seed, seeds, confidence: CONFIDENCE, measures, findings, notes });
    return ExitCode.ok;
  }
  const table = sectionText({
    title: `${seeds} pairs of runs, seeds ${seed} to ${seed + seeds - 1}`,
    tables: [comparisonTable(measures)],
  });
  const paragraphs = [[`A  ${files[0]}`, `B  ${files[1]}`], [table], findings, notes, conclusionOf(measures)];
  terminal.out(paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n"));
  return ExitCode.ok;
}

/** @returns undefined if interrupted */
async function runPairs(
  files: readonly string[],
  scenarios: readonly Scenario[],
  options: CompareCommandOptions,
): Promise<{ a: Measures[]; b: Measures[]; notes: string[] } | undefined> {
  const { seeds, seed, data, measure = "" } = options;
  const naming = marketNaming(scenarios);
  const sides: Measures[][] = [[], []];
  const notes = new Set<string>();
  const commands = Array.from({ length: 2 * seeds }, (_, run) => {
    const recording = data === undefined || scenarios[run % 2].recorded === undefined ? [] : ["--data", data];
    return ["run", files[run % 2], "--seed", String(seed + (run >> 1)), ...recording];
  });
  const isComplete = await runSeparately(commands, options, (summary, run) => {
    const [side, pair] = [run % 2, run >> 1];
    for (const { agent } of summary.setAside ?? [])
      notes.add(`In ${"AB"[side]}, ${agent} failed and was set aside in at least one run.`);
    const all = [...measuresOf(summary, naming)];
    sides[side][pair] = new Map(all.filter(([name]) => name.toLowerCase().includes(measure.toLowerCase())));
    if (sides.every((runs) => runs.at(0)?.size === 0))
      throw new UserError(
        `--measure: found ${measure}, expected a part of one of:\n  ${all.map(([name]) => name).join("\n  ")}`,
      );
  });
  if (!isComplete) return undefined;
  return { a: sides[0], b: sides[1], notes: [...notes].sort() };
}
