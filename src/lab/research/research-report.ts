import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { stateKind } from "../../results/kinds/run-files.ts";
import { numberText, percentText } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { escapeHtml, tableOf } from "../../results/report/html.ts";
import { findingsHtml, panelHtml, panelPage, tablePanel, tilesHtml } from "../../results/report/results/panel-page.ts";
import { luckTables } from "../../backtest/luck/backtest-luck.ts";
import { luckFinding } from "../../backtest/luck/luck.ts";
import { feedbackOf } from "./brief.ts";
import { isHindsightCheck } from "./hindsight.ts";
import { dayOf } from "./hold-out.ts";
import { usdText } from "./model-researcher.ts";
import type { ResearchTrial } from "./search-files.ts";
import type { Search } from "./search.ts";
import { bestOf, deflated } from "./verdict.ts";
import { madeUpOf } from "../../data/samples/made-up.ts";

export const READ_IT =
  "Read the strategy before you run it: outside of research it has no sandbox, and all your rights.";
const STYLE = `.results pre{white-space:pre-wrap;overflow-wrap:anywhere}.results .left td:first-child,.results .left td:last-child{min-width:0;overflow-wrap:normal}.results td:nth-child(3){min-width:16em}
.results>h2{grid-column:1/-1;margin:0;padding:12px 16px;font-size:18px;text-transform:none;letter-spacing:0;color:inherit}`;

export interface ResearchFiles {
  readonly report: string;
  /** Only if an edge was found. */
  readonly strategy: string | undefined;
}

/** Writes the report of a search as it stands. Only code that has passed its trial becomes a file. */
export function writeResearch(search: Search, cautions: readonly string[]): ResearchFiles {
  const { trials, verdict, opened } = search.state;
  const write = (name: string, text: string): string => {
    writeFileSync(join(search.folder, name), text);
    return join(search.folder, name);
  };
  mkdirSync(join(search.folder, "trials"), { recursive: true });
  stateKind(search.folder, "research");
  for (const { number, code, figures } of trials) if (figures !== undefined) write(`trials/trial-${number}.ts`, code);
  const found = verdict?.isFound === true ? trials.find(({ number }) => number === opened?.trial) : undefined;
  return {
    report: write("report.html", researchPage(search, cautions)),
    // A desk is named after its file, and must not continue that of another search.
    strategy: found && write(`edge-${basename(search.folder)}.ts`, found.code),
  };
}

function researchPage(search: Search, cautions: readonly string[]): string {
  const { state, plan, counted, holdOut } = search;
  const { trials, verdict, opened, cutMs } = state;
  const best = trials.find(({ number }) => number === opened?.trial) ?? bestOf(trials);
  const luck = verdict?.luck;
  // Research has always compared returns too, also where its stored test does not say so.
  const luckPanels = luck ? luckTables({ ...luck, comparesReturns: true }).map(tablePanel) : [];
  const tiles = [
    ["Trials", String(trials.length), `${counted} in all on this data`],
    [opened ? "Candidate's edge" : "Best edge", numberText(best?.figures?.edge ?? null), "Sharpe ratio beyond holding"],
    ["Deflated Sharpe", percentText(best ? deflated(best.figures, counted) : null), "of that edge"],
    ["Edge on the hold-out", numberText(verdict?.holdOut?.edge ?? null), opened ? "now used" : "still sealed"],
    ["Luck test", luck ? `${luck.asGood} of ${luck.histories}` : "-", luck ? "copies did as well" : "not run"],
    ["Model's cost", usdText(state.spentMicroUsd), plan.researcher],
  ];
  const rows = trials.map(({ number, hypothesis, figures, refused }) => [
    String(number),
    figures ? numberText(figures.edge) : refused ? "refused" : "failed",
    hypothesis,
    percentText(figures ? deflated(figures, counted) : null),
    numberText(figures?.sharpe ?? null),
    percentText(figures?.totalReturn ?? null),
    numberText(figures?.bets ?? null, 0),
    numberText(figures?.fills ?? null, 0),
  ]);
  const details = (trial: ResearchTrial): string => {
    const text = [`Refuted if: ${trial.refutation}`, feedbackOf(trial, search), trial.code].join("\n\n");
    return `<details${trial === best ? " open" : ""}><summary>${trial.number}. ${escapeHtml(trial.hypothesis)}</summary><pre>${escapeHtml(text)}</pre></details>`;
  };
  const warnings = [...cautions, READ_IT].map((sentence): Finding => ({
    check: "research",
    severity: "warning",
    sentence,
  }));
  const head = ["Trial", "Edge", "Hypothesis", "Deflated", "Sharpe", "Return", "Bets", "Fills"];
  const link = verdict?.holdOut
    ? ' &middot; <a class="gain" href="hold-out/report.html">report of the hold-out</a>'
    : "";
  return panelPage({
    kind: "research",
    madeUp: madeUpOf(plan.data),
    heading: plan.idea,
    subtitleHtml: `hold-out from ${dayOf(cutMs)} to ${dayOf(holdOut.endMs - 1)}${link}`,
    style: STYLE,
    parts: [
      `<h2>${escapeHtml(verdict?.sentence ?? "The search has not finished. The same command resumes it.")}</h2>`,
      findingsHtml([...verdictFindings(search), ...warnings, ...plan.data.dataFindings]),
      tilesHtml(tiles),
      ...luckPanels.map(panelHtml),
      panelHtml({
        title: "All trials",
        remark: "before the hold-out",
        isEssential: true,
        html: tableOf(head, rows, "left"),
      }),
      panelHtml({ title: "Code and findings", isEssential: true, html: trials.map(details).join("\n") }),
    ],
  });
}

/** The luck test, and each run that has not passed the checks for hindsight. */
function verdictFindings({ state: { trials, verdict } }: Search): Finding[] {
  const doubtsOf = (run: string, findings: readonly Finding[] = []): Finding[] =>
    findings
      .filter((finding) => isHindsightCheck(finding) && finding.severity !== "passed")
      .map(({ check, severity, sentence }) => ({ check, severity, sentence: `${run}: ${sentence}` }));
  return [
    ...doubtsOf("Hold-out", verdict?.holdOut?.findings),
    ...trials.flatMap(({ number, figures }) => doubtsOf(`Trial ${number}`, figures?.findings)),
    ...(verdict?.luck ? [luckFinding(verdict.luck)] : []),
  ];
}
