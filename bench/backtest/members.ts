import { deepStrictEqual } from "node:assert";
import { join } from "node:path";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { MONTH_MS } from "../../src/core/bar-interval.ts";
import { openBars } from "../../src/data/bars.ts";
import { loadFreshAgent, loadSwarm } from "../../src/loading/inputs/agent-modules.ts";
import { type Rebalancing, swarmOfFiles } from "../../src/loading/inputs/swarm-file.ts";
import { cpuSecondsOf } from "../event-queue.ts";
import { type BenchRow, median } from "../row.ts";

const FILE = join(import.meta.dirname, "../../examples/strategies/dip.ts");
const MEMBERS = 10;
const CASH = 10_000;
const TURNS = 7;

/** The README's strategy with ten thresholds, as a swarm and as ten backtests, in turns. */
export async function memberRows(path: string): Promise<BenchRow[]> {
  const bars = await openBars(path);
  const [template] = swarmOfFiles([FILE]).members;
  const members = Array.from({ length: MEMBERS }, (_, at) => ({
    ...template,
    name: `dip${at}`,
    parameters: { oversold: 20 + at },
  }));
  const agents = await Promise.all(members.map(() => loadFreshAgent(FILE)));
  const fillsAlone = (): number =>
    members.reduce(
      (sum, { name, parameters }, at) =>
        sum + runBacktest({ agent: agents[at], name, parameters, bars, cash: CASH }).fills.length,
      0,
    );

  const rows: BenchRow[] = [];
  const cases: [string, Rebalancing | undefined][] = [
    ["each keeps its profit", undefined],
    ["rebalanced monthly", { everyMs: MONTH_MS, rule: "fixed" }],
  ];
  for (const [name, rebalancing] of cases) {
    const { create: agent } = await loadSwarm({ name: "swarm", members, rebalancing });
    const fillsTogether = (): number => runBacktest({ agent, bars, cash: MEMBERS * CASH }).fills.length;
    if (rebalancing === undefined) deepStrictEqual(fillsTogether(), fillsAlone());
    const turns = Array.from({ length: TURNS }, () => ({
      alone: cpuSecondsOf(fillsAlone),
      together: cpuSecondsOf(fillsTogether),
    }));
    rows.push({
      bench: "swarm backtest",
      case: `${MEMBERS} members, ${name}`,
      value: median(turns.map(({ together }) => together)),
      unit: "CPU s",
      ratio: median(turns.map(({ alone, together }) => alone / together)),
      against: `${MEMBERS} backtests`,
      target: ">= 0.83 x",
    });
  }
  return rows;
}
