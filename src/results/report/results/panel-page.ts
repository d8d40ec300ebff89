import { plural } from "../../../core/figure-text.ts";
import { type Verdict, weighFindings } from "../../performance/findings/weigh.ts";
import type { ResultSummary } from "../../performance/result-summary.ts";
import type { Finding } from "../../../model/finding.ts";
import { escapeHtml as escape, pageOf } from "../html.ts";
import { REPORT_STYLE } from "../report-assets.ts";
import { type ReportTable, tableHtml } from "../table.ts";
import { histogram } from "./histogram.ts";
import { RESULTS_SCRIPT, RESULTS_STYLE } from "./results-assets.ts";
import { findingText } from "../../performance/findings/finding-text.ts";

const ROW_WIDTH = 6;

/** The layout that the reports of backtests, sweeps, research and the like share: a header above a grid of panels. */
export interface PanelArticle {
  /** The badge in the header, such as "sweep". */
  readonly kind: string;
  readonly heading: string;
  readonly subtitleHtml: string;
  /** The sentence on made-up prices, which comes before the header. */
  readonly madeUp?: string | undefined;
  /** Labels that a reader must not miss. */
  readonly stamps?: readonly string[] | undefined;
  /** What follows the header, as HTML. */
  readonly parts: readonly string[];
}

interface PanelPage extends PanelArticle {
  /** By default the heading and the kind. */
  readonly title?: string;
  /** The page's own CSS. */
  readonly style?: string;
}

export interface Panel {
  readonly title: string;
  readonly remark?: string;
  /** In sixths of the page. */
  readonly width?: number;
  /** Other panels start folded on a phone. */
  readonly isEssential?: boolean;
  /** False leaves the panel out. */
  readonly html: string | false;
}

/** One self-contained HTML file. */
export function panelPage(page: PanelPage): string {
  const { title = `${page.heading}: ${page.kind}`, style = "" } = page;
  return pageOf({ title, style: REPORT_STYLE + RESULTS_STYLE + style, body: articleHtml(page) });
}

/** The article as part of a page, which must include `RESULTS_STYLE`. */
export function articleHtml({ kind, heading, subtitleHtml, madeUp, stamps = [], parts }: PanelArticle): string {
  const stampsHtml = stamps.map((stamp) => `<p class="stamp">${escape(stamp)}</p>`).join("");
  return `<article class="results">${madeUp === undefined ? "" : `<p class="stamp">${escape(madeUp)}</p>`}
<header><b>${kind}</b><div><h1>${escape(heading)}</h1><p>${subtitleHtml}</p></div>${stampsHtml}</header>
${parts.join("\n")}
</article>
<script>${RESULTS_SCRIPT}</script>`;
}

/** Headline figures. Each row has a name, a value and a remark. */
export function tilesHtml(rows: readonly (readonly string[])[]): string {
  const tiles = rows.map(
    ([name, value, remark]) => `<div><span>${name}</span><strong>${value}</strong><span>${escape(remark)}</span></div>`,
  );
  return `<div class="tiles">${tiles.join("")}</div>`;
}

/** A table without rows is left out. */
export function tablePanel(table: ReportTable): Panel {
  const { title, remark = "", rows, distribution } = table;
  const panel = { title: escape(title), remark, html: rows.length > 0 && tableHtml(table) };
  if (distribution === undefined) return panel;
  const html = `<div class="beside">${histogram(distribution)}${tableHtml(table)}</div>`;
  return { ...panel, width: ROW_WIDTH, isEssential: true, html };
}

/** The panels that have content. The last one of each row takes what is left of it, so that no row has a hole. */
export function panelsHtml(panels: readonly Panel[]): string[] {
  const shown = panels.filter(({ html }) => html !== false);
  let taken = 0;
  return shown.map((panel, at) => {
    const room = ROW_WIDTH - taken;
    const { width = ROW_WIDTH } = panel;
    const endsRow = width + (shown.at(at + 1)?.width ?? ROW_WIDTH) > room;
    taken = endsRow ? 0 : taken + width;
    return panelHtml({ ...panel, width: endsRow ? room : width });
  });
}

export function panelHtml({ title, remark = "", width, isEssential, html }: Panel): string {
  if (html === false) return "";
  const classes = `panel w${width ?? ROW_WIDTH}${isEssential === true ? "" : " folds"}`;
  return `<details open class="${classes}"><summary><h2>${title}</h2><span>${escape(remark)}</span></summary><div>${html}</div></details>`;
}

/** @param headlines by the verdict's level, in place of its text */
export function findingsHtml(
  findings: readonly Finding[],
  headlines: Partial<Record<Verdict["level"], string>> = {},
): string {
  const weighed = weighFindings(findings);
  const { verdict, notes } = weighed;
  const text = headlines[verdict.level] ?? verdict.text;
  // These pages have few findings, so their notes are not folded.
  const doubts = [...weighed.doubts, ...notes];
  return verdictHtml({ ...weighed, verdict: { ...verdict, text }, doubts, otherDoubts: [], notes: [] });
}

/** The verdict beside the heaviest doubts. All other findings are folded. */
export function verdictHtml(
  summary: Pick<ResultSummary, "verdict" | "doubts" | "otherDoubts" | "notes" | "passed">,
): string {
  const { verdict, doubts, otherDoubts, notes, passed } = summary;
  const counts = [
    ...(otherDoubts.length > 0 ? [plural(otherDoubts.length, "more doubt")] : []),
    ...(notes.length > 0 ? [plural(notes.length, "note")] : []),
    ...(passed.length > 0 ? [`${plural(passed.length, "check")} passed`] : []),
  ];
  const folded = findingList([...otherDoubts, ...notes, ...passed]);
  const rest = counts.length === 0 ? "" : `<details><summary>${counts.join(", ")}</summary>${folded}</details>`;
  return `<div class="findings ${verdict.level.replace(" ", "-")}"><div><span>How far can this be trusted?</span><strong>${verdict.text}</strong><span>${verdict.remark}</span></div>
<div>${findingList(doubts)}${rest}</div></div>`;
}

function findingList(findings: readonly Finding[]): string {
  const items = findings.map(
    (finding) =>
      `<li><em class="${finding.severity.replace(" ", "-")}">${finding.severity}</em><b>${escape(finding.check)}</b><p>${escape(findingText(finding))}</p></li>`,
  );
  return `<ul>${items.join("")}</ul>`;
}
