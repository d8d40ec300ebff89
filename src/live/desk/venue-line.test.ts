import { afterAll, beforeAll, expect, test } from "vitest";

import { EVERY_INSTRUMENT, writeOwnerCommand, writeSubmit } from "../../model/command.ts";
import { OrderType, packFlags, TimeInForce } from "../../model/order-flags.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { ServedMarket } from "../../testing/served-market.ts";
import { Relay } from "../../connectors/remote/relay.ts";
import { openSession } from "../session/open-session.ts";
import { VenueLine } from "./venue-line.ts";

let market: ServedMarket;
beforeAll(async () => {
  market = await ServedMarket.open();
});
afterAll(() => market.close());

function buy(orderId: number): Int32Array {
  const words = new Int32Array(RECORD_WORDS);
  const flags = packFlags({ side: Side.buy, orderType: OrderType.limit, timeInForce: TimeInForce.GTC });
  const order = { instrument: 0, owner: 0, orderId, flags, priceTicks: 99_000, qtyLots: 5 };
  writeSubmit(words, new Float64Array(words.buffer), 0, order);
  return words;
}

function cancelAll(): Int32Array {
  const words = new Int32Array(RECORD_WORDS);
  writeOwnerCommand(words, 0, { kind: RecordKind.cancelAllOrders, instrument: EVERY_INSTRUMENT, owner: 0 });
  return words;
}

test("without the lead a desk can cancel, and its orders never leave", async () => {
  const { server, world } = market;
  const identity = { desk: "beta", venue: "XSIM", key: server.keyOf("beta"), life: 1, lifeId: "one" };
  const session = await openSession(server.address, identity);
  if ("refusal" in session) throw new Error(session.message);
  const relay = new Relay("beta");
  let leads = true;
  const nothing = (): void => undefined;
  const line = new VenueLine({
    address: server.address,
    identity,
    relay,
    hand: nothing,
    mayTrade: () => leads,
    log: nothing,
    onRefused: nothing,
  });
  line.begin(session);
  const resting = (): readonly number[] => world.venues[0].venue.books[0].orders().map(({ orderId }) => orderId);
  relay.outside?.(buy(1), 1);
  await expect.poll(resting).toEqual([1]);
  leads = false;
  relay.outside?.(cancelAll(), 1);
  relay.outside?.(buy(2), 1);
  await expect.poll(resting).toEqual([]);
  leads = true;
  relay.outside?.(buy(3), 1);
  await expect.poll(resting).toEqual([3]);
  line.end();
});
