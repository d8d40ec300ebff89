import { decodePeerMessage } from "../../agents/peers/peer-codec.ts";
import type { PeerMessage } from "../../agents/peers/peer-port.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { structuredRecords } from "../../model/structured.ts";
import type { RecordChannel } from "../session/record-channel.ts";
import type { PeerCarrier } from "./peer-carrier.ts";

/** Carries peer messages in a desk's session with the market, which checks senders and routes. */
export class SessionCarrier implements PeerCarrier {
  readonly #channel: () => RecordChannel | undefined;
  #receive: ((message: PeerMessage) => void) | undefined;

  /** @param channel returns the current connection, if there is one */
  constructor(channel: () => RecordChannel | undefined) {
    this.#channel = channel;
  }

  send(message: PeerMessage): boolean {
    const channel = this.#channel();
    // Orders share the connection, and a full one is closed.
    if (channel?.hasRoom !== true) return false;
    const records = structuredRecords(RecordKind.peerMessage, message);
    channel.send(records, records.length / RECORD_WORDS);
    return true;
  }

  listen(receive: (message: PeerMessage) => void): void {
    this.#receive = receive;
  }

  /** Takes what the session has received. @returns whether it was a peer message */
  take(records: Int32Array): boolean {
    if (records[0] !== RecordKind.peerMessage) return false;
    const message = decodePeerMessage(records, 0);
    if (typeof message !== "string") this.#receive?.(message);
    return true;
  }
}
