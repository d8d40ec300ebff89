import { defineAgent } from "../src/agents/define-agent.ts";
import { NS_PER_SECOND } from "../src/core/units.ts";
import { discardingJournal } from "../src/kernel/journal-port.ts";
import { slowDealerScenario } from "../src/lab/studies/slow-dealer.ts";
import { scenarioFrom } from "../src/lab/study/fly-scenario.ts";
import { World } from "../src/world/world.ts";
import type { BenchRow } from "./row.ts";
import { median } from "./row.ts";

const SIZES = [10, 100, 1_000, 10_000];
const ROUNDS = 15;
const MESSAGES_PER_ROUND = 20_000;
const NEIGHBOURS = 8;
const LIGHT = 100_000;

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
  return [
    ...costsBySize("peer message, ten talk", () => ({ active: 10, isSilent: false })),
    ...costsBySize("peer message, all talk", (peers) => ({ active: peers, isSilent: false })),
    ...costsBySize("waking a peer, no message", (peers) => ({ active: peers, isSilent: true })),
    ...largeHour(),
  ];
}

function costsBySize(bench: string, habitOf: (peers: number) => Habit): BenchRow[] {
  const sizes = SIZES.map((peers) => {
    const habit = habitOf(peers);
    const seconds = MESSAGES_PER_ROUND / habit.active;
    const { kernel } = swarm({ peers, light: 0, seconds: ROUNDS * seconds }, habit);
    return { peers, kernel, roundNs: seconds * NS_PER_SECOND, costsUs: [] as number[] };
  });
  // The sizes take short turns, so that a busy machine slows them alike.
  for (let round = 1; round <= ROUNDS; round++) {
    for (const { kernel, roundNs, costsUs } of sizes) {
      const start = cpuSeconds();
      kernel.run(round * roundNs);
      costsUs.push((1e6 * (cpuSeconds() - start)) / MESSAGES_PER_ROUND);
    }
  }
  return sizes.map(({ peers, costsUs }) => ({
    bench,
    case: `${peers.toLocaleString("en-US")} peers`,
    value: median(costsUs),
    unit: "CPU us",
    ratio: median(costsUs.map((cost, round) => cost / sizes[0].costsUs[round])),
    against: "10 peers",
  }));
}

function largeHour(): BenchRow[] {
  const start = cpuSeconds();
  const world = swarm({ peers: 1_000, light: LIGHT, seconds: 3_600 }, { active: 1_000, isSilent: false });
  world.kernel.run(world.endNs);
  const bench = "1,000 peers, 100,000 light agents";
  return [
    { bench, case: "an hour, with setup", value: cpuSeconds() - start, unit: "CPU s", target: "about 60 CPU s" },
    { bench, case: "delivered", value: world.peers.counts.delivered, unit: "peer messages" },
    { bench, case: "in all", value: world.kernel.events, unit: "events" },
  ];
}

function swarm({ peers, light, seconds }: Record<"peers" | "light" | "seconds", number>, habit: Habit): World {
  const noise = { kind: "noise", name: "light", count: light, parameters: { leadIn: "0s", day: "1h", typicalLots: 5 } };
  const scenario = scenarioFrom({
    ...slowDealerScenario({ name: "swarm", seed: 1, simulatedSeconds: seconds }, [noise]),
    ...(light === 0 ? { population: [], sampling: "1h" } : {}),
    agents: [{ file: "gossiper", name: "peer", count: peers, parameters: { ...habit } }],
  });
  return new World(scenario, { journal: discardingJournal, factories: new Map([["gossiper", gossiper]]) });
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
