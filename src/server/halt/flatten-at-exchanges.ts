import { setTimeout as sleep } from "node:timers/promises";
import { persistently } from "../connectors/cancel-at-exchange.ts";
import type { CheckedAccount } from "../connectors/exchange-access.ts";
import { accessExchange } from "../connectors/exchange-access.ts";
import { accountsDigest, originUnixMsOf } from "../connectors/exchange-journal.ts";
import { ExchangeTerms } from "../connectors/exchange-terms.ts";
import { askEach } from "../connectors/many-symbols.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import type { ExchangeContact } from "../desk/venue-contact.ts";
import { noteFlatten } from "./flatten-note.ts";
import { JournaledBooks } from "./journaled-books.ts";
import type { ClosedPosition } from "./position-closer.ts";
import { PositionCloser } from "./position-closer.ts";

/** What a flatten without the desk has come to. */
export interface OutsideFlatten {
  readonly positions: readonly ClosedPosition[];
  /** Why positions may be open that it has not tried to close. */
  readonly problems: readonly string[];
}

/** Closes the positions of a desk that does not run. Its other orders must have been canceled. */
export async function flattenAtExchanges(
  folder: DeskFolder,
  desk: string,
  exchanges: readonly ExchangeContact[],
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
  const opened = await Promise.all(exchanges.map((spec) => openAccount(spec, journal)));
  const accounts = opened.filter((each) => typeof each !== "string");
  const problems = opened.filter((each) => typeof each === "string");
  try {
    // Only all accounts together show that they are the journal's. In another, the coins would be somebody else's.
    if (problems.length === 0 && !journal.market.endsWith(accountsDigest(accounts)))
      problems.push(`${folder.journal} belongs to another exchange or account: check the keys`);
    if (problems.length > 0) return { positions: [], problems };
    const positions = (await Promise.all(accounts.map((account) => closeAll(account, desk, journal)))).flat();
    noteFlatten(folder, journal, positions);
    return { positions, problems };
  } finally {
    for (const { connector } of accounts) await connector.close();
  }
}

/** Any key that may trade will do, and a halted symbol does not stop the others. @returns a text if it fails */
async function openAccount(spec: ExchangeContact, journal: JournaledBooks): Promise<CheckedAccount | string> {
  if (spec.wallet !== undefined) return `${spec.name}: on a chain only the desk closes positions, so start it`;
  const access = await accessExchange(spec).catch((error: unknown) => `${spec.name}: ${(error as Error).message}`);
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

function closeAll(account: CheckedAccount, desk: string, journal: JournaledBooks): Promise<ClosedPosition[]> {
  const { listing, subAccounts } = journal.portfolio;
  const ignore = (): void => undefined;
  const terms = new ExchangeTerms({
    desk,
    listing,
    venue: listing.venues.indexOf(account.spec.name),
    originMs: originUnixMsOf(journal.market),
    filters: account.facts.instruments,
    isShared: account.spec.isShared,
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
  const ordered = new Set(journal.orders.unfinished.map(({ plan }) => plan.market));
  const markets = Array.from(terms.markets.values(), ({ number }) => number).filter(
    (market) => subAccounts.some(({ positions }) => positions[market].lots !== 0) || ordered.has(market),
  );
  return askEach(markets, (market) => new PositionCloser(parts, market).close());
}
