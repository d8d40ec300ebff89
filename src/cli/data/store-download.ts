import { existsSync, statSync } from "node:fs";
import { UserError } from "../../core/errors.ts";
import { openSeries } from "../../data/bars.ts";
import { addDownload, refusal } from "../../data/download/add-download.ts";
import { spooledBars, type SpooledBars } from "../../data/series/spooled-bars.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import { plural } from "../../core/figure-text.ts";
import { type DataAnswer, type DataTask, factsText, saveBars } from "./data-task.ts";

/**
 * Writes a download, or adds it to the file that is there. Real data replaces made-up data, and is never mixed with it.
 * @param known facts that the download's rows do not show
 * @throws {UserError} if the file holds something else
 */
export async function storeDownload(
  { source }: SpooledBars,
  { path, known }: { readonly path: string; readonly known: Partial<BarFacts> },
  task: DataTask,
): Promise<DataAnswer> {
  const fresh = spooledBars({ ...source, facts: { ...source.facts, ...known } });
  if (!existsSync(path) || statSync(path).size === 0) return saveBars(fresh, path, task);
  const earlier = await openSeries([path], { signal: task.signal }).catch((error: unknown) => {
    throw error instanceof UserError ? refusal(path, `cannot be read as one series (${error.message})`) : error;
  });
  if (earlier.madeUp === undefined && fresh.madeUp !== undefined)
    throw refusal(path, "holds data that is not marked as made up");
  if (earlier.madeUp !== undefined && earlier.madeUp !== "partly" && fresh.madeUp === undefined)
    return saveBars(fresh, path, task);

  const onProgress = (share: number): void => task.bar.update(share, "writing");
  const { facts, added, differing } = await addDownload(fresh, { path, earlier }, { signal: task.signal, onProgress });
  const kept = `  note: ${plural(differing, "row")} of the file stayed, although the download has other values there.`;
  return {
    json: { outputPath: path, ...facts, added, differing },
    text: [factsText(facts), ...(differing === 0 ? [] : [kept]), `${plural(added, "row")} added to ${path}`].join("\n"),
  };
}
