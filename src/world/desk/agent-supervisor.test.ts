import { describe, expect, test } from "vitest";

import type { AgentFactory } from "../../agents/port.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { ActorFailure } from "../../kernel/actor-failure.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import type { World } from "../world.ts";

const SUPERVISED = "supervise: { pause: 1s, pauseMax: 4s, failures: 5, steady: 20s }";

interface Epochs {
  readonly startsNs: number[];
  readonly told: string[];
}

/** Sends an order half a second after its start and throws in the next half, a given number of times. */
function failing({ startsNs, told }: Epochs, failures: number): AgentFactory {
  return ({ market }) => {
    const epoch = startsNs.length + 1;
    return {
      onStart: (agent) => {
        startsNs.push(agent.nowNs);
        agent.setTimer(NS_PER_SECOND / 2, epoch);
        agent.setTimer(NS_PER_SECOND, epoch);
        agent.setTimer(30 * NS_PER_SECOND, epoch);
      },
      onTimer: (agent, tag) => {
        if (tag !== epoch) told.push("a timer of another epoch");
        const ageNs = agent.nowNs - startsNs[startsNs.length - 1];
        if (ageNs >= NS_PER_SECOND && epoch <= failures) throw new Error(`epoch ${epoch} has ended`);
        if (ageNs < NS_PER_SECOND) agent.submit(market, { side: "buy", qtyLots: epoch, priceTicks: 90_000 });
      },
      onOrder: (_, { orderId, status }) => void told.push(`epoch ${epoch} receives: ${orderId} ${status}`),
    };
  };
}

const steady: AgentFactory = ({ market }) => ({
  onStart: (agent) => void agent.setTimer(NS_PER_SECOND),
  onTimer: (agent) => {
    agent.submit(market, { side: "buy", qtyLots: 1, priceTicks: 80_000 });
    agent.setTimer(NS_PER_SECOND);
  },
});

function liveWith(failures: number, desk = SUPERVISED): Epochs & { readonly world: World } {
  const epochs: Epochs = { startsNs: [], told: [] };
  const world = deskWorld({ inside: { ann: failing(epochs, failures), ben: steady }, desk });
  world.kernel.run(60 * NS_PER_SECOND);
  return { ...epochs, world };
}

const workingOf = ({ desks: [desk] }: World, agent: string): readonly number[] =>
  desk.path.execution.orders.working
    .filter(({ plan }) => desk.roster.agents[plan.agent] === `${agent}-1`)
    .map(({ plan }) => plan.qtyLots);

describe("an agent of a desk that throws", () => {
  test("is restarted after longer and longer pauses, without its orders, and the others notice nothing", () => {
    const { startsNs, told, world } = liveWith(3);
    // A second until it throws, and pauses of 1, 2 and 4 seconds.
    expect(startsNs.map((ns) => ns / NS_PER_SECOND)).toEqual([0, 2, 5, 10]);
    expect(workingOf(world, "ann")).toEqual([4]);
    expect(workingOf(world, "ben")).toHaveLength(60);
    // Each epoch sees only its own orders; the numbering continues.
    expect(told).toEqual([
      "epoch 1 receives: 1 accepted",
      "epoch 2 receives: 2 accepted",
      "epoch 3 receives: 3 accepted",
      "epoch 4 receives: 4 accepted",
    ]);
  });

  test("stays out after so many failures in a row, and each is an alarm", () => {
    const { startsNs, world } = liveWith(Infinity);
    expect(startsNs.map((ns) => ns / NS_PER_SECOND)).toEqual([0, 2, 5, 10, 15]);
    expect(workingOf(world, "ann")).toEqual([]);
    expect(world.desks[0].record.alarms.map((alarm) => "restartsNs" in alarm && alarm.restartsNs)).toEqual([
      1e9,
      2e9,
      4e9,
      4e9,
      undefined,
    ]);
  });

  test("keeps its orders if so configured, and receives no more events for them", () => {
    const { world, told } = liveWith(2, "supervise: { pause: 1s, orders: keep }, kill: [{ at: 50s, grade: halt }]");
    expect(workingOf(world, "ann")).toEqual([]);
    expect(told).toEqual([
      "epoch 1 receives: 1 accepted",
      "epoch 2 receives: 2 accepted",
      "epoch 3 receives: 3 accepted",
      "epoch 3 receives: 3 canceled",
    ]);
    const before = liveWith(2, "supervise: { pause: 1s, orders: keep }");
    expect(workingOf(before.world, "ann")).toEqual([1, 2, 3]);
  });

  test("stops the run if it is unsupervised", () => {
    expect(() => liveWith(1, "")).toThrow(ActorFailure);
  });
});

test("a desk failure is not blamed on an agent, and stops the run", () => {
  const epochs: Epochs = { startsNs: [], told: [] };
  const world = deskWorld({ inside: { ann: failing(epochs, 0), ben: steady }, desk: SUPERVISED });
  world.kernel.run(1.5 * NS_PER_SECOND);
  world.desks[0].path.risk.decide = () => {
    throw new Error("the risk stage is broken");
  };
  expect(() => world.kernel.run(5 * NS_PER_SECOND)).toThrow("the risk stage is broken");
});
