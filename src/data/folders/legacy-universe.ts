import { symbolOfName } from "../columns/bar-columns.ts";
import { type BarOptions, openBars } from "../bars.ts";
import { chooseFiles } from "./folder-choice.ts";
import type { SpooledBars } from "../series/spooled-bars.ts";

/** How versions without universes grouped files. A folder whose files make no single series is taken file by file. */
export async function openLegacyUniverse(
  paths: readonly string[],
  options: BarOptions,
  warnings: string[],
): Promise<SpooledBars[]> {
  const { files } = chooseFiles(paths, options);
  if (files.length === paths.length) return openInstruments(paths, options, warnings);
  const whole = await openInstruments(paths, options, warnings).catch(() => undefined);
  const isSound = whole?.every(({ defects }) => defects.every(({ kind }) => kind !== "conflict")) === true;
  return isSound ? whole : openInstruments(files, options, warnings);
}

/** Paths that contradict each other, or cover one period with different rows, are grouped by their symbols. */
async function openInstruments(
  paths: readonly string[],
  options: BarOptions,
  warnings: string[],
): Promise<SpooledBars[]> {
  const joining = openBars(paths, options);
  const joined = await joining.catch(() => undefined);
  const sharesRows = joined?.defects.some(({ kind }) => kind === "duplicate") === true;
  const hasOneName = new Set(paths.map((path) => symbolOfName(path))).size === 1;
  if (paths.length === 1 || sharesRows || (joined !== undefined && hasOneName)) return [await joining];
  const parts: SpooledBars[] = [];
  for (const path of paths) parts.push(await openBars(path, { ...options, fromMs: undefined, toMs: undefined }));
  const groups = Map.groupBy(paths, (_, at) => parts[at].symbol);
  const overlaps = parts.some((a) => parts.some((b) => a !== b && a.firstMs < b.lastMs && b.firstMs < a.lastMs));
  if (groups.size === 1 || !overlaps) return [await joining];
  const series: SpooledBars[] = [];
  const { fromMs = -Infinity, toMs = Infinity } = options;
  for (const [symbol, group] of groups) {
    const own = parts.filter((part) => part.symbol === symbol);
    if (own.every(({ firstMs, lastMs }) => firstMs >= toMs || lastMs < fromMs))
      warnings.push(`${symbol} has no bars in the period, and is left out`);
    else
      series.push(
        own.length === 1 && fromMs === -Infinity && toMs === Infinity ? own[0] : await openBars(group, options),
      );
  }
  // That names the period which the data covers.
  return series.length > 0 ? series : [await openBars(paths[0], options)];
}
