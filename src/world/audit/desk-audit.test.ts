import { describe, expect, test } from "vitest";

import type { OrderRecord } from "../../desk/model/order-record.ts";
import { newOrder } from "../../desk/model/order-record.ts";
import type { Intent } from "../../desk/model/intent.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { ANN, BEN, intentOf, riskStage } from "../../testing/desk/risk-stage.ts";
import { DeskAudit } from "./desk-audit.ts";

type Limits = Parameters<typeof riskStage>[0];

/** A desk whose risk stage lets everything pass, and the audit that must notice. */
class BlindDesk {
  readonly audit: DeskAudit;
  #orders = 0;

  constructor(limits: Limits) {
    this.audit = new DeskAudit(riskStage(limits).desk, { waiting: [] });
  }

  order(changes: Partial<Intent> = {}): OrderRecord {
    const intent = intentOf(changes);
    const { agent, market, side, qtyLots, limitTicks } = intent;
    const order = newOrder({
      number: ++this.#orders,
      agent,
      intent: intent.number,
      market,
      side,
      qtyLots,
      limitTicks,
      worstTicks: 100,
      midHalfTicks: 200,
      timeInForce: TimeInForce.GTC,
      postOnly: false,
      reduceOnly: false,
    });
    this.audit.onDecided(intent, { kind: "placed", order, clampedBy: undefined });
    return order;
  }

  fill(order: OrderRecord, qtyLots: number): void {
    const { market, side, agent } = order.plan;
    const fill = {
      market,
      fillId: `${order.plan.number}`,
      clientOrderId: "",
      side,
      priceTicks: 100,
      qtyLots,
      feeUnits: 0,
      feeAsset: 0,
      liquidity: "maker",
      venueTimeNs: 0,
    } as const;
    this.audit.onFill(fill, order, { kind: "booked", subAccount: agent });
  }
}

describe("an order that passes a limit is noticed", () => {
  test.each<[string, Limits, number]>([
    ["orderLotsMax", [["agent", "ann", "orderLotsMax", 9]], 10],
    ["positionLotsMax", [["strategy", "makers", "positionLotsMax", 19]], 20],
    ["positionsMax", [["portfolio", "portfolio", "positionsMax", 0]], 1],
    ["grossExposureMax", [["portfolio", "portfolio", "grossExposureMax", 1]], 2],
  ])("%s", (limit, limits, found) => {
    const desk = new BlindDesk(limits);
    desk.order();
    desk.order({ agent: BEN });
    expect(desk.audit.breaches.at(-1)).toMatchObject({ limit });
    if (limit !== "grossExposureMax") expect(desk.audit.breaches.at(-1)).toMatchObject({ found });
  });
});

test("fills keep counting, closed orders do not, and reducing a position breaches no limit", () => {
  const desk = new BlindDesk([["agent", "ann", "positionLotsMax", 15]]);
  const first = desk.order();
  desk.fill(first, 4);
  desk.audit.onFinal(first);
  desk.order();
  expect(desk.audit.breachCount).toBe(0);
  desk.order({ qtyLots: 2 });
  expect(desk.audit.breaches).toMatchObject([{ scope: "ann", allowed: 15, found: 16, order: 3 }]);
  desk.order({ side: Side.sell, agent: ANN, qtyLots: 5 });
  expect(desk.audit.breachCount).toBe(1);
  expect(desk.audit.ordersAudited).toBe(4);
});
