import { readFileSync } from "node:fs";
import { join } from "node:path";

const PAGE = "docs/reference/performance.md";
/** The heading, the rule below it, and three jobs. */
const HEADLINE_LINES = 5;

/** The first rows of the table at the top of the page on performance, with links that work from the README. */
export function renderHeadlineRatios(): string {
  const lines = readFileSync(join(import.meta.dirname, "..", PAGE), "utf8").split("\n");
  const rows = lines.filter((line) => line.startsWith("|")).slice(0, HEADLINE_LINES);
  return rows.join("\n").replaceAll("](#", `](${PAGE}#`);
}
