import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { UserError } from "../../core/errors.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readHeartbeat } from "../desk/heartbeat.ts";
import type { LatchedKill } from "../desk/kill-latch.ts";
import { haltOfEverything, KillLatch } from "../desk/kill-latch.ts";
import { findContact } from "../desk/venue-contact.ts";
import type { VenueContact, DeskContact } from "../desk/venue-contact.ts";
import { openSession } from "../session/open-session.ts";
import type { VenueHalt } from "./cancel-session.ts";
import { cancelEverything } from "./cancel-session.ts";
import type { FlattenOptions, OutsideFlatten } from "./flatten-at-exchanges.ts";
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
  /** Set if positions were to be closed. */
  readonly flatten?: OutsideFlatten | undefined;
}

export interface OutsideHaltOptions extends FlattenOptions {
  readonly grade?: "halt" | "flatten";
  /** At an exchange: whether to cancel stops and other people's orders too. */
  readonly allOrders?: boolean | undefined;
  /** The folder may be an old copy, so the orders of any journal of that desk count as its own. */
  readonly mayBeStale?: boolean;
  /** Whether the desk runs and has engaged the halt itself. It then goes on, to work the stops that wait at it. */
  readonly hasDeskHalted?: boolean;
  /** Asked before each request to an exchange. */
  readonly maySend?: () => boolean;
}

/**
 * Stops a desk without its help, because it hangs or is gone: latches the halt on disk, takes its place at every venue,
 * which ignore it from then on, and cancels everything that rests on its account, whatever the disk says. At a
 * real exchange it cancels only the desk's own orders, and leaves its stops.
 * @param by the origin of the halt, for display
 */
export async function haltFromOutside(
  folder: DeskFolder,
  by: string,
  contact: DeskContact | undefined = findContact(folder),
  options: OutsideHaltOptions = {},
): Promise<OutsideHalt> {
  const { grade = "halt" } = options;
  const notLatched = latch(folder, { ...haltOfEverything(by), grade });
  if (options.hasDeskHalted !== true) raiseFence(folder);
  // First, or the other host might take over and trade on.
  const { problem: peerNotHalted } = await askPeer(folder, { haltBy: by });
  const halts = await haltVenues(folder, contact, options);
  let flatten: OutsideFlatten | undefined;
  if (grade === "flatten" && contact !== undefined && "exchanges" in contact) {
    const { flattenAtExchanges } = await import("./flatten-at-exchanges.ts");
    flatten = await flattenAtExchanges(folder, { ...contact, halts }, options);
  }
  const halt = { venues: await Promise.all(halts), notLatched, peerNotHalted };
  if (grade === "halt") return halt;
  if (flatten !== undefined) return { ...halt, flatten };
  return { ...halt, flatten: { positions: [], problems: halt.venues.flatMap(reasonsNotFlat) } };
}

/** For a venue at which nothing was closed. One that has not said what it holds does not count as flat. */
function reasonsNotFlat(halt: VenueHalt): string[] {
  if (halt.kind === "failed" || halt.resting === undefined)
    return [`${halt.venue}: it is not known whether positions are open there`];
  if (halt.positions.size === 0) return [];
  return [`${halt.venue}: in a served market only the desk closes positions, so start it`];
}

/** Begins at all venues at once. @returns the outcomes by venue, so that none need wait for another */
async function haltVenues(
  folder: DeskFolder,
  contact: DeskContact | undefined,
  { allOrders, mayBeStale = false, maySend }: OutsideHaltOptions,
): Promise<readonly Promise<VenueHalt>[]> {
  if (contact === undefined) {
    const message = `${folder.file("venues.json")} is missing or unreadable: run tradeswarm kill with --scenario and --venue`;
    return [Promise.resolve({ venue: "all venues", kind: "failed", message })];
  }
  if ("exchanges" in contact) {
    const { cancelAtExchange, ownPrefixIn, prefixOfAnyJournal } =
      await import("../exchange-link/cancel-at-exchange.ts");
    const { memoryIn } = await import("./journaled-books.ts");
    const { withLastListings } = await import("../exchange-link/last-listings.ts");
    const own = ownPrefixIn(folder, contact.desk);
    const prefix = own === undefined || mayBeStale ? prefixOfAnyJournal(folder, contact) : own;
    return contact.exchanges.map((spec) =>
      cancelAtExchange(withLastListings({ ...spec, maySend }, folder), {
        prefix,
        allOrders,
        memory: () => memoryIn(folder, contact.desk, contact.exchanges, spec),
      }),
    );
  }
  const epoch = readHeartbeat(folder)?.life ?? 1;
  return contact.venues.map((venue) => haltAt(venue, contact, epoch));
}

/** @returns why the disk did not take it */
function latch(folder: DeskFolder, kill: LatchedKill): string | undefined {
  try {
    folder.create();
    new KillLatch(folder).engage(kill);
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
