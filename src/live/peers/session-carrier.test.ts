import { expect, onTestFinished, test } from "vitest";

import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { ServedMarket } from "../../testing/served-market.ts";
import { openSession } from "../session/open-session.ts";
import { RecordChannel } from "../session/record-channel.ts";
import type { CarrierRig } from "./peer-carrier.contract.ts";
import { describePeerCarrier, peerMessage, receivedBy } from "./peer-carrier.contract.ts";
import { SessionCarrier } from "./session-carrier.ts";

async function open(): Promise<CarrierRig & { market: ServedMarket; channel: RecordChannel }> {
  const market = await ServedMarket.open(2);
  const connect = async (desk: string): Promise<[SessionCarrier, RecordChannel]> => {
    const { server } = market;
    const session = await openSession(server.address, {
      desk,
      venue: "XSIM",
      key: server.keyOf(desk),
      life: 1,
      lifeId: "one",
    });
    if ("refusal" in session) throw new Error(session.message);
    const carrier = new SessionCarrier(() => channel);
    const channel: RecordChannel = new RecordChannel(session.socket, {
      onRecords: (records) => void carrier.take(records),
      onClosed: () => undefined,
    });
    return [carrier, channel];
  };
  const [[alpha, channel], [beta]] = await Promise.all([connect("alpha"), connect("beta")]);
  return { alpha, beta, market, channel, disconnectAlpha: () => channel.close("test"), close: () => market.close() };
}

describePeerCarrier("a session with the market", open);

test("the market counts a session's unreadable and forged messages, and keeps the session", async () => {
  const { alpha, beta, channel, market } = await open();
  onTestFinished(() => market.close());
  const received = receivedBy(beta);
  for (const bytes of [-1, 0, 20, 5_000, 2 ** 31 - 1]) {
    const words = new Int32Array(RECORD_WORDS).fill(-1);
    words.set([RecordKind.peerMessage, bytes]);
    channel.send(words, 1);
  }
  alpha.send(peerMessage({ from: "of-beta-1" }));
  alpha.send(peerMessage({ type: "last" }));
  expect(await received).toEqual([]);
  expect([...market.world.peers.counts.drops.values()]).toMatchObject([
    { from: "alpha-1", cause: "unreadable", count: 5 },
    { from: "alpha-1", cause: "forged", count: 1, detail: 'it wrote as "of-beta-1"' },
  ]);
});
