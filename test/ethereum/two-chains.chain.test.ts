import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { sum } from "../../src/core/statistics/descriptive.ts";
import type { Summary } from "../../src/results/summary/summary.ts";
import { Workplace } from "../e2e/command-line.ts";

const place = new Workplace();
place.write(
  "arb.mjs",
  `export const bars = { interval: "24s" };
  export default ({ markets: [east, west], parameters: { bought, sold } }) => ({
    onBars(agent) {
      if (agent.isWarmingUp || agent.state.hasTraded) return;
      agent.state.hasTraded = true;
      for (const [market, qty] of [[east, bought], [west, -sold]]) agent[qty > 0 ? "buy" : "sell"](market, { qty: Math.abs(qty) });
    },
  });`,
);
const venue = (name: string, price: number): string => `  - name: ${name}
    instruments: [{ symbol: ETH, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: ${price} }]
    localChain: { blockTime: 12s, etherPrice: { USDC: ${price} }, pools: { ETH: { uniswap: v2, liquidity: 2000 } } }`;
place.write(
  "chains.yaml",
  `version: 1
name: chains
duration: 90s
venues:
${venue("EAST", 2500)}
${venue("WEST", 2580)}
agents: [{ name: arb, file: arb.mjs, desk: dx, venues: [EAST, WEST], parameters: { bought: 2, sold: 2 } }]
desks: [{ name: dx, cash: { USDC: 100000, WETH: 30 } }]`,
);

/** What a coin has brought or cost on one side, with gas, by the run's own list of fills. */
function priceOf(side: "buy" | "sell"): number {
  const rows = readFileSync(place.file("runs/latest/fills.csv"), "utf8").split("\n");
  const fills = rows.map((row) => row.split(",").slice(3)).filter((row) => row[0] === side);
  const gas = sum(fills.map((fill) => Number(fill[3])));
  expect(gas).toBeGreaterThan(0.1);
  const value = sum(fills.map(([, qty, price]) => Number(qty) * Number(price)));
  return (side === "buy" ? value + gas : value - gas) / sum(fills.map(([, qty]) => Number(qty)));
}

test.each([
  { bought: 2, sold: 2, longAt: "EAST", sign: 1 },
  { bought: 5, sold: 2, longAt: "EAST", sign: 1 },
  { bought: -2, sold: -3, longAt: "WEST", sign: -1 },
])("$bought bought on one chain and $sold sold on another", async ({ bought, sold, longAt, sign }) => {
  const changes = ["--set", `arb.bought=${bought}`, "--set", `arb.sold=${sold}`];
  const [desk] = (await place.json("run", "chains.yaml", ...changes))["desks"] as Summary["desks"];
  expect(desk.lockedIn).toMatchObject([{ coin: "WETH", qty: "2.00", longAt: [longAt] }]);
  const gain = Number(desk.lockedIn?.[0].gain);
  expect(gain).toBeCloseTo(2 * (priceOf("sell") - priceOf("buy")), 2);
  expect(Math.sign(gain)).toBe(sign);
  // The result still closes each leg in its own pool.
  expect(Number(desk.profit)).toBeLessThan(0);
});

test("the terminal and the report show it beside the result, with what it assumes", async () => {
  const { stdout } = await place.run("run", "chains.yaml");
  expect(stdout).toMatch(/Net return +-.*\n +Locked-in gain +\+1\d\d\.\d\d /);
  for (const text of [stdout, readFileSync(place.file("runs/latest/report.html"), "utf8")])
    expect(text.replaceAll(/\s+/g, " ")).toMatch(
      /^(?=.*Locked-in gain).*assumes that coins move between the chains for free/,
    );
});
