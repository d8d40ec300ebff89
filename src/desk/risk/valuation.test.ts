import { expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import { ANN, intentOf, riskStage } from "../../testing/desk/risk-stage.ts";

test.each(["dailyLoss", "drawdown"] as const)("%s: nothing is opened that cannot be valued", (reason) => {
  const { desk, engine } = riskStage([["agent", "ann", `${reason}Max`, 100]], "ETH");
  expect(engine.decide(intentOf(), 0)).toMatchObject({ kind: "denied", reason });
  desk.valuation.setRate(desk.listing.assets.indexOf("USD"), 0.01);
  expect(engine.decide(intentOf(), 0).kind).toBe("allowed");
});

test.each(["grossExposure", "netExposure"] as const)(
  "%s: nothing is opened beside what cannot be valued either",
  (reason) => {
    const { engine } = riskStage([["agent", "ann", `${reason}Max`, 100]], "ETH");
    engine.onFill(0, ANN, 2, Side.buy, 10);
    expect(engine.decide(intentOf(), 0)).toMatchObject({ kind: "denied", reason });
  },
);

test.each(["orderNotionalMax", "tradeRiskMax", "grossExposureMax"] as const)(
  "%s: a sale with a very low limit is valued at the bid, or at the ask if there is no bid",
  (limit) => {
    // A lot at 100 ticks is worth 500.
    const { desk, engine } = riskStage([["agent", "ann", limit, 3_030]]);
    const sale = intentOf({ side: Side.sell, limitTicks: 1 });
    expect(engine.decide(sale, 0)).toMatchObject({ kind: "allowed", lots: 6 });
    engine.onDone(1);
    desk.references[0].bidTicks = 0;
    expect(engine.decide({ ...sale, number: sale.number + 1 }, 0)).toMatchObject({ kind: "allowed", lots: 6 });
  },
);
