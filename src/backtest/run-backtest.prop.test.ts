import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { DecimalOrder } from "../agents/new-order.ts";
import { extent } from "../testing/extent.ts";
import type { Step } from "../testing/scripted-backtest.ts";
import { scriptedBacktest } from "../testing/scripted-backtest.ts";
import { HOUR_MS } from "../data/time/bar-time.ts";

const price = fc.integer({ min: 85, max: 115 });
const qty = fc.integer({ min: 1, max: 12 });
const side = fc.constantFrom("buy", "sell");
const bar = fc
  .tuple(price, price, price, price, qty)
  .map(([a, b, c, d, lots]) => [a, Math.max(a, b, c, d), Math.min(a, b, c, d), d, 10 * lots]);
const order = fc
  .tuple(
    fc.record(
      { side, qty, reduceOnly: fc.boolean(), timeInForce: fc.constantFrom("GTC", "IOC", "FOK") },
      { requiredKeys: ["side", "qty"] },
    ),
    fc.oneof(
      fc.constant({ orderType: "market" }),
      fc.record({ price }),
      fc.record({ orderType: fc.constant("stop"), triggerPrice: price, trail: qty }),
      fc.record({ orderType: fc.constant("stopLimit"), triggerPrice: price, price }),
    ),
    fc.oneof(
      fc.constant({}),
      fc.record({ exits: fc.record({ stopPrice: price, profitPrice: price }) }),
      fc.record({ oco: fc.record({ side, triggerPrice: price }) }),
    ),
  )
  .map(([terms, type, more]): DecimalOrder => ({ ...terms, ...type, ...more }));
const change = fc.tuple(qty, fc.option(fc.record({ price, qty }))).map(
  ([id, terms]): Step =>
    (agent, market) =>
      terms === null ? agent.cancel(market, id) : agent.replace(market, id, terms),
);
const turns = fc.array(fc.tuple(bar, fc.array(fc.oneof(order, order, change), { maxLength: 4 })), { minLength: 2 });

test("random orders keep the position limit and the volume, add up to the equity, and ignore later bars", async () => {
  await fc.assert(
    fc.property(turns, fc.constantFrom(200, 10_000), (given, cash) => {
      const [rows, script] = [given.map(([row]) => row), given.map(([, steps]) => steps)];
      const options = { cash, leverage: 10, fee: 0.004, limits: { positionLotsMax: 15 } };
      const { record, events } = scriptedBacktest(rows, script, options);
      const left = rows.map((row) => row[4] / 10);
      let [money, held]: number[] = [cash, 0];
      for (const fill of events) {
        if ("status" in fill) continue;
        const [, high, low] = rows[fill.bar];
        const lots = fill.side === "buy" ? fill.qtyLots : 0 - fill.qtyLots;
        held += lots;
        money -= lots * fill.priceTicks + fill.feeUnits;
        if (fill.orderId !== 0) left[fill.bar] -= fill.qtyLots;
        expect(lots > 0 ? fill.priceTicks - low : high - fill.priceTicks).toBeGreaterThanOrEqual(0);
        expect(Math.abs(held)).toBeLessThanOrEqual(15);
      }
      expect(Math.min(...left)).toBeGreaterThanOrEqual(0);
      expect(record.daily.equity.at(-1)).toBe(money + held * rows[record.counts.bars - 1][3]);
      const early = record.fills.filter(({ timeMs }) => timeMs < (rows.length - 1) * HOUR_MS);
      expect(scriptedBacktest(rows.slice(0, -1), script, options).record.fills).toEqual(early);
    }),
    { numRuns: extent({ quick: 30, suite: 300, soak: 20_000 }) },
  );
});
