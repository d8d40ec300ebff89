// Whose funding is, on a live desk with several members in simulated time. A lot is 0.0001 ether, at about 3,000.
import { expect, onTestFinished, test } from "vitest";
import { Side } from "../../src/model/side.ts";
import { SimulatedJournal } from "../../src/testing/desk/simulated-journal.ts";
import { UnattendedDesk, type UnattendedOptions } from "../../src/testing/desk/unattended-desk.ts";
import { MemberStage } from "./members/member-stage.ts";
import { checkNetProfits } from "./net-profits.ts";

/** One ether pays 0.30 USDT. */
const RATE = 0.0001;
const ETHER = 10_000;

function contractDesk(options: UnattendedOptions = {}) {
  const rig = new UnattendedDesk({ kind: "contract", ...options });
  const funding = rig.fundingOf();
  rig.start().run(3);
  const trade = (agent: number, ether: number) =>
    rig
      .submit(
        { side: ether > 0 ? "buy" : "sell", orderType: "market", qtyLots: Math.round(Math.abs(ether) * ETHER) },
        agent,
      )
      .run(1);
  const pay = (listedAfterSeconds = 0, rate = RATE) =>
    funding.pay(rate, rig.nowNs, rig.nowNs + 1e9 * listedAfterSeconds);
  /** By the house and the two agents, once the desk has read its account. */
  const received = () => {
    rig.run(60);
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
    return [0, 1, 2].map((agent) => rig.desk.equity.partsOf(agent).fundingUnits / 1e6);
  };
  return { rig, funding, trade, pay, received };
}

test.each([0, 45])(
  "a member that takes the other side just after a payment has no part in it, listed %i s late",
  (late) => {
    const { trade, pay, received } = contractDesk();
    trade(1, 0.833);
    pay(late);
    trade(2, -0.831);
    expect(received()).toEqual([0, -0.2499, 0]);
  },
);

test.each([
  [1, -0.4, RATE, [0, -0.3, 0.12]],
  [1, -1, RATE, [0, -0.3, 0.3]],
  [1, -1.001, RATE, [0, -0.3, 0.3003]],
  [-2, 0.5, -RATE, [0, -0.6, 0.15]],
])("members with %d and %d ether each pay their own funding at a rate of %d", (first, second, rate, due) => {
  const { trade, pay, received } = contractDesk();
  trade(1, first);
  trade(2, second);
  pay(0, rate);
  expect(received()).toEqual(due);
});

test.each(["its journal", "a checkpoint"])(
  "a restart from %s finds several payments, each for its own holders",
  (from) => {
    const { rig, trade, pay, received } = contractDesk();
    trade(1, 1);
    pay(600);
    trade(2, -1);
    pay(600);
    trade(1, -1);
    rig.submit({ side: "buy", qtyLots: 0.5 * ETHER, priceTicks: 299_000 }, 2).run(30);
    if (from === "a checkpoint") rig.desk.memory.keepNow();
    rig.run(1).crash();
    pay();
    rig.run(1).move(298_000).move(300_000).run(1);
    pay();
    rig.run(600).start();
    expect(received()).toEqual([0, -0.6, 0.75]);
    // Nothing is paid a second time.
    rig.desk.memory.keepNow();
    rig.run(1).crash().start();
    expect(received()).toEqual([0, -0.6, 0.75]);
  },
);

test("a member that was liquidated while the desk was away pays until then, and nothing after", () => {
  const { rig, trade, pay, received } = contractDesk();
  trade(1, 1);
  rig.crash().run(1);
  pay();
  rig.run(1).account.closeByExchange("liquidation");
  rig.run(1);
  pay();
  rig.run(1).start();
  expect(received()).toEqual([0, -0.3, 0]);
});

test("a position that the owner has opened by hand pays its own funding", () => {
  const { rig, trade, pay, received } = contractDesk();
  trade(1, 1);
  rig.byHand(Side.buy, 2 * ETHER).run(1);
  pay();
  expect(received()).toEqual([-0.6, -0.3, 0]);
});

test("a payment that is stamped a moment after its position was closed still finds it", () => {
  const { rig, funding, trade, received } = contractDesk();
  trade(2, 1);
  funding.pay(RATE, rig.nowNs + 5e9, rig.nowNs + 5e9);
  trade(2, -1);
  expect(received()).toEqual([0, 0, -0.3]);
});

test.each([
  ["a large long joins a small short", [-0.01, 0, 1], [0, 0.003, -0.3]],
  ["the short beside a long leaves", [1, -1, 1], [0, -0.3, 0]],
])("the exchange takes its positions a second after its stamp, when %s", (_, [first, second, later], due) => {
  const { rig, funding, trade, received } = contractDesk();
  trade(1, first);
  if (second !== 0) trade(2, second);
  const stampNs = rig.nowNs;
  trade(2, later);
  funding.pay(RATE, stampNs, rig.nowNs);
  expect(received()).toEqual(due);
});

test("a rate that comes after a busy stretch, a checkpoint and a restart is still paid", () => {
  const { rig, trade, pay, received } = contractDesk();
  trade(1, 1);
  trade(2, -1);
  pay(30);
  rig.run(1);
  const terms = { cause: "netting", market: 0, qtyLots: 1, priceTicks: 300_000 } as const;
  for (let at = 0; at < 600; at++) rig.desk.path.transfer({ ...terms, buyer: 1 + (at % 2), seller: 2 - (at % 2) });
  rig.desk.memory.keepNow();
  rig.run(1).crash().start();
  expect(received()).toEqual([0, -0.3, 0.3]);
});

test("what an earlier release has divided between both sides is not paid again", () => {
  const journal = new SimulatedJournal(() => undefined, []);
  const { rig, trade, pay, received } = contractDesk({ journal });
  trade(1, 1);
  trade(2, -0.4);
  pay();
  rig.run(15).crash();
  const earlier = journal.entries
    .filter(({ entry }) => entry.kind !== "fundingOffset")
    .map((each) =>
      each.entry.kind === "accountCharged"
        ? { ...each, entry: { kind: each.entry.kind, charge: each.entry.charge, heldLots: [0, ETHER, -0.4 * ETHER] } }
        : each,
    );
  journal.durable = journal.entries.splice(0, Infinity, ...earlier).length - 1;
  rig.start();
  expect(received()).toEqual([0, -0.3, 0.12]);
  // The results of that release have no such payment for the trade either.
  expect(rig.desk.path.history.resultsOf(1, 0).trades).toMatchObject([{ funding: 0 }]);
});

test("funding that is listed after its trade has ended joins that trade, and the chat says so", async () => {
  const stage = new MemberStage({ fundingSeed: 1 });
  const { desk: rig } = stage;
  onTestFinished(() => rig.close());
  stage.ledger?.stop();
  stage.call("trend", ["buy", "ETHUSDT", { qty: 1 }]);
  stage.pass(1_000);
  rig.fundingOf().pay(0.001, rig.nowNs, rig.nowNs + 30e9);
  stage.call("trend", ["sell", "ETHUSDT", { qty: 2 }]);
  stage.call("trend", ["close", "ETHUSDT"]);
  stage.pass(45_000);
  const trades = rig.desk.agents.members[1]?.strategy?.trades.last(rig.desk.options.markets[0]);
  const cents = trades?.map(({ funding, net }) => [funding, net].map((amount) => amount.toFixed(2)));
  expect(cents).toEqual([
    ["3.00", "-9.01"],
    ["0.00", "-6.01"],
  ]);
  expect(rig.said.at(-1)).toContain("FUNDING trend-1 ETHUSDT on BINANCE; -3.00 USDT, which belongs to a trade that is");
  expect(await checkNetProfits(rig)).toBe(1);
});
