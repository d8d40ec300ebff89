import { setTimeout as sleep } from "node:timers/promises";
import { persistently } from "../exchange-link/cancel-at-exchange.ts";
import type { CheckedAccount } from "../exchange-link/exchange-access.ts";
import { accessExchange } from "../exchange-link/exchange-access.ts";
import { accountDigestIn, accountsDigest, originUnixMsOf } from "../exchange-link/exchange-journal.ts";
import { ExchangeTerms, isAtBroker } from "../exchange-link/exchange-terms.ts";
import { askEach } from "../exchange-link/many-symbols.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { KillLatch } from "../desk/kill-latch.ts";
import type { ExchangeContact } from "../desk/venue-contact.ts";
import type { VenueHalt } from "./cancel-session.ts";
import { FlattenNote } from "./flatten-note.ts";
import { JournaledBooks } from "./journaled-books.ts";
import type { ClosedPosition, CloserOptions } from "./position-closer.ts";
import { PositionCloser } from "./position-closer.ts";
import { withLastListings } from "../exchange-link/last-listings.ts";
import { PairedClosers } from "./paired-closers.ts";

/** By market. */
type Closers = ReadonlyMap<number, PositionCloser>;

/** What a flatten without the desk has come to. */
export interface OutsideFlatten {
  readonly positions: readonly ClosedPosition[];
  /** Why positions may be open that it has not tried to close. */
  readonly problems: readonly string[];
}

export interface FlattenOptions {
  /** Ends a flatten early. It then protects what is left, as after a failure. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a flatten begins on a position, and after each fill that leaves some of it. */
  readonly onProgress?: ((position: ClosedPosition) => void) | undefined;
}

interface AbsentDesk {
  readonly desk: string;
  readonly exchanges: readonly ExchangeContact[];
  /** By venue: the cancels of its other orders, which must come first. */
  readonly halts: readonly Promise<VenueHalt>[];
}

/** Closes the positions of a desk that does not run. */
export async function flattenAtExchanges(
  folder: DeskFolder,
  { desk, exchanges, halts }: AbsentDesk,
  { signal, onProgress }: FlattenOptions = {},
): Promise<OutsideFlatten> {
  let journal: JournaledBooks;
  try {
    journal = JournaledBooks.read(folder, desk, exchanges);
  } catch (error) {
    return {
      positions: [],
      problems: [`${folder.journal} does not tell what the desk holds: ${(error as Error).message}`],
    };
  }
  const opening = exchanges.map(async (spec, venue) =>
    "isSilent" in (await halts[venue])
      ? `${spec.name} does not answer`
      : openAccount(withLastListings(spec, folder), journal),
  );
  const { listing } = journal.portfolio;
  const reached = new Map(exchanges.map(({ name }) => [name, Promise.withResolvers<Closers | undefined>()]));
  const paired = new PairedClosers(
    journal.pairs,
    async (market) => {
      const closers = await reached.get(listing.venues[listing.markets[market].venue])?.promise;
      return closers?.get(market);
    },
    signal,
  );
  const note = new FlattenNote(folder, journal);
  const options: CloserOptions = {
    keepsStopsOff: new KillLatch(folder).hasCanceledStops,
    onProgress: (position) => {
      note.keep({ ...position, isUnfinished: true });
      onProgress?.(position);
    },
  };
  const closeAt = async (
    { name, accountDigest }: ExchangeContact,
    venue: number,
  ): Promise<ClosedPosition[] | string> => {
    const account = await opening[venue];
    if (typeof account === "string") return account;
    try {
      // In another account, the coins would be somebody else's.
      if (accountDigest !== accountDigestIn(journal.market, account)) {
        const all = (await Promise.all(opening)).filter((each) => typeof each !== "string");
        if (all.length < exchanges.length) return `${name}: without the other venues, its account cannot be recognized`;
        if (!journal.market.endsWith(accountsDigest(all)))
          return `${folder.journal} belongs to another exchange or account: check the keys`;
      }
      const closers = closersOf(account, { desk, journal }, options);
      reached.get(name)?.resolve(closers);
      return await askEach([...closers], async ([market, closer]) => {
        const position = await paired.close(market, closer);
        note.keep(position);
        return position;
      });
    } finally {
      await account.connector.close();
    }
  };
  const closing = exchanges.map((spec, venue) =>
    closeAt(spec, venue).finally(() => reached.get(spec.name)?.resolve(undefined)),
  );
  const outcomes = await Promise.all(closing);
  const positions = outcomes.filter((each) => typeof each !== "string").flat();
  const problems = outcomes.filter((each) => typeof each === "string");
  return { positions, problems: [...new Set(problems)] };
}

/** Any key that may trade will do, and a halted symbol does not stop the others. @returns a text if it fails */
async function openAccount(spec: ExchangeContact, journal: JournaledBooks): Promise<CheckedAccount | string> {
  if (spec.wallet !== undefined) return `${spec.name}: on a chain only the desk closes positions, so start it`;
  // Where a provider cannot be opened, the exchange's own prices will do.
  const access = await accessExchange(spec)
    .catch(() => accessExchange({ ...spec, providers: undefined }))
    .catch((error: unknown) => `${spec.name}: ${(error as Error).message}`);
  if (typeof access === "string") return access;
  const connector = access.connect();
  connector.keepIn?.(journal.memoryAt(spec));
  try {
    await persistently(() => connector.synchronize());
    return { ...access, connector, facts: await persistently(() => connector.describe()) };
  } catch (error) {
    await connector.close();
    return `${spec.name}: ${access.explain(error)}`;
  }
}

function closersOf(
  account: CheckedAccount,
  { desk, journal }: { readonly desk: string; readonly journal: JournaledBooks },
  options: CloserOptions,
): Closers {
  const { listing, subAccounts } = journal.portfolio;
  const ignore = (): void => undefined;
  const terms = new ExchangeTerms({
    desk,
    listing,
    venue: listing.venues.indexOf(account.spec.name),
    originMs: originUnixMsOf(journal.market),
    filters: account.facts.instruments,
    isShared: account.spec.isShared,
    isBroker: isAtBroker(account.spec, account.connector),
    log: ignore,
  });
  const parts = {
    ...account,
    terms,
    journal,
    tell: ignore,
    report: ignore,
    pause: (ms: number) => sleep(ms, true, { ref: false }),
  };
  const ordered = new Set([...journal.orders.unfinished.map(({ plan }) => plan.market), ...journal.marketsInDoubt]);
  const markets = Array.from(terms.markets.values(), ({ number }) => number).filter(
    (market) => subAccounts.some(({ positions }) => positions[market].lots !== 0) || ordered.has(market),
  );
  return new Map(markets.map((market) => [market, new PositionCloser(parts, market, options)]));
}
