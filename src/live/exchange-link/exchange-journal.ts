import { hash } from "node:crypto";
import { UserError } from "../../core/errors.ts";
import {
  beginAnew,
  bindIfNew,
  marketOf,
  openJournalDatabase,
  lastOfKind,
} from "../../store/desk-journal/journal-database.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import type { CheckedAccount } from "./exchange-access.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import { DatabaseSync } from "node:sqlite";
import { JournalFollower } from "../../store/desk-journal/journal-follower.ts";
import { parseExactJson } from "../../core/exact-json.ts";
import { findContact, exchangeModeOf } from "../desk/venue-contact.ts";
import { journaledMarkets } from "../../desk/journal/desk-identity.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { existsSync } from "node:fs";
import { claimFolder } from "../desk/folder-owner.ts";
import { leaderOf, vacateLeadership } from "../../store/desk-journal/leadership.ts";
import { isGone } from "../../store/desk-journal/process-identity.ts";

/** The market of a journal at real exchanges: when it began, and a digest of the accounts. */
const MARKET = /^(?:live|paper)-(\d+)-(\w+)$/;

export function isExchangeMarket(market: string): boolean {
  return MARKET.test(market);
}

/** The kind of account that a journal's market stands for. Undefined for a served market. */
export function accountOfMarket(market: string): "live" | "paper" | undefined {
  if (market.startsWith("live-")) return "live";
  return market.startsWith("paper-") ? "paper" : undefined;
}

/** When the clock of a desk at real exchanges showed 0. In a served market it is 0. */
export function originUnixMsOf(market: string): number {
  return Number(MARKET.exec(market)?.[1] ?? 0);
}

export interface BoundJournal {
  readonly market: string;
  /** When the desk's clock shows 0; the same in every epoch. */
  readonly originUnixMs: number;
  /** Undefined in a new journal. */
  readonly opened: IdentityEntry | undefined;
}

export interface ExchangeJournalOptions {
  readonly folder: DeskFolder;
  readonly desk: string;
  readonly accounts: readonly CheckedAccount[];
  /** Whether to put aside a journal that is damaged, or of other accounts. */
  readonly takesOver: boolean;
}

type KnownAccount = Pick<CheckedAccount, "spec" | "facts">;

/**
 * Ties a desk's journal to its accounts.
 * @throws {UserError} if the journal is of other accounts
 */
export function bindExchangeJournal({ folder, desk, accounts, takesOver }: ExchangeJournalOptions): BoundJournal {
  const digest = accountsDigest(accounts);
  const nowMs = Math.floor(accounts[0].connector.nowMs());
  const mode = accounts[0].spec.paper === undefined ? "live" : "paper";
  const market = `${mode}-${nowMs}-${digest}`;
  const database = openJournalDatabase(folder.journal, desk);
  try {
    // A leader and its standby may start together; the first one sets the time.
    if (marketOf(database) === "") bindIfNew(database, market);
    else if (
      (takesOver && !(marketOf(database).endsWith(digest) && isWhole(folder, database))) ||
      !marketOf(database).startsWith(`${mode}-`)
    ) {
      claimFolder(folder);
      // A leader that is only paused must not write into the new journal.
      const leader = leaderOf(database);
      if (leader.process !== 0 && !isGone(leader)) vacateLeadership(database, 0);
      beginAnew(folder.journal, database, { market, body: "" });
    }
    const [bound = "", origin, found] = MARKET.exec(marketOf(database)) ?? [];
    if (found !== digest)
      throw new UserError(
        `${folder.journal} belongs to another exchange or account: ${mode === "live" ? "check the keys" : "begin anew with paper --fresh"}, or name another folder with --desk`,
      );
    return { market: bound, originUnixMs: Number(origin), opened: identityIn(database) };
  } finally {
    database.close();
  }
}

/** The journal of accounts that are recognized one by one, since some have yet to answer. */
export function keptExchangeJournal(folder: DeskFolder, desk: string, market: string): BoundJournal {
  using database = openJournalDatabase(folder.journal, desk);
  return { market, originUnixMs: originUnixMsOf(market), opened: identityIn(database) };
}

function identityIn(database: DatabaseSync): IdentityEntry | undefined {
  const identity = lastOfKind(database, "deskOpened");
  return identity === undefined ? undefined : (parseExactJson(identity) as IdentityEntry);
}

/** Paper trading must never replace the journal of real money. @throws {UserError} */
export function refuseLiveJournal(folder: DeskFolder, desk: string): void {
  const isLive = (): boolean => {
    const database = openJournalDatabase(folder.journal, desk);
    try {
      return marketOf(database).startsWith("live-");
    } finally {
      database.close();
    }
  };
  if (exchangeModeOf(folder) === "live" || (existsSync(folder.journal) && isLive()))
    throw new UserError(
      `${folder.path} belongs to a desk at a real exchange: name another folder with paper --desks, or live --desk`,
    );
}

/** How the market of a journal of these accounts ends. */
export function accountsDigest(accounts: readonly KnownAccount[]): string {
  const places = accounts.map(({ spec, facts }) => [
    spec.exchange,
    spec.testnet === true,
    spec.address !== undefined,
    facts.account,
  ]);
  return hash("sha256", JSON.stringify(places)).slice(0, 16);
}

/** Ties one account to a journal, so that it can be recognized while another venue does not answer. */
export function accountDigestIn(market: string, account: KnownAccount): string {
  return hash("sha256", `${market} ${accountsDigest([account])}`).slice(0, 16);
}

/** Opens a journal for a moment, and neither creates nor changes it. @throws {Error} if that fails */
export function readJournal<Result>(folder: DeskFolder, read: (database: DatabaseSync) => Result): Result {
  const database = new DatabaseSync(folder.journal, { readOnly: true, timeout: 1_000 });
  try {
    return read(database);
  } finally {
    database.close();
  }
}

function isWhole(folder: DeskFolder, database: DatabaseSync): boolean {
  try {
    const follower = new JournalFollower(folder.journal, database);
    follower.begin();
    for (const entry of follower.read()) void entry;
    return true;
  } catch (error) {
    if (error instanceof UserError) return false;
    throw error;
  }
}

/**
 * Adds the markets' assets to the identity of an older journal, from the last start's contact or from the scenario.
 * @throws {UserError} if neither has them
 */
export function withPairs(opened: IdentityEntry, folder: DeskFolder, { venues }: Scenario): IdentityEntry {
  if (opened.pairs !== undefined) return opened;
  const contact = findContact(folder);
  const known: readonly Pick<ExchangeSpec, "name" | "instruments">[] = [
    ...(contact !== undefined && "exchanges" in contact ? contact.exchanges : []),
    ...venues,
  ];
  const pairs = journaledMarkets(opened).map(({ venue, symbol }) => {
    const found = known
      .flatMap(({ name, instruments }) => (name === venue ? instruments : []))
      .find((each) => each.symbol === symbol);
    if (found === undefined)
      throw new UserError(`the journal does not name the assets of ${symbol} at ${venue}: start once with it`);
    return [found.base, found.quote] as const;
  });
  return { ...opened, pairs };
}
