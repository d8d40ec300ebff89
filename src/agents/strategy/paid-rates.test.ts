import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import { RateCursor, withFundingRate } from "./paid-rates.ts";

const market = { symbol: "BTC" } as Market;
const PRICES = { open: 2, high: 4, low: 1, close: 3, volume: 5 };

test("a bar gets the last rate paid before its close, in whatever order bars come, and keeps all that it had", async () => {
  const time = fc.nat(30);
  const bars = fc.array(fc.tuple(time, fc.boolean())).map((closes) =>
    closes.map(([closeMs, isSplit]): Bar => ({
      market,
      openMs: closeMs - 1,
      closeMs,
      ...PRICES,
      ...(isSplit && { adjustment: { factor: 0.5, shift: 0, split: 2 } }),
    })),
  );
  await fc.assert(
    fc.property(fc.uniqueArray(time), bars, (times, given) => {
      const timeMs = times.toSorted((a, b) => a - b);
      const paid = { timeMs, rate: timeMs.map((ms) => ms / 1_000) };
      const cursor = new RateCursor(paid, undefined);
      for (const bar of given) {
        const fundingRate = paid.rate.findLast((_, at) => timeMs[at] < bar.closeMs);
        const expected = fundingRate === undefined ? bar : { ...bar, fundingRate };
        expect(cursor.withRate(bar)).toStrictEqual(expected);
        expect(withFundingRate(bar, paid)).toStrictEqual(expected);
      }
    }),
    { seed: 57 },
  );
});
