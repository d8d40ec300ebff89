import { resolve } from "node:path";
import { refuseUnableRemote } from "../../loading/inputs/unable-remote.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { UserError } from "../../core/errors.ts";
import { loadRunFiles } from "../../data/followed/desk-sources.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { settingsOf, type Variant } from "../../lab/scenario-sweep/variants.ts";
import type { ManifestFile } from "../../loading/manifest.ts";
import { BACKTEST_ISOLATION } from "../../loading/watchdog/watchdog.ts";
import { World } from "../../world/world.ts";
import type { ProgressBar } from "../shell/progress.ts";
import { hasOnlyAiTrader, type OpenedScenario, openScenario, refuseLiveMarket } from "./open-scenario.ts";

/** Different faults after which the check gives up. */
const FAULTS_MAX = 10;

export interface CheckedVariant extends OpenedScenario {
  /** All of its changes, as values of `--set`. */
  readonly set: readonly string[];
  readonly files: readonly ManifestFile[];
}

interface Common {
  readonly set: readonly string[];
  readonly seed?: number | undefined;
  readonly data: string | undefined;
  readonly bar: ProgressBar;
}

/**
 * Takes each variant as far as a run goes before its first event: its fields are checked, and its agents are made.
 * @throws {UserError} with the faults of all variants
 */
export async function checkVariants(
  file: string,
  variants: readonly Variant[],
  common: Common,
): Promise<CheckedVariant[]> {
  const checked: CheckedVariant[] = [];
  /** By what is wrong, since a bad value comes up again in each row of a grid. */
  const faults = new Map<string, string>();
  for (const [index, variant] of variants.entries()) {
    common.bar.update(index / variants.length, `checking ${index + 1} of ${variants.length}`);
    try {
      checked.push(await withConsole("nowhere", () => checkVariant(file, variant, common)));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      const fault = JSON.stringify(error.problems.length > 0 ? error.problems : error.message);
      if (!faults.has(fault)) faults.set(fault, error.describe());
      if (faults.size === FAULTS_MAX) break;
    }
  }
  common.bar.clear();
  if (faults.size > 0) throw new UserError([...faults.values(), "Nothing has been run."].join("\n"));
  return checked;
}

async function checkVariant(
  file: string,
  variant: Variant,
  { seed, data, ...common }: Common,
): Promise<CheckedVariant> {
  const set = [...common.set, ...settingsOf(variant)];
  // This comes first, since the paths of somebody who means a backtest lead nowhere.
  const recordings = set.filter((text) => text.startsWith("recorded"));
  if (data !== undefined) requireRecordedBook(file, await openScenario(file, { seed, set: recordings }));
  const opened = await openScenario(file, { seed, set });
  const { scenario, settings } = opened;
  if (settings.some(({ path }) => path[0] === "seed"))
    throw new UserError("a sweep gives each value the same seeds: choose them with --seed and --seeds");
  if (scenario.contest !== undefined) throw new UserError(`${file} is a contest of many runs: start it with run`);
  refuseLiveMarket(scenario);
  const { factories, recording, files } = await loadRunFiles(scenario, resolve(file), data);
  try {
    refuseUnableRemote(scenario, factories);
    void new World(scenario, { journal: discardingJournal, factories, recording, isolation: BACKTEST_ISOLATION });
  } catch (error) {
    throw error instanceof UserError
      ? new UserError(`with ${settingsOf(variant).join(" ")}, ${error.describe()}`)
      : error;
  } finally {
    for (const create of factories.values()) remoteOf(create)?.close();
  }
  return { ...opened, set, files };
}

/** @throws {UserError} */
function requireRecordedBook(file: string, { scenario }: OpenedScenario): void {
  if (scenario.recorded !== undefined) return;
  throw new UserError(
    hasOnlyAiTrader(scenario)
      ? `${file} is an AI trader, and a sweep on candles would pay its model anew for each variant: compare two settings with backtest --against`
      : `--data: ${file} has no recorded book. To sweep its agents on candles, name their files, or list them under members in a YAML file`,
  );
}
