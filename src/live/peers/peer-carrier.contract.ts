import { describe, expect, onTestFinished, test } from "vitest";

import type { PeerMessage } from "../../agents/peers/peer-port.ts";
import type { PeerCarrier } from "./peer-carrier.ts";

/** Two desks with two agents each, in the groups `of-alpha` and `of-beta`, which form the group `all`. */
export interface CarrierRig {
  readonly alpha: PeerCarrier;
  readonly beta: PeerCarrier;
  disconnectAlpha(): void | Promise<void>;
  close(): Promise<void>;
}

const ALPHA = "of-alpha-1";
const BETA = "of-beta-1";

export function peerMessage(fields: Partial<PeerMessage> = {}): PeerMessage {
  return { from: ALPHA, to: BETA, type: "test", sentNs: 1, expiresNs: 1e15, ...fields };
}

/** Collects what a carrier receives before a message of the type "last". */
export function receivedBy(carrier: PeerCarrier): Promise<PeerMessage[]> {
  const received: PeerMessage[] = [];
  return new Promise((resolve) => {
    carrier.listen((message) => (message.type === "last" ? resolve(received) : void received.push(message)));
  });
}

/** What every carrier of peer messages must do. */
export function describePeerCarrier(name: string, create: () => Promise<CarrierRig>): void {
  const open = async (): Promise<CarrierRig> => {
    const rig = await create();
    onTestFinished(() => rig.close());
    return rig;
  };

  const carry = ({ alpha, beta }: CarrierRig, messages: readonly PeerMessage[]): Promise<PeerMessage[]> => {
    const received = receivedBy(beta);
    for (const message of [...messages, peerMessage({ type: "last" })]) alpha.send(message);
    return received;
  };

  describe(name, () => {
    test("delivers any content unchanged, once and in order", async () => {
      const contents = [null, "ü𝄞\n", { big: 2n ** 70n }, "x".repeat(65_000), ...Array.from({ length: 50 }).keys()];
      const messages = contents.map((content) => peerMessage({ content }));
      expect(await carry(await open(), messages)).toEqual(messages);
    });

    test("delivers a group's message to other desks, and not back to its own", async () => {
      const rig = await open();
      const echoes = receivedBy(rig.alpha);
      const messages = [peerMessage({ to: "all" })];
      expect(await carry(rig, messages)).toEqual(messages);
      expect(rig.beta.send(peerMessage({ from: BETA, to: ALPHA, type: "last" }))).toBe(true);
      expect(await echoes).toEqual([]);
    });

    test.each([
      ["from another desk's agent", { from: "of-beta-2" }],
      ["from an unknown agent", { from: "nobody-1" }],
      ["to an unknown group", { to: "nobody" }],
      ["for somebody else", { to: ALPHA }],
      ["that is too large", { content: "x".repeat(70_000) }],
    ])("withholds a message %s, and carries the next", async (_, fields) => {
      expect(await carry(await open(), [peerMessage(fields)])).toEqual([]);
    });

    test("refuses a message while it is disconnected", async () => {
      const rig = await open();
      await rig.disconnectAlpha();
      expect(rig.alpha.send(peerMessage())).toBe(false);
    });
  });
}
