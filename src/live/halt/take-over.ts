import { randomBytes } from "node:crypto";
import { ExitCode, UserError } from "../../core/errors.ts";
import { exactJson } from "../../core/exact-json.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { ATTEMPTS_MAX } from "../../desk/execution/client-order-id.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import { beginAnew, openJournalDatabase } from "../../store/desk-journal/journal-database.ts";
import { vacateLeadership } from "../../store/desk-journal/leadership.ts";
import { cancelEverything } from "./cancel-session.ts";
import { openSession } from "../session/open-session.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { haltOfEverything, KillLatch } from "../desk/kill-latch.ts";
import type { VenueContact } from "../desk/venue-contact.ts";

interface ClearedAccount {
  readonly market: string;
  readonly life: number;
  readonly orderId: number;
  /** A time after the account's last fill. */
  readonly asOfNs: number;
}

/**
 * Prepares a folder for an account whose journal is lost: cancels its orders, and begins a journal whose epochs and order
 * ids follow those that the venues have seen. The desk begins halted, because its kills and loss history are lost too.
 * @throws {UserError} if a desk is connected, or a venue does not confirm that the orders are gone
 */
export async function takeOverAccount(folder: DeskFolder, contact: VenueContact): Promise<void> {
  const database = openJournalDatabase(folder.journal, contact.desk);
  try {
    const accounts = await Promise.all(contact.venues.map(({ name }) => clearAccount(name, contact)));
    const nextOrder = Math.floor(Math.max(...accounts.map(({ orderId }) => orderId)) / ATTEMPTS_MAX) + 1;
    const entries: DeskEntry[] = [
      ...accounts.map(({ asOfNs }, venue) => ({ kind: "accountTakenOver", venue, asOfNs }) as const),
      { kind: "riskKept", nextOrder, working: [], rates: [] },
    ];
    new KillLatch(folder).engage(haltOfEverything("--take-over"));
    vacateLeadership(database, Math.max(...accounts.map(({ life }) => life)));
    beginAnew(folder.journal, database, {
      market: accounts[0].market,
      body: entries.map((entry) => exactJson(entry)).join("\n"),
    });
  } finally {
    database.close();
  }
}

async function clearAccount(venue: string, { desk, key, address }: VenueContact): Promise<ClearedAccount> {
  const failure = (why: string): UserError =>
    new UserError(`${desk} cannot be taken over at ${venue}: ${why}`, { exitCode: ExitCode.failed });
  const opened = await openSession(address, {
    desk,
    venue,
    key,
    life: 1,
    lifeId: randomBytes(8).toString("hex"),
    halts: true,
    takesOver: true,
  });
  if ("refusal" in opened) throw failure(opened.message);
  const { resting } = await cancelEverything(opened);
  if (resting !== 0 || opened.used === undefined) throw failure("the venue has not confirmed that all orders are gone");
  return {
    ...opened.used,
    market: opened.market,
    asOfNs: Math.floor((performance.now() - opened.originMs) * NS_PER_MILLISECOND),
  };
}
