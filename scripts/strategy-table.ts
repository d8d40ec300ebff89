// Runs each strategy in each market, and writes the table of docs/reference/built-in-strategies.md: `npm run table:strategies`.
import { readFileSync, writeFileSync } from "node:fs";
import { estimate, sideOf } from "../src/results/performance/statistics/estimate.ts";
import { flyScenario } from "../src/lab/study/fly-scenario.ts";
import { summarize } from "../src/results/summary/summary.ts";
import type { Trial } from "../src/testing/strategy-markets.ts";
import { STRATEGY_MARKETS, strategyScenario } from "../src/testing/strategy-markets.ts";
import { STRATEGY_KINDS } from "../src/world/strategy-kinds.ts";

const SEEDS = 10;
const PAGE = new URL("../docs/reference/built-in-strategies.md", import.meta.url);
const MARKETS = Object.keys(STRATEGY_MARKETS) as Trial["market"][];
const ROWS = [
  ...STRATEGY_KINDS.map(({ kind }) => [kind, ""]),
  ...["regimeSteps: 0", "algorithm: hedge", "algorithm: exp3"].map((setting) => ["adaptive", setting]),
];

async function cellOf(trial: Omit<Trial, "seed" | "duration">): Promise<string> {
  const profits = [];
  for (let seed = 1; seed <= SEEDS; seed++) {
    const world = await flyScenario(strategyScenario({ ...trial, seed, duration: "30m" }));
    const nodes = summarize(world, "time").groups.filter(({ name }) => name === "tried" || name === "partner");
    profits.push(nodes.reduce((sum, { profit }) => sum + Number(profit), 0));
  }
  const found = estimate(profits);
  const text = `${Math.round(found.mean)} ± ${Math.round(found.high - found.mean)}`;
  return sideOf(found) === "above" ? `**${text}**` : text;
}

const lines = [`| strategy | ${MARKETS.join(" | ")} |`, `| --- |${" --: |".repeat(MARKETS.length)}`];
for (const [kind, setting] of ROWS) {
  const cells = [`\`${kind}\`${setting && `, \`${setting}\``}`];
  for (const market of MARKETS) cells.push(await cellOf({ kind, market, parameters: `{ ${setting} }` }));
  lines.push(`| ${cells.join(" | ")} |`);
  process.stderr.write(`${lines.at(-1)}\n`);
}
const region = /(?<=<!-- measured -->).*(?=<!-- \/measured -->)/s;
writeFileSync(PAGE, readFileSync(PAGE, "utf8").replace(region, `\n\n${lines.join("\n")}\n\n`));
