import type { PeerMessage } from "../../agents/peers/peer-port.ts";

/**
 * Carries peer messages between one desk's process and all others. A message reaches each other process with an
 * addressee at most once, and only if its sender is an agent of the sending desk. Expiry, inboxes and send budgets
 * are the router's job. `peer-carrier.contract.ts` tests an implementation.
 */
export interface PeerCarrier {
  /** Never blocks or throws. @returns false if the connection is down or full; the message is then lost */
  send(message: PeerMessage): boolean;
  /** Sets the one receiver of messages for this desk's agents. */
  listen(receive: (message: PeerMessage) => void): void;
}
