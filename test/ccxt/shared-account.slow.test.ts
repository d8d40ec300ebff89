import { expect, test } from "vitest";

import { ConnectedDesk, eventually } from "../../src/testing/desk/connected-desk.ts";
import { keepTestsApart } from "../../src/testing/side-by-side.ts";
import { behindFront } from "./exchange-front.ts";

keepTestsApart();

test.concurrent.each([
  ["budget: 5000", false],
  ["budget: 5000, deadManSwitch: unlessStops", true],
])("with %s, a switch for the whole account is armed: %s", async (fields, isArmed) => {
  const rig = await ConnectedDesk.open(behindFront("okx"));
  rig.scenario = rig.scenario.replace("name: alpha", `name: alpha, ${fields}`);
  await rig.start();
  rig.wanted.push({ side: "buy", priceTicks: 295_000, qtyLots: 1_000 });
  await eventually(async () => expect(await rig.read("openOrders")).toHaveLength(1));
  await rig.ready();
  expect(rig.front?.isDeadManArmed).toBe(isArmed);
  expect(rig.log.join().includes("the dead-man switch stays off")).toBe(!isArmed);
});

test.concurrent("the start says that a contract cannot be shared", async () => {
  const rig = await ConnectedDesk.open({ exchange: "binance-usdm", product: "usdm" });
  rig.scenario = rig.scenario.replace("credit: { ETH: 10 }", "budget: 5000");
  await rig.start();
  expect(rig.log.join()).toMatch(/one net position in a contract.*Do not trade ETHUSDT/);
});
