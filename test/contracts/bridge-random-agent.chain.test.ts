import { parseUnits } from "viem";
import { expect, test } from "vitest";

import { RandomStream } from "../../src/core/random.ts";
import { extent } from "../../src/testing/extent.ts";
import { Workplace } from "../e2e/command-line.ts";
import { LIMITS, playAgent } from "./bridge-agents.ts";

const SEEDS = extent({ suite: [1], soak: [1, 2, 3, 4, 5, 6] });
const MINUTES = 16;
const CHAINS = ["east", "west"];
const place = new Workplace();

/** It makes the calls that its parameter lists for each minute. */
const AGENT = `({ parameters }) => ({ onBlock(agent) {
  for (const [call, ...args] of parameters.calls[agent.nowNs / 60e9] ?? []) agent[call](...args);
} })`;

test.each(SEEDS)("a random agent conserves every token and passes no limit, seed %i", async (seed) => {
  const random = RandomStream.named(seed, "bridge", "agent");
  const pick = <Value>(values: readonly Value[]): Value => values[random.integer(0, values.length - 1)];
  const call = (): unknown[] => {
    const qty = random.uniform() * pick([0.5, 4, 4, 12, 30, 3000]);
    const token = pick(["WETH", "USDC"]);
    const transfer = { token, from: pick(CHAINS), amount: token === "WETH" ? qty : 2500 * qty };
    return pick([
      ["buy", pick(CHAINS), { qty }],
      ["sell", pick(CHAINS), { qty }],
      ["transfer", transfer],
    ]);
  };
  const calls = Array.from({ length: MINUTES }, () => Array.from({ length: random.integer(2, 7) }, call));
  const events = [3, 6, 9, 12, 15].map((minute, index) => ({
    at: `${minute}m`,
    ...(index % 2 === 0 ? { reorganise: pick(CHAINS), depth: 2 } : { kill: pick(["agent", "bridge"]), for: "1m" }),
  }));
  const { log, result } = await playAgent(place.path, AGENT, {
    duration: `${MINUTES}m`,
    agent: { parameters: { calls } },
    bridge: { holds: { WETH: 8, USDC: 20_000 }, fails: [2] },
    events,
  });
  expect(result.problems).toEqual([]);
  expect(result.blocks.at(-1)?.inTransit).toEqual({ WETH: "0", USDC: "0" });
  expect(new Set(result.transfers.map(({ outcome }) => outcome))).toEqual(new Set(["arrived", "refunded"]));
  for (const reason of ["tradeMax", "inTransitMax", "transferMin", " free"])
    expect(log.filter((line) => line.includes("may not")).join()).toContain(reason);
  // The wallet simulates each transaction, so it would have refused one that spends a token twice.
  expect(log.filter((line) => line.includes("cannot trade"))).toEqual([]);

  const bought = new Map<number, bigint>();
  const open = { WETH: 0, USDC: 0 };
  for (const line of log) {
    const seconds = Number.parseInt(line);
    const cost = /the agent buys .* for (\S+) USDC/.exec(line)?.[1];
    if (cost !== undefined) bought.set(seconds, (bought.get(seconds) ?? 0n) + parseUnits(cost, 6));
    const [, act, amount, symbol] = /the agent (asks|has) .*transfer of (\S+) (\w+)/.exec(line) ?? [];
    if (act === undefined) continue;
    const token = symbol as keyof typeof open;
    open[token] += act === "asks" ? Number(amount) : -Number(amount);
    if (act !== "asks") continue;
    const prices = result.blocks[seconds / 60].prices.map(Number);
    const worth = token === "WETH" ? Number(amount) * Math.max(...prices) : Number(amount);
    expect(worth, line).toBeGreaterThanOrEqual(LIMITS.transferMin);
    expect(open.WETH * Math.min(...prices) + open.USDC, line).toBeLessThanOrEqual(LIMITS.inTransitMax);
  }
  expect(bought.size).toBeGreaterThan(4);
  for (const cost of bought.values()) expect(cost).toBeLessThanOrEqual(parseUnits(String(LIMITS.tradeMax), 6));
});
