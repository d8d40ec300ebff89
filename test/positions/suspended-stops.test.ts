// A suspended market takes cancels but no orders. The judge allows no calls there, so these are checked by hand.
import { expect, onTestFinished, test } from "vitest";
import type { Call } from "./judge/steps.ts";
import { SimulatedStage } from "./simulated-stage.ts";

const ETH = "ETHUSDT";

test.each<[Call, number[]]>([
  [["setExits", ETH, { stopPrice: 2950 }], [2950]],
  [["close", ETH], []],
  // A target that drops the coin sells it when it can. One that keeps it leaves it as it is.
  [["target", { BNBUSDT: 0.1 }], []],
  [["target", { BNBUSDT: 0.1, ETHUSDT: 0.05 }], [2900]],
])("a stop rests through a suspension, in which the strategy calls %j", (call, stopPrices) => {
  const stage = new SimulatedStage({ venue: "spot" });
  onTestFinished(() => stage.close());
  stage.nextClose();
  stage.call([["buy", ETH, { qty: 0.4, exits: { stopPrice: 2900 } }]], 0);
  stage.pass(5_000);
  const { open } = stage.look(0).markets[ETH];
  expect(open).toMatchObject([{ isStop: true, price: 2900 }]);

  stage.setListing(ETH, "suspension");
  stage.pass(5_000);
  stage.call([call], 0);
  stage.pass(180_000);
  expect(stage.look(0).markets[ETH].open).toEqual(open);
  expect(stage.look(0).view.holdings.BNBUSDT.qty > 0).toBe(call[0] === "target");

  stage.setListing(ETH, "reopening");
  stage.pass(60_000);
  const { markets, view } = stage.look(0);
  expect(markets[ETH].open.map(({ price }) => price)).toEqual(stopPrices);
  expect(view.holdings[ETH].qty > 0).toBe(stopPrices.length > 0);
});
