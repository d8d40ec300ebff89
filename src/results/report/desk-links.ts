import { copyFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { writeAtomically } from "../../store/write-atomically.ts";
import { isPaperAccount } from "../kinds/run-files.ts";
import { escapeHtml } from "./html.ts";

/**
 * Links a paper market's report to those of its desks, which other processes may finish after it.
 * The tables of the desks go into the run's folder too: as `trades.csv`, or as `<desk>-trades.csv` if there are several.
 * @returns the paths of the desks' reports
 */
export function linkDeskReports(run: string, desks: readonly string[]): string[] {
  const reportOf = (desk: string): string => join(run, "desks", desk, "report.html");
  const reported = desks.filter((desk) => existsSync(reportOf(desk)));
  for (const desk of reported) {
    for (const table of ["trades.csv", "fills.csv", "equity.csv"])
      copyFileSync(join(run, "desks", desk, table), join(run, desks.length === 1 ? table : `${desk}-${table}`));
  }
  const page = join(run, "report.html");
  if (reported.length > 0 && isPaperAccount(run)) copyFileSync(reportOf(reported[0]), page);
  else if (reported.length > 0 && existsSync(page)) {
    const links = reported.map(
      (desk) => `<a href="desks/${encodeURIComponent(desk)}/report.html">${escapeHtml(desk)}</a>`,
    );
    const note = `<p>This page describes the market. <strong>Strategy results, by desk: ${links.join(", ")}</strong></p>`;
    writeAtomically(
      page,
      boundedFile(page, BytesMax.state)
        .toString()
        .replace("</header>", (end) => note + end),
    );
  }
  return reported.map(reportOf);
}
