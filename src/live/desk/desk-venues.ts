import type { Nanos } from "../../core/units.ts";
import type { WallDriver } from "../../kernel/wall-driver.ts";
import type { StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import type { PeerCarrier } from "../peers/peer-carrier.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import type { CarryOver } from "../../world/desk/earlier-desk.ts";
import type { OpenVenue } from "../../desk-host/venue-adapter.ts";
import type { Services } from "../../kernel/outside.ts";

/** Where a desk's process trades: a served market, or accounts at real venues. Methods are listed in call order. */
export interface DeskVenues {
  /** When the desk stops by itself, without canceling its orders. */
  readonly endNs: Nanos;
  /** What the desk itself may ask for, such as candles. */
  readonly services?: Services;
  /** Aborts when the desk should cancel its orders and end. */
  readonly over?: AbortSignal;
  /** The value of `performance.now()` at which the desk's clock shows 0. Read after `connect`. */
  readonly originMs: number;
  /** The venues at which orders may leave ahead of the disk, because a successor can ask for them there. */
  readonly aheadVenues?: readonly number[];
  /** Opens the desk's side of a line, if that does not go through the venue's relay. */
  readonly openVenue?: OpenVenue;
  /** Called before the process competes for the lead. @throws {UserError} if the journal does not belong here */
  checkJournal?(path: string, market: string): void;
  /** Present where instruments may change. @returns how to carry a journal over to this desk, if that is needed */
  relistingFor?(desk: Desk, opened: IdentityEntry): Pick<CarryOver, "from" | "opened" | "reopens"> | undefined;
  /**
   * Called once the process leads.
   * @returns the market's id, or undefined if the signal came first. A journal of another market begins anew.
   * @throws {UserError} if the desk must not trade
   */
  connect(lead: DeskLead, signal: AbortSignal): Promise<string | undefined>;
  /** Undoes `connect` when the desk does not start after all. */
  disconnect?(): void;
  /** @returns one line for each venue, in the scenario's order */
  openLines(host: LineHost): readonly DeskLine[];
  /** Called when the desk ends with working orders and no successor. */
  cancelLast?(): Promise<void>;
  /** See `Connector.fundingWarnings`. */
  fundingWarnings?(): readonly string[];
}

export interface DeskLead {
  readonly epoch: number;
  /** The market that the journal was written in; empty for a new journal. */
  readonly market: string;
  /** How the process was started. */
  readonly role: "leader" | "standby";
}

/** What a desk's process provides for its lines. */
export interface LineHost {
  readonly standalone: StandaloneDesk;
  readonly driver: WallDriver;
  readonly hand: (actor: number, records: Int32Array) => void;
  /** Whether the process still holds the lease. Ask right before sending anything that adds risk. */
  readonly mayTrade: (order?: "entry" | "exit") => boolean;
  /** False once another process has the desk. Ask right before sending anything at all. */
  readonly maySend: () => boolean;
  /** Ends the process. */
  readonly onRefused: (reason: string) => void;
  /** Has the process start over, because a venue's grid has become finer than the desk's. */
  readonly onFinerGrid: () => void;
}

/** A desk's connection to one venue. */
export interface DeskLine {
  readonly isUp: boolean;
  /** Present if the venue relays messages between desks. */
  readonly peers?: PeerCarrier;
  /** Called when the lease runs out. Venues with `cancelLast` do not need it. */
  cancelAll?(): void;
  end(): void;
}
