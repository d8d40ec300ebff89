import { DAY_MS } from "../../core/bar-interval.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { RecordKind } from "../../model/record.ts";
import { borrowedRecords } from "../../model/structured.ts";
import { isNativeBinance } from "../../connectors/exchanges.ts";
import { type LineRequest, openExchangeVenue } from "../../connectors/remote/exchange-adapter.ts";
import type { OpenVenue } from "../../desk-host/venue-adapter.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { watchFence } from "../desk/fence.ts";
import { KillLatch, haltOfEverything } from "../desk/kill-latch.ts";
import type { ExchangeContact, DeskContact } from "../desk/venue-contact.ts";
import { exchangeContactOf, exchangeModeOf, paperContactOf } from "../desk/venue-contact.ts";
import { cancelAtExchange, prefixOfAnyJournal } from "./cancel-at-exchange.ts";
import type { CheckedAccount } from "./exchange-access.ts";
import {
  accountDigestIn,
  bindExchangeJournal,
  keptExchangeJournal,
  refuseLiveJournal,
  withPairs,
} from "./exchange-journal.ts";
import { ExchangeLine } from "./exchange-line.ts";
import type { ExchangeDown } from "./exchange-wait.ts";
import { accountNotes, type ExchangeDeskOptions, openAccounts } from "./open-accounts.ts";
import { memoryIn } from "../halt/journaled-books.ts";
import { booksAt } from "./line-parts.ts";
import type { BoundJournal } from "./exchange-journal.ts";
import type { DeskLead, DeskVenues, LineHost } from "../desk/desk-venues.ts";
import { NEVER_NS } from "../../core/instants.ts";
import { formatDuration } from "../../core/duration.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import { journaledMarkets, listingIdentity } from "../../desk/journal/desk-identity.ts";
import { withKeptBars } from "./kept-bars.ts";
import { listedScenario, withPublicListings, isFinerAt } from "./listed-scenario.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { CarryOver } from "../../world/desk/earlier-desk.ts";
import { earlierDesk } from "../../world/desk/earlier-desk.ts";
import { CANDLE_SERVICE } from "../../agents/strategy/candle-service.ts";
import type { Services } from "../../kernel/outside.ts";
import { candleService } from "./candle-service.ts";
import { claimFolder, hasLostFolder } from "../desk/folder-owner.ts";
import { viewOf } from "../../loading/code/kept-code.ts";
import { LineOutlet } from "./line-outlet.ts";
import { RightToSend } from "./right-to-send.ts";
import { StartObjections } from "./start-objections.ts";
import { withLastListings } from "./last-listings.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";

const LOOK_MS = 200;
/** Beyond this, as after the machine has slept, the desk would ask for the fills of the wrong time. */
const DRIFT_MS_MAX = 20_000;
const WITHOUT_JOURNAL =
  "without a journal, the house holds its contracts, and coins count as the owner's, which flatten does not sell. The desk has no stop for either";

interface Objections {
  readonly checks: StartObjections;
  /** By venue: what the start has found. */
  readonly found: readonly (string | undefined)[];
}

/** A desk's accounts at real exchanges, from the checks before its start to its last cancel. */
export class ExchangeDesk implements DeskVenues {
  /** A real market goes on, so a desk ends there only by a signal, after canceling its orders. */
  readonly endNs = NEVER_NS;
  /** The scenario by the journal's clock: it starts when the journal began, and ends its duration from now. */
  readonly scenario: Scenario;
  readonly services: Services;
  readonly #options: ExchangeDeskOptions;
  readonly #accounts: readonly CheckedAccount[];
  readonly #objections: Objections;
  readonly #originUnixMs: number;
  readonly market: string;
  readonly #over = new AbortController();
  #lines: readonly ExchangeLine[] = [];
  /** By venue. */
  readonly #outlets: LineOutlet[] = [];
  #right: RightToSend | undefined;
  #looks: NodeJS.Timeout | undefined;

  private constructor(
    options: ExchangeDeskOptions,
    accounts: readonly CheckedAccount[],
    { market, originUnixMs }: BoundJournal,
    objections: Objections,
  ) {
    this.#objections = objections;
    this.market = market;
    this.#options = options;
    this.#accounts = accounts;
    this.#originUnixMs = originUnixMs;
    const ageNs = Math.round(this.#nowMs - originUnixMs) * NS_PER_MILLISECOND;
    const duration = Math.min(ageNs + options.scenario.duration, NEVER_NS);
    this.services = { [CANDLE_SERVICE]: candleService(accounts) };
    const date = new Date(originUnixMs).toISOString();
    this.scenario = { ...options.scenario, duration, date, start: (originUnixMs % DAY_MS) * NS_PER_MILLISECOND };
  }

  /** Checks keys, instruments and journal, and announces the accounts. @throws {UserError} if the desk must not trade */
  static async open(options: ExchangeDeskOptions, announce: (text: string) => void): Promise<ExchangeDesk> {
    const { name, folder, takesOver = false, isPaper = false, log } = options;
    if (isPaper) refuseLiveJournal(folder, name);
    const down = new Map<string, ExchangeDown>();
    const scenario = await withPublicListings(options.scenario, folder, (venue, error) => down.set(venue, error));
    const exchanges = contactFor({ ...options, scenario }).exchanges.map((spec) => withLastListings(spec, folder));
    if (isPaper) folder.create();
    let opened: ExchangeDesk | undefined;
    const maySend = (): boolean => opened === undefined || opened.#right?.maySend() !== false;
    const specs = exchanges.map((spec) => ({ ...spec, maySend }));
    const { accounts, keptMarket } = await openAccounts(specs, { ...options, scenario }, { down, announce });
    const checks = new StartObjections(options, exchanges);
    try {
      const found: (string | undefined)[] = [];
      for (const account of accounts) found.push(account.late === undefined ? await checks.at(account) : undefined);
      folder.create();
      if (takesOver) await clearAccounts(folder, name, exchanges);
      const bound =
        keptMarket === undefined
          ? bindExchangeJournal({ folder, desk: name, accounts, takesOver })
          : keptExchangeJournal(folder, name, keptMarket);
      checks.bindTo(bound.market);
      if (isPaper && bound.opened !== undefined)
        log(
          `${name} continues its paper account of ${new Date(bound.originUnixMs).toISOString().slice(0, 10)}; paper --fresh begins anew`,
        );
      if (!isPaper && exchangeModeOf(folder) === "paper")
        log(`the paper account in ${folder.path} ends here; its journal is kept beside the new one`);
      if (takesOver)
        log(
          `${name} is taken over: ${bound.opened === undefined ? WITHOUT_JOURNAL : "its agents keep their positions and stops"}. It is halted until ${withDesk("tradeswarm resume", folder.path)}`,
        );
      const listed = listedScenario(options.scenario, {
        filters: accounts.map(({ facts }) => facts.instruments),
        isPaper,
        journaled: bound.opened === undefined ? [] : journaledMarkets(bound.opened),
        log,
      });
      opened = new ExchangeDesk({ ...options, scenario: withKeptBars(listed, bound.opened, log) }, accounts, bound, {
        checks,
        found,
      });
      return opened;
    } catch (error) {
      checks.release();
      for (const { connector } of accounts) await connector.close();
      throw error;
    }
  }

  get contact(): DeskContact {
    const contact = contactFor(this.#options);
    for (const [venue, spec] of contact.exchanges.entries()) {
      const account = this.#accounts[venue];
      spec.accountDigest = account.late?.digest ?? accountDigestIn(this.market, account);
      const kept = spec.brokerFile === undefined ? undefined : viewOf(spec.brokerFile).kept;
      if (kept !== undefined) spec.brokerCopies = kept.copies;
      for (const instrument of spec.instruments)
        instrument.lastListed = account.facts.instruments.find(({ symbol }) => symbol === instrument.symbol);
    }
    return contact;
  }

  fundingWarnings(): readonly string[] {
    return this.#accounts.flatMap(({ connector }) => connector.fundingWarnings?.() ?? []);
  }

  /** The value of `performance.now()` at which the desk's clock shows 0. */
  get originMs(): number {
    return performance.now() - (this.#nowMs - this.#originUnixMs);
  }

  /** By the first exchange that has answered at the start. */
  get #nowMs(): number {
    return (this.#accounts.find(({ late }) => late === undefined) ?? this.#accounts[0]).connector.nowMs();
  }

  /** Aborts when the desk has traded for the scenario's duration. */
  get over(): AbortSignal {
    return this.#over.signal;
  }

  get aheadVenues(): readonly number[] {
    const { scenario, name } = this.#options;
    if (scenario.desks.some((desk) => desk.name === name && desk.waitForDisk === true)) return [];
    return [...this.#accounts.keys()].filter((venue) => this.#isAtBinance(venue));
  }

  /** Whether a venue's orders reach a real account by Binance's own API. */
  #isAtBinance(venue: number): boolean {
    const { spec } = this.#accounts[venue];
    return isNativeBinance(spec) && spec.fix === undefined && spec.paper === undefined;
  }

  readonly openVenue: OpenVenue = (options) =>
    openExchangeVenue(options, (request) => this.#outlets[options.venue].send(request));

  relistingFor(desk: Desk, found: IdentityEntry): Pick<CarryOver, "from" | "opened" | "reopens"> | undefined {
    const { folder, takesOver: reopens = false } = this.#options;
    const { markets } = listingIdentity(desk.options.listing, desk.options.reportingAsset);
    if (markets.join() === found.markets.join() && !reopens) return undefined;
    const opened = withPairs(found, folder, this.scenario);
    return { from: earlierDesk(this.scenario, desk, opened), opened, reopens };
  }

  connect({ market }: DeskLead): Promise<string> {
    return market === this.market
      ? Promise.resolve(market)
      : Promise.reject(new UserError("the journal has begun anew: start the standby again"));
  }

  openLines({
    standalone,
    driver,
    hand,
    mayTrade,
    maySend,
    onRefused,
    onFinerGrid,
  }: LineHost): readonly ExchangeLine[] {
    const { scenario, name, folder, log } = this.#options;
    // The flatten that emptied an instrument before its removal is still latched.
    const latch = new KillLatch(folder);
    for (const kill of latch.read())
      if (
        kill.scope === "instrument" &&
        standalone.desk.path.risk.desk.scopes.find(kill.scope, kill.name) === undefined
      )
        latch.release(kill);
    const { originMs } = this;
    const isFenced = watchFence(folder);
    const right = new RightToSend({ mayTrade, maySend }, isFenced);
    this.#right = right;
    this.#looks = setInterval(() => {
      if (isFenced()) onRefused("it was halted from outside");
      if (Math.abs(this.originMs - originMs) > DRIFT_MS_MAX)
        onRefused("its clock has left the exchange's: start it again");
      if (driver.clockNs < this.scenario.duration || this.over.aborted) return;
      log(
        `${name} ends, because the scenario's duration of ${formatDuration(scenario.duration)} is over: leave it out to trade on`,
      );
      this.#over.abort();
    }, LOOK_MS);
    this.#lines = standalone.venues.map(({ actor }, venue) => {
      const line = new ExchangeLine({
        account: this.#accounts[venue],
        desk: name,
        folder: this.#options.folder.path,
        listing: standalone.desk.options.listing,
        venue,
        originMs: this.#originUnixMs,
        driver,
        cancelsOnDisconnect: scenario.desks.some((desk) => desk.name === name && desk.cancelOnDisconnect),
        takesOver: this.#options.takesOver,
        isWatched: this.#options.isWatched,
        mayTrade: (order) => right.mayTrade(order),
        books: booksAt(standalone.desk.path, venue),
        sessions: standalone.desk.sessions,
        onRefused,
        deadManSwitch: scenario.desks.find((desk) => desk.name === name)?.deadManSwitch,
        objection: this.#objections.found[venue],
        objectionOnJoining: (facts) => this.#objections.checks.at({ ...this.#accounts[venue], facts }),
        onJoined: (facts) => {
          log(`${standalone.venues[venue].name} has answered, and joins the desk`);
          for (const text of accountNotes({ ...this.#accounts[venue], facts }, this.#options)) log(text);
        },
        onFilters: (filters) => {
          if (this.#options.isPaper === true) return;
          if (scenario.venues[venue].instruments.some((instrument) => isFinerAt(filters, instrument))) onFinerGrid();
        },
        tell: (message) => {
          try {
            hand(actor, borrowedRecords(RecordKind.structured, message));
          } catch (error) {
            onRefused((error as Error).message);
          }
        },
        log,
      });
      const send = (request: LineRequest): void => line.request(request);
      this.#outlets[venue] = new LineOutlet((request) => right.during(send, request), this.#isAtBinance(venue));
      return line;
    });
    standalone.desk.showProviders(() => this.#lines.flatMap((line) => line.providerReports()));
    return this.#lines;
  }

  async cancelLast(): Promise<void> {
    await Promise.all(this.#lines.map((line) => line.cancelLast()));
  }

  async close(): Promise<void> {
    clearInterval(this.#looks);
    this.#objections.checks.release();
    await Promise.all(this.#lines.map((line) => line.release()));
    for (const { connector } of this.#accounts) await connector.close();
  }
}

function contactFor({ scenario, name, folder, isPaper }: ExchangeDeskOptions): ReturnType<typeof exchangeContactOf> {
  return isPaper === true ? paperContactOf(scenario, name, folder) : exchangeContactOf(scenario, name);
}

async function clearAccounts(folder: DeskFolder, desk: string, exchanges: readonly ExchangeContact[]): Promise<void> {
  claimFolder(folder);
  new KillLatch(folder).engage(haltOfEverything("--take-over"));
  const prefix = prefixOfAnyJournal(folder, { desk, exchanges });
  for (const halt of await Promise.all(
    exchanges.map((spec) =>
      cancelAtExchange(
        { ...spec, maySend: () => !hasLostFolder(folder) },
        { prefix, memory: () => memoryIn(folder, desk, exchanges, spec) },
      ),
    ),
  )) {
    if (halt.kind === "canceled" && halt.resting === 0) continue;
    throw new UserError(
      `${halt.venue} cannot be taken over: ${halt.kind === "failed" ? halt.message : "orders still rest"}`,
      { exitCode: ExitCode.failed },
    );
  }
}
