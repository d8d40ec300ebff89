// No order leaves that a successor cannot find.
import { describe, expect, test } from "vitest";
import type { NewOrder } from "../../src/agents/new-order.ts";
import type { Agent, AgentFactory } from "../../src/agents/port.ts";
import { ORDERS_AHEAD } from "../../src/desk/model/ahead-grants.ts";
import { Side } from "../../src/model/side.ts";
import { extent } from "../../src/testing/extent.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { PERP } from "../hedges/pair-rig.ts";
import { MakerRig } from "../makers/maker-rig.ts";
import { type End, FailingMachine } from "./ahead-rig.ts";

const TAKE: NewOrder = { side: "buy", qtyLots: 100, priceTicks: 300_020, timeInForce: "IOC" };
const REST: NewOrder = { side: "buy", qtyLots: 100, priceTicks: 299_000 };
const EVERY_NTH_WRITE = extent({ quick: 5, suite: 1, soak: 1 });

/** Three agents with two contracts. `run` is how each sends an order: at once, inside its own handler. */
function plainDesk(venues = [0]) {
  const machine = new FailingMachine();
  const instruments = ["ETH", "BTC"].map(
    (base) => `{ symbol: ${base}USDT, base: ${base}, quote: USDT, tick: 0.01, lot: 0.0001, referencePrice: 3000 }`,
  );
  const scenario = parseScenario(
    `{ version: 1, name: ahead, venues: [{ name: X, exchange: binance-usdm, instruments: [${instruments.join()}] }],
       agents: [{ name: a, file: ${AGENT_FILE}, desk: alpha, count: 3 }],
       desks: [{ name: alpha, credit: { ETH: 10, BTC: 10 }, supervise: { orders: keep },
                 limits: [{ scope: portfolio, limit: ordersPerSecondMax, value: 1000 }] }] }`,
    "ahead.yaml",
  );
  const due = new Map<number, ((agent: Agent) => void)[]>();
  const agent: AgentFactory = ({ name }) => ({
    onStart: (self) => void self.setTimer(1),
    onTimer(self) {
      self.setTimer(20e6);
      for (const act of due.get(Number(name.slice(-1)))?.splice(0) ?? []) act(self);
    },
  });
  const rig = new UnattendedDesk({ kind: "contract", scenario, agent, journal: machine });
  machine.runs(rig, venues);
  rig.start().run(1);
  const ids: number[] = [];
  const plan = (number: number, act: (agent: Agent) => void): void =>
    void due.set(number, [...(due.get(number) ?? []), act]);
  const submit = (number: number, market: number, order: NewOrder): void =>
    plan(number, (self) => void ids.push(self.submit(rig.desk.options.markets[market], order)));
  const crash = (end: End): void => {
    machine.end = end;
    due.clear();
    rig.crash().run(0.1);
  };
  return { rig, machine, ids, plan, submit, crash };
}

type Plain = ReturnType<typeof plainDesk>;

/** Agents 1 and 2 share a market, and 2 and 3 the other. Each has sent its first order there. */
function withGrants(): Plain {
  const desk = plainDesk();
  for (const [agent, market] of [
    [1, 0],
    [2, 0],
    [2, 1],
    [3, 1],
  ])
    desk.submit(agent, market, TAKE);
  desk.rig.run(0.2);
  return desk;
}

function trade({ rig, machine, submit, plan, ids }: Plain): void {
  for (let round = 0; round < 2 && !machine.isDead; round++) {
    submit(2, 0, TAKE);
    submit(2, 0, REST);
    submit(1, 0, { ...TAKE, qtyLots: 300 });
    submit(3, 1, { side: "buy", orderType: "market", qtyLots: 200 });
    submit(2, 1, REST);
    // Its grant is new, and changes whose numbers are whose.
    submit(3, 0, { ...TAKE, qtyLots: 700 });
    rig.run(0.06);
    plan(2, (self) => self.cancel(rig.desk.options.markets[0], ids.at(-5) ?? 0));
    rig.run(0.06);
  }
}

/** The flaws after an end at each write of `play`, and how many orders only the exchange knew. */
function endAtEachWrite<Desk extends Pick<Plain, "machine" | "crash">>(
  open: () => Desk,
  play: (desk: Desk) => void,
  end: End,
) {
  const flaws: string[] = [];
  let found = 0;
  for (let writes = 0; ; writes += EVERY_NTH_WRITE) {
    const desk = open();
    const { machine } = desk;
    machine.writesMax = machine.writes + writes;
    machine.luck = (writes % 3) / 3;
    play(desk);
    if (!machine.isDead) return { flaws, found, writes };
    desk.crash(end);
    machine.restart();
    flaws.push(...machine.flaws().map((flaw) => `after ${writes} writes: ${flaw}`));
    found += machine.found.length;
  }
}

describe("plain orders of several agents and markets", () => {
  test("the first of an agent in a market waits for the disk, and the next ones do not", () => {
    const desk = withGrants();
    expect(desk.machine.sentAhead).toEqual([]);
    trade(desk);
    desk.rig.run(1);
    expect(desk.rig.sent.size).toBe(4 + 12);
    expect(desk.machine.sentAhead).toHaveLength(11);
    expect(desk.machine.changesAhead).toBe(2);
    expect(desk.machine.flaws()).toEqual([]);
  });

  test("all wait at a venue that was not named, and the journal stays as it was", () => {
    const desk = plainDesk([]);
    trade(desk);
    expect([desk.rig.sent.size, desk.machine.sentAhead.length, desk.machine.changesAhead]).toEqual([12, 0, 0]);
    expect(desk.machine.entries.filter(({ entry }) => entry.kind.startsWith("ahead"))).toEqual([]);
  });

  test("an order with exits and one that only closes wait, and nothing overtakes them", () => {
    for (const first of [
      { ...TAKE, exits: { stopTicks: 290_000 } },
      { ...TAKE, side: "sell", priceTicks: 299_990, reduceOnly: true },
    ] as const) {
      const { rig, machine, submit } = withGrants();
      rig.faults.isDiskFull = true;
      submit(1, 0, first);
      submit(2, 1, TAKE);
      rig.run(0.2);
      expect(rig.sent.size).toBe(4);
      rig.faults.isDiskFull = false;
      rig.run(0.2);
      expect([...rig.sent.values()].slice(4, 6).map(({ agent }) => agent)).toEqual([1, 2]);
      expect(machine.sentAhead).toEqual([]);
    }
  });

  test.each(["kill", "powerCut"] as const)("none is forgotten by a %s after any write", (end) => {
    const { flaws, found, writes } = endAtEachWrite(withGrants, trade, end);
    expect(flaws).toEqual([]);
    expect(writes).toBeGreaterThan(25);
    expect(found > 0).toBe(end === "powerCut");
  });

  test("an order that is found after a power cut counts against the limits until it has ended", () => {
    const desk = withGrants();
    const { rig, machine, submit } = desk;
    rig.faults.isDiskFull = true;
    submit(1, 0, REST);
    rig.run(0.06);
    desk.crash("powerCut");
    let workingLots = 0;
    rig.onStep = () => {
      if (rig.isRunning) workingLots = Math.max(workingLots, rig.desk.path.risk.desk.exposure.working(1, 0, Side.buy));
    };
    machine.restart();
    expect([machine.found.length, workingLots]).toEqual([1, REST.qtyLots]);
  });

  test("the checks find a tail that is empty and yet trusted", () => {
    const desk = withGrants();
    desk.rig.faults.isDiskFull = true;
    desk.submit(1, 0, TAKE);
    desk.rig.run(0.06);
    desk.crash("blind");
    desk.machine.restart();
    expect(desk.machine.flaws().join()).toMatch(/is forgotten/);
  });

  test("a burst beyond the window waits for a disk that hangs, and all that has left is found", () => {
    const desk = plainDesk();
    const { rig, machine, submit } = desk;
    submit(1, 0, TAKE);
    rig.run(0.2).faults.isDiskFull = true;
    for (let order = 0; order < 40; order++) submit(1, 0, order % 2 === 0 ? TAKE : REST);
    rig.run(1);
    expect(machine.sentAhead).toHaveLength(ORDERS_AHEAD);
    expect(rig.sent.size).toBe(1 + ORDERS_AHEAD);
    desk.crash("powerCut");
    machine.restart();
    expect(machine.found).toEqual(machine.sentAhead);
    expect(machine.flaws()).toEqual([]);
    submit(1, 0, TAKE);
    expect(rig.run(1).held()).toBe(100 * (1 + ORDERS_AHEAD / 2 + 1));
  });

  test("the rest of a burst leaves in its order once the disk has it", () => {
    const { rig, submit } = withGrants();
    for (let order = 0; order < 40; order++) submit(1, 0, REST);
    const numbers = [...rig.run(0.2).sent.values()].map(({ number }) => number);
    expect(numbers).toHaveLength(44);
    expect(numbers).toEqual(numbers.toSorted((one, other) => one - other));
  });

  test("an exit that leaves past a full disk is not taken for another agent's lost order", () => {
    const desk = plainDesk();
    const { rig, machine, submit } = desk;
    rig.changeRules({ stops: "none" });
    submit(2, 0, { ...TAKE, exits: { stopTicks: 299_500 } });
    submit(1, 0, TAKE);
    rig.run(0.2).faults.isDiskFull = true;
    submit(1, 0, TAKE);
    rig.run(0.1).fillDisk().run(0.1);
    // Agent 1's order is denied, and agent 2's stop-loss sells.
    submit(1, 0, TAKE);
    rig.run(0.1).move(299_400).run(1);
    expect([rig.held(1), rig.held(2), rig.sent.size]).toEqual([200, 0, 4]);
    desk.crash("powerCut");
    machine.restart();
    expect(machine.found.map((id) => [rig.sent.get(id)?.agent, rig.sent.get(id)?.reduceOnly])).toEqual([[1, false]]);
    expect(rig.account.repeated).toEqual([]);
  });

  test("a stop at the desk waits to learn whether a lost order has closed its position, but not for ever", () => {
    const { rig, submit, crash } = plainDesk();
    rig.changeRules({ stops: "none" });
    submit(1, 0, { ...TAKE, exits: { stopTicks: 299_500 } });
    submit(1, 0, REST);
    rig.run(0.2);
    crash("powerCut");
    rig.move(299_400).start().run(25);
    expect(rig.account.lots).toBe(100);
    expect(rig.run(10).account.lots).toBe(0);
  });

  test.each(["kill", "powerCut"] as const)("a second %s after any write of the recovery loses nothing", (end) => {
    const afterPowerCut = (): Plain => {
      const desk = withGrants();
      desk.rig.faults.isDiskFull = true;
      for (const [agent, market] of [
        [1, 0],
        [2, 0],
        [3, 1],
      ])
        for (const order of [TAKE, REST]) desk.submit(agent, market, order);
      desk.rig.run(0.1);
      desk.crash("powerCut");
      return desk;
    };
    const { flaws, found, writes } = endAtEachWrite(afterPowerCut, ({ machine }) => machine.restart(), end);
    expect(flaws).toEqual([]);
    expect(writes).toBeGreaterThan(15);
    expect(found).toBeGreaterThan(6);
  });
});

describe("quotes", () => {
  function makerDesk() {
    const machine = new FailingMachine();
    const rig = new MakerRig({ journal: machine, waits: true } as object);
    for (const account of rig.accounts) account.rules = { ...account.rules, moves: "always" };
    machine.runs(rig, [PERP]);
    rig.start().run(2);
    const state = (qty: number): void => {
      rig.script.ladder = ({ bid, ask }) => ({ bids: [{ price: bid - 1, qty }], asks: [{ price: ask + 1, qty }] });
    };
    state(0.1);
    rig.run(0.5);
    const crash = (end: End): void => {
      machine.end = end;
      rig.script.ladder = undefined;
      rig.crash().run(0.1).hit("buy", 1);
    };
    return { rig, machine, state, crash };
  }

  function quote({ rig, machine, state }: ReturnType<typeof makerDesk>): void {
    for (const [price, qty] of [
      [3_000.5, 0.1],
      [3_001, 0.3],
      [3_000.5, 0.05],
    ]) {
      if (machine.isDead) return;
      state(qty);
      rig.price(price).run(0.2).faults.isDiskFull = true;
      rig.hit("sell", 1).run(0.3).faults.isDiskFull = machine.isDead;
    }
  }

  test("are placed, moved and canceled ahead of the disk", () => {
    const desk = makerDesk();
    quote(desk);
    expect(desk.machine.sentAhead.length).toBeGreaterThanOrEqual(3);
    expect(desk.machine.changesAhead).toBeGreaterThanOrEqual(3);
  });

  test("a move that enlarges a quote waits, since a successor would not book what it fills beyond its old size", () => {
    const { rig, machine, state, crash } = makerDesk();
    rig.faults.isDiskFull = true;
    state(0.3);
    rig.price(3_000.5).run(0.3);
    crash("powerCut");
    machine.restart();
    expect(machine.flaws()).toEqual([]);
  });

  test.each(["kill", "powerCut"] as const)("none is forgotten or left resting by a %s after any write", (end) => {
    const open = () => {
      const desk = makerDesk();
      const flaws = desk.machine.flaws.bind(desk.machine);
      desk.machine.flaws = () => [...flaws(), ...desk.rig.quoted.map((each) => `${each} was left resting`)];
      return desk;
    };
    const { flaws, found } = endAtEachWrite(open, quote, end);
    expect(flaws).toEqual([]);
    expect(found > 0).toBe(end === "powerCut");
  });
});
