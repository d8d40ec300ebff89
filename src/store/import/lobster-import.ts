import { decimalGrid, formatOnGrid, parseOnGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import type { DatasetHeader } from "../columnar/dataset-header.ts";
import { RecordingWriter } from "../columnar/recording-writer.ts";
import { levelsLeftOutWarning } from "./import-grids.ts";
import { applicable, type ImportJob, type SourceSummary } from "./import-types.ts";
import { OVERLONG } from "./line-reader.ts";
import { LobsterAlignment } from "./lobster-alignment.ts";
import { chooseDays, type LobsterDay, LobsterReader, type LobsterSource } from "./lobster-days.ts";
import { type LobsterLevels, parseLobsterLevels } from "./lobster-levels.ts";
import { LOBSTER_PRICE_STEP, type LobsterMessage, parseLobsterMessage } from "./lobster-message.ts";
import { midnightInNewYork } from "./lobster-names.ts";
import { type LobsterGrids, LobsterRows } from "./lobster-rows.ts";
import { LobsterScan } from "./lobster-scan.ts";
import type { LineFault } from "./quarantine.ts";
import { RewoundRepeats } from "./repeated-rows.ts";

/**
 * Imports the LOBSTER days of one share in two passes: the first finds the grids, the second writes the rows. Memory
 * grows only with the orders that rest at once, up to a limit.
 *
 * @throws {UserError} where `symbol` does not choose one share, or the two files of a day do not match.
 */
export async function importLobster(sources: readonly LobsterSource[], job: ImportJob): Promise<SourceSummary> {
  const { given } = job;
  const days = chooseDays(sources, job);
  const [{ messages: day }] = days;
  const scan = new LobsterScan();
  const onMessage: Pass["onMessage"] = (message, after): undefined => {
    scan.message(message);
    if (after !== undefined) scan.levels(after);
  };
  for (const each of days) await readDay(each, job, { onMessage });
  if (scan.messages === 0) {
    throw new UserError(
      `${day.place} holds no LOBSTER message: expected rows such as 34200.01,1,16113575,18,5853300,1`,
    );
  }
  const tickUnits = given.tick === undefined ? scan.priceUnits || 1 : parseOnGrid(given.tick.text, LOBSTER_PRICE_STEP);
  const lotShares = given.lot === undefined ? scan.shares || 1 : parseOnGrid(given.lot.text, decimalGrid("1"));
  const midnight = midnightInNewYork(day.date);
  const bookUnits = given.tick === undefined ? scan.bookPriceUnits || tickUnits : tickUnits;
  const header: Omit<DatasetHeader, "columns" | "rowsPerChunk"> = {
    source: { kind: "lobster", files: job.files },
    instrument: {
      symbol: day.ticker,
      venue: "NASDAQ",
      tick: dollars(tickUnits),
      lot: String(lotShares),
      tickFrom: given.tick === undefined ? "observed" : "given",
      lotFrom: given.lot === undefined ? "observed" : "given",
      bookTick: dollars(bookUnits),
    },
    startUnixNs: `${midnight.unixSeconds}000000000`,
    timeNote:
      `LOBSTER gives seconds after midnight in New York. The dataset starts at midnight of ${day.date} there, with the ` +
      `offset ${midnight.offset} that the time-zone database has for that day's opening. There is no recorder's clock: ` +
      "receiveTime equals eventTime.",
  };
  const writer = new RecordingWriter(job.outputPath, header);
  try {
    return await writeDays(days, job, { writer, grids: { tickUnits, lotShares }, startSeconds: midnight.unixSeconds });
  } finally {
    writer.discard();
  }
}

async function writeDays(
  days: readonly LobsterDay[],
  job: ImportJob,
  { writer, grids, startSeconds }: { writer: RecordingWriter; grids: LobsterGrids; startSeconds: number },
): Promise<SourceSummary> {
  const counts: Record<string, number> = {};
  const warnings: string[] = [];
  for (const day of days) {
    const { date } = day.messages;
    const offsetNs = (midnightInNewYork(date).unixSeconds - startSeconds) * 1e9;
    const rows = new LobsterRows(writer, { grids, levels: day.books?.levels ?? 0, date, offsetNs });
    const ofDay = await readDay(day, job, {
      writer,
      onMessage: (message, after, row) => rows.message(message, after, row),
    });
    warnings.push(...ofDay.map((warning) => (days.length > 1 ? `${date}: ${warning}` : warning)));
    const { levelsLeftOut } = rows;
    for (const [name, count] of Object.entries({ ...rows.counts, ...(levelsLeftOut > 0 && { levelsLeftOut }) })) {
      counts[name] = (counts[name] ?? 0) + count;
    }
  }
  if (writer.rows === 0) throw job.quarantine.nothingImported(job.inputPath);
  counts["linesQuarantined"] = job.quarantine.lines;
  writer.close(counts);
  const { header, rows, times } = writer;
  return { header, rows, times, counts, gaps: [], warnings: [...warnings, ...warningsOf(counts)] };
}

interface Pass {
  /** Only the pass that writes quarantines lines. */
  readonly writer?: RecordingWriter;
  readonly onMessage: (message: LobsterMessage, after: LobsterLevels | undefined, row: number) => LineFault | undefined;
}

/** Reads the two files of a day side by side. @returns warnings */
async function readDay(day: LobsterDay, job: ImportJob, { writer, onMessage }: Pass): Promise<string[]> {
  const { name, place, levels } = day.messages;
  const quarantine = writer && job.quarantine;
  const messages = new LobsterReader(day.messages, job.pass(writer));
  const books = day.books && new LobsterReader(day.books, job.pass(writer));
  const alignment = new LobsterAlignment(place, levels);
  const repeats = new RewoundRepeats();
  let [rows, bookRows] = [0, 0];
  const nextBook = async (): Promise<LobsterLevels | undefined> => {
    const line = await books?.next();
    if (line === undefined) return undefined;
    bookRows++;
    const book = line.isOverlong ? OVERLONG : parseLobsterLevels(line.text, levels);
    if (!("code" in book)) return book;
    quarantine?.add({ file: day.books?.name, line: line.number, text: line.text, ...book });
    return undefined;
  };
  try {
    for (let line = await messages.next(); line !== undefined; line = await messages.next()) {
      rows++;
      const after = await nextBook();
      const message = line.isOverlong ? OVERLONG : parseLobsterMessage(line.text);
      if (!("code" in message) && repeats.isRepeated(line.text, message.timeNs)) continue;
      alignment.check("code" in message ? undefined : message, after, line.number);
      const fault = "code" in message ? message : onMessage(message, after, rows - repeats.count);
      if (fault !== undefined) quarantine?.add({ file: name, line: line.number, text: line.text, ...fault });
    }
    while ((await books?.next()) !== undefined) bookRows++;
    const rest = books === undefined ? [NO_BOOKS] : alignment.finish(bookRows - rows);
    if (repeats.count > 0) rest.push(`${repeats.count} messages had come before and were left out`);
    return [...messages.damages, ...(books?.damages ?? []), ...rest];
  } finally {
    await messages.lines.close();
    await books?.lines.close();
  }
}

const NO_BOOKS = "the day has no orderbook file, so there is neither a snapshot nor the levels beyond the messages";

function warningsOf(counts: Readonly<Record<string, number>>): string[] {
  const { linesQuarantined, timeStepsBack, timesRounded, ordersForgotten, levelsLeftOut = 0 } = counts;
  return applicable([
    [linesQuarantined > 0, `${linesQuarantined} lines were quarantined`],
    [timesRounded > 0, `${timesRounded} times had more than nine decimals and were rounded to the nanosecond`],
    [timeStepsBack > 0, `the time steps back ${timeStepsBack} times`],
    [ordersForgotten > 0, `${ordersForgotten} orders were too many to remember and may be flagged as unknown`],
    levelsLeftOutWarning(levelsLeftOut),
  ]);
}

function dollars(units: number): string {
  return decimalGrid(formatOnGrid(units, LOBSTER_PRICE_STEP)).text;
}
