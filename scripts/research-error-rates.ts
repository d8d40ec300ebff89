/** Measures how often `research` with the stand-in reports an edge, for docs/reference/research.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { loadData } from "../src/backtest/inputs/backtest-data.ts";
import { settingsOf } from "../src/backtest/settings.ts";
import { testCandidate } from "../src/lab/research/conclusion.ts";
import { runTrial } from "../src/lab/research/run-trial.ts";
import { Search } from "../src/lab/research/search.ts";
import { standInProposal } from "../src/lab/research/stand-in.ts";
import { bestOf } from "../src/lab/research/verdict.ts";
import { percentText } from "../src/core/figure-text.ts";
import { madeUpMarket } from "../src/testing/made-up-market.ts";
import type { MarketRecipe } from "../src/testing/made-up-market.ts";

const DRIFTS = [0, 0.5, 0, 1, -0.3];
const { values } = parseArgs({
  options: {
    markets: { type: "string", default: "200" },
    planted: { type: "string", default: "20" },
    trials: { type: "string", default: "8" },
    days: { type: "string", default: "1095" },
  },
});

console.log("| planted Sharpe | markets | hold-out opened | edge reported | 95% interval | if always opened |");
console.log("| --- | --- | --- | --- | --- | --- |");
for (const edge of [0, 1, 2, 3, 5]) {
  const count = Number(edge === 0 ? values.markets : values.planted);
  const outcomes: boolean[][] = [];
  for (let at = 0; at < count; at++) {
    const drift = edge === 0 ? DRIFTS[at % DRIFTS.length] : 0;
    outcomes.push(await searchOn({ seed: 100_000 * (edge + 1) + at, days: Number(values.days), drift, edge }));
  }
  const [opened, found, passing] = [0, 1, 2].map((column) => outcomes.filter((each) => each[column]).length);
  const cells = [
    edge || "none",
    count,
    opened,
    `${found} (${percentText(found / count)})`,
    wilson(found, count),
    passing,
  ];
  console.log(`| ${cells.join(" | ")} |`);
}
const { user, system } = process.cpuUsage();
console.error(`${Math.round((user + system) / 1e6)} CPU seconds`);

async function searchOn(recipe: MarketRecipe): Promise<[isOpened: boolean, isFound: boolean, wouldPass: boolean]> {
  const runs = mkdtempSync(join(tmpdir(), "tradeswarm-research-"));
  try {
    const data = await loadData({ data: [{ MADEUSD: madeUpMarket(recipe) }], reading: {} });
    // Fees would hide false alarms. The reruns only add findings, which neither the stand-in nor the verdict reads.
    const shared = {
      settings: settingsOf({ seed: recipe.seed, fee: recipe.edge === 0 ? 0 : 0.001 }),
      isChecked: false,
    };
    const plan = { idea: "", researcher: "stand-in", trialsMax: Number(values.trials), holdOutShare: 1 / 3 };
    using search = new Search({ ...plan, ...shared, data, runs, runner: { run: runTrial } });
    await search.start();
    while (search.trialsLeft > 0) await search.runTrial(standInProposal(search));
    const { isFound } = await search.conclude();
    const { opened, trials } = search.state;
    const best = bestOf(trials);
    if (opened !== undefined || best === undefined) return [opened !== undefined, isFound, isFound];
    // A researcher that overfits well always gets to the hold-out, which must then hold alone.
    const forced = await testCandidate(search, best);
    return [false, false, forced.isFound];
  } finally {
    rmSync(runs, { recursive: true });
  }
}

/** Wilson's score interval. */
function wilson(hits: number, count: number): string {
  const z = 1.96;
  const reach = z * Math.sqrt((hits * (count - hits)) / count + (z * z) / 4);
  return [-reach, reach].map((each) => percentText(Math.abs(hits + (z * z) / 2 + each) / (count + z * z))).join(" to ");
}
