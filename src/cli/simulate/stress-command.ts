import { join, relative, resolve } from "node:path";
import { formatDuration } from "../../core/duration.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { hasAdvisers } from "../trade/advice-field.ts";
import { checkCostConfirmed } from "../../backtest/model-calls/paid-calls.ts";
import { CALM, conditionOf, DEFAULT_STRESSES } from "../../lab/stress/conditions.ts";
import { stressFindings } from "../../lab/stress/stress-findings.ts";
import { stressPage, stressSections, stressTitle, worstDayText } from "../../lab/stress/stress-report.ts";
import { type Day, dayOf, type StressResult, summarizeConditions, worstDayOf } from "../../lab/stress/stress-result.ts";
import { holdingsOf, type Strike, strikeOf } from "../../lab/stress/strike.ts";
import { mayPayAdvisers, modelUsersOf } from "../../loading/inputs/scenario-models.ts";
import { stateKind } from "../../results/kinds/run-files.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { twinWarnings } from "../../results/summary/input-notes.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { reportsOf } from "../../world/scenario/check-desks.ts";
import { originMsOf } from "../../world/scenario/origin-of.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { CONFIRM_COST, unconfirmedOf } from "../backtest/luck-options.ts";
import { commandLine } from "../shell/shell-word.ts";
import { createTerminal, styled } from "../shell/terminal.ts";
import { readMarket, scenarioInMarket } from "../trade/market-scenario.ts";
import { planOf } from "../trade/exchange-options.ts";
import { argsOf } from "../shell/plan-options.ts";
import { freqtradeText } from "../backtest/freqtrade-text.ts";
import { differencesIn } from "../trade/freqtrade-differences.ts";
import { openStrategy } from "../trade/strategy-commands.ts";
import type { StrategyFlags } from "../trade/strategy-options.ts";
import { costText } from "./contest-flight.ts";
import { runSeparately, type SeparateRun } from "./separate-runs.ts";
import { sectionText } from "./summary-text.ts";
import { codeFiles } from "../../backtest/replay/backtest-manifest.ts";
import { keepFiles } from "../../loading/inputs/moved-files.ts";
import type { ManifestFile } from "../../loading/manifest.ts";
import { flagsInSimulation } from "../trade/freqtrade-flags.ts";

const DAYS_MAX = 10_000;

export interface StressCommandOptions extends StrategyFlags {
  readonly market: string;
  readonly days: number;
  readonly seed: number;
  readonly workers?: number | undefined;
  readonly confirmCost?: boolean | undefined;
  readonly runs: string;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm stress <strategy>`. Each day is flown by the very command that is printed for it. @returns the exit code */
export async function stressCommand(file: string, options: StressCommandOptions): Promise<number> {
  const { days, seed, stress = DEFAULT_STRESSES } = options;
  if (days > DAYS_MAX) throw new UserError(`--days: expected at most ${DAYS_MAX}, found ${days}`);
  const terminal = createTerminal(options);
  const market = readMarket(options.market);
  const code = codeFiles(file);
  const flags = await flagsInSimulation([file], options);
  const strategy = await openStrategy([file], flags, market.symbols);
  const names = [...new Set([CALM, ...stress])];
  checkCostConfirmed({
    file,
    runs: days * names.length,
    isConfirmed: options.confirmCost === true,
    option: CONFIRM_COST,
  });
  // A mistake in any condition shows before the first day is flown.
  const [{ scenario, lines }] = names.map((name) => scenarioInMarket(strategy, market, { ...flags, stress: [name] }));
  if (mayPayAdvisers(scenario))
    throw new UserError(
      "the days on a twin share no cache or cap, so advisers can ask no model there: use --data, or one day with run --market",
    );
  terminal.log(lines.join("\n"));
  const differences = await differencesIn(scenario, file);
  if (differences.length > 0) terminal.log(freqtradeText(differences));
  if ((strategy.swarm?.opened ?? [strategy]).some(hasAdvisers))
    terminal.log("warning: no model is asked, so the advisers always answer with otherwise");
  if (strategy.intervalMs !== undefined)
    terminal.log(
      "warning: a twin's day starts flat, so it misses positions that take days to build. With --data and your candles, stress strikes those too",
    );
  for (const warning of twinWarnings(scenario)) terminal.log(`warning: ${warning}`);
  if (modelUsersOf(scenario).length > 0) terminal.log(costText([scenario], days * names.length));

  const twinSymbol = strategy.symbols.find((each) => each === scenario.twin?.symbol);
  const symbol = twinSymbol ?? strategy.symbols[0];
  const { flown, isComplete } = await flyDays({ file, names, scenario, symbol }, options);
  const wholeDays = isComplete ? days : Math.floor(leadingCount(flown) / names.length);
  if (!isComplete) terminal.log(`interrupted: ${wholeDays} of ${days} days were flown under every condition`);
  if (wholeDays === 0) return ExitCode.interrupted;

  const result: StressResult = {
    format: 1,
    command: commandLine([
      "stress",
      file,
      ...argsOf(planOf(options), "stress"),
      "--days",
      `${wholeDays}`,
      "--seed",
      `${seed}`,
    ]),
    strategy: strategy.name,
    market: market.scenario.name,
    asset: reportsOf(scenario, scenario.desks[0]),
    symbol,
    dayNs: scenario.duration,
    barNs: scenario.agents.at(0)?.barInterval ?? null,
    settings: lines,
    conditions: summarizeConditions(
      names.map((name, at) => ({
        name,
        meaning: conditionOf(name, scenario).meaning,
        days: Array.from({ length: wholeDays }, (_, day) => flown[day * names.length + at]),
      })),
    ),
  };
  publish(result, code, options);
  if (!isComplete) return ExitCode.interrupted;
  return flown.some(({ failure }) => failure !== null) ? ExitCode.failed : ExitCode.ok;
}

/** Flies each seed's calm day, and then its stresses, which aim at what it held. @returns the days by seed, then by condition */
async function flyDays(
  { file, names, scenario, symbol }: { file: string; names: readonly string[]; scenario: Scenario; symbol: string },
  options: StressCommandOptions,
): Promise<{ flown: Day[]; isComplete: boolean }> {
  const lot = Number(scenario.venues[0].instruments.find((each) => each.symbol === symbol)?.lot);
  const aimed = new Map<number, { readonly stress: string; readonly strike: Strike }>();
  const runArgsOf = (run: number): string[] => {
    const stress = [aimed.get(run)?.stress ?? []].flat();
    const seed = options.seed + Math.floor(run / names.length);
    return ["run", file, ...argsOf(planOf({ ...options, stress }), "run"), "--seed", String(seed)];
  };
  const commands = Array.from({ length: options.days * names.length }, (_, run): SeparateRun => {
    const calm = run - (run % names.length);
    return run === calm ? runArgsOf(run) : { after: calm, args: () => runArgsOf(run) };
  });
  const flown: Day[] = [];
  const isComplete = await runSeparately(
    commands,
    { ...options, unconfirmed: unconfirmedOf(options) },
    (summary, run, folder) => {
      flown[run] = { ...dayOf(summary, commandLine(runArgsOf(run))), strike: aimed.get(run)?.strike };
      if (aimed.has(run)) return;
      const fills = boundedFile(join(folder, "fills.csv"), BytesMax.state).toString();
      const holdings = holdingsOf(fills, { symbol, lot, originMs: originMsOf(scenario) });
      for (const [place, name] of names.entries()) {
        if (name === CALM) continue;
        const condition = conditionOf(name, { seed: summary.seed, duration: scenario.duration });
        const strike = strikeOf(condition, holdings);
        const stress = strike.atNs === condition.atNs ? name : `${name}@${formatDuration(strike.atNs)}`;
        aimed.set(run + place, { stress, strike });
      }
    },
  );
  return { flown, isComplete };
}

/** Runs end out of order, so an interrupted list has holes. */
function leadingCount(flown: readonly (Day | undefined)[]): number {
  return [...flown, undefined].indexOf(undefined);
}

function publish(result: StressResult, code: readonly ManifestFile[], options: StressCommandOptions): void {
  const terminal = createTerminal(options);
  const stored = { ...result, findings: stressFindings(result), worst: worstDayOf(result) };
  const directory = RunDirectory.create(resolve(options.runs), `${result.strategy}-stress`, new Date());
  keepFiles(directory.path, code);
  stateKind(directory.path, "twin-stress");
  directory.writeJson("result.json", stored);
  directory.writeReport(stressPage(result));
  const report = relative(process.cwd(), directory.report);
  if (options.json === true) return terminal.outJson({ ...stored, report });
  const paragraphs = [
    styled("bold", stressTitle(result)),
    ...stressSections(result).map((section) => sectionText(section)),
    [styled("bold", "What was found"), ...stored.findings].join("\n"),
    `${worstDayText(result)}\n  ${stored.worst.command} --dashboard`,
    `report  ${report}`,
  ];
  terminal.out(paragraphs.join("\n\n"));
}
