import { formatDuration, formatTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { type Nanos, NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { CALM, type Condition, conditionOf } from "../../lab/stress/conditions.ts";
import type { ScenarioInput } from "../../lab/study/fly-scenario.ts";
import { readScenarioFile } from "../../loading/inputs/read-scenario.ts";
import { readText } from "../../loading/inputs/read-text.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";
import { SCENARIO_CHARS_MAX } from "../../world/scenario/finding.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { YamlSource } from "../../world/scenario/yaml-source.ts";
import { type StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { buildScenario, CASH, CREDIT_MULTIPLE, feesOf, type StrategyScenario } from "./strategy-scenario.ts";
import { flagsAt } from "./exchange-options.ts";
import { onlyQuote } from "./desk-currency.ts";
import { deskNameOf } from "./desk-name.ts";

/** The scenario of `--market`, or the one made for the recording of `--data`. */
export interface MarketFile {
  readonly file: string;
  readonly scenario: Scenario;
  /** As the file has them. */
  readonly fields: ScenarioInput;
  /** That of a twin or a recording comes first. */
  readonly symbols: readonly string[];
  /** Where a recording was made. `--exchange` and members may name that one. */
  readonly exchange?: string;
  /** When it begins. */
  readonly startMs?: number;
}

/**
 * @param data the recording that a recorded market plays
 * @throws {UserError} unless it is a simulated or recorded market with one venue, and without agents of the user's
 */
export function readMarket(file: string, data?: string): MarketFile {
  if (/\.(?:tsd|csv|parquet)$/i.test(file))
    throw new UserError(`--market: expected a scenario, found ${file}: tradeswarm calibrate makes one from such data`);
  const scenario = readScenarioFile(file);
  const { venues, agents, desks, recorded, twin } = scenario;
  if ((recorded !== undefined && data === undefined) || liveBooksOf(scenario).length > 0)
    throw new UserError(
      `--market: ${file} follows a real market: expected a simulated one, as from tradeswarm calibrate${recorded === undefined ? "" : ", or play it with run --data"}`,
    );
  if (agents.length + desks.length > 0)
    throw new UserError(`--market: ${file} has agents or desks of its own: expected a market alone`);
  if (venues.length > 1) throw new UserError(`--market: ${file} has ${venues.length} venues: expected one`);
  const fields = new YamlSource(readText(file, SCENARIO_CHARS_MAX), file).value as ScenarioInput;
  const symbols = new Set([twin ?? recorded ?? [], venues[0].instruments].flat().map(({ symbol }) => symbol));
  return { file, scenario, fields, symbols: [...symbols] };
}

/** One day of a strategy on a desk in that market. @throws {UserError} */
export function scenarioInMarket(
  strategy: StrategyFile,
  market: MarketFile,
  flags: StrategyFlags & { readonly seed?: number | undefined },
): StrategyScenario {
  const { file, fields, scenario } = market;
  checkExchanges(strategy, market);
  const { seed = scenario.seed, cash = CASH, leverage = 1, stress = [CALM] } = flags;
  const [venue] = scenario.venues;
  const traded = strategy.symbols.map((symbol) => {
    const instrument = venue.instruments.find((each) => each.symbol === symbol);
    const { name } = strategy.swarm?.opened.find(({ symbols }) => symbols.includes(symbol)) ?? strategy;
    if (instrument === undefined)
      throw new UserError(`${name} trades ${symbol}, but ${file} lists only ${market.symbols.join(", ")}`);
    if (instrument.referencePrice === undefined) throw new UserError(`${file}: ${symbol} needs a referencePrice`);
    return instrument;
  });
  const duration = flags.duration === undefined ? scenario.duration : flags.duration * NS_PER_MILLISECOND;
  const isRecorded = scenario.recorded !== undefined;
  const [span, longer] = isRecorded ? ["run", "recording"] : ["day", "--duration"];
  for (const { name, intervalMs = 0, books } of strategy.swarm?.opened ?? [strategy]) {
    const barNs = intervalMs * NS_PER_MILLISECOND;
    // A maker has bars of a minute without asking for them, and can trade on a shorter recording.
    if (barNs >= duration && !(isRecorded && books !== undefined))
      throw new UserError(
        `${name} decides on bars of ${formatDuration(barNs)}, but the ${span} lasts only ${formatDuration(duration)}: expected a longer ${longer} or a shorter --interval`,
      );
  }
  if (stress.length > 1) throw new UserError(`--stress: one run has one condition, such as ${stress.join("+")}`);
  const condition = conditionOf(stress[0], { seed, duration });
  if (condition.shocks.length > 0 && fields.twin === undefined)
    throw new UserError(
      `${stress[0]} needs a twin, and ${file} is not one: make one with tradeswarm calibrate, or use --stress outage`,
    );
  const isPool = scenario.venues[0].localChain !== undefined;
  if (isPool && Object.keys(feesOf(flags)).length > 0)
    throw new UserError(`--fee and --maker-fee do not apply to a pool: change its feeBps in ${file}`);
  const givenFees = feesOf(market.exchange === undefined ? flags : flagsAt(flags, market.exchange));
  const fees = { ...fields.venues[0].fees, ...givenFees };
  const layers = [scenario.instruments ?? [], strategy.layers ?? []].flat();
  const credit = traded.map(
    ({ base, referencePrice }) =>
      [base, Math.ceil((CREDIT_MULTIPLE * cash * Math.max(1, leverage)) / Number(referencePrice))] as const,
  );
  const built = buildScenario(strategy, flags, {
    quote: onlyQuote(traded.map(({ quote }) => quote)),
    market: {
      ...fields,
      name: strategy.name,
      seed,
      duration: formatDuration(duration),
      instruments: layers.length === 0 ? undefined : layers,
      venues: [{ ...fields.venues[0], fees }],
      network: networkOf(market, deskNameOf(strategy.name), condition, flags.latency),
      twin: fields.twin && { ...fields.twin, stress: [...(fields.twin.stress ?? []), ...condition.shocks] },
    },
    desk: { credit: Object.fromEntries(credit) },
  });
  const hasOwnFees = built.scenario.venues[0].instruments.some(({ described }) => described?.fees !== undefined);
  if (isRecorded && hasOwnFees && Object.keys(givenFees).length > 0)
    throw new UserError("--fee and --maker-fee: the instrument's description has fees too: state them in one place");
  const rates = `makers pay ${fees.makerBps ?? 0} bp and takers ${fees.takerBps ?? 0} bp`;
  const fillCosts = hasOwnFees
    ? `${rates}, except where an instrument's description has other fees`
    : `${rates} (--fee and --maker-fee change that)`;
  const costs = isPool ? "a swap pays the pool's fee in its price, and gas" : fillCosts;
  const lines = [...built.lines, `  market   ${file}; ${costs}`];
  const delayNs = delayNsOf(market, flags.latency);
  if (isRecorded && delayNs !== undefined)
    lines.push(`  latency  ${formatDuration(delayNs)} each way, a round trip of ${formatDuration(2 * delayNs)}`);
  const sessionNs = scenario.twin?.model.dayNs ?? NS_PER_DAY;
  if (sessionNs < Math.min(duration, NS_PER_DAY))
    lines.push(
      `  length   ${formatDuration(duration)} is ${Number((duration / sessionNs).toFixed(1))} of the twin's sessions of ${formatDuration(sessionNs)}, with no nights between them`,
    );
  if (stress[0] !== CALM)
    lines.push(`  stress   at ${formatTimeOfDay(scenario.start + condition.atNs)} ${condition.meaning}`);
  return { ...built, lines };
}

/** @throws {UserError} if `--exchange` or a member names a venue that the market is not */
function checkExchanges({ listings = [] }: StrategyFile, { file, exchange }: MarketFile): void {
  const other = listings.find((listing) => listing.exchange !== exchange);
  if (other === undefined) return;
  throw new UserError(
    exchange === undefined
      ? `--market: ${file} has one venue of its own, so neither --exchange nor a member can name one`
      : `--data: ${file} was recorded at ${exchange}, so neither --exchange nor a member can name ${other.exchange}`,
  );
}

/** One way. Undefined where the market's own network decides, and is not constant. */
function delayNsOf({ scenario: { network } }: MarketFile, latencyMs: number | undefined): Nanos | undefined {
  if (latencyMs !== undefined) return Math.round(latencyMs * NS_PER_MILLISECOND);
  return network.kind === "constant" ? network.delay : undefined;
}

/** Only a routed network has faults. Calm days get one too, so that a pair of days differs by the outage alone. */
function networkOf(market: MarketFile, desk: string, { outages }: Condition, latencyMs?: number): object | undefined {
  const { network, venues, population } = market.scenario;
  const delayNs = delayNsOf(market, latencyMs);
  if (delayNs === undefined) {
    if (outages.length === 0) return market.fields.network;
    throw new UserError(
      `an outage needs a constant network, and that of ${market.file} is ${network.kind}: replace it with --latency, such as --latency 1ms`,
    );
  }
  const [places, delay] = [["exchange", "office"], formatDuration(delayNs)];
  return {
    kind: "routed",
    topology: { kind: "mesh", places },
    link: { delay },
    local: delay,
    at: { ...Object.fromEntries([...venues, ...population].map(({ name }) => [name, places[0]])), [desk]: places[1] },
    faults: outages.map((outage) => ({ kind: "cut", ...outage, links: [places] })),
  };
}
