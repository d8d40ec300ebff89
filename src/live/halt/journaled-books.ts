import { parseExactJson } from "../../core/exact-json.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { NS_PER_HOUR, NS_PER_SECOND } from "../../core/units.ts";
import { Orders } from "../../desk/execution/orders.ts";
import { journaledMarkets } from "../../desk/journal/desk-identity.ts";
import { KeptSessions } from "../../desk/journal/kept-sessions.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import { DeskListing } from "../../desk/model/listing.ts";
import { expectFills } from "../../desk/order-path/bookkeeping.ts";
import { restorePortfolio } from "../../desk/portfolio/portfolio-memory.ts";
import { Portfolio } from "../../desk/portfolio/portfolio.ts";
import { createInstrument } from "../../model/instrument.ts";
import { checkFormat, lastOfKind, marketOf } from "../../store/desk-journal/journal-database.ts";
import { JournalFollower } from "../../store/desk-journal/journal-follower.ts";
import { tailOf } from "../../store/desk-journal/journal-tail.ts";
import { endReplace } from "../../desk/execution/replace.ts";
import type { AheadGrant } from "../../desk/model/entries/ahead-entry.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import type { ConnectorMemory } from "../../connectors/connector-memory.ts";
import { borrowedMemory } from "../../connectors/connector-memory.ts";
import { withFeeUnits } from "../../connectors/remote/exchange-amounts.ts";
import { originUnixMsOf, readJournal } from "../exchange-link/exchange-journal.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { type HedgeEntry, numberOfLeg } from "../../desk/model/entries/hedge-entry.ts";

/** An exchange's lists may have been this late when the desk last agreed with them. */
const OVERLAP_NS = 30 * NS_PER_SECOND;

/** The lots that offset each other in two markets, by the journal. */
export interface JournaledPair {
  /** In the order of their numbers. */
  readonly markets: readonly [number, number];
  readonly lots: readonly [Lots, Lots];
}

/** The positions and orders of a desk at exchanges, as it last journaled them. It needs no scenario, and writes nothing. */
export class JournaledBooks {
  readonly portfolio: Portfolio;
  readonly orders: Orders;
  /** The journal's market, which names its origin and accounts. */
  readonly market: string;
  /** By market: the price at which a position was last valued. */
  readonly lastPrices: Map<number, Ticks> = new Map();
  /** The number and the time of the last entry. */
  entries = 0;
  lastNs: Nanos = 0;
  /** The grants of the last epoch, and those of earlier ones whose orders have not been looked up. */
  #grants: readonly AheadGrant[] = [];
  #lostGrants: readonly AheadGrant[] = [];
  readonly #sessions = new KeptSessions();
  readonly #settledNs = new Map<number, Nanos>();
  /** By agent and lead. */
  readonly #hedges = new Map<string, HedgeEntry>();

  /** @throws {Error} if the journal is missing or damaged */
  static read(folder: DeskFolder, desk: string, exchanges: readonly ExchangeSpec[]): JournaledBooks {
    return readJournal(folder, (database) => {
      checkFormat(folder.journal, database);
      const opened = lastOfKind(database, "deskOpened");
      if (opened === undefined) throw new Error("no desk has written to it");
      const identity = parseExactJson(opened) as IdentityEntry;
      const portfolio = new Portfolio({
        listing: listingOf(identity, exchanges),
        subAccounts: identity.agents.slice(1),
        isDivided: exchanges.length > 1,
      });
      const books = new JournaledBooks(portfolio, new Orders(desk), marketOf(database));
      const tail = tailOf(folder.journal, database);
      const follower = new JournalFollower(folder.journal, database);
      const stored = [follower.begin() ?? { body: "", atNs: 0 }, ...follower.read()];
      // A desk that still runs may have synced some of its tail meanwhile.
      const unsynced = tail?.entries.slice(follower.number - tail.after) ?? [];
      for (const { body, atNs } of [...stored, ...unsynced]) {
        for (const line of body.split("\n")) if (line !== "") books.#follow(parseExactJson(line) as DeskEntry);
        books.lastNs = atNs;
      }
      books.entries = follower.number + unsynced.length;
      if (tail?.isWhole === true) books.#grants = [];
      return books;
    });
  }

  private constructor(portfolio: Portfolio, orders: Orders, market: string) {
    this.portfolio = portfolio;
    this.orders = orders;
    this.market = market;
  }

  /** Earlier fills are all booked, and their ids may be forgotten. */
  fillsSinceNs(venue: number): Nanos {
    return Math.max(0, (this.#settledNs.get(venue) ?? 0) - OVERLAP_NS, this.lastNs - NS_PER_HOUR);
  }

  /** The markets in which orders may have left that the journal lacks, as after a power cut. */
  get marketsInDoubt(): ReadonlySet<number> {
    return new Set([...this.#grants, ...this.#lostGrants].map(({ market }) => market));
  }

  /** The hedged pairs that hold both legs. */
  get pairs(): JournaledPair[] {
    const { listing, subAccounts } = this.portfolio;
    return [...this.#hedges.values()].flatMap(({ agent, lead, hedge, terms }): JournaledPair[] => {
      const { positions } = subAccounts.find(({ name }) => name === agent) ?? {};
      const [first, second] = [lead, hedge].map((leg) => numberOfLeg(listing, leg)).toSorted((a, b) => a - b);
      if (terms === undefined || positions === undefined || first < 0) return [];
      const lots = [positions[first].lots, positions[second].lots] as const;
      return lots[0] * lots[1] < 0 ? [{ markets: [first, second], lots }] : [];
    });
  }

  memoryAt({ name }: ExchangeSpec): ConnectorMemory {
    return borrowedMemory(this.#sessions.at(this.portfolio.listing.venues.indexOf(name)), originUnixMsOf(this.market));
  }

  #follow(entry: DeskEntry): void {
    const { portfolio } = this;
    switch (entry.kind) {
      case "positionKept":
      case "paymentsKept":
      case "balancesKept":
      case "knownOrderKept":
      case "quarantineKept":
      case "provisionalKept":
        return restorePortfolio(portfolio, entry);
      case "fillBooked":
      case "fillQuarantined":
        return void portfolio.bookFill(entry.fill);
      case "fillClaimed":
        return void portfolio.claim(entry.quarantined, entry.subAccount);
      case "fillReverted":
        return void portfolio.resolve(entry);
      case "positionTaken":
        return portfolio.adjustPosition(entry.market, entry.lots, entry.markTicks);
      case "balanceTaken":
        return portfolio.balances[entry.venue].add(
          entry.asset,
          entry.units - portfolio.balances[entry.venue].of(entry.asset),
        );
      case "equityMarked":
        return entry.lastPrices?.forEach(({ market, priceTicks }) => this.lastPrices.set(market, priceTicks));
      case "positionTransferred":
        return portfolio.transfer(entry);
      case "feeTakenInKind":
        return portfolio.takeFeeInKind(entry);
      case "accountCharged":
        return void portfolio.charge(entry.charge, entry.heldLots);
      case "fundingOffset":
        return portfolio.offsetFunding(entry);
      case "hedgeKept":
        return void this.#hedges.set(`${entry.agent} ${entry.lead.venue} ${entry.lead.symbol}`, entry);
      case "sessionKept":
        return this.#sessions.follow(entry);
      case "accountSettled":
        return void this.#settledNs.set(entry.venue, entry.asOfNs);
      case "aheadGranted":
        return void (this.#grants = entry.grants);
      case "aheadEnded":
        if (!entry.isWhole) this.#lostGrants = [...this.#lostGrants, ...this.#grants];
        return void (this.#grants = []);
      case "lostWindowsKept":
        return void (this.#lostGrants = entry.windows.flatMap(({ grants }) => grants));
      default:
        return this.#followOrders(entry);
    }
  }

  #followOrders(entry: DeskEntry): void {
    const { portfolio, orders } = this;
    if (entry.kind === "orderPlaced") expectFills(portfolio, orders.open(entry.plan));
    else if (entry.kind === "orderKept" && entry.closed === undefined) {
      const order = orders.open(entry.plan, entry.attempt);
      order.replace = entry.replacement && { ...entry.replacement, sentNs: undefined };
    } else if (entry.kind === "orderAdopted") portfolio.adopt(entry.order);
    else if (isChangeOfOrder(entry)) this.#followChange(entry);
  }

  #followChange(entry: ChangeOfOrder): void {
    const { portfolio, orders } = this;
    const order = orders.find(entry.order);
    if (order === undefined) return;
    if (entry.kind === "orderClosed") return orders.close(order);
    if (entry.kind === "replaceEnded") return endReplace(order, entry.outcome);
    if (entry.kind === "orderRetried") orders.name(order, entry.attempt);
    else order.replace = { ...entry.replacement, sentNs: undefined };
    expectFills(portfolio, order);
  }
}

type ChangeOfOrder = Extract<DeskEntry, { kind: "orderClosed" | "orderRetried" | "replaceWanted" | "replaceEnded" }>;

function isChangeOfOrder(entry: DeskEntry): entry is ChangeOfOrder {
  return ["orderClosed", "orderRetried", "replaceWanted", "replaceEnded"].includes(entry.kind);
}

/** What a venue's connector has kept; nothing if the journal cannot be read, which must not prevent a cancel. */
export function memoryIn(
  folder: DeskFolder,
  desk: string,
  exchanges: readonly ExchangeSpec[],
  venue: ExchangeSpec,
): ConnectorMemory {
  try {
    return JournaledBooks.read(folder, desk, exchanges).memoryAt(venue);
  } catch {
    return borrowedMemory();
  }
}

/** An older journal does not name its markets' assets, but the contact does. */
function listingOf(identity: IdentityEntry, exchanges: readonly ExchangeSpec[]): DeskListing {
  const venues = Array.from(
    Map.groupBy(journaledMarkets(identity), ({ venue }) => venue),
    ([name, markets]) => ({
      name,
      instruments: markets.map((market) => {
        const known = exchanges
          .find((spec) => spec.name === name)
          ?.instruments.find(({ symbol }) => symbol === market.symbol);
        if (known === undefined) throw new Error(`it has ${market.symbol} at ${name}, which the scenario lacks`);
        return withFeeUnits(createInstrument({ ...market, base: known.base, quote: known.quote, isExternal: true }));
      }),
    }),
  );
  return new DeskListing(venues);
}
