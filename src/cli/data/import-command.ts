import { basename } from "node:path";
import { UserError } from "../../core/errors.ts";
import { openSeries } from "../../data/bars.ts";
import { importRecording, isRecording } from "../../data/recordings/import-recording.ts";
import { WORKBOOK } from "../../data/folders/folder-choice.ts";
import { grouped } from "../../core/grouped.ts";
import type { ImportSummary } from "../../store/import/import-types.ts";
import { type DataOptions, dataTask, outputPath, saveBars, stemOf } from "./data-task.ts";
import { checkOutputName } from "../shell/output-name.ts";
import { seconds, styled, table } from "../shell/terminal.ts";
import { holdsDbn } from "../../connectors/databento/import/holds-dbn.ts";
import { contractText } from "./contract-text.ts";

export interface ImportCommandOptions extends DataOptions {
  readonly tick?: string | undefined;
  readonly lot?: string | undefined;
}

/** `tradeswarm data import`: a recording becomes a dataset, any other series a Parquet file. @returns the exit code */
export function importCommand(files: readonly string[], options: ImportCommandOptions): Promise<number> {
  const { out, symbol, tick, lot, timeZone, dateOrder } = options;
  checkOutputName(out, [".tsd", ".parquet"]);
  return dataTask({ ...options, files }, async (task) => {
    const [inputPath, ...moreInputPaths] = files;
    const isTable =
      (options.columns ?? options.decimalMark ?? options.stamps ?? options.priceScale) !== undefined ||
      (options.fundingUnit ?? options.fundingInterval) !== undefined ||
      WORKBOOK.test(inputPath);
    if (isTable || /\.parquet$/i.test(out ?? "") || !(await isRecording(inputPath, moreInputPaths))) {
      if ((tick ?? lot) !== undefined) throw new UserError("--tick and --lot apply only to recordings (.tsd)");
      const bars = await openSeries(files, task.reading);
      if (/\.tsd$/i.test(out ?? ""))
        throw new UserError(
          `--out: these ${bars.kind} are stored as Parquet: expected a name that ends in .parquet, found ${out}`,
        );
      return saveBars(bars, outputPath(out ?? `${stemOf(inputPath, symbol)}.parquet`, files), task);
    }
    if ((timeZone ?? dateOrder) !== undefined)
      throw new UserError("--time-zone and --date-order need --out NAME.parquet for this file");
    const stem = (await holdsDbn(inputPath))
      ? stemOf(inputPath, symbol)
      : basename(inputPath).replace(/(\.raw|\.csv)?\.(gz|zst|zip|csv|txt|ndjson|jsonl)$/, "");
    const startMs = performance.now();
    const summary = await importRecording({
      inputPath,
      moreInputPaths,
      outputPath: out ?? `${stem}.tsd`,
      ...(symbol === undefined ? {} : { symbol }),
      ...(tick === undefined ? {} : { tick }),
      ...(lot === undefined ? {} : { lot }),
      signal: task.signal,
      onProgress: ({ phase, bytesRead, bytesTotal, rows }) =>
        task.bar.update(bytesTotal === 0 ? 0 : bytesRead / bytesTotal, `${phase}  ${grouped(String(rows))} rows`),
    });
    const wallMs = performance.now() - startMs;
    return { json: { ...summary, wallMs }, text: importText(summary, wallMs) };
  });
}

function importText(summary: ImportSummary, wallMs: number): string {
  const { header, counts, quarantine, gaps, warnings } = summary;
  const { symbol, venue, tick, lot, contract } = header.instrument;
  const rows = [
    ["tick, lot", `${tick}, ${lot}`],
    ...Object.entries(counts).map(([what, count]) => [what, grouped(String(count))]),
    ["gaps in the chain", grouped(String(counts["gaps"] ?? gaps.length))],
    ["quarantined lines", quarantine.path === undefined ? "0" : `${quarantine.lines}, see ${quarantine.path}`],
  ];
  return [
    styled("bold", `${symbol} of ${venue}: ${grouped(String(summary.rows))} rows in ${seconds(wallMs)}`),
    ...(contract === undefined ? [] : [`  ${contractText(contract)}`]),
    table(rows, { indent: "  " }),
    ...warnings.map((warning) => `  ${styled("yellow", "note")}: ${warning}`),
    `written to ${summary.outputPath}`,
  ].join("\n");
}
