import { hash } from "node:crypto";
import { parse, resolve } from "node:path";
import type { AgentFactory } from "../../agents/port.ts";
import { barSettingsOf, onBarsOf } from "../../agents/strategy/declared-agent.ts";
import { intervalText, parseInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { InstrumentDescriptions } from "../../model/instrument-description.ts";
import { loadFreshAgent, modulesOf } from "../../runs/inputs/agent-modules.ts";
import { makeOnTrial } from "../../runs/inputs/bar-desks.ts";
import { readText } from "../../runs/inputs/read-text.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { isLocal, LOCAL_PRICES } from "../../connectors/local.ts";
import {
  INSTRUMENTS_CHARS_MAX,
  parseInstrumentOption,
  parseInstruments,
} from "../../world/scenario/instruments-file.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { instrumentOf } from "../../world/scenario/practice-market.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { pairs } from "../backtest/backtest-options.ts";
import { parameterDoubts, readsFundingRate } from "../backtest/parameter-doubts.ts";
import { symbolAt } from "./named-exchange.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { deskNameOf } from "./desk-name.ts";
import { type BarSettings, watchedSymbols } from "../../agents/strategy/bar-settings.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import { respeltDescriptions } from "../../model/respelt-descriptions.ts";
import { spellingWarnings, speltForDesk } from "./spelt-markets.ts";
import type { LimitTexts, Swarm } from "../../runs/inputs/swarm-file.ts";

/** A strategy's file, with what it and the command line say about its markets. */
export interface StrategyFile {
  readonly path: string;
  /** The file's, as far as a scenario can have it. */
  readonly name: string;
  readonly symbols: readonly string[];
  /** Those of `bars.watch`, which are listed and not traded. */
  readonly watched: readonly string[];
  /** Of `--instruments` and `--instrument`, if either is given. */
  readonly layers: readonly InstrumentDescriptions[] | undefined;
  readonly parameters: Record<string, unknown>;
  /** Whether one agent trades all symbols. */
  readonly isPortfolio: boolean;
  /** Undefined if it takes no bars. */
  readonly intervalMs: number | undefined;
  /** Neither the file nor the command line names the interval. */
  readonly lacksInterval: boolean;
  readonly warnings: readonly string[];
  /** The names of the columns that it reads. */
  readonly columns?: readonly string[];
  /** Set if it stands for a swarm. It then has all of the members' markets, and the shortest of their intervals. */
  readonly swarm?: OpenedSwarm;
}

export interface OpenedMember extends StrategyFile {
  /** Set for an AI trader. */
  readonly trader?: TraderGroup;
}

export interface OpenedSwarm extends Swarm {
  /** In the order of `members`. */
  readonly opened: readonly OpenedMember[];
  /** Columns that are named like a member's, and that `--extra-data` has. Undefined while such a file cannot be read. */
  readonly fileColumns: readonly string[] | undefined;
}

interface TraderGroup {
  /** As a scenario's file has them. */
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly limits: LimitTexts;
}

export function strategyNameOf(file: string): string {
  const stem = parse(file).name;
  if (/^[A-Za-z][\w.-]{0,39}$/.test(stem) && stem !== "latest") return stem;
  return `s-${stem.replaceAll(/[^\w.-]+/g, "-").slice(0, 30)}-${hash("sha256", stem).slice(0, 4)}`;
}

/**
 * Makes one agent on trial, so that its mistakes show before anything starts.
 * @param listed the symbols on offer, if neither the file nor the flags name any
 * @throws {UserError}
 */
export async function openStrategyFile(
  file: string,
  flags: StrategyFlags,
  listed: readonly string[] = [...LOCAL_PRICES.keys()],
  parameters: Record<string, unknown> = pairs("--set", flags.set ?? []),
): Promise<StrategyFile> {
  const path = resolve(file);
  const name = strategyNameOf(file);
  const create = await loadFreshAgent(path);
  const settings = barSettingsOf(create);
  const onDesk = (written: readonly string[]): string[] => speltForDesk(written, flags.exchange, listed);
  const watched = onDesk(watchedSymbols(settings));
  const asNamed = namedSymbols(file, settings, flags);
  const named = asNamed && onDesk(asNamed);
  const symbols = named ?? listed.filter((symbol) => !watched.includes(symbol));
  if (symbols.length === 0)
    throw new UserError(`${file} only watches ${watched.join(", ")}: add --symbol for a market that it is to trade`);
  const barInterval = flags.interval && intervalText(flags.interval);
  const trial = scenarioOfFields({
    version: 1,
    name,
    duration: "1h",
    venues: [
      { name: "TRIAL", instruments: [...new Set([...symbols, ...watched])].map((symbol) => instrumentOf(symbol)) },
    ],
    desks: [{ name: deskNameOf(`${name} on trial`) }],
    agents: [{ name, file, desk: deskNameOf(`${name} on trial`), barInterval, parameters }],
  });
  let isPortfolio = false;
  const observed: AgentFactory = (setup) => {
    const handlers = create(setup);
    isPortfolio = "onBars" in Object(handlers);
    return handlers;
  };
  const made = makeOnTrial(trial, trial.agents[0], onBarsOf(observed, settings));
  const isOnBars = made.onBars !== undefined;
  remoteOf(create)?.close();
  const intervalMs = flags.interval ?? parseInterval(settings?.interval ?? "");
  const source = modulesOf(path)
    .map((module) => boundedFile(module, BytesMax.text).toString())
    .join("\n");
  // A backtest only warns, but here a default that was meant to be replaced would trade.
  const doubts = parameterDoubts(parameters, source, file);
  if (doubts.length > 0) throw new UserError(doubts.join("\n"));
  const lacksInterval = isOnBars && intervalMs === undefined;
  const warnings = lacksInterval
    ? [`${file} names no interval, so it gets bars of 1m: give that of its backtest with --interval`]
    : [];
  warnings.push(...spellingWarnings(file, source, { settings, symbols: [...symbols, ...watched] }));
  if (readsFundingRate(source) && !/-(?:usdm|perp)$/.test(flags.exchange ?? ""))
    warnings.push(`${file} reads the funding rate, which only perpetuals pay, as at --exchange local-usdm`);
  return {
    path,
    name,
    symbols: named ?? symbols.slice(0, isPortfolio ? undefined : 1),
    watched,
    layers: layersFor(flags, [...symbols, ...watched]),
    parameters,
    isPortfolio,
    intervalMs: isOnBars ? (intervalMs ?? 60_000) : undefined,
    lacksInterval,
    warnings,
    columns: [...new Set(made.columns?.map((column) => column.name))],
  };
}

/** The descriptions of `--instruments` and `--instrument`, spelt as these symbols are. @throws {UserError} */
export function layersFor(flags: StrategyFlags, symbols: readonly string[]): StrategyFile["layers"] {
  const layers = layersOf(flags);
  return layers && respeltDescriptions(layers, symbols);
}

/** @throws {UserError} without lines, since the user has no such text */
export function scenarioOfFields(fields: object): Scenario {
  try {
    return parseScenario(JSON.stringify(fields), "the scenario of these options");
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(error.message, { problems: error.problems.map(({ path, message }) => ({ path, message })) });
  }
}

function layersOf({ instruments: file, instrument = [] }: StrategyFlags): InstrumentDescriptions[] | undefined {
  const options = instrument.map((text) => parseInstrumentOption(text));
  if (file === undefined) return options.length === 0 ? undefined : options;
  let text: string;
  try {
    text = readText(file, INSTRUMENTS_CHARS_MAX);
  } catch (error) {
    throw new UserError(`--instruments: ${file} cannot be read: ${(error as Error).message}`);
  }
  return [parseInstruments(text, file), ...options];
}

/** @returns undefined if a made-up market may choose them */
function namedSymbols(file: string, settings: BarSettings | undefined, flags: StrategyFlags): string[] | undefined {
  const { symbol, exchange = "local" } = flags;
  // In a made-up market, BRK-B must keep the name by which it is described.
  const isAsTyped =
    flags.exchange === undefined && (flags.market ?? flags.instruments ?? flags.instrument) !== undefined;
  const nameOf = (typed: string): string => (isAsTyped ? typed.trim() : symbolAt(exchange, typed));
  const declared = settings?.symbols;
  const watched = new Set(watchedSymbols(settings).map((each) => pairKey(nameOf(each))));
  const typed = symbol?.flatMap((each) => each.split(",")).map((each) => nameOf(each));
  const given = typed && [...new Set(typed)].filter((each) => !watched.has(pairKey(each)));
  if (Array.isArray(declared) && declared.length > 0) {
    const own = [...new Set(declared.map(String))];
    if (
      given === undefined ||
      given
        .map((each) => pairKey(each))
        .toSorted()
        .join() ===
        own
          .map((each) => pairKey(nameOf(each)))
          .toSorted()
          .join()
    )
      return own;
    throw new UserError(
      `--symbol: ${file} trades ${own.join(", ")}, found ${given.join(", ")}: leave the option out, or change its bars.symbols`,
    );
  }
  if (given !== undefined || isLocal({ exchange })) return given;
  throw new UserError(`${file} names no symbols: add --symbol, such as --symbol BTCUSDT`);
}
