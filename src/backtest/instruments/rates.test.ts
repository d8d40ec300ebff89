import { expect, test } from "vitest";

import { DAY_MS } from "../../core/bar-interval.ts";
import type { MarketTerms } from "./market-terms.ts";
import { accountCurrencyOf, Rates } from "./rates.ts";

/** Day 10 goes from 2 to 3, day 11 from 4 to 5, and day 40 from 6 to 7. */
function pair(base: string, currency: string, facts: object = {}, open = [2, 4, 6]): MarketTerms {
  const chunk = { openMs: [10, 11, 40].map((day) => day * DAY_MS), open, high: [], low: [], close: [3, 5, 7] };
  const bars = { symbol: base + currency, intervalMs: DAY_MS, chunks: () => [chunk], ...facts };
  return { base, currency, bars } as unknown as MarketTerms;
}

const share = (currency: string): MarketTerms => pair("X", currency, { symbol: "X" });

test.each([
  [6, "open", 2],
  [10.5, "close", 2],
  [11, "close", 3],
  [11, "open", 4],
  [11.5, "close", 4],
  [12, "open", 5],
  [22, "open", 5],
  [40, "open", 6],
] as const)("on day %d at the %s, the last known rate is %i, whichever way it is quoted", (day, phase, rate) => {
  const pairs = [pair("GBP", "USD")];
  expect(new Rates("USD", pairs).of(share("GBP"))?.(day * DAY_MS, phase)).toBe(rate);
  expect(new Rates("USD", pairs).of(share("GBp"))?.(day * DAY_MS, phase)).toBe(rate / 100);
  expect(new Rates("GBP", pairs).of(share("USD"))?.(day * DAY_MS, phase)).toBe(1 / rate);
});

test("a file of closes alone tells nothing before its close", () => {
  const rates = new Rates("USD", [pair("EUR", "USD", { hasClosesOnly: true }, [3, 5, 7])]);
  expect(rates.of(share("EUR"))?.(11.5 * DAY_MS, "open")).toBe(3);
});

test.each([5.9, 11, 22.1])("a rate that is too early, 0 or too old is missing: day %d", (day) => {
  const rate = new Rates("USD", [pair("EUR", "USD", {}, [2, 0, 6])]).of(share("EUR"));
  expect(() => rate?.(day * DAY_MS, "open")).toThrow("the rate EURUSD is missing at");
});

test("a fixed rate comes before a pair, and may be the second of two steps", () => {
  const rates = new Rates("GBP", [pair("JPY", "AUD"), pair("EUR", "GBP"), pair("CHF", "EUR")], { EUR: 10 });
  expect(["EUR", "CHF", "GBp", "GBP"].map((code) => rates.of(share(code))?.(10 * DAY_MS, "open"))).toEqual([
    10,
    20,
    0.01,
    undefined,
  ]);
  expect(Object.fromEntries(rates.sources)).toEqual({ EUR: "the fixed rate 10", CHF: "CHFEUR and the fixed rate 10" });
});

test("the order of the files does not choose the rate", () => {
  const rates = new Rates("USD", [pair("USD", "EUR"), pair("EUR", "USD")]);
  rates.of(share("EUR"));
  expect(rates.sources.get("EUR")).toBe("EURUSD");
});

test("neither a future nor a share named like a currency is a rate", () => {
  const rates = new Rates("USD", [
    { ...pair("EUR", "USD"), kind: "future" },
    pair("EUR", "USD", { symbol: "EUR" }),
    pair("JPY", "USD", { role: "rates" }),
  ]);
  expect(() => rates.of({ ...share("EUR"), isCurrencyAssumed: true })).toThrow(/^X is taken to be in EUR.*=USD$/);
});

test.each([
  ["GBP", [share("GBp")]],
  ["JPY", [pair("USD", "JPY")]],
  ["USD", [pair("USD", "JPY"), share("EUR")]],
  ["CHF", [share("JPY"), share("CHF")]],
  ...["USD", "USDT", "USDC", "EUR", "GBP"].map((code): [string, MarketTerms[]] => [code, [share("AUD"), share(code)]]),
])("the account is in %s (case %#)", (currency, traded) => {
  expect(accountCurrencyOf(traded)).toBe(currency);
});
