// What the Freqtrade files of a scenario do otherwise here, and the consent that a live desk needs for that.
import { dirname, parse, resolve } from "node:path";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { MINUTE_MS, parseInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { differenceFindings, type FreqtradeFile, freqtradeFileOf } from "../../runs/freqtrade/declared.ts";
import { loadIfItHas } from "../../runs/inputs/bar-desks.ts";
import type { Finding } from "../../runs/performance/track-record.ts";
import { isPythonFile } from "../../runs/python/python-modules.ts";
import { runningAgents } from "../../world/scenario/off-groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

/** Code that names Freqtrade, or that does not import this package and so has its base class from elsewhere. */
const MAY_BE_FREQTRADES = /freqtrade|^(?![^]*(?:from|import) tradeswarm)/;

/**
 * Each sentence begins with its file's name if the scenario has several files.
 * @param desks those whose agents count; all if left out
 * @throws {UserError} if such a file cannot be loaded
 */
export async function differencesIn(scenario: Scenario, file: string, desks?: readonly string[]): Promise<Finding[]> {
  const groups = runningAgents(scenario).filter(({ desk = "" }) => desks?.includes(desk) ?? true);
  const byPath = Map.groupBy(groups, (group) => resolve(dirname(file), group.file));
  const found = new Map<string, Finding>();
  for (const [path, ofFile] of byPath) {
    const prefix = byPath.size > 1 ? `${parse(path).base}: ` : "";
    for (const group of isPythonFile(path) ? ofFile : []) {
      const declared = await withConsole("stderr", () => declaredBy(path, group.parameters));
      const ownBarMs = parseInterval(declared?.interval ?? "") ?? MINUTE_MS;
      const barMs = group.barInterval === undefined ? ownBarMs : group.barInterval / NS_PER_MILLISECOND;
      for (const finding of differenceFindings(declared, { barMs }))
        found.set(prefix + finding.sentence, { ...finding, sentence: prefix + finding.sentence });
    }
  }
  return [...found.values()];
}

/** @throws {UserError} if a difference changes orders or exits */
export function refuseDifferences(file: string, differences: readonly Finding[]): void {
  const problems = differences
    .filter(({ severity }) => severity === "warning")
    .map(({ sentence }) => ({ path: "", message: sentence }));
  if (problems.length > 0)
    throw new UserError(
      `${file} would trade otherwise than in Freqtrade. To go live all the same, add --accept-differences`,
      { problems },
    );
}

async function declaredBy(path: string, parameters: unknown): Promise<FreqtradeFile | undefined> {
  const create = await loadIfItHas(path, MAY_BE_FREQTRADES);
  try {
    return freqtradeFileOf(create, parameters);
  } finally {
    remoteOf(create)?.close();
  }
}
