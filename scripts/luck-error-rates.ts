/** Measures how often `--luck` sees an edge, by family of strategy, for docs/reference/histories.md. */
import { parseArgs } from "node:util";
import { backtest } from "../src/api/lab.ts";
import { loadData } from "../src/backtest/inputs/backtest-data.ts";
import { returnsOf } from "../src/results/performance/statistics/returns.ts";
import { FAMILIES } from "../test/histories/families.ts";
import { marketOf, NOISES, shuffled } from "../test/histories/markets.ts";

const DRIFTS = [0, 0.5, 0, 1, -0.3];
const PLANTED_SHARPES = [2, 4];
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    markets: { type: "string", default: "200" },
    planted: { type: "string", default: "40" },
    seed: { type: "string", default: "1000" },
  },
});
if (positionals.length !== 1) throw new Error("usage: node scripts/luck-error-rates.ts HOURLY_CANDLES");

const { bars } = await loadData({ data: positionals, reading: {} });
const closes = Array.from(bars.chunks(), ({ close }) => Array.from(close)).flat();
const noises = [...Object.values(NOISES), shuffled(returnsOf(closes))];

const planted = PLANTED_SHARPES.map((sharpe) => `found at Sharpe ${sharpe}, of ${values.planted}`);
console.log(`| family | false edges, of ${values.markets} | by the formula | ${planted.join(" | ")} |`);
console.log("| --- | --- | --- | --- | --- |");
for (const [name, family] of Object.entries(FAMILIES)) {
  const { edges, byFormula } = await count(family, Number(values.markets), 0);
  const cells = [name, edges, byFormula];
  for (const sharpe of PLANTED_SHARPES) cells.push((await count(family, Number(values.planted), sharpe)).edges);
  console.log(`| ${cells.join(" | ")} |`);
}
const { user, system } = process.cpuUsage();
console.error(`${Math.round((user + system) / 1e6)} CPU seconds`);

async function count(
  { strategy, edge }: (typeof FAMILIES)[keyof typeof FAMILIES],
  markets: number,
  sharpe: number,
): Promise<{ edges: number; byFormula: number }> {
  const counts = { edges: 0, byFormula: 0 };
  for (let at = 0; at < markets; at++) {
    const seed = Number(values.seed) + 100_000 * sharpe + at;
    const market = marketOf({
      seed,
      edge,
      sharpe,
      noise: noises[at % noises.length],
      drift: DRIFTS[at % DRIFTS.length],
    });
    // Fees would hide false edges.
    const options = { strategy, bars: { interval: "4h" }, data: { MADEUSD: market }, fee: 0, check: false };
    const { luck, findings } = await backtest({ ...options, seed, luck: 39 });
    if (luck?.failed !== 0) throw new Error(`seed ${seed}: ${luck?.sentence}`);
    if (luck.verdict === "beats luck") counts.edges++;
    if (findings.some(({ check, severity }) => check === "significance" && severity === "passed")) counts.byFormula++;
  }
  return counts;
}
