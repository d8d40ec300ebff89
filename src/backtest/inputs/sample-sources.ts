// Fits a sample to a strategy: its bars, its markets, its venues, and funding rates if it reads them.
import { splitMarketName } from "../../agents/market-name.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { barSettingsOf } from "../../agents/strategy/declared-agent.ts";
import { LOCAL_EXCHANGES } from "../../connectors/local.ts";
import { HOUR_MS, parseInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { isSample, type Sample, SAMPLE_SYMBOL } from "../../data/samples/sample-names.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import type { DataSource, DataSources } from "./backtest-data.ts";
import { declaresBooks } from "../books/staged-books.ts";
import { isNamedForContracts } from "../../model/venue-kind.ts";
import { readsFundingRate, strategySources } from "../replay/strategy-sources.ts";

/** What a strategy, or one member of a swarm, declares. */
interface Wish {
  readonly intervalMs: number;
  /** Names of markets, which may include a venue. Empty if it takes what the data has. */
  readonly traded: readonly string[];
  readonly watched: readonly string[];
  readonly exchanges: readonly string[];
}

interface SampledStrategy {
  readonly name: string;
  readonly agent: AgentFactory<never>;
  /** Left out for a program's function. */
  readonly file: string | undefined;
}

/**
 * The sources with all that their sample needs to serve the strategy. A stored run keeps only the sample's name, and a replay
 * gets the rest from here again.
 * @throws {UserError} for a strategy on order books
 */
export function withFittedSample(sources: DataSources<DataSource>, strategy: SampledStrategy): DataSources<DataSource> {
  const { name, agent, file } = strategy;
  const { data, reading } = sources;
  if (declaresBooks(agent))
    throw new UserError(
      `${name} trades on an order book, and the samples have only candles. Record a book with tradeswarm record binance-usdm BTCUSDT --duration 10m and give it to --data, or try it in a simulated market with tradeswarm run ${file ?? "FILE"}`,
    );
  const wishes = wishesOf(agent, reading);
  const markets = wishes.flatMap(({ traded, watched }) => [...traded, ...watched]).map((each) => splitMarketName(each));
  const named = [...new Set(markets.map(({ symbol }) => symbol))];
  const namesTraded = wishes.some(({ traded }) => traded.length > 0);
  const sample = {
    symbols: namesTraded ? named : [...new Set([SAMPLE_SYMBOL, ...named])],
    intervalsMs: wishes.map(({ intervalMs }) => intervalMs),
  };
  const fitted = { ...sources, reading: { ...reading, sample } };
  const [first, ...untraded] = data;
  const isAlone = untraded.length === (reading.roles?.length ?? 0) && reading.venues?.at(0)?.venue === undefined;
  if (!isSample(first) || !isAlone) return fitted;

  const text =
    file === undefined
      ? String(agent)
      : strategySources(file)
          .map(({ code }) => code)
          .join("\n");
  const stated = [...wishes.flatMap(({ exchanges }) => exchanges), ...markets.flatMap(({ venue }) => venue ?? [])];
  const hedgesInPerpetual = text.includes(".hedge(") && sample.symbols.length === 1;
  const venues = stated.length === 0 && hedgesInPerpetual ? LOCAL_EXCHANGES : [...new Set(stated)];
  if (venues.length === 0)
    return { ...fitted, funding: sources.funding ?? (readsFundingRate(text) ? first : undefined) };
  const tags = [
    ...venues.map((venue) => ({ venue })),
    ...venues.filter((venue) => isNamedForContracts(venue)).map((venue) => ({ venue, isFunding: true })),
  ];
  return {
    ...fitted,
    data: [...tags.map((): Sample => first), ...untraded],
    reading: { ...fitted.reading, venues: tags },
  };
}

/** A strategy's settings are checked later, and may still be anything. */
function wishesOf(agent: AgentFactory<never> | undefined, reading: DataSources["reading"]): Wish[] {
  const loaded = agent && swarmOf(agent);
  if (loaded !== undefined)
    return loaded.swarm.members.map(({ name, intervalMs, symbols, exchanges = [] }) => {
      const [own] = wishesOf(loaded.modules.get(name)?.create, reading);
      return { ...own, intervalMs: intervalMs ?? own.intervalMs, traded: symbols ?? own.traded, exchanges };
    });
  const { interval, symbols, watch } = (agent && barSettingsOf(agent)) ?? {};
  const namesIn = (list: unknown): string[] => (Array.isArray(list) ? list.map(String) : []);
  const intervalMs = reading.wantedIntervalMs ?? parseInterval(String(interval)) ?? HOUR_MS;
  return [{ intervalMs, traded: namesIn(symbols), watched: namesIn(watch), exchanges: [] }];
}
