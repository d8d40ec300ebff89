import { expect, test } from "vitest";

import type { ModelAnswer } from "../../src/agents/ai/model-protocol.ts";
import { NO_USAGE } from "../../src/agents/ai/model-protocol.ts";
import { isUnusableReply } from "../../src/agents/ai/unusable-reply.ts";
import { neverAnswered } from "../../src/desk-host/decision-log.ts";
import { BUY, calls, CONCLUSION, flyTrader, says } from "./trader-flight.ts";

const writes = (text: string): ModelAnswer => ({ reply: { text, calls: [] }, usage: NO_USAGE });
const buys = calls(["place_market_order", BUY]);
const TOOLS = ["get_balance", "place_market_order"];
const MALFORMED = [
  writes('<tool_call>\n{"name": "Sell", "arguments": {"side": "buy" or "sell"}}}\n</tool_call>'),
  writes(`<tool_call>${JSON.stringify({ name: "place_market_order", arguments: BUY })}</tool_call>`),
  writes(`<function=Buy><parameter=side>buy</function> ${JSON.stringify(CONCLUSION)}`),
  says({ name: "ACME", arguments: BUY }),
  calls(["Buy", BUY]),
];

test.each(MALFORMED)("a malformed call never runs, and the model hears the tools' names: %#", async (malformed) => {
  const replies = [malformed, buys, says(CONCLUSION)];
  const { decisions, requests, lots } = await flyTrader({
    model: () => replies.shift() ?? says(CONCLUSION),
    parameters: { tools: TOOLS },
  });
  expect(JSON.stringify(requests[1].messages.at(-1))).toContain("Tools: get_balance, place_market_order.");
  expect(decisions).toMatchObject([{ status: "concluded" }]);
  expect(lots).toBe(10);
});

test.each([...MALFORMED, calls(["place_market_order", '{"side": buy'])])(
  "a model that does not mend its call has given no usable answer after requestsMax: %#",
  async (malformed) => {
    const { decisions, requests, lots, desk } = await flyTrader({
      model: () => malformed,
      parameters: { requestsMax: 3 },
    });
    expect(decisions[0].failure).toMatchObject({ kind: "brokenAnswer" });
    expect(decisions[0].reason).toMatch(/^no usable answer in 3 replies: .*stronger model/);
    expect(requests.map((request) => isUnusableReply(request, malformed))).toEqual([true, true, true]);
    expect(desk.decisions.totals.every(neverAnswered)).toBe(true);
    expect(lots).toBe(0);
  },
);

test.each([
  ["concluded", buys],
  ["abstained", MALFORMED[0]],
  ["abstained", calls(["Buy", BUY])],
])("silence is a final answer only after a sound call: %s, %#", async (status, first) => {
  const { decisions, requests } = await flyTrader({
    model: ({ messages }) => (messages.length === 1 ? first : writes("")),
  });
  expect(decisions).toMatchObject([{ status }]);
  expect(isUnusableReply(requests[1], writes(""))).toBe(status === "abstained");
});

test("a reply is usable if anything in it is", async () => {
  const [request] = (await flyTrader({})).requests;
  const usable = [
    buys,
    calls(["Buy", BUY], ["get_balance", {}]),
    says(CONCLUSION),
    says({ ...CONCLUSION, reason: "<tool_call> is not needed" }),
    writes("I wait."),
  ];
  expect(usable.filter((answer) => isUnusableReply(request, answer))).toEqual([]);
  expect(isUnusableReply(request, writes('{"reason": "cut o'))).toBe(true);

  const ofAdviser = { ...request, tools: [], answerSchema: { required: ["buy"] } };
  const answers = [says({ buy: false }), says({ answer: { buy: true } }), says({ sell: true }), writes("Yes."), buys];
  expect(answers.map((answer) => isUnusableReply(ofAdviser, answer))).toEqual([false, false, true, true, true]);
});
