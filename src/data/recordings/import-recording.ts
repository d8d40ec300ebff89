import { statSync } from "node:fs";
import { resolve } from "node:path";

import { UserError } from "../../core/errors.ts";
import { givenGrids } from "../../store/import/import-grids.ts";
import type { ImportJob, ImportOptions, ImportSummary, SourceSummary } from "../../store/import/import-types.ts";
import { hashInput, type InputFile, inspectInput, isText } from "../../store/import/input-file.ts";
import type { TextSource } from "../../store/import/line-reader.ts";
import { withLobsterPartner } from "../../store/import/lobster-days.ts";
import { importLobster } from "../../store/import/lobster-import.ts";
import { withInputs } from "../../store/import/open-inputs.ts";
import { Quarantine } from "../../store/import/quarantine.ts";
import { importTicks } from "../../store/import/tick-import.ts";
import { importBinance } from "../../connectors/binance/import/binance-import.ts";
import { textTable } from "../formats/text-table.ts";
import { type Recognised, recogniseFormat } from "./recognise-format.ts";
import { holdsDbn } from "../../connectors/databento/import/holds-dbn.ts";
import { DbnDownload } from "../../connectors/databento/import/dbn-download.ts";
import { withDbnFiles } from "../../connectors/databento/import/dbn-files.ts";
import { importDbn } from "../../connectors/databento/import/dbn-import.ts";

const SUPPORTED =
  "known recordings are raw Binance frames (lines of a receive time and JSON), trades and aggTrades of Binance's " +
  "archive, Tardis incremental_book_L2 and trades, Databento's DBN, and LOBSTER; tradeswarm data import also reads candles (time, open, high, low, close)";

/**
 * Imports one or more files of a recording into a dataset. The format is recognised by content: docs/backtesting/recordings.md lists
 * them. Lines that cannot be imported go to `<outputPath>.quarantine.ndjson`, each with its number and reason, and are
 * counted. A failed or aborted import leaves no file.
 *
 * @throws {UserError} where the input cannot be read, is no known recording, or holds several instruments.
 * @throws {DecimalError} where `tick` or `lot` is no step of a grid.
 * @throws the signal's reason where `signal` was aborted.
 */
export async function importRecording(options: ImportOptions): Promise<ImportSummary> {
  const { inputPath, moreInputPaths = [], outputPath } = options;
  const given = givenGrids(options);
  const paths = [inputPath, ...moreInputPaths].flatMap((path) => withLobsterPartner(path));
  if (paths.some((path) => resolve(path) === resolve(outputPath)))
    throw new UserError(`${outputPath}: is the recording itself`);
  const quarantine = new Quarantine(`${outputPath}.quarantine.ndjson`);
  try {
    const jobOf = async (inputs: readonly InputFile[], sources: readonly TextSource[]): Promise<ImportJob> => {
      const pass = passes(options, [...inputs, ...sources, ...sources]);
      const files: ImportJob["files"] = [];
      for (const input of inputs)
        files.push({ name: input.name, sha256: await hashInput(input, pass()), bytes: input.bytes });
      return { ...options, given, files, quarantine, pass };
    };
    const summary = (await holdsDbn(inputPath))
      ? await withDbnFiles(paths, async (files) => {
          const download = await DbnDownload.open(files, options);
          return importDbn(download, await jobOf([...new Set(files.map(({ input }) => input))], download.files));
        })
      : await withInputs(paths, async (sources, inputs) => {
          const texts = await recogniseAll(sources, inputs);
          return importTexts(
            texts,
            await jobOf(
              inputs,
              texts.map(({ source }) => source),
            ),
          );
        });
    quarantine.commit();
    const { lines, counts: byCode } = quarantine;
    const path = lines > 0 ? quarantine.path : undefined;
    return { inputPath, outputPath, ...summary, quarantine: { lines, byCode, path } };
  } finally {
    quarantine.discard();
  }
}

/** False for the candles, funding rates and plain trades that only `openSeries` reads. */
export async function isRecording(path: string, more: readonly string[] = []): Promise<boolean> {
  if (await holdsDbn(path)) {
    for (const other of more) if (!(await holdsDbn(other))) return false;
    return withDbnFiles([path, ...more], async (files) => (await DbnDownload.open(files, {})).isBook);
  }
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return false;
  const file = inspectInput(path);
  if (!isText(file)) return file.packing === "dataset";
  return withInputs([path], async ([source]) => {
    const { format } = await recogniseFormat(source);
    return (format !== "candles" && format !== "other") || (await textTable(source)) === undefined;
  });
}

/** @throws {UserError} unless all texts have one format that can be imported. */
async function recogniseAll(sources: readonly TextSource[], inputs: readonly InputFile[]): Promise<Recognised[]> {
  const all: Recognised[] = [];
  for (const source of sources) all.push(await recogniseFormat(source));
  // A LOBSTER zip may hold anything beside its days.
  const isLobster = all.some(({ format }) => format === "lobster");
  const texts = all.filter(
    ({ format, source }) => !isLobster || format === "lobster" || inputs.some(({ path }) => path === source.place),
  );
  for (const { format, name, source } of texts) {
    if (format === "candles" || format === "other") {
      throw new UserError(`${source.place}: holds ${name}, which cannot be imported; ${SUPPORTED}`);
    }
    if (name !== texts[0].name) {
      throw new UserError(`${source.place}: holds ${name}, expected ${texts[0].name} as in ${texts[0].source.place}`);
    }
  }
  return texts;
}

function importTexts(texts: readonly Recognised[], job: ImportJob): Promise<SourceSummary> {
  const days = texts.flatMap((text) => (text.format === "lobster" ? [text.source] : []));
  if (days.length > 0) return importLobster(days, job);
  const tables = texts.flatMap((text) => (text.format === "ticks" ? [text.source] : []));
  if (tables.length > 0) return importTicks(tables, job);
  return importBinance(
    texts.map(({ source }) => source),
    job,
  );
}

/** @param reads everything that will be read, once for each time */
function passes(
  { signal, onProgress }: ImportOptions,
  reads: readonly { readonly bytes: number }[],
): ImportJob["pass"] {
  const bytesTotal = reads.reduce((sum, { bytes }) => sum + bytes, 0);
  let bytesRead = 0;
  return (writer) => ({
    signal,
    onBytesRead: (bytes) => {
      bytesRead += bytes;
      onProgress?.({
        phase: writer === undefined ? "scanning" : "writing",
        bytesRead,
        bytesTotal,
        rows: writer?.rows ?? 0,
      });
    },
  });
}
