import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import {
  describeBacktest,
  describeCandleStress,
  describeContest,
  describeDesks,
  describeResearch,
  describeScenarioSweep,
  describeSimulation,
  describeStudy,
  describeSweep,
  describeTwinStress,
  describeWalkForward,
  type RunDescription,
} from "./descriptions.ts";
import type { KindLabel, KindName } from "./kind-name.ts";
import {
  BACKTEST_FILE,
  contestRuns,
  hasFile,
  isBacktest,
  isPaperAccount,
  KIND_FILE,
  readRunJson,
  resultsOfDesk,
  statedKind,
} from "./run-files.ts";

export interface RunKind {
  readonly name: KindName;
  readonly label: KindLabel;
  /** Completes "runs/latest is …". */
  readonly noun: string;
  /** Whether a path that states no kind is of this one. */
  readonly matches: (path: string) => boolean;
  readonly describe?: (path: string) => RunDescription;
  /** The file whose content `report --json` prints. */
  readonly resultFile?: string;
  /** What `replay` repeats, or what the user can do instead. */
  readonly replay: "journal" | "backtest" | "tapes" | "each run" | { readonly instead: string };
}

/** A folder with one of these files is a run, or what is left of one. */
export const RUN_MARKS: readonly string[] = [
  KIND_FILE,
  BACKTEST_FILE,
  "sweep.json",
  "stress.json",
  "search.json",
  "manifest.json",
  "journal.tsj",
  "result.json",
  "summary.json",
  "report.html",
  "journal.db",
];

const REPEAT_SWEEP = { instead: "Repeat the command in its report, or run one variant with tradeswarm backtest --set" };
const REPEAT_COMMAND = { instead: "Repeat its command" };

/** Where a path fits several kinds, the first one wins. */
const RUN_KINDS: readonly RunKind[] = [
  {
    name: "backtest",
    label: "backtest",
    noun: "a backtest on bars",
    matches: isBacktest,
    describe: describeBacktest,
    resultFile: "performance.json",
    replay: "backtest",
  },
  {
    name: "walk-forward",
    label: "walk-forward",
    noun: "a walk-forward test",
    matches: (path) => hasField(path, "sweep.json", "walkForward"),
    describe: describeWalkForward,
    resultFile: "sweep.json",
    replay: REPEAT_SWEEP,
  },
  {
    name: "sweep",
    label: "sweep",
    noun: "a sweep",
    matches: (path) => hasFile(path, "sweep.json"),
    describe: describeSweep,
    resultFile: "sweep.json",
    replay: REPEAT_SWEEP,
  },
  {
    name: "candle-stress",
    label: "stress",
    noun: "a stress test on candles",
    matches: (path) => hasFile(path, "stress.json"),
    describe: describeCandleStress,
    resultFile: "stress.json",
    replay: REPEAT_COMMAND,
  },
  {
    name: "research",
    label: "research",
    noun: "a research run",
    matches: (path) => hasFile(path, "search.json"),
    describe: describeResearch,
    resultFile: "search.json",
    replay: {
      instead:
        "The same research command resumes it. To repeat a trial, read its file in trials/, then run it with tradeswarm backtest",
    },
  },
  {
    name: "desk-results",
    label: "live",
    noun: "a desk's results folder",
    matches: (path) => hasFile(path, "summary.json"),
    describe: describeDesks,
    replay: "tapes",
  },
  {
    name: "paper",
    label: "paper",
    noun: "a paper trading run",
    matches: isPaperAccount,
    describe: describeDesks,
    replay: "tapes",
  },
  {
    name: "desk",
    label: "desk",
    noun: "a desk's state folder",
    matches: (path) => hasFile(path, "journal.db"),
    replay: { instead: "Name its paper run or the folder of its --results; tradeswarm status shows what it holds" },
  },
  {
    name: "simulation",
    label: "simulation",
    noun: "a simulation",
    matches: (path) => hasFile(path, "manifest.json") || hasFile(path, "journal.tsj"),
    describe: describeSimulation,
    resultFile: "result.json",
    replay: "journal",
  },
  {
    name: "twin-stress",
    label: "stress",
    noun: "a stress test on a twin",
    matches: (path) => hasField(path, "result.json", "conditions"),
    describe: describeTwinStress,
    resultFile: "result.json",
    replay: { instead: "Its report has the command that records the worst day. For all days, repeat its command" },
  },
  {
    name: "study",
    label: "study",
    noun: "a study",
    matches: (path) => hasField(path, "result.json", "study"),
    describe: describeStudy,
    resultFile: "result.json",
    replay: REPEAT_COMMAND,
  },
  {
    name: "scenario-sweep",
    label: "sweep",
    noun: "a sweep of a scenario",
    matches: (path) => hasField(path, "result.json", "varied"),
    describe: describeScenarioSweep,
    resultFile: "result.json",
    replay: { instead: "Record one of its runs with tradeswarm run --set, or repeat its command" },
  },
  {
    name: "contest",
    label: "contest",
    noun: "a contest",
    matches: (path) => hasField(path, "result.json", "ranking") || contestRuns(path).length > 0,
    describe: describeContest,
    resultFile: "result.json",
    replay: "each run",
  },
  {
    name: "part",
    label: "part",
    noun: "a part of a sweep or research run",
    matches: (path) =>
      hasFile(path, "report.html") && (hasFile(path, "../sweep.json") || hasFile(path, "../search.json")),
    replay: { instead: "Run the strategy with tradeswarm backtest" },
  },
  {
    name: "calibration",
    label: "calibration",
    noun: "a calibrated twin",
    matches: (path) => /\.ya?ml$/.test(path) && existsSync(`${path}.html`),
    replay: { instead: "Simulate it with tradeswarm run, and replay that run" },
  },
  {
    name: "training",
    label: "training",
    noun: "a trained model",
    matches: (path) => statSync(path).isFile() && existsSync(`${path}.html`),
    replay: { instead: "Repeat the tradeswarm train command in its report" },
  },
];

/** The kind that a run states, or else the one that its files show. Undefined if the path is no run. */
export function kindOf(path: string): RunKind | undefined {
  if (!existsSync(path)) return undefined;
  const stated = statedKind(path);
  return RUN_KINDS.find(({ name }) => name === stated) ?? RUN_KINDS.find(({ matches }) => matches(path));
}

/** The run that a user means by a path: a desk's folder stands for its results, and a journal for its folder. */
export function runMeantBy(path: string): string {
  if (path.endsWith(".tsj")) return dirname(path);
  return kindOf(path)?.name === "desk" ? (resultsOfDesk(path) ?? path) : path;
}

/** Where a run's page belongs. A model or twin is a file, and has its page beside it. */
export function reportPathOf(path: string): string {
  return statSync(path).isDirectory() ? join(path, "report.html") : `${path}.html`;
}

/** False also if the file is missing or damaged. */
function hasField(folder: string, file: string, field: string): boolean {
  try {
    const fields = readRunJson(folder, file, z.record(z.string(), z.unknown()));
    return fields[field] !== undefined && fields[field] !== null;
  } catch {
    return false;
  }
}
