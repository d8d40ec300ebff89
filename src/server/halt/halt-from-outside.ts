import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { UserError } from "../../core/errors.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readHeartbeat } from "../desk/heartbeat.ts";
import { haltOfEverything, KillLatch } from "../desk/kill-latch.ts";
import { findContact } from "../desk/venue-contact.ts";
import type { VenueContact, DeskContact } from "../desk/venue-contact.ts";
import { openSession } from "../session/open-session.ts";
import type { VenueHalt } from "./cancel-session.ts";
import { cancelEverything } from "./cancel-session.ts";
import { raiseFence } from "../desk/fence.ts";
import { askPeer } from "../standby/pair/ask-peer.ts";

/** How often a venue that cannot be reached is tried again, and for how long. */
const RETRY_MS = 200;
const PATIENCE_MS = 10_000;

export interface OutsideHalt {
  readonly venues: readonly VenueHalt[];
  /** Why it could not be written down: a desk that starts does not begin halted. */
  readonly notLatched: string | undefined;
  /** Why the desk's other host, if it has one, does not know of the halt. */
  readonly peerNotHalted?: string | undefined;
}

/**
 * Stops a desk without its help, because it hangs or is gone: latches the halt on disk, takes its place at every venue,
 * which ignore it from then on, and cancels everything that rests on its account, whatever the disk says.
 * @param by the origin of the halt, for display
 */
export async function haltFromOutside(
  folder: DeskFolder,
  by: string,
  contact: DeskContact | undefined = findContact(folder),
): Promise<OutsideHalt> {
  const notLatched = latch(folder, by);
  raiseFence(folder);
  // First, or the other host might take over and trade on.
  const { problem: peerNotHalted } = await askPeer(folder, { haltBy: by });
  return { venues: await haltVenues(folder, contact), notLatched, peerNotHalted };
}

async function haltVenues(folder: DeskFolder, contact: DeskContact | undefined): Promise<readonly VenueHalt[]> {
  if (contact === undefined) {
    const message = `${folder.file("venues.json")} is missing or unreadable: run tradeswarm kill with --scenario and --venue`;
    return [{ venue: "all venues", kind: "failed", message }];
  }
  if ("exchanges" in contact) {
    const { cancelAtExchange } = await import("../connectors/cancel-at-exchange.ts");
    return Promise.all(contact.exchanges.map((spec) => cancelAtExchange(spec)));
  }
  const epoch = readHeartbeat(folder)?.life ?? 1;
  return Promise.all(contact.venues.map((venue) => haltAt(venue, contact, epoch)));
}

/** @returns why the disk did not take it */
function latch(folder: DeskFolder, by: string): string | undefined {
  try {
    folder.create();
    new KillLatch(folder).engage(haltOfEverything(by));
    return undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return error.message;
  }
}

async function haltAt(
  { name: venue, symbols }: VenueContact["venues"][number],
  { desk, key, address }: VenueContact,
  epoch: number,
): Promise<VenueHalt> {
  const identity = { desk, venue, key, life: epoch, lifeId: randomBytes(8).toString("hex"), halts: true };
  const untilMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const opened = await openSession(address, identity);
    if (!("refusal" in opened)) {
      const account = await cancelEverything(opened);
      const positions = Array.from(account.positions, ([instrument, lots]) => [symbols[instrument], lots] as const);
      return { venue, kind: "canceled", ...account, positions: new Map(positions) };
    }
    if (opened.refusal !== "unreachable" || performance.now() > untilMs)
      return { venue, kind: "failed", message: opened.message };
    await sleep(RETRY_MS);
  }
}
