import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { RunResult } from "../runs/dashboard/protocol.ts";
import { summaryOf } from "../runs/performance/result-summary.ts";
import { resultsOf } from "../runs/performance/results.ts";
import type { Finding, TrackRecord } from "../runs/performance/track-record.ts";

const FILE = "performance.json";
/** Named after the check that can void all figures, so that it is among the heaviest doubts. */
const NOT_REPEATED: Finding = {
  check: "look-ahead",
  severity: "not checked",
  sentence:
    "This run was stored without a summary, and checks such as the one for look-ahead are not repeated here: read what they found in its report.",
};

/**
 * The summary that a finished run has stored. A paper run has one for each desk.
 * @returns undefined if it has none, or the file is damaged
 */
export function storedResult(folder: string, desk: string | null = null): RunResult | undefined {
  const ofDesks = globSync(`desks/*/${FILE}`, { cwd: folder }).sort();
  const file = desk === null ? ofDesks.at(0) : ofDesks.find((each) => each === join("desks", desk, FILE));
  try {
    const { summary, members } = JSON.parse(readFileSync(join(folder, file ?? FILE), "utf8")) as Partial<RunResult>;
    return summary && { summary, members };
  } catch {
    return undefined;
  }
}

/** For a backtest that was stored without a summary. A replay repeats its trades, but not its checks. */
export function replayedResult(record: TrackRecord): RunResult {
  const results = resultsOf({ ...record, findings: [NOT_REPEATED, ...(record.findings ?? [])] });
  return { summary: summaryOf(results), members: results.members };
}
