import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { shellQuoted } from "../../core/shell-quote.ts";
import { nearestSteps } from "../../connectors/remote/exchange-amounts.ts";
import { lastOfKind, marketOf } from "../../store/desk-journal/journal-database.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { JournaledBooks } from "../halt/journaled-books.ts";
import { ContractClaim } from "./contract-claim.ts";
import type { CheckedAccount } from "./exchange-access.ts";
import { accountOfMarket, originUnixMsOf, readJournal } from "./exchange-journal.ts";
import { orderPrefixOf } from "./exchange-terms.ts";
import { startFailure } from "./exchange-wait.ts";
import { patiently } from "./many-symbols.ts";
import type { ExchangeDeskOptions } from "./open-accounts.ts";
import { type OtherDesk, otherDesksAtExchange } from "./other-desks.ts";

/** A desk that may hold positions waits no longer than this to learn of other desks, since its exits wait too. */
const SEARCH_MS_MAX = 15_000;
const NAMED_MAX = 3;

/**
 * Works out at each start why a desk must open no positions: its account may not trade a symbol, or another desk trades one
 * of its contracts there. A new desk is refused for that. One that has run before may hold positions, so it starts reduce-only.
 */
export class StartObjections {
  readonly #options: ExchangeDeskOptions;
  readonly #specs: readonly ExchangeSpec[];
  /** The market of the desk's journal at real exchanges, if the desk has run with it. */
  #market: string | undefined;
  readonly #claims: ContractClaim[] = [];
  #isReleased = false;

  constructor(options: ExchangeDeskOptions, specs: readonly ExchangeSpec[]) {
    this.#options = options;
    this.#specs = specs;
    this.#market = liveMarketOf(options);
  }

  /**
   * It sends and cancels nothing.
   * @returns the cause and the remedy, if there is an objection
   * @throws {UserError} in place of that, if the desk is new
   */
  async at(account: CheckedAccount): Promise<string | undefined> {
    const { spec, facts } = account;
    if (spec.paper !== undefined) return undefined;
    const objection = forbiddenText(facts.forbidden ?? []) ?? otherDesksText(await this.#otherDesks(account));
    if (objection === undefined) return undefined;
    if (this.#isNew) throw new UserError(`${spec.name} (${spec.exchange}): ${objection}`);
    // A desk that opens nothing must not keep the contracts from the other one.
    this.release();
    return objection;
  }

  /** Call it once the desk has its journal. */
  bindTo(market: string): void {
    this.#market = market;
    for (const claim of this.#claims) claim.bindTo(market);
  }

  /** Leaves the desk's contracts to others. */
  release(): void {
    this.#isReleased = true;
    for (const claim of this.#claims.splice(0)) claim.release();
  }

  get #isNew(): boolean {
    return this.#market === undefined && this.#options.takesOver !== true;
  }

  async #otherDesks(account: CheckedAccount): Promise<OtherDesk[]> {
    const { spec, connector, facts, explain } = account;
    const contracts = facts.instruments.filter(({ isContract }) => isContract === true).map(({ symbol }) => symbol);
    if (contracts.length === 0) return [];
    const running = this.#claim(account);
    // A broker's connector needs the desk's journal before it can be asked about the account.
    if (running.length > 0 || connector.keepIn !== undefined) return running;
    try {
      return await this.#search(account, contracts);
    } catch (error) {
      const failure = `it cannot be read whether another desk trades there: ${explain(error)}`;
      if (this.#isNew) throw startFailure(`${spec.name} (${spec.exchange}): ${failure}`, error);
      this.#options.log(`${spec.name}: ${failure}`);
      return [];
    }
  }

  /** @returns the desks on this machine that have claimed one of the contracts before */
  #claim(account: CheckedAccount): OtherDesk[] {
    const { name: desk, folder, takesOver, hasSecondHost, log } = this.#options;
    // Without an id, two accounts at one broker could not be told apart.
    if (account.facts.account === "" || this.#isReleased) return [];
    try {
      const claim = new ContractClaim(account, { desk, folder, market: this.#market ?? "" });
      this.#claims.push(claim);
      const expectsNamesake = takesOver === true || hasSecondHost === true;
      return claim.rivals().filter(({ name }) => !expectsNamesake || name !== desk);
    } catch (error) {
      log(`other desks on this machine will see this one only by its orders: ${errorMessage(error)}`);
      return [];
    }
  }

  async #search({ spec, connector }: CheckedAccount, contracts: readonly string[]): Promise<OtherDesk[]> {
    const over = new AbortController();
    const { signal } = over;
    const pause = (ms: number): Promise<boolean> => sleep(ms, true, { signal }).catch(() => false);
    let books: JournaledBooks | undefined;
    const search = otherDesksAtExchange({
      connector,
      contracts,
      desk: this.#options.name,
      tag: this.#market === undefined ? undefined : orderPrefixOf("", originUnixMsOf(this.#market)),
      isOwnPosition: (symbol, qty) => holdsExactly((books ??= this.#readBooks()), { venue: spec.name, symbol, qty }),
      ask: async (request) => {
        signal.throwIfAborted();
        return await patiently({ report: () => undefined, pause }, request);
      },
    });
    const timeout = (): Promise<never> =>
      pause(SEARCH_MS_MAX).then(() => Promise.reject(new Error(`no result within ${SEARCH_MS_MAX / 1_000} s`)));
    try {
      return await (this.#isNew ? search : Promise.race([search, timeout()]));
    } finally {
      over.abort();
    }
  }

  #readBooks(): JournaledBooks | undefined {
    const { folder, name } = this.#options;
    try {
      return this.#market === undefined ? undefined : JournaledBooks.read(folder, name, this.#specs);
    } catch {
      // The position's fills tell the same, only more slowly.
      return undefined;
    }
  }
}

function liveMarketOf({ folder }: ExchangeDeskOptions): string | undefined {
  try {
    return readJournal(folder, (database) => {
      const market = marketOf(database);
      return accountOfMarket(market) === "live" && lastOfKind(database, "deskOpened") !== undefined
        ? market
        : undefined;
    });
  } catch {
    // There is no journal, or the start will say what is wrong with it.
    return undefined;
  }
}

/** Whether the desk's agents hold the account's whole position. */
function holdsExactly(
  books: JournaledBooks | undefined,
  { venue, symbol, qty }: Readonly<Record<"venue" | "symbol" | "qty", string>>,
): boolean {
  if (books === undefined) return false;
  const { listing, subAccounts } = books.portfolio;
  const market = listing.markets.find(
    (each) => listing.venues[each.venue] === venue && each.listed.instrument.symbol === symbol,
  );
  if (market === undefined) return false;
  const [, ...agents] = subAccounts;
  const heldLots = agents.reduce((lots, { positions }) => lots + positions[market.number].lots, 0);
  return heldLots === nearestSteps(qty, market.listed.instrument.lot);
}

function forbiddenText(causes: readonly string[]): string | undefined {
  if (causes.length === 0) return undefined;
  return (
    `${firstOf(causes)}. Get that permission at the exchange, or choose another --symbol or --exchange. ` +
    "tradeswarm paper needs no permission"
  );
}

function otherDesksText(desks: readonly OtherDesk[]): string | undefined {
  if (desks.length === 0) return undefined;
  const signs = desks.map(
    ({ symbol, name, sign }) =>
      `${symbol} is traded by ${name === undefined ? "another desk" : `the desk ${name}`}, which ${sign}`,
  );
  const [{ folder }] = desks;
  return (
    `${firstOf(signs)}. An account has one position in a contract, so two desks would close each other's. ` +
    "Choose another --symbol, or the keys of another account. Or close what the other desk holds with " +
    `tradeswarm kill --grade flatten --desk ${folder === undefined ? "ITS_FOLDER" : shellQuoted(folder)}, and end it`
  );
}

function firstOf(causes: readonly string[]): string {
  const more = causes.length > NAMED_MAX ? [`and ${causes.length - NAMED_MAX} more`] : [];
  return printable([...causes.slice(0, NAMED_MAX), ...more].join("; "));
}
