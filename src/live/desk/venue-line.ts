import { sessionChange } from "../../model/desk-control.ts";
import { RecordKind } from "../../model/record.ts";
import type { Relay } from "../../connectors/remote/relay.ts";
import type { Hello } from "../session/handshake.ts";
import type { Address, NoSession, OpenedSession } from "../session/open-session.ts";
import { openSession } from "../session/open-session.ts";
import { RecordChannel } from "../session/record-channel.ts";
import { SessionCarrier } from "../peers/session-carrier.ts";
import { cancelAll } from "../halt/cancel-session.ts";

/** Pauses before a lost session is tried again: doubled each time, and drawn from the half up to the whole of it. */
const PAUSE_MS = 100;
const PAUSE_MS_MAX = 5_000;

/** Messages that require a valid lease. */
const RISKS: ReadonlySet<number> = new Set([
  RecordKind.submitOrder,
  RecordKind.replaceOrder,
  RecordKind.commitOrder,
  RecordKind.revealOrder,
]);

export interface VenueLineOptions {
  readonly address: Address;
  readonly identity: Omit<Hello, "protocol">;
  readonly relay: Relay;
  /** Passes the venue's messages and the session's state into the desk's run. */
  readonly hand: (records: Int32Array) => void;
  /** Asked before each order: whether no other process can trade for the desk. */
  readonly mayTrade: () => boolean;
  readonly log: (text: string) => void;
  /** The venue will not have this desk any more: there is no use in trying again. */
  readonly onRefused: (refusal: NoSession) => void;
}

/** A desk's connection to one venue. On a disconnect it notifies the desk and reconnects. */
export class VenueLine {
  readonly peers = new SessionCarrier(() => this.#channel);
  readonly #options: VenueLineOptions;
  #channel: RecordChannel | undefined;
  #market = "";
  #isEnded = false;
  #retry: NodeJS.Timeout | undefined;
  #attempts = 0;

  constructor(options: VenueLineOptions) {
    this.#options = options;
  }

  get isUp(): boolean {
    return this.#channel !== undefined;
  }

  /** Adopts a session that was opened before the desk could receive events. */
  begin({ socket, market }: OpenedSession): void {
    const { relay, hand, identity, mayTrade, log } = this.#options;
    this.#market = market;
    this.#attempts = 0;
    const channel = new RecordChannel(socket, {
      onRecords: (records) => {
        if (!this.peers.take(records)) hand(records);
      },
      onClosed: (reason) => {
        relay.outside = undefined;
        this.#channel = undefined;
        hand(sessionChange("down"));
        if (this.#isEnded) return;
        log(`the session with ${identity.venue} is lost: ${reason}`);
        this.#tryLater();
      },
    });
    this.#channel = channel;
    relay.outside = (words, records) => {
      // Lost as on any line that is cut: a process that resumes after a long pause must not send stale orders. To
      // cancel and to ask brings no risk, and must be possible for a desk whose journal hangs.
      if (mayTrade() || !RISKS.has(words[0])) channel.send(words, records);
    };
  }

  cancelAll(): void {
    this.#channel?.send(cancelAll(), 1);
  }

  /** Lets what was sent leave, and ends the line for good. */
  end(): void {
    this.#isEnded = true;
    clearTimeout(this.#retry);
    this.#channel?.end("the desk has ended");
  }

  #tryLater(): void {
    const pauseMs = Math.min(PAUSE_MS * 2 ** this.#attempts++, PAUSE_MS_MAX);
    this.#retry = setTimeout(() => void this.#open(), pauseMs * (0.5 + Math.random() / 2));
  }

  async #open(): Promise<void> {
    const { address, identity, hand, log, onRefused } = this.#options;
    const opened = await openSession(address, identity);
    if ("refusal" in opened) {
      if (this.#isEnded) return;
      if (isPassing(opened)) this.#tryLater();
      else onRefused(opened);
      return;
    }
    if (this.#isEnded || opened.market !== this.#market) {
      opened.socket.destroy();
      if (!this.#isEnded)
        onRefused({ refusal: "ended", message: `${identity.venue} has begun anew, and knows nothing of this desk` });
      return;
    }
    this.begin(opened);
    log(`the session with ${identity.venue} is up again`);
    hand(sessionChange("up"));
  }
}

/** Whether the same may succeed a little later. */
export function isPassing({ refusal }: NoSession): boolean {
  return refusal === "unreachable" || refusal === "notOpen";
}
