import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { hearing, quote, scripted } from "../../testing/desk/scripted-agent.ts";

/** What the venue answers to a message of 3 s is lost. */
const NETWORK = `{
  kind: routed, topology: { kind: mesh, places: [exchange, office] }, link: { delay: 40ms }, transport: { orders: datagram },
  at: { XSIM: exchange, alpha: office, maker: exchange, taker: exchange },
  faults: [{ kind: cut, at: 3045ms, for: 20ms, links: [[exchange, office]] }] }`;

test("a fill that overtakes the answer to a replace counts against the new quantity", () => {
  const told: string[] = [];
  const ann = scripted(
    {
      2: (agent, market) => void agent.submit(market, { side: "sell", qtyLots: 15, priceTicks: 100_005 }),
      3: (agent, market) => agent.replace(market, 1, { qtyLots: 18, priceTicks: 100_004 }),
    },
    hearing(told),
  );
  const taker: typeof ann = ({ market }) => ({
    onStart: (agent) => void agent.setTimer(3.1 * NS_PER_SECOND),
    onTimer: (agent) => void agent.submit(market, { side: "buy", qtyLots: 18, orderType: "market" }),
  });
  const outside = { maker: scripted({ 1: quote(100_000) }), taker };
  deskWorld({ inside: { ann }, outside, network: NETWORK.replaceAll("\n", "") }).kernel.run(20 * NS_PER_SECOND);
  expect(told).toEqual(["1 accepted: 0 filled, 15 left at 100005, none", "1 sell 18 at 100004, 0 left"]);
});
