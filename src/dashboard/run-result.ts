import { globSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { RunResult } from "../runs/dashboard/protocol.ts";
import { readRunJson } from "../results/kinds/run-files.ts";

const FILE = "performance.json";
/** The page shows the rest as it is stored, and says so if a panel fails on it. */
const STORED = z.object({
  summary: z.custom<RunResult["summary"]>((summary) => z.object({ verdict: z.object({}) }).safeParse(summary).success),
  members: z.custom<RunResult["members"]>(Array.isArray).optional(),
});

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
