import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { importRecording } from "../../src/data/recordings/import-recording.ts";
import { readDataset } from "../../src/store/columnar/recording-reader.ts";
import type { ImportOptions, ImportSummary } from "../../src/store/import/import-types.ts";
import { RunsFolder } from "../../src/testing/recorded-run.ts";

/** A folder that lasts as long as the test. */
export function folderOf(files: Readonly<Record<string, readonly Buffer[]>> = {}): string {
  const folder = new RunsFolder();
  onTestFinished(() => folder[Symbol.dispose]());
  for (const [name, parts] of Object.entries(files)) writeFileSync(join(folder.path, name), Buffer.concat(parts));
  return folder.path;
}

export async function recordingOf(
  inputPath: string,
  options: Partial<ImportOptions> = {},
): Promise<ImportSummary & { table: ReturnType<typeof readDataset> }> {
  const summary = await importRecording({ inputPath, outputPath: join(folderOf(), "out.tsd"), ...options });
  return { ...summary, table: readDataset(summary.outputPath) };
}
