import { UserError } from "../../../core/errors.ts";
import { RecordingWriter } from "../../../store/columnar/recording-writer.ts";
import { chooseGrids } from "../../../store/import/import-grids.ts";
import type { ImportJob, SourceSummary } from "../../../store/import/import-types.ts";
import { OVERLONG, type TextSource } from "../../../store/import/line-reader.ts";
import { type MergeOptions, readMerged } from "../../../store/import/merged-lines.ts";
import type { LineFault } from "../../../store/import/quarantine.ts";
import { receiveMicros } from "../../../store/import/recording-time.ts";
import { type BinanceFrame, parseBinanceLine } from "../frame.ts";
import { BinanceFrameImport } from "./frame-import.ts";
import { BinanceScan } from "./scan.ts";

const FRAMES: Pick<MergeOptions<TextSource, BinanceFrame | LineFault>, "parse" | "timeOf"> = {
  parse: ({ text, isOverlong }) => (isOverlong ? OVERLONG : parseBinanceLine(text)),
  timeOf: (frame) => ("code" in frame || frame.type === "other" ? undefined : receiveMicros(frame)),
};

const TIME_NOTE =
  "eventTime is Binance's T (transaction time), or its E (event time) where there is no T, as sent in ms or us. " +
  "receiveTime is the recorder's clock in ns, as written before each frame. The two clocks are not synchronised.";

/**
 * Imports a recording of raw Binance frames in two passes: the first finds instruments, grids and the start, the second
 * writes the rows. Memory does not grow with the file.
 *
 * @throws {UserError} where the file holds no Binance frame, or several instruments and `symbol` does not choose one.
 */
export async function importBinance(sources: readonly TextSource[], job: ImportJob): Promise<SourceSummary> {
  const { inputPath, quarantine } = job;
  const scan = new BinanceScan();
  await readMerged(sources, {
    ...FRAMES,
    ...job.pass(),
    onItem: (frame) => {
      if (!("code" in frame)) scan.frame(frame);
    },
  });
  if (scan.instruments.length === 0) {
    throw new UserError(
      `${inputPath}: expected Binance depth, trade or bookTicker frames with a symbol and a plausible time, found none`,
    );
  }
  const instrument = scan.choose(job.symbol, inputPath);
  const { grids, described } = chooseGrids(job, instrument);
  const venue = `binance-${instrument.market}`;
  const writer = new RecordingWriter(job.outputPath, {
    source: { kind: venue, files: job.files, ...(scan.isMadeUp && { isMadeUp: true }) },
    instrument: { symbol: instrument.symbol, venue, ...described },
    startUnixNs: `${scan.startSeconds}000000000`,
    timeNote: TIME_NOTE,
  });
  try {
    const frames = new BinanceFrameImport({ writer, instrument, scan, grids, quarantine });
    const damages = await readMerged(sources, {
      ...FRAMES,
      ...job.pass(writer),
      onItem: (frame, line, { name }) => frames.line(frame, line, sources.length > 1 ? name : undefined),
    });
    if (writer.rows === 0) throw quarantine.nothingImported(inputPath);
    const { counts, gaps, warnings } = frames.finish();
    writer.close(counts);
    const { header, rows, times } = writer;
    return { header, rows, times, counts, gaps, warnings: [...damages, ...warnings] };
  } finally {
    writer.discard();
  }
}
