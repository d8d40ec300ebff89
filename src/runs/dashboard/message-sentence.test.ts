import { expect, test } from "vitest";

import { messageSentence } from "./message-sentence.ts";

const market = { venue: "X", symbol: "ACME", quote: "USD", tick: "0.01", lot: "0.5" };
const buys = { member: "a-1", lots: 4, priceTicks: 100_001 };
const sells = { member: "b-1", lots: -4, priceTicks: 100_020 };
const terms = { legs: [buys, sells], expiresNs: 5 };
const DEAL = "a deal in which a-1 buys 2.0 ACME at 1,000.01 and b-1 sells 2.0 ACME at 1,000.20";

const say = (type: string, content: unknown, kind?: string) =>
  messageSentence({ from: "a-1", type, content }, { market, kind });

test.each([
  ["estimate", { round: 3, valueTicks: 75_012.4 }, "values ACME at 750.12"],
  ["broker.tender", { closesNs: 5, strikeTicks: 75_000 }, "asks whether ACME will be above 750.00"],
  ["broker.forecast", { closesNs: 5, probability: 0.617 }, "gives ACME a chance of 62% to be above that price"],
  ["broker.payment", { closesNs: 5, amount: 30 }, "pays 0.150 USD for a forecast"],
  ["broker.payment", { closesNs: 5, amount: -30 }, "bills 0.150 USD for a forecast"],
  ["coalition.offer", [buys, sells], "can buy 2.0 ACME at 1,000.01 and sell 2.0 ACME at 1,000.20"],
  ["coalition.offer", [], "has nothing to offer"],
  ["coalition.propose", terms, `proposes ${DEAL}`],
  ["coalition.agree", terms, `agrees to ${DEAL}`],
  ["coalition.remind", terms, `still waits for the report on ${DEAL}`],
  ["coalition.report", { terms, traded: sells }, "reports that it has sold 2.0 ACME at 1,000.20"],
])("the built-in %s is a sentence, in prices and quantities", (type, content, expected) => {
  expect(say(type, content)).toBe(`a-1 ${expected}.`);
});

test("a user's message under a built-in name is not given that one's meaning", () => {
  expect(say("momentum", -3.21, "networkMomentum")).toBe("a-1 sees ACME 3.2 bp below its average.");
  expect(say("momentum", -3.21)).toBe("a-1 sends “momentum”: -3.21.");
  expect(say("estimate", { eps: 2 })).toBe("a-1 sends “estimate”: eps 2.");
});

test.each([
  [undefined, ""],
  [0, ": 0"],
  [1 / 3, ": about 0.3333333"],
  [12345678901234567890n, ": 12345678901234567890"],
  ["<b>buy</b>\n\u001b[2Jnow", ": “<b>buy</b> [2Jnow”"],
  [{ side: "buy", urgent: true, at: ["X", "Y"] }, ": side “buy”, urgent yes and at (“X” and “Y”)"],
  [{ a: { b: { c: { d: 1 } } }, e: null }, ": a (b (c …)) and e nothing"],
  [Array.from({ length: 100 }, (_, n) => n), ": 0, 1, 2, 3, 4, 5, 6, 7 and 92 more"],
  [`${"x".repeat(79)}😀`, `: “${"x".repeat(79)}…”`],
])("a user's content %# is spelled out, and shortened visibly", (content, expected) => {
  expect(say("tip", content)).toBe(`a-1 sends “tip”${expected}.`);
});
