import { statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND, NS_PER_DAY } from "../../core/units.ts";
import type { ResultFigures } from "../../results/performance/results.ts";
import { sessionRecord } from "../../results/performance/sources/session-record.ts";
import { summaryOf } from "../../results/performance/result-summary.ts";
import { resultsText } from "../../results/report/results/results-text.ts";
import { writeResults } from "../../results/report/results/write-results.ts";
import type { SessionSummary } from "../../results/summary/session-results.ts";
import { RESULT_FILES } from "../../results/summary/session-results.ts";
import { originUnixMsOf } from "../exchange-link/exchange-journal.ts";
import { readText } from "../desk/desk-folder.ts";
import { putAside } from "../../store/put-aside.ts";
import { thinEquity } from "./thin-equity.ts";
import { resultFigures } from "../../results/performance/results.ts";

/** Some 80,000 fills. A service manager gives a desk only so long to end. */
const LAST_REPORT_BYTES_MAX = 32 * 1024 * 1024;
/** A curve that is longer than that is thinned as it is read, so it may be this many times as long. */
const CURVE_FACTOR = 16;

export interface SessionReport extends ResultFigures {
  readonly text: string;
}

/** @returns undefined if the folder has none @throws {UserError} if it is damaged */
export function readSummary(folder: string): SessionSummary | undefined {
  const path = join(folder, RESULT_FILES.summary);
  const text = readText(path) ?? "";
  try {
    return text === "" ? undefined : (JSON.parse(text) as SessionSummary);
  } catch (error) {
    throw new UserError(`${path} is damaged: ${(error as Error).message}`);
  }
}

/**
 * Adds the report and the CSV files to a desk's results, also while it trades.
 * @returns undefined if the desk has never valued its accounts
 */
export async function writeSessionReport(folder: string, summary: SessionSummary): Promise<SessionReport | undefined> {
  const { market, timeNs, mode = "live", instrument = "" } = summary;
  // A served market's clock has no date, but the summary was written at its time.
  const originMs =
    originUnixMsOf(market) || statSync(join(folder, RESULT_FILES.summary)).mtimeMs - timeNs / NS_PER_MILLISECOND;
  const path = join(folder, RESULT_FILES.equity);
  const { size: bytes } = statSync(path);
  const dayEndNs = -(originMs % (NS_PER_DAY / NS_PER_MILLISECOND)) * NS_PER_MILLISECOND;
  const curve = bytes > LAST_REPORT_BYTES_MAX ? await thinEquity(path, { bytes, dayEndNs }) : undefined;
  const record = await sessionRecord(folder, { summary, mode, originMs, instrument, curve });
  if (record === undefined) return undefined;
  const results = writeResults(folder, record);
  const figures = resultFigures(results);
  const opening = summaryOf(results);
  writeFileSync(
    join(folder, "performance.json"),
    `${JSON.stringify({ ...figures, summary: opening }, undefined, 2)}\n`,
  );
  return {
    ...figures,
    text: `${resultsText(results, opening)}\nreport        ${relative(".", join(folder, "report.html"))}`,
  };
}

/** The report of a desk that has ended in order, which neither holds it up nor makes it fail. */
export async function writeLastReport(
  folder: string,
  summary: SessionSummary,
  warn: (text: string) => void,
): Promise<SessionReport | undefined> {
  try {
    const [fills, equity] = [RESULT_FILES.fills, RESULT_FILES.equity].map((file) => statSync(join(folder, file)).size);
    if (fills + equity / CURVE_FACTOR <= LAST_REPORT_BYTES_MAX) return await writeSessionReport(folder, summary);
    warn(`the report is not renewed, because its rows would hold up the end: run tradeswarm report ${folder}`);
  } catch (error) {
    warn(`the report in ${folder} cannot be written: ${(error as Error).message}`);
  }
  return undefined;
}

/** Puts the results of another journal aside, since its clock and epochs do not go on. @returns where to, if there were any */
export function retireResults(folder: string, market: string): string | undefined {
  if ((readSummary(folder)?.market ?? market) === market) return undefined;
  const reports = ["report.html", "{performance,trades}.json", "{trades,fills,equity}.csv"];
  return putAside(folder, [...Object.values(RESULT_FILES), ...reports, "{session,continued}-*.ndjson.gz"]);
}
