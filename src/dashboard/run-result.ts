import { globSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { RunResult } from "../runs/dashboard/protocol.ts";
import { readRunJson } from "../runs/kinds/run-files.ts";
import { summaryOf } from "../runs/performance/result-summary.ts";
import { resultsOf } from "../runs/performance/results.ts";
import type { Finding, TrackRecord } from "../runs/performance/track-record.ts";

const FILE = "performance.json";
/** The page shows the rest as it is stored, and says so if a panel fails on it. */
const STORED = z.object({
  summary: z.custom<RunResult["summary"]>((summary) => z.object({ verdict: z.object({}) }).safeParse(summary).success),
  members: z.custom<RunResult["members"]>(Array.isArray).optional(),
});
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
    return readRunJson(folder, file ?? FILE, STORED);
  } catch {
    return undefined;
  }
}

/** For a backtest that was stored without a summary. A replay repeats its trades, but not its checks. */
export function replayedResult(record: TrackRecord): RunResult {
  const results = resultsOf({ ...record, findings: [NOT_REPEATED, ...(record.findings ?? [])] });
  return { summary: summaryOf(results), members: results.members };
}
