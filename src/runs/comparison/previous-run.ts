// The backtest that came before one, on the same data.
import { globSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { UserError } from "../../core/errors.ts";
import { describeBacktest } from "../../results/kinds/descriptions.ts";
import { BACKTEST_FILE } from "../../results/kinds/run-files.ts";
import { withoutEqual } from "./code-changes.ts";
import { optionChanges } from "./compare-runs.ts";
import { type RunSetup, setupOf } from "./run-setup.ts";

/** So many of the latest backtests are looked at: of the same strategy, and again of the others. */
const RUNS_MAX = 50;

export interface PreviousRun {
  readonly folder: string;
  readonly totalReturn: number;
  /** What was different in it: "period", "code", and the names of options. */
  readonly changes: readonly string[];
}

/** The strategy's own last run comes before that of any other. Damaged runs are passed over. @param folder `RUNS/NAME/TIME` */
export function previousRunOf(folder: string): PreviousRun | undefined {
  const runs = dirname(dirname(folder));
  const own = relative(runs, folder);
  const { same = [], others = [] } = Object.groupBy(otherBacktests(runs, own), (run) =>
    dirname(run) === dirname(own) ? "same" : "others",
  );
  const setup = setupOf(folder);
  for (const run of [...same.slice(0, RUNS_MAX), ...others.slice(0, RUNS_MAX)]) {
    const previous = ifOnSameData(join(runs, run), setup);
    if (previous !== undefined) return previous;
  }
  return undefined;
}

/** The latest other backtest, whatever its data. @param folder `RUNS/NAME/TIME` */
export function latestBacktestBeside(folder: string): string | undefined {
  const runs = dirname(dirname(folder));
  const latest = otherBacktests(runs, relative(runs, folder)).at(0);
  return latest && join(runs, latest);
}

/** The latest first, as paths from `runs`. */
function otherBacktests(runs: string, own: string): string[] {
  return globSync(`*/*/${BACKTEST_FILE}`, { cwd: runs })
    .map((file) => dirname(file))
    .filter((run) => run !== own)
    .sort((a, b) => basename(b).localeCompare(basename(a), "en", { numeric: true }));
}

function ifOnSameData(folder: string, now: RunSetup): PreviousRun | undefined {
  try {
    const before = setupOf(folder);
    if (before.data?.key !== now.data?.key) return undefined;
    const totalReturn = describeBacktest(folder).performance?.["totalReturn"];
    if (typeof totalReturn !== "number") return undefined;
    const isEdited = withoutEqual(before.code, now.code).length + withoutEqual(now.code, before.code).length > 0;
    const names = optionChanges(before, now).map(({ name }) => name);
    const options = names.filter((name) => name !== "--from" && name !== "--to");
    const changes = [...(options.length < names.length ? ["period"] : []), ...(isEdited ? ["code"] : []), ...options];
    return { folder, totalReturn, changes };
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}
