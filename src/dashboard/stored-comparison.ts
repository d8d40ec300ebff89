// What the page shows of runs side by side. It comes from their files, and none of them is played.
import { compareRuns } from "../runs/comparison/compare-runs.ts";
import { type ComparisonTables, comparisonTables } from "../runs/comparison/comparison-tables.ts";
import { equityOf } from "../results/kinds/stored-equity.ts";

/** A run's return since its start, as a fraction. */
export async function returnsOf(folder: string): Promise<(readonly [timeMs: number, gain: number])[]> {
  return (await equityOf(folder)).map(({ timeMs, gain }) => [timeMs, gain]);
}

export async function differencesOf(folders: Readonly<Record<"a" | "b", string>>): Promise<ComparisonTables> {
  return comparisonTables(await compareRuns(folders));
}
