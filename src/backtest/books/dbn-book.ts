import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { namesText } from "../../core/names-text.ts";
import { UserError } from "../../core/errors.ts";
import type { Finding } from "../../model/finding.ts";
import type { BarOptions } from "../../data/bar-types.ts";
import { dataFinding } from "../../data/checks/data-findings.ts";
import { importRecording, isRecording } from "../../data/recordings/import-recording.ts";
import { type BookFile, bookFilesAt } from "./open-books.ts";

/** The book in DBN files, if they have one. What its import notes is added to the findings. @throws {UserError} */
export async function openDbnBook(
  [inputPath, ...moreInputPaths]: readonly string[],
  {
    symbols,
    findings,
    onProgress,
  }: Pick<BarOptions, "onProgress"> & { symbols: readonly string[]; findings: Finding[] },
): Promise<BookFile[]> {
  if (!(await isRecording(inputPath, moreInputPaths))) return [];
  if (symbols.length > 1)
    throw new UserError(`--data: an order book holds one instrument: choose with --symbol from ${namesText(symbols)}`);
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-dbn-"));
  try {
    const { outputPath, warnings } = await importRecording({
      inputPath,
      moreInputPaths,
      outputPath: join(folder, "book.tsd"),
      symbol: symbols[0],
      onProgress: ({ bytesRead, bytesTotal }) => onProgress?.(bytesRead / bytesTotal),
    });
    for (const warning of warnings)
      if (!findings.some(({ sentence }) => sentence.includes(warning)))
        findings.push(dataFinding("note", `${warning}.`));
    return bookFilesAt([{ path: outputPath }]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
