// A desk at two exchanges starts again while one of them is silent, in simulated time.
import { describe, expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { limitUse } from "../../src/desk/risk/limit-use.ts";
import { Side } from "../../src/model/side.ts";
import { blocksOf } from "../../src/desk-host/desk-blocks.ts";
import { holdOf } from "../../src/desk-host/strategy-holds.ts";
import { type Call, PERP, type PairOptions, PairRig, SPOT } from "../hedges/pair-rig.ts";
import { deskOf } from "./two-exchanges.ts";

const [X, Y] = [0, 1];
const unhedged = (options: PairOptions = {}) => new PairRig({ onStart: () => undefined, ...options });

/** The agent `copy0` trades at X, and `copy1` at Y. */
function members() {
  const calls = new Map<string, Call>();
  const closes: string[] = [];
  const strategy = defineAgent(({ market }) => ({
    onBar: (agent) => {
      if (agent.isWarmingUp) return;
      closes.push(market.venue);
      calls.get(market.venue)?.(agent, market, market);
      calls.delete(market.venue);
    },
  }));
  const rig = deskOf(onBarsOf(strategy, { interval: "5s" }), { agents: [{ venues: ["X"] }, { venues: ["Y"] }] });
  const call = (venue: string, each: Call) => {
    calls.set(venue, each);
    return rig.run(5);
  };
  rig.start().run(7);
  call("X", (agent, eth) => agent.buy(eth, { qty: 1, exits: { trail: "2%" } }));
  call("Y", (agent, eth) => agent.sell(eth, { qty: 0.5, exits: { stopPrice: 3_300 } }));
  return { rig, call, closes };
}

const stopsOf = ({ open }: PairRig["account"]) => open.map(({ stop }) => stop?.triggerTicks);

test("a member decides at its next close, and its stop trails, while the other member waits for its exchange", () => {
  const { rig, call, closes } = members();
  closes.length = 0;
  rig.restartWithout(Y).run(2).move(315_000, X).run(3);
  expect([stopsOf(rig.accounts[X]), rig.alerts]).toEqual([[308_700], ["venueSilent"]]);
  call("X", (agent, eth) => agent.buy(eth, { qty: 0.5 })).run(60);
  expect([Math.round(rig.accounts[X].lots / 100), new Set(closes)]).toEqual([150, new Set("X")]);
  // The stop that rests there is no second cause for alarm.
  const blocks = blocksOf(rig.run(120).desk, rig.nowNs).map(({ name }) => name);
  expect([rig.alerts, blocks]).toEqual([["venueSilent"], ["venueDown"]]);

  rig.join(Y).run(70);
  expect([rig.alerts, stopsOf(rig.accounts[Y]), rig.accounts[Y].orders.size]).toEqual([[], [330_000], 2]);
  call("Y", (agent, eth) => agent.close(eth));
  expect([rig.accounts[Y].lots, rig.standbyHash()]).toEqual([0, rig.desk.memory.hash()]);
});

test("what happened at the silent exchange is booked before anything is sent there", () => {
  const { rig } = members();
  rig.restartWithout(Y).run(30).move(331_000, Y).run(30);
  expect(rig.accounts[Y].lots).toBe(0);
  rig.join(Y).run(15);
  expect([rig.accounts[Y].orders.size, rig.desk.path.portfolio.positions[Y].lots]).toEqual([2, 0]);
});

test("a position that was sold by hand meanwhile is not sold again when its exchange joins", () => {
  const rig = unhedged({ desk: { stops: "desk", sharesAccount: false }, waits: true });
  rig.account.baseUnits = 5e8;
  rig.start().run(7);
  rig.call((agent, spot) => agent.buy(spot, { qty: 1, exits: { stopPrice: 2_900 } }));
  rig.restartWithout(SPOT).run(30).byHand(Side.sell, 9_990).price(2_800);
  rig.faultsAt[SPOT].isAccountDown = true;
  rig.join(SPOT).run(2);
  rig.faultsAt[SPOT].isAccountDown = false;
  expect(rig.run(30).holds[SPOT]).toBe(5);
});

test("a flatten closes what it can at once, and the rest when its exchange joins", () => {
  const { rig } = members();
  rig.restartWithout(Y).run(3).kill("flatten").run(30);
  expect(rig.accounts.map(({ lots }) => Math.floor(lots))).toEqual([0, -5_000]);
  expect(rig.join(Y).run(10).accounts[Y].lots).toBe(0);
});

test("the watcher's halt ends without the silent exchange", () => {
  const { rig, call } = members();
  rig.kill("halt", "watcher").run(0.1).restartWithout(Y).run(10);
  call("X", (agent, eth) => agent.buy(eth, { qty: 0.5 }));
  expect(Math.round(rig.accounts[X].lots / 100)).toBe(150);
});

test("an exchange that falls silent just after the start's checks is left out after ten seconds", () => {
  const { rig, call } = members();
  Object.assign(rig.faultsAt[Y], { isUnreachable: true, isFeedLost: true });
  rig.crash().start().run(12);
  call("X", (agent, eth) => agent.close(eth));
  expect(Math.floor(rig.accounts[X].lots)).toBe(0);
});

describe.each([
  ["spot", SPOT, PERP],
  ["perpetual", PERP, SPOT],
])("while the %s exchange is silent", (_, silent, other) => {
  const buy =
    (venue: number, order: object): Call =>
    (agent, ...markets) =>
      agent.buy(markets[venue], { qty: 1, ...order });

  test("a pair neither opens nor closes, and goes on when it joins", () => {
    const rig = new PairRig().call(buy(SPOT, {}));
    const holds = rig.holds;
    rig.restartWithout(silent).run(30).call(buy(SPOT, {})).run(70);
    expect([rig.holds, rig.raised("unhedged")]).toEqual([holds, []]);
    expect(holdOf([1], rig.desk, blocksOf(rig.desk, rig.nowNs))).toBe("waiting");
    rig.call((agent, spot) => agent.close(spot)).run(20);
    expect(rig.holds).toEqual(holds);
    expect(rig.join(silent).run(40).holds).toEqual([0, 0]);
  });

  test.each([
    ["a position", {}],
    ["a resting bid", { price: 2_990 }],
  ])("%s there counts in the limits at its last price, and no more than that", (_kind, order) => {
    const rig = unhedged({ limits: { grossExposureMax: 4_600, drawdownMax: 100 } }).call(buy(silent, order));
    rig.restartWithout(silent).run(5).call(buy(other, {}));
    // 1,600 are left, and a market order counts at 5% above the price.
    expect(rig.holds[other]).toBeCloseTo(0.51, 2);
    expect(rig.alerts).not.toContain("lossLimitReached");
  });

  test("its loss still counts", () => {
    const rig = unhedged({ limits: { dailyLossMax: 150 } }).call(buy(silent, {}));
    rig.price(2_800).run(2).restartWithout(silent).run(5).price(3_000).call(buy(other, {}));
    expect([rig.holds[other], rig.denials]).toEqual([0, ["dailyLoss"]]);
  });
});

test("the owner's coins at a silent exchange are no loss of the account", () => {
  const rig = deskOf(
    onBarsOf(
      defineAgent(() => ({ onBars: () => undefined })),
      { interval: "5s" },
    ),
    {
      symbols: ["ETHUSDT", "BTCUSDT"],
    },
  );
  rig.accounts[1].baseUnits = 5e8;
  // Only X has a price for bitcoin.
  rig.accounts[3].rules = { ...rig.accounts[3].rules, haltedAs: "BREAK" };
  const drawdown = () => {
    const { desk } = rig.desk.path.risk;
    return limitUse(desk, desk.scopes.portfolio, "drawdownMax", 0);
  };
  rig.start().run(5).restartWithout(X).run(5);
  expect([rig.desk.equity.isOpen, drawdown()]).toEqual([true, 0]);
  rig.join(X).run(5);
  expect(drawdown()).toBe(0);
});
