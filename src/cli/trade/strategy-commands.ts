import { join, parse, resolve } from "node:path";
import { periodInUtc } from "../../core/bar-interval.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { MADE_SCENARIO_FILE } from "../../live/desk/migrate-folder.ts";
import { isLocal } from "../../connectors/local.ts";
import { DESKS } from "../operate/find-desk.ts";
import { arePairsOfCoins, carryDownloadArgs, downloadArgs, nextStep } from "../shell/next-step.ts";
import { argsOf } from "../shell/plan-options.ts";
import { commandLine, shellWord } from "../shell/shell-word.ts";
import { createTerminal } from "../shell/terminal.ts";
import type { RunCommandOptions } from "../simulate/run-command.ts";
import type { NamedExchange } from "./named-exchange.ts";
import { openStrategyFile, type StrategyFile, strategyNameOf } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { type MarketFile, readMarket, scenarioInMarket } from "./market-scenario.ts";
import {
  CASH,
  scenarioAtExchange,
  simulatedScenario,
  type ExistingDesk,
  type StrategyScenario,
} from "./strategy-scenario.ts";
import { ownDaysOf } from "../../world/instrument-terms.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { existingDesk, scenarioOfLastStart } from "./last-start.ts";
import { extraDataEndMs } from "./extra-data.ts";
import type { MadeScenario, Mode, TradeOptions, TradePlan } from "./trade-plan.ts";
import { codeOfStart, takeFiles } from "./start-code.ts";
import { namedSwarm, openSwarm } from "./open-swarm.ts";
import { LIST_NAME } from "../../loading/inputs/swarm-file.ts";
import { hasOwnExchanges } from "./cash-division.ts";
import { changedGuardWarnings } from "./changed-guards.ts";
import { checkRestart, earlierDeskWarnings } from "./changed-exchanges.ts";
import { checkNamedExchanges, joinedBrokerFiles, planOf, withExchangeFlags } from "./exchange-options.ts";
import { withOneLeverage } from "./desk-leverage.ts";
import { freqtradeText } from "../backtest/freqtrade-text.ts";
import { differencesIn } from "./freqtrade-differences.ts";
import { kindOfName } from "../../model/venue-kind.ts";
import { configuredDesk, flagsInSimulation, freqtradeFlags } from "./freqtrade-flags.ts";
import { pairListIn } from "../../agents/strategy/config-parameter.ts";

/** What the step to `live` risks, unless the paper desk had its own `--cash`. */
const FIRST_LIVE_CASH = 500;
/** Options of `live` that suit no desk that is started again by itself. */
const SCENARIO_ONLY = [
  "venue",
  "start",
  "data",
  "paper",
  "simulated",
  "standby",
  "peer",
  "listen",
  "lease",
  "leaseTime",
  "withoutStandby",
] as const;

/** Why `backtest` has handed its strategies to a desk, and what the desk leaves out. */
interface HandedBacktest {
  readonly why: string;
  readonly skipped: readonly string[];
}

/** `tradeswarm run <strategy>` @returns the exit code */
export async function runStrategyCommand(
  files: readonly string[],
  parsed: RunCommandOptions,
  handed?: HandedBacktest,
): Promise<number> {
  const asked: StrategyFlags & RunCommandOptions = withOneLeverage({
    ...withExchangeFlags(parsed),
    exchange: undefined,
  });
  const options = await flagsInSimulation(files, asked);
  const terminal = createTerminal(options);
  const market = await marketOf(options);
  if (market === undefined && (options.stress ?? options.latency) !== undefined)
    throw new UserError("--stress and --latency need --market, such as a twin from tradeswarm calibrate, or --data");
  const strategy = await openStrategy(files, options, market?.symbols).catch((error: unknown) => {
    throw withHintOnFields(error, options);
  });
  if (market?.startMs !== undefined) (await import("./recorded-market.ts")).refuseTrainingData(strategy, market);
  const { scenario, yaml, lines } =
    market === undefined
      ? simulatedScenario(strategy, options, await extraDataEndMs(options))
      : scenarioInMarket(strategy, market, options);
  if (options.printScenario === true) return print(yaml);
  terminal.log(lines.join("\n"));
  if (handed !== undefined) terminal.log(`  host     ${handed.why}\n  skips    ${handed.skipped.join("; ")}`);
  if (market === undefined) terminal.log("  market   made up: it shows that the strategy runs, not that it earns");
  const differences = await differencesIn(scenario, files[0]);
  if (differences.length > 0) terminal.log(freqtradeText(differences));
  const { runCommand } = await import("../simulate/run-command.ts");
  const { seed = scenario.seed } = options;
  const args = [...files.slice(1), ...argsOf(planOf(asked), "run")];
  const data = market?.exchange === undefined ? options.data : market.file;
  const jsonFields = handed && { host: "desk", ...handed };
  const code = await runCommand(files[0], { ...options, data }, { scenario: { ...scenario, seed }, args, jsonFields });
  if (code === ExitCode.ok && options.json !== true && options.dryRun !== true)
    terminal.log(nextStep(argsAfterRun(strategy, options) ?? ["dashboard", join(options.runs, "latest")]));
  return code;
}

/** Undefined for a made-up market. @throws {UserError} */
async function marketOf(options: StrategyFlags & RunCommandOptions): Promise<MarketFile | undefined> {
  const { market, data } = options;
  if (market !== undefined) return readMarket(market, data);
  return data === undefined ? undefined : (await import("./recorded-market.ts")).recordedMarket(data, options);
}

/** After a made-up market, pairs of coins go on to their real candles. A described instrument may be no coin, whatever its name. */
function argsAfterRun(
  { symbols, intervalMs, books, layers }: StrategyFile,
  flags: StrategyFlags & RunCommandOptions,
): string[] | undefined {
  if ((flags.market ?? flags.data ?? books ?? layers) !== undefined || !arePairsOfCoins(symbols)) return undefined;
  const hasContracts = flags.exchanges?.some((name) => kindOfName(name) === "contract") === true;
  const isPerpetual = hasContracts || (flags.leverage ?? 1) > 1;
  return (isPerpetual ? carryDownloadArgs : downloadArgs)(symbols, intervalMs);
}

/** A path that was refused as a strategy's parameter may have been meant for the market. */
function withHintOnFields(error: unknown, { set = [] }: StrategyFlags): unknown {
  if (!(error instanceof UserError)) return error;
  const paths = set.map((text) => text.split("=")[0]);
  if (!paths.some((path) => /[.[]/.test(path) && error.describe().includes(path))) return error;
  return new UserError(
    `${error.describe()}\nWith a strategy's file, --set is for its parameters. To change a field of the market, save the output of --print-scenario, and give that file to run --set or sweep --vary`,
  );
}

/** The scenario that `paper` or `live` makes of a strategy's file or a swarm. @throws {UserError} */
export async function planOfStrategy(mode: Mode, files: readonly string[], typed: TradeOptions): Promise<TradePlan> {
  const configured = await configuredDesk(mode, typed);
  const given = configured.flags;
  const [file] = files;
  const named = given.exchanges ?? exchangesOfMembers(files, given);
  checkOptions(given.isRehearsal === true ? "paper" : mode, files, { ...given, exchanges: named });
  const exchanges = named ?? ["local"];
  const started = withOneLeverage({ ...given, exchanges, exchange: exchanges[0] });
  const prefix = `${files.length > 1 ? LIST_NAME : strategyNameOf(file)}-${mode}-`;
  const folder = new DeskFolder(given.desk ?? join(given.desks ?? DESKS, prefix + placeOf(exchanges, given)));
  const code = codeOfStart(file, folder, started);
  takeFiles(code, files);
  const options = { ...started, brokerFiles: joinedBrokerFiles(given, namedSwarm(files, given)) };
  code.takeAgents(Object.values(options.brokerFiles).map((path) => resolve(path)));
  const existing = options.fresh === true ? undefined : existingDesk(folder, mode);
  const cash = options.cash ?? (typeof existing?.terms === "object" ? existing.terms.budget : CASH);
  const path = folder.file(MADE_SCENARIO_FILE);
  let opened: Opened;
  try {
    const fitted = await freqtradeFlags(files, { ...configured, flags: options });
    // The next step names the config.json again. Its wallet is play money, and no budget for a live desk.
    const shown = { ...options, cash: typed.cash, interval: typed.interval };
    opened = await openFiles({ mode, files, folder, cash, existing, shown }, fitted);
  } catch (error) {
    if (!(error instanceof UserError) || existing?.scenario === undefined || options.printScenario === true)
      throw error;
    const last = await scenarioOfLastStart(error, { code, folder, account: mode, file: path }, options);
    if (last === undefined) throw error;
    const warning = `${error.describe()}\nUntil that is mended, the desk keeps its last options, apart from --cash and the loss limits`;
    opened = { ...last, place: placeOf(exchanges, options), warnings: [warning], next: undefined };
  }
  const { scenario, yaml, ...shown } = opened;
  const isBesideOthers = existing === undefined && options.desk === undefined;
  const warnings = [...shown.warnings, ...(isBesideOthers ? earlierDeskWarnings(folder, prefix, scenario) : [])];
  const [{ name }] = scenario.desks;
  const results = options.results ?? folder.results;
  const again = [
    mode,
    "FILE",
    "--desk",
    folder.path,
    ...(mode === "live" ? [`--confirm=${name}`, "--results", results] : []),
    ...(options.acceptDifferences === true ? ["--accept-differences"] : []),
  ];
  const text = `# To continue the same desk from this file: ${commandLine(again)}\n${yaml}`;
  const next = mode === "live" ? ["parity", results] : shown.next;
  const made = { ...shown, path, text, cash, warnings, next };
  return { scenario, code, desks: [{ spec: scenario.desks[0], folder, account: mode }], made };
}

interface FilesOnDesk {
  readonly mode: Mode;
  readonly files: readonly string[];
  readonly folder: DeskFolder;
  readonly cash: number;
  readonly existing: ExistingDesk | undefined;
  /** The options that the next step takes along. */
  readonly shown: TradeOptions & NamedExchange;
}

type Opened = StrategyScenario & Pick<MadeScenario, "place" | "warnings" | "next">;

/** Loads the files, and makes their desk's scenario. @throws {UserError} */
async function openFiles(
  { mode, files, folder, cash, existing, shown }: FilesOnDesk,
  options: TradeOptions & NamedExchange & { readonly exchanges: readonly string[] },
): Promise<Opened> {
  const [file] = files;
  const strategy = await openStrategy(files, options);
  const used = strategy.listings?.map(({ exchange }) => exchange) ?? options.exchanges;
  checkTogether(mode, used);
  const unpaced = (strategy.swarm?.opened ?? [strategy]).find(({ lacksInterval }) => lacksInterval);
  if (mode === "live" && unpaced !== undefined && !isLocal(options))
    throw new UserError(
      `${unpaced === strategy ? file : `the member ${unpaced.name}`} names no interval: expected --interval, such as --interval 1h`,
    );
  if (strategy.swarm === undefined && options.rebalanceNow === true)
    throw new UserError(`--rebalance-now is for the members of a swarm, and ${file} is alone`);
  if (strategy.swarm === undefined && existing?.scenario?.desks[0]?.swarm !== undefined)
    throw new UserError(`${folder.path} is the desk of a swarm: start it with its members, or use another --desk`);
  const { scenario, yaml, lines } = await scenarioAtExchange(strategy, { ...options, cash }, existing);
  const restart = { mode, path: folder.path, namesParts: typeof planOf(options).cash === "object" };
  const warnings = existing?.scenario === undefined ? [] : checkRestart(existing.scenario, scenario, restart);
  if (existing?.terms === "unknown")
    warnings.push(
      `nothing in ${folder.path} tells the loss limits of its last start, so the defaults hold, both in money and in per cent. Set your own with --limit`,
    );
  for (const last of existing?.scenario?.desks ?? []) warnings.push(...changedGuardWarnings(last, scenario.desks[0]));
  return {
    scenario,
    yaml,
    lines: [...lines, ...closeLines(strategy, scenario, options)],
    place: placeOf(used, options),
    warnings,
    next: mode === "paper" ? argsAfterPaper(files, strategy, shown) : undefined,
  };
}

/** They stand in for `--exchange` if each member names its own. Kept code can be read only once the folder is known. */
function exchangesOfMembers(files: readonly string[], options: TradeOptions): string[] | undefined {
  const swarm = options.keptCode === true ? undefined : namedSwarm(files, options);
  if (swarm === undefined || swarm.members.some(({ exchanges }) => exchanges === undefined)) return undefined;
  return [...new Set(swarm.members.flatMap(({ exchanges }) => exchanges ?? []))].toSorted();
}

/** Sorted, so that another order does not begin a second desk on the same accounts. */
function placeOf(exchanges: readonly string[], { testnet }: TradeOptions): string {
  return `${exchanges.toSorted().join("+")}${testnet === true ? "-testnet" : ""}`;
}

function checkTogether(mode: Mode, exchanges: readonly string[]): void {
  const twice = exchanges.find((name) => exchanges.includes(`${name}-spot`));
  if (twice !== undefined)
    throw new UserError(`--exchange: ${twice} and ${twice}-spot are the same: expected each exchange once`);
  const local = exchanges.find((exchange) => isLocal({ exchange }));
  const real = exchanges.find((exchange) => !isLocal({ exchange }));
  if (mode === "live" && local !== undefined && real !== undefined)
    throw new UserError(
      `--exchange: ${local} has play money and made-up prices, so a live desk cannot have it beside ${real}`,
    );
}

/** What `--confirm` must say. */
function confirmationOf(files: readonly string[]): string {
  return files.length > 1 ? LIST_NAME : parse(files[0]).name;
}

function checkOptions(mode: Mode, files: readonly string[], options: TradeOptions): void {
  const file = files.length > 1 ? "the swarm" : files[0];
  const odd = SCENARIO_ONLY.find((key) => options[key] !== undefined);
  if (odd !== undefined)
    throw new UserError(
      `--${odd.replace(/[A-Z]/, "-$&").toLowerCase()} needs a scenario: put --print-scenario in its place, save the output, and start that as its first line says${odd === "data" ? ". Candles are for tradeswarm backtest: leave out --data to trade at an --exchange" : ""}`,
    );
  if (options.wholeAccount === true)
    throw new UserError(`--whole-account needs a scenario: ${file} trades with its --cash`);
  if (mode === "paper") return;
  const name = confirmationOf(files);
  const problems = [
    ...(options.exchanges === undefined
      ? ["--exchange: missing; expected an exchange such as binance, or local to rehearse"]
      : []),
    ...(options.cash === undefined
      ? ["--cash: missing; expected the most that it may use of the account, such as --cash 500"]
      : []),
    ...(options.confirm === name || options.printScenario === true
      ? []
      : [`--confirm: expected ${shellWord(`--confirm=${name}`)}, found ${options.confirm ?? "nothing"}`]),
  ].map((message) => ({ path: "", message }));
  if (problems.length > 0) throw new UserError(`${file} would trade on an account at an exchange`, { problems });
}

/** Keeps stdout free of what the file prints, and shows its warnings. */
export async function openStrategy(
  files: readonly string[],
  options: StrategyFlags,
  listed?: readonly string[],
): Promise<StrategyFile> {
  const swarm = namedSwarm(files, options);
  const strategy = await withConsole("stderr", () =>
    swarm === undefined ? openStrategyFile(files[0], options, listed) : openSwarm(swarm, options, listed),
  );
  checkNamedExchanges(options, strategy.listings?.map(({ exchange }) => exchange) ?? []);
  for (const warning of strategy.warnings) process.stderr.write(`warning: ${warning}\n`);
  return strategy;
}

function print(yaml: string): number {
  process.stdout.write(yaml);
  return ExitCode.ok;
}

function closeLines({ intervalMs = 0, books }: StrategyFile, scenario: Scenario, options: TradeOptions): string[] {
  if (books !== undefined)
    return [`  decides  ${books.every === undefined ? "at each change of a book" : `every ${books.every}`}`];
  if (intervalMs < 60_000) return [];
  const periodOf = ownDaysOf(scenario, scenario.venues[0].instruments[0])?.periodOf ?? periodInUtc;
  const closeMs = periodOf(Date.now(), intervalMs).endMs;
  const hint = isLocal(options) ? "; to see it trade now, add --interval 1s" : "";
  return [`  decides  at each close, from ${timeText(closeMs)} UTC on${hint}`];
}

/** A rehearsal leads to real market data, without its short bars, and that leads to a real account. */
function argsAfterPaper(
  files: readonly string[],
  { symbols, swarm, namesSymbols, parameters }: StrategyFile,
  options: TradeOptions & NamedExchange,
): string[] {
  const { exchange, exchanges = [exchange], interval = 0 } = options;
  // Only an edit takes members that name their exchanges elsewhere.
  if (isLocal(options) && (swarm === undefined || !hasOwnExchanges(swarm))) {
    const fullNames = options.symbol?.some((name) => name.includes("@")) === true ? options.symbol : undefined;
    const ownSymbols =
      namesSymbols === true && exchanges.length > 1 ? [] : (fullNames ?? pairListIn(parameters) ?? symbols);
    const traded = swarm === undefined ? ownSymbols : (options.symbol ?? swarm.opened[0].symbols);
    const plan = {
      ...planOf(options, (name) => name.replace("local", "binance")),
      symbol: traded.map((name) => name.replaceAll(/@local/gi, "@binance")),
      interval: interval < 60_000 ? undefined : interval,
      duration: undefined,
    };
    return ["paper", ...files, ...argsOf(plan, "paper")];
  }

  const plan = planOf({ ...options, cash: options.cash ?? FIRST_LIVE_CASH, duration: undefined });
  // Databento takes no orders.
  if (exchange.startsWith("databento")) return ["paper", ...files, ...argsOf(plan, "paper"), "--print-scenario"];
  return ["live", ...files, ...argsOf(plan, "live"), `--confirm=${confirmationOf(files)}`];
}
