import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { readDataset } from "../../store/columnar/recording-reader.ts";
import type { BarOptions } from "../../data/bars.ts";
import { openBars } from "../../data/bars.ts";
import { importRecording, isRecording } from "../../data/recordings/import-recording.ts";
import type { CandleOptions } from "./candle-twin.ts";
import { twinOfCandles } from "./candle-twin.ts";
import { twinOfRecording } from "./recording-twin.ts";
import { showsBook } from "./recorded-book.ts";
import type { Twin } from "./twin.ts";
import type { Overrules } from "../../data/bar-types.ts";

export type CalibrateOptions = CandleOptions &
  Pick<BarOptions, "symbol" | "timeZone" | "dateOrder" | "columns"> &
  Overrules;

/**
 * Fits a twin to a dataset, to anything that `data import` reads, or to candles.
 * @throws {UserError} where the file cannot be read or is too short
 */
export async function calibrate(file: string, options: CalibrateOptions = {}): Promise<Twin> {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) throw new UserError(`there is no file ${file}`);
  if (file.endsWith(".tsd")) return ofDataset(file, file, options);
  if (!stats.isFile() || !(await isRecording(file))) return ofBars(file, file, options);
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-twin-"));
  try {
    const { symbol } = options;
    const outputPath = join(folder, "recording.tsd");
    options.onProgress?.(0, "importing");
    const { warnings } = await importRecording({
      inputPath: file,
      outputPath,
      ...(symbol !== undefined && { symbol }),
    });
    const twin = await ofDataset(outputPath, file, { ...options, symbol: undefined });
    return { ...twin, notes: [...twin.notes, ...warnings.map((warning) => `From the import: ${warning}`)] };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function ofDataset(path: string, file: string, options: CalibrateOptions): Promise<Twin> {
  const rows = readDataset(path);
  const { symbol } = rows.header.instrument;
  if ((options.symbol ?? symbol) !== symbol) throw new UserError(`--symbol: ${file} holds only ${symbol}`);
  if (!showsBook(rows)) return ofBars(path, file, options);
  if (options.spreadBps !== undefined) throw new UserError(`--spread is for candles: ${file} has a spread of its own`);
  if ((options.tick ?? options.lot) !== undefined)
    throw new UserError(`--tick and --lot are for candles: ${file} has a grid of its own, which import can set`);
  return twinOfRecording(rows, file, options);
}

async function ofBars(path: string, file: string, options: CalibrateOptions): Promise<Twin> {
  return twinOfCandles(await openBars(path, { ...options, onProgress: undefined }), file, options);
}
