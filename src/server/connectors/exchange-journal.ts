import { hash } from "node:crypto";
import { UserError } from "../../core/errors.ts";
import { beginAnew, bindIfNew, marketOf, openJournalDatabase } from "../../store/desk-journal/journal-database.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { mayBeAlive, readHeartbeat } from "../desk/heartbeat.ts";
import type { CheckedAccount } from "./exchange-access.ts";

/** The market of a journal at real exchanges: when it began, and a digest of the accounts. */
const MARKET = /^live-(\d+)-(\w+)$/;

export function isExchangeMarket(market: string): boolean {
  return MARKET.test(market);
}

/** When the clock of a desk at real exchanges showed 0. In a served market it is 0. */
export function originUnixMsOf(market: string): number {
  return Number(MARKET.exec(market)?.[1] ?? 0);
}

export interface BoundJournal {
  readonly market: string;
  /** When the desk's clock shows 0; the same in every epoch. */
  readonly originUnixMs: number;
}

export interface ExchangeJournalOptions {
  readonly folder: DeskFolder;
  readonly desk: string;
  readonly accounts: readonly CheckedAccount[];
  /** Whether to put aside the journal that is there. */
  readonly beginsAnew: boolean;
}

/**
 * Ties a desk's journal to its accounts.
 * @throws {UserError} if the journal is of other accounts
 */
export function bindExchangeJournal({ folder, desk, accounts, beginsAnew }: ExchangeJournalOptions): BoundJournal {
  const places = accounts.map(({ spec, facts }) => [
    spec.exchange,
    spec.testnet === true,
    spec.address !== undefined,
    facts.account,
  ]);
  const digest = hash("sha256", JSON.stringify(places)).slice(0, 16);
  const nowMs = Math.floor(accounts[0].connector.nowMs());
  const market = `live-${nowMs}-${digest}`;
  const database = openJournalDatabase(folder.journal, desk);
  try {
    // A leader and its standby may start together; the first one sets the time.
    if (marketOf(database) === "") bindIfNew(database, market);
    else if (beginsAnew || !isExchangeMarket(marketOf(database))) {
      refuseIfTrading(folder);
      beginAnew(folder.journal, database, { market, body: "" });
    }
    const [bound = "", origin, found] = MARKET.exec(marketOf(database)) ?? [];
    if (found !== digest)
      throw new UserError(
        `${folder.journal} belongs to another exchange or account: check the keys, or name another folder with --desk`,
      );
    return { market: bound, originUnixMs: Number(origin) };
  } finally {
    database.close();
  }
}

export function refuseIfTrading(folder: DeskFolder): void {
  const beat = readHeartbeat(folder);
  if (beat?.state === "trading" && mayBeAlive(beat))
    throw new UserError(`process ${beat.pid} trades from ${folder.path}: end it first`);
}
