import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { loadData } from "../../src/backtest/inputs/backtest-data.ts";
import { settingsOf } from "../../src/backtest/settings.ts";
import { runTrial } from "../../src/lab/research/run-trial.ts";
import type { Proposal } from "../../src/lab/research/search-files.ts";
import type { SearchPlan } from "../../src/lab/research/search-types.ts";
import { Search } from "../../src/lab/research/search.ts";
import { type MadeUpBar, madeUpMarket } from "../../src/testing/made-up-market.ts";

export const LONG = madeUpMarket({ seed: 13, days: 550, edge: 8 });
export const PLANTED = LONG.slice(0, 450);
export const proposing = (code: string): Proposal => ({ hypothesis: "h", refutation: "r", code });

export async function searchOf(rows: Record<string, MadeUpBar[]>, more: Partial<SearchPlan> = {}): Promise<Search> {
  const runs = mkdtempSync(join(tmpdir(), "tradeswarm-search-"));
  onTestFinished(() => rmSync(runs, { recursive: true }));
  const search = new Search({
    idea: "momentum",
    researcher: "test",
    data: await loadData({ data: [rows], reading: {} }),
    settings: settingsOf({}),
    trialsMax: 3,
    holdOutShare: 1 / 3,
    luckHistories: 19,
    isChecked: false,
    runs,
    runner: { run: runTrial },
    ...more,
  });
  await search.start();
  return search;
}
