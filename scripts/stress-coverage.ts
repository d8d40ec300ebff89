/** Counts the real months that were worse than `stress` foresaw from the years before, for docs/reference/histories.md. */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { loadInputs } from "../src/backtest/inputs/backtest-inputs.ts";
import { settingsOf } from "../src/backtest/settings.ts";
import { DEFAULT_HISTORIES } from "../src/backtest/histories/history-counts.ts";
import { runStress } from "../src/backtest/stress/run-stress.ts";
import type { Span } from "../src/backtest/stress/spans.ts";
import { Lanes, type Workers } from "../src/backtest/sweep/lanes.ts";
import { sweepInputsOf } from "../src/backtest/sweep/run-variant.ts";

const STRATEGIES = ["examples/strategies/dip.ts", "examples/strategies/trend.ts", "test/histories/hold.ts"];
const data = process.argv.slice(2);
if (data.length === 0) throw new Error("usage: node scripts/stress-coverage.ts HOURLY_CANDLES");

console.log("| strategy | months | worst hour | drawdown | return | return outside the 90% band |");
console.log("| --- | --- | --- | --- | --- | --- |");
for (const strategy of STRATEGIES) {
  const { firstMs, lastMs } = (await workersFor(strategy, {})).inputs.bars.facts;
  const misses: boolean[][] = [];
  for (let year = new Date(firstMs).getUTCFullYear() + 1; Date.UTC(year) < lastMs; year++) {
    const earlier = await workersFor(strategy, { toMs: Date.UTC(year) });
    const { month } = (await runStress({ ...earlier, histories: DEFAULT_HISTORIES, shocks: [] })).redrawn;
    if (month === null) continue;
    for (const { worstHour, drawdown, totalReturn } of await realMonths(strategy, year)) {
      const isBelow = totalReturn < month.totalReturn.p5;
      const isOutside = isBelow || totalReturn > month.totalReturn.p95;
      misses.push([worstHour < month.worstHour.p5, drawdown < month.drawdown.p5, isBelow, isOutside]);
    }
  }
  const counts = [0, 1, 2, 3].map((column) => misses.filter((each) => each[column]).length);
  console.log(`| ${[strategy, misses.length, ...counts].join(" | ")} |`);
}

async function realMonths(strategy: string, year: number): Promise<readonly Span[]> {
  await using lanes = new Lanes(await workersFor(strategy, { fromMs: Date.UTC(year), toMs: Date.UTC(year + 1) }), 1);
  const answer = await lanes.all[0].run({ parameters: {}, seed: 1, probe: {} });
  if ("failure" in answer) throw new Error(answer.failure);
  return answer.probed?.months ?? [];
}

async function workersFor(strategy: string, reading: { fromMs?: number; toMs?: number }): Promise<Workers> {
  const agent = join(import.meta.dirname, "..", strategy);
  const inputs = await loadInputs({ agent, data, reading });
  return { inputs: sweepInputsOf(agent, inputs, settingsOf({})), workers: availableParallelism() };
}
