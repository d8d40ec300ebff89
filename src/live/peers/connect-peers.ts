import type { WallDriver } from "../../kernel/wall-driver.ts";
import { RecordKind } from "../../model/record.ts";
import { structuredRecords } from "../../model/structured.ts";
import type { StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import type { PeerCarrier } from "./peer-carrier.ts";

interface PeerConnection {
  /** Without one, the desk's agents reach only each other. */
  readonly carrier: PeerCarrier | undefined;
  readonly driver: Pick<WallDriver, "hand">;
  readonly log: (text: string) => void;
}

/** Connects the agents of a desk's process to their peers elsewhere, and logs each new kind of drop. */
export function connectPeers({ desk, peers }: StandaloneDesk, { carrier, driver, log }: PeerConnection): void {
  const { counts } = desk.options.peers;
  counts.onFirstDrop = ({ from, cause, detail }) => log(`a message from ${from} was dropped (${cause}): ${detail}`);
  peers.gateway.outside = (message) => carrier?.send(message) ?? false;
  carrier?.listen((message) => {
    if (driver.hand(peers.actor, structuredRecords(RecordKind.peerMessage, message)) === undefined)
      counts.drop(message.from, "inboxFull", `${desk.name} cannot keep up`);
  });
}
