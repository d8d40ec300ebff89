import { printable } from "../../core/printable.ts";
import { intervalText, timeText } from "../../data/time/bar-time.ts";
import { openBars, openSeries } from "../../data/bars.ts";
import { type CatalogueEntry, openCatalogue, recordingFacts } from "../../data/folders/catalogue.ts";
import { withDatabase } from "../../data/formats/database.ts";
import { resample } from "../../data/series/resample.ts";
import { openAllSeries } from "../../data/folders/universe.ts";
import { type DataOptions, dataTask, factsText, outputPath, saveBars, stemOf } from "./data-task.ts";
import { table } from "../shell/terminal.ts";
import { holdsDbn } from "../../connectors/databento/import/holds-dbn.ts";
import { NoMarketData } from "../../data/formats/readings.ts";
import { columnNames } from "../../data/own/market-columns.ts";

export type ResampleOptions = DataOptions & { readonly interval: string; readonly alignTo?: string | undefined };

export function listCommand(folder: string, options: DataOptions): Promise<number> {
  return dataTask(options, async () => {
    const entries = await withDatabase((connection) => openCatalogue(connection, folder));
    const none = `no .parquet or .tsd files in ${folder}: make one with tradeswarm data import`;
    return { json: entries, text: entries.length === 0 ? none : entriesText(entries) };
  });
}

export function inspectCommand(files: readonly string[], options: DataOptions): Promise<number> {
  return dataTask({ ...options, files }, async ({ reading, signal }) => {
    if (files.length === 1 && files[0].endsWith(".tsd") && (options.from ?? options.to) === undefined) {
      const entry = { file: files[0], ...recordingFacts(files[0]) };
      const counts = Object.entries(entry.counts).map(([name, count]) => [
        printable(name),
        count.toLocaleString("en-US"),
      ]);
      return { json: entry, text: `${entriesText([entry])}\n${table(counts, { indent: "  " })}` };
    }
    const warnings: string[] = [];
    const opened = await openAllSeries(files, reading, warnings).catch(async (error: unknown) => {
      if (!(error instanceof NoMarketData && (await holdsDbn(files[0])))) throw error;
      return undefined;
    });
    if (opened === undefined) return (await import("./inspect-dbn.ts")).inspectDbn(files, signal);
    const series = opened.map(({ source }) => source.facts);
    const columns = columnNames(opened.map(({ source }) => source));
    const further = columns.length === 0 ? [] : [`further columns: ${printable(columns.join(", "))}`];
    return {
      json: { ...(series.length === 1 ? series[0] : { series }), warnings, ...(columns.length > 0 && { columns }) },
      text: [
        ...series.map((facts) => factsText(facts)),
        ...further,
        ...warnings.map((text) => `warning: ${printable(text)}`),
      ].join("\n"),
    };
  });
}

export function resampleCommand(files: readonly string[], options: ResampleOptions): Promise<number> {
  const { interval, alignTo, timeZone } = options;
  const path = outputPath(options.out ?? `${stemOf(files[0], options.symbol)}-${interval}.parquet`, files);
  // A folder's shortest candles can be merged in any zone.
  return dataTask({ ...options, files, interval: undefined }, async (task) => {
    const read = await openBars(files, task.reading);
    return saveBars(resample(read, { interval, alignTo, timeZone }), path, task, read);
  });
}

export function exportCommand(
  files: readonly string[],
  options: DataOptions & { readonly out: string },
): Promise<number> {
  const path = outputPath(options.out, files);
  return dataTask({ ...options, files }, async (task) => saveBars(await openSeries(files, task.reading), path, task));
}

function entriesText(entries: readonly CatalogueEntry[]): string {
  const date = (ms: number | undefined): string => (ms === undefined ? "" : timeText(ms).slice(0, 10));
  const rows = entries.map(
    ({ file, symbol = "", kind, intervalMs = 0, count, firstMs, lastMs, defects, madeUp, view = "" }) => [
      printable(file),
      printable(symbol),
      `${madeUp === undefined ? "" : "made-up "}${intervalMs > 0 ? `${intervalText(intervalMs)} ${kind}` : kind}`,
      count?.toLocaleString("en-US") ?? "",
      date(firstMs),
      date(lastMs),
      String(defects?.reduce((sum, defect) => sum + defect.count, 0) ?? ""),
      view,
    ],
  );
  return table([["file", "symbol", "kind", "rows", "first", "last", "defects", "in SQL"], ...rows], { align: "left" });
}
