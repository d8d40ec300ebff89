import { CandleDesk } from "../../src/testing/desk/candle-desk.ts";
import type { AgentFactory, RunningAgent } from "../../src/agents/port.ts";
import type { Prices } from "../../src/testing/strategy-hosts.ts";
import { inBacktest } from "../../src/testing/strategy-hosts.ts";
import { HOSTS, scripted } from "./script.ts";

interface Probe {
  readonly what: string;
  readonly closes?: readonly number[];
  readonly agent: (show: (seen: string | number) => void) => AgentFactory;
  readonly hosts?: Partial<Record<keyof typeof HOSTS, (agent: AgentFactory, prices: Prices) => unknown>>;
}

const BUY = { side: "buy", orderType: "market", qty: 10 } as const;

/** Shows how long after the first close a handler ran. */
function timed(act: NonNullable<Parameters<typeof scripted>[0][1]>, handler: "onFill" | "onTimer"): Probe["agent"] {
  return (show) => {
    let sinceNs = 0;
    const first: typeof act = (agent, market) => {
      sinceNs = agent.nowNs;
      act(agent, market);
    };
    return scripted(
      { 1: first },
      { [handler]: ({ nowNs }: RunningAgent) => show(`${Math.round((nowNs - sinceNs) / 1e9)} s`) },
    );
  };
}

const PROBES: readonly Probe[] = [
  {
    what: "Price of a market purchase",
    agent: (show) =>
      scripted({ 1: (agent, market) => agent.submit(market, BUY) }, { onFill: (_, { price }) => show(price) }),
  },
  { what: "`onFill` comes after", agent: timed((agent, market) => agent.submit(market, BUY), "onFill") },
  { what: "A timer of 1 s fires after", agent: timed((agent) => agent.setTimer(1e9), "onTimer") },
  {
    what: "Price of a stop at 98, if the market jumps to 97 within a bar",
    closes: [100, 100, 100, 97],
    agent: (show) =>
      scripted(
        { 1: (agent, market) => agent.submit(market, { ...BUY, exits: { stopPrice: 98 } }) },
        { onFill: (_, { price }) => show(price) },
      ),
  },
  {
    what: "Shares for a target of 1",
    agent: (show) => scripted({ 1: (agent) => agent.target({ A: 1 }), 2: (agent) => show(agent.holding("A").qty) }),
  },
  {
    what: "Shares for a target of -0.5",
    agent: (show) => scripted({ 1: (agent) => agent.target({ A: -0.5 }), 2: (agent) => show(agent.holding("A").qty) }),
  },
  {
    what: "Holding after buying 5,000 at 10, where the exchange's fee is 0.1%",
    closes: [10, 10, 10],
    agent: (show) =>
      scripted({
        1: (agent, market) => agent.submit(market, { ...BUY, qty: 5_000 }),
        2: (agent) => show(agent.holding("A").qty),
      }),
    hosts: {
      backtest: (agent, prices) => inBacktest(agent, prices, { fee: 0.001 }),
      spot: (agent, prices) => new CandleDesk(agent, prices, { feeRate: 0.001 }).start().runTo(),
      contracts: (agent, prices) => new CandleDesk(agent, prices, { feeRate: 0.001, kind: "contract" }).start().runTo(),
    },
  },
  {
    what: "A plain limit order to sell the position, after `close`",
    closes: [100, 100, 100, 100, 100],
    agent: (show) =>
      scripted({
        1: (agent, market) => agent.submit(market, BUY),
        2: (agent, market) => agent.submit(market, { side: "sell", qty: 10, price: 101 }),
        3: (agent, market) => agent.close(market),
        4: (agent) => show(agent.orders.length > 0 ? "stays" : "is canceled"),
      }),
  },
  {
    what: "Bars before the start",
    agent: (show) =>
      scripted({ 1: (agent) => show(agent.history("A", 2)[0].volume === 2 ? "real" : "made up") }, {}, { warmUp: 1 }),
  },
];

/** Runs each probe on each host. The table in the docs is the result, so a test fails when a host changes. */
export function renderDifferences(): string {
  const rows = PROBES.map(({ what, closes = [100, 100, 100], agent, hosts }) => {
    const cells = Object.values({ ...HOSTS, ...hosts }).map((host) => {
      let cell: string | number = "nothing";
      host(
        agent((seen) => (cell = seen)),
        { closes: { A: closes }, past: 1 },
      );
      return cell;
    });
    return `| ${what} | ${cells.join(" | ")} |`;
  });
  return [
    "| | backtest | simulation | exchange, spot | exchange, contracts |",
    "| --- | --- | --- | --- | --- |",
    ...rows,
  ].join("\n");
}
