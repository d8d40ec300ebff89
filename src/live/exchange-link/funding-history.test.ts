import { expect, test } from "vitest";

import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { FundingHistory } from "./funding-history.ts";

const MINUTE_MS = 60_000;
const minuteTo = (toMs: number) => ({ intervalMs: MINUTE_MS, fromMs: toMs - MINUTE_MS, toMs });

test("a day of minutes gets each rate with a few reads an hour, even one that is published late", async () => {
  const payments = Array.from({ length: 9 }, (_, rate) => ({ timeMs: rate * 8 * HOUR_MS + 3, rate }));
  let reads = 0;
  const history = new FundingHistory((fromMs, toMs) => {
    reads++;
    return Promise.resolve(payments.filter(({ timeMs }) => timeMs >= fromMs && timeMs + 90_000 <= toMs));
  }, HOUR_MS);
  for (let closeMs = DAY_MS; closeMs < 2 * DAY_MS; closeMs += MINUTE_MS)
    expect((await history.of(minuteTo(closeMs))).before(closeMs)).toBe(Math.floor((closeMs - 90_000) / (8 * HOUR_MS)));
  expect(reads).toBeLessThan(4 * 24);
});

test("a failing or silent exchange costs the rate and not the candle, and no old rate passes for the new", async () => {
  let answer = () => Promise.resolve([{ timeMs: 0, rate: 1 }]);
  const history = new FundingHistory(() => answer(), HOUR_MS);
  const at = async (hours: number) => {
    const toMs = hours * HOUR_MS;
    const { before, failure } = await history.of({ intervalMs: 100, fromMs: toMs - 100, toMs });
    return [before(toMs), (failure as Error | undefined)?.message];
  };
  expect(await at(1)).toEqual([1, undefined]);
  answer = () => Promise.reject(new Error("down"));
  expect(await at(9)).toEqual([undefined, "down"]);
  answer = () => Promise.resolve([{ timeMs: 8 * HOUR_MS, rate: 2 }]);
  expect(await at(10)).toEqual([2, undefined]);
  answer = () => new Promise(() => undefined);
  expect(await at(11)).toEqual([undefined, "no answer within 2000 ms"]);
});
