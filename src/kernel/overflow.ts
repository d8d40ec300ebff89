import { EventKind } from "./actor-facts.ts";
import type { Actor } from "./actor.ts";
import type { Mailboxes } from "./mailboxes.ts";
import type { MessagePool } from "./message-pool.ts";

/**
 * Makes room in a full mailbox at the cost of an actor that the run can do without: one that sent most of what waits
 * there, or else the receiver. Only that actor's messages are dropped.
 */
export function shedMessages(
  receiver: number,
  mailboxes: Mailboxes,
  pool: MessagePool,
  actors: readonly Actor[],
): void {
  const dropWhere = (isDropped: (sender: number) => boolean): void => {
    for (let left = mailboxes.count(receiver); left > 0; left--) {
      mailboxes.take(receiver);
      const { kind, payload } = mailboxes;
      if (kind === EventKind.message && isDropped(pool.senderOf(payload))) pool.release(payload);
      else mailboxes.put(receiver, kind, payload);
    }
  };
  const sent = new Int32Array(actors.length);
  dropWhere((sender) => {
    if (sender >= 0) sent[sender]++;
    return false;
  });
  const { eventsMax } = mailboxes;
  const flooder = sent.findIndex((count) => count > eventsMax / 2);
  if (flooder >= 0 && actors[flooder].onOverflow?.(`its messages filled a mailbox (${eventsMax} events)`) === true)
    dropWhere((sender) => sender === flooder);
  else if (actors[receiver].onOverflow?.(mailboxes.fullText) === true) dropWhere(() => true);
}
