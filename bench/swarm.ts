import { defineAgent } from "../src/agents/define-agent.ts";
import { NS_PER_SECOND } from "../src/core/units.ts";
import { discardingJournal } from "../src/kernel/journal-port.ts";
import { slowDealerScenario } from "../src/lab/studies/slow-dealer.ts";
import { scenarioFrom } from "../src/lab/study/fly-scenario.ts";
import { World } from "../src/world/world.ts";
import type { BenchRow } from "./row.ts";
import { median } from "./row.ts";

const SIZES = [10, 100, 1_000, 10_000];
const MESSAGES = 200_000;
const NEIGHBOURS = 8;

interface Habit {
  /** Every peer takes one turn, so that the run's tables are full; this many go on. */
  readonly active: number;
  readonly isSilent: boolean;
}

/** Each second it tells a neighbour its view of the price. Once a minute it looks at the market, and trades on the gap. */
const gossiper = defineAgent(({ market, number, peers, parameters }) => {
  const { active, isSilent } = parameters as unknown as Habit;
  let viewTicks = 100_000;
  let turn = number;
  return {
    onStart: (agent) => void agent.setTimer(agent.random("phase").uniform() * NS_PER_SECOND),
    onTimer: (agent) => {
      const neighbour = agent.peers.members("peer")[(number + (++turn % NEIGHBOURS)) % peers];
      if (!isSilent) agent.send(neighbour, { type: "view", content: { viewTicks } });
      if (turn % 60 === 0) agent.requestQuote(market);
      if (number <= active) agent.setTimer(NS_PER_SECOND);
    },
    onPeerMessage: (_agent, { content }) => {
      viewTicks = Math.round((viewTicks + (content as { viewTicks: number }).viewTicks) / 2);
    },
    onQuote: (agent, { bidTicks }) => {
      if (bidTicks === 0) return;
      agent.submit(market, {
        side: viewTicks > bidTicks ? "buy" : "sell",
        qtyLots: 1,
        priceTicks: viewTicks,
        timeInForce: "IOC",
      });
      viewTicks = bidTicks;
    },
  };
});

/** The cost of a peer message by the number of agents, and of an hour of a large swarm. */
export function benchSwarm(): BenchRow[] {
  const costs = [
    ...costsBySize("peer message, ten talk", () => ({ active: 10, isSilent: false })),
    ...costsBySize("peer message, all talk", (peers) => ({ active: peers, isSilent: false })),
    ...costsBySize("waking a peer, no message", (peers) => ({ active: peers, isSilent: true })),
  ];
  const hour = run({ peers: 1_000, light: 100_000, seconds: 3_600 });
  const bench = "1,000 peers, 100,000 light agents";
  return [
    ...costs,
    { bench, case: "an hour, with setup", value: hour.setup + hour.running, unit: "CPU s", target: "about 60 CPU s" },
    { bench, case: "delivered", value: hour.delivered, unit: "peer messages" },
    { bench, case: "in all", value: hour.events, unit: "events" },
  ];
}

function costsBySize(bench: string, habitOf: (peers: number) => Habit): BenchRow[] {
  const costOf = (peers: number): number => {
    const habit = habitOf(peers);
    return (1e6 * run({ peers, light: 0, seconds: 1 + MESSAGES / habit.active }, habit).running) / MESSAGES;
  };
  // The sizes take turns, so that a busy machine slows them alike.
  const turns = [0, 1, 2].map(() => SIZES.map(costOf));
  return SIZES.map((peers, size) => ({
    bench,
    case: `${peers.toLocaleString("en-US")} peers`,
    value: median(turns.map((turn) => turn[size])),
    unit: "CPU us",
  }));
}

function run(
  { peers, light, seconds }: Record<"peers" | "light" | "seconds", number>,
  habit: Habit = { active: peers, isSilent: false },
): Record<"setup" | "running" | "delivered" | "events", number> {
  const noise = { kind: "noise", name: "light", count: light, parameters: { leadIn: "0s", day: "1h", typicalLots: 5 } };
  const scenario = scenarioFrom({
    ...slowDealerScenario({ name: "swarm", seed: 1, simulatedSeconds: seconds }, [noise]),
    ...(light === 0 ? { population: [], sampling: "1h" } : {}),
    agents: [{ file: "gossiper", name: "peer", count: peers, parameters: { ...habit } }],
  });
  const start = cpuSeconds();
  const world = new World(scenario, { journal: discardingJournal, factories: new Map([["gossiper", gossiper]]) });
  world.kernel.run(NS_PER_SECOND);
  const ready = cpuSeconds();
  world.kernel.run(world.endNs);
  const { delivered } = world.peers.counts;
  return { setup: ready - start, running: cpuSeconds() - ready, delivered, events: world.kernel.events };
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
