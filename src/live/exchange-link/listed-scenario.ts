import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import type { JournaledMarket } from "../../desk/journal/desk-identity.ts";
import type { ExchangeSpec, InstrumentFilters } from "../../connectors/connector.ts";
import { openAnyExchange } from "./open-any-exchange.ts";
import { decimalSum, FINEST_DECIMALS, nearestUnits, finestText } from "../../connectors/remote/exchange-amounts.ts";
import { isOnGrid } from "../../world/scenario/amounts.ts";
import { checkScenario, DURATION_NS_MAX } from "../../world/scenario/check.ts";
import { checkFollowable, exchangesOf } from "../../world/scenario/exchange-venues.ts";
import { pathText } from "../../world/scenario/finding.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { NEVER_NS } from "../../core/instants.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { contradictions } from "../../world/scenario/described-instruments.ts";
import { fractionOf } from "../../model/instrument-description.ts";
import { kindProblems, withListedTerms, withListedZones } from "./listed-terms.ts";
import { ExchangeDown, startFailure } from "./exchange-wait.ts";
import { withDelistings } from "../../connectors/delistings.ts";
import { lastFiltersOf, withLastListings } from "./last-listings.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";

type Venue = Scenario["venues"][number];
type Typed = Venue["instruments"][number];

export interface Listings {
  /** By venue. */
  readonly filters: readonly (readonly InstrumentFilters[])[];
  readonly journaled: readonly JournaledMarket[];
  /** On paper no fill comes at another price than the desk can have, so a typed tick holds. */
  readonly isPaper?: boolean;
  readonly log: (text: string) => void;
}

/**
 * Fills in the assets and grids that a scenario leaves out. It needs no key.
 * @param folder of a desk whose symbols may have been delisted since
 * @param onDown if given, it hears of each exchange that is down, and the folder's last listing stands in
 * @throws {UserError} if an exchange does not answer, or does not list a symbol
 */
export async function withPublicListings(
  scenario: Scenario,
  folder?: DeskFolder,
  onDown?: (venue: string, error: ExchangeDown) => void,
): Promise<Scenario> {
  const specs = exchangesOf(scenario);
  const venues = scenario.venues.map(async (venue): Promise<Venue> => {
    const spec = specs.find(({ name }) => name === venue.name);
    // A future, whose base is its symbol, still lacks its multiplier.
    const isWhole = venue.instruments.every(
      ({ symbol, base, quote, tick, lot }) =>
        ![base, quote, tick, lot].includes("") && (venue.wallet !== undefined || base !== symbol),
    );
    if (spec === undefined || (isWhole && (scenario.instruments === undefined || venue.wallet !== undefined)))
      return venue;
    const known = withLastListings(spec, folder);
    const filters = await publicFilters(known).catch((error: unknown) => {
      const last = lastFiltersOf(known);
      if (onDown === undefined || last === undefined || !(error instanceof ExchangeDown)) throw error;
      onDown(venue.name, error);
      return last;
    });
    // Without a key, the account's own rates are not known.
    refuseContradictions(
      venue,
      filters.map((each) => ({ ...each, makerFee: undefined, takerFee: undefined })),
    );
    const instruments = venue.instruments.map((typed) => {
      const listed = filtersOf(typed, filters);
      const { base, quote, tick, lot } = listed;
      return {
        ...withListedTerms(typed, listed),
        base: typed.base || base,
        quote: typed.quote || quote,
        tick: typed.tick || decimalSum(tick),
        lot: typed.lot || decimalSum(lot),
      };
    });
    return { ...venue, instruments };
  });
  return withListedZones({ ...scenario, venues: await Promise.all(venues) });
}

/** @throws {UserError} if the exchange does not answer, or does not list a symbol */
export async function publicFilters(spec: ExchangeSpec): Promise<readonly InstrumentFilters[]> {
  try {
    const exchange = withDelistings(await openAnyExchange(spec), spec);
    const filters = (await exchange.instruments?.()) ?? [];
    const unknown = spec.instruments.find(({ symbol }) => filters.every((each) => each.symbol !== symbol));
    if (unknown === undefined) return filters;
    const listed = (await exchange.symbols?.().catch(() => undefined)) ?? [];
    throw new UserError(
      `${unknown.symbol}: the exchange does not list it${printable(didYouMean(unknown.symbol, listed))}`,
    );
  } catch (error) {
    if (error instanceof UserError) throw error;
    throw startFailure(`${spec.name} (${spec.exchange}): ${printable((error as Error).message)}`, error);
  }
}

/**
 * The scenario of a desk at exchanges, with their assets, grids, minimums and fees.
 * @throws {UserError} with the problems that only these show
 */
export function listedScenario(scenario: Scenario, { filters, journaled, isPaper = false, log }: Listings): Scenario {
  const venues = scenario.venues.map((venue, index): Venue => {
    if (venue.wallet === undefined) refuseContradictions(venue, filters[index]);
    const instruments = venue.instruments.map((typed) => {
      const earlier = journaled.find((market) => market.venue === venue.name && market.symbol === typed.symbol);
      const own = isPaper && typed.tick !== "" && { tick: typed.tick };
      // A pool has no grid of its own.
      const listed =
        venue.wallet === undefined
          ? instrumentOf(typed, { ...filtersOf(typed, filters[index]), ...own }, earlier)
          : typed;
      for (const grid of ["tick", "lot"] as const)
        if (typed[grid] !== "" && Number(typed[grid]) !== Number(listed[grid]))
          log(
            `${typed.symbol} counts in ${grid}s of ${listed[grid]}, not the scenario's ${typed[grid]}: check what is given in ${grid}s`,
          );
      return { ...listed, isExternal: true };
    });
    return { ...venue, instruments, fees: feesOf(venue, filters[index]) };
  });
  return checked(withListedZones({ ...scenario, venues }));
}

/** The scenario of a simulated market that follows its exchanges' books. @throws {UserError} */
export async function servedScenario(scenario: Scenario): Promise<Scenario> {
  if (exchangesOf(scenario).length === 0) return scenario;
  checkFollowable(scenario, "the scenario is served");
  const duration = scenario.duration === NEVER_NS ? DURATION_NS_MAX : scenario.duration;
  const listed = await withPublicListings(scenario);
  const venues = listed.venues.map((venue) => ({
    ...venue,
    instruments: venue.instruments.map((typed) =>
      typed.multiplier === undefined ? typed : { ...typed, isMargined: true },
    ),
  }));
  return checked({ ...listed, venues, duration });
}

/** Whether the exchange has prices or quantities that the desk's grid cannot hold. */
export function isFinerAt(filters: readonly InstrumentFilters[], { symbol, tick, lot }: Typed): boolean {
  return filters.some((each) => each.symbol === symbol && !(isOnGrid(each.tick, tick) && isOnGrid(each.lot, lot)));
}

/** Makes the checks that had to wait for the listings. @throws {UserError} */
function checked(scenario: Scenario): Scenario {
  const problems = checkScenario(scenario).map(({ path, message }) => ({ path: pathText(path), message }));
  if (problems.length > 0) throw new UserError("the scenario does not fit the exchange's instruments", { problems });
  return scenario;
}

/** @throws {UserError} if a description differs from what the exchange says */
function refuseContradictions({ exchange, instruments }: Venue, filters: readonly InstrumentFilters[]): void {
  const problems = instruments.flatMap((typed) => {
    const { symbol, described = {} } = typed;
    const listed = filtersOf(typed, filters);
    const messages = contradictions(described, listed, `at ${exchange}`);
    messages.push(...kindProblems(typed, listed, exchange));
    for (const [field, charged] of [
      ["rate", listed.takerFee],
      ["makerRate", listed.makerFee],
    ] as const) {
      const said = described.fees?.[field];
      if (said !== undefined && charged !== undefined && fractionOf(said) !== Number(charged))
        messages.push(
          `${symbol}: fees.${field} is ${Number(`${charged}e2`)}% at ${exchange}, but is described as ${said}`,
        );
    }
    return messages.map((message) => ({ path: "instruments", message }));
  });
  if (problems.length > 0)
    throw new UserError("the exchange's own rules stand: correct these fields, or leave them out", { problems });
}

function filtersOf({ symbol }: Typed, filters: readonly InstrumentFilters[]): InstrumentFilters {
  const found = filters.find((each) => each.symbol === symbol);
  if (found === undefined) throw new UserError(`${symbol}: the exchange does not list it`);
  return found;
}

/**
 * A desk's grid only gets finer, so that what it remembers stays exact. Its lot also divides a typed one, so that a
 * number of lots never means more than its author thought.
 */
function instrumentOf(typed: Typed, filters: InstrumentFilters, earlier: JournaledMarket | undefined): Typed {
  const tick = commonStep(Number(filters.tick) > 0 ? filters.tick : typed.tick, earlier?.tick);
  const lot = commonStep(filters.lot, typed.lot, earlier?.lot);
  if (tick === "0" || lot === "0")
    throw new UserError(
      `${typed.symbol}: the exchange states no grid, so give its tick and lot in a scenario (--print-scenario writes one)`,
    );
  if (earlier !== undefined && Number(earlier.multiplier ?? 1) !== Number(filters.multiplier ?? 1))
    throw new UserError(
      `${typed.symbol}: expected a multiplier of ${earlier.multiplier ?? 1} as in the journal, found ${filters.multiplier ?? 1}`,
    );
  const step = unitsOf(lot);
  const minLots = (unitsOf(typed.minQty ?? filters.minQty) + step - 1n) / step;
  const maxLots = unitsOf(typed.maxQty ?? filters.maxQty) / step;
  const [minQty, maxQty] = [minLots, maxLots].map((lots) =>
    lots === 0n || lots > Number.MAX_SAFE_INTEGER ? undefined : finestText(lots * step),
  );
  const { referencePrice, minNotional = filters.minNotional } = typed;
  return {
    ...withListedTerms(typed, filters),
    base: filters.base,
    quote: filters.quote,
    tick,
    lot,
    minQty,
    maxQty,
    minNotional,
    referencePrice: referencePrice !== undefined && isOnGrid(referencePrice, tick) ? referencePrice : undefined,
  };
}

/** A venue has one pair of rates, for shadow strategies and parity: the highest of its instruments. */
function feesOf({ fees }: Venue, filters: readonly InstrumentFilters[]): Venue["fees"] {
  if (fees.ofExchange !== true) return fees;
  const [makerBps, takerBps] = (["makerFee", "takerFee"] as const).map(
    (rate) => Math.round(1e6 * Math.max(...filters.map((each) => Number(each[rate] ?? 0)))) / 100,
  );
  return { ...fees, makerBps, takerBps };
}

/** The greatest step that divides all that are given. */
function commonStep(...steps: readonly (string | undefined)[]): string {
  const divisor = (a: bigint, b: bigint): bigint => (b === 0n ? a : divisor(b, a % b));
  return finestText(steps.map((step) => unitsOf(step)).reduce((a, b) => divisor(a, b)));
}

function unitsOf(text = ""): bigint {
  return text === "" ? 0n : nearestUnits(FINEST_DECIMALS, text);
}
