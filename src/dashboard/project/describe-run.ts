import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { errorText, UserError } from "../../core/errors.ts";
import { shellQuoted } from "../../core/shell-quote.ts";
import type { ListedRun } from "../../runs/dashboard/protocol.ts";
import { deskSummaries, hasFile } from "../../results/kinds/run-files.ts";
import { kindOf } from "../../results/kinds/run-kinds.ts";
import { equityOf } from "../../results/kinds/stored-equity.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { mayBeAlive, readHeartbeat } from "../../live/desk/heartbeat.ts";
import { missingReportText } from "../reports.ts";

const FIGURES = ["totalReturn", "sharpe", "maxDrawdown", "trades"] as const;
const STAMP = /(?:^|\/)([^/]+)\/(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d)Z[^/]*(.*)/;

type Draft = { -readonly [Name in keyof ListedRun]: ListedRun[Name] };

/** A folder's row, from its stored files. No code of the run is executed, and what cannot be read becomes its `problem`. */
export async function describeRun(folder: string): Promise<ListedRun> {
  const [, name = basename(deskOf(folder)), hour, minute, second, rest = ""] = STAMP.exec(folder) ?? [];
  const run: Draft = {
    folder,
    name: name + rest,
    kind: "unknown",
    timeMs: 0,
    detail: "",
    figures: {},
    opens: null,
    isRunning: false,
    isMadeUp: false,
    problem: null,
  };
  try {
    run.timeMs = Date.parse(`${hour}:${minute}:${second}Z`) || statSync(folder).mtimeMs;
    const performance = readInto(run);
    const known = FIGURES.filter((figure) => typeof performance[figure] === "number");
    run.figures =
      known.length > 0
        ? Object.fromEntries(known.map((figure) => [figure, Number(performance[figure])]))
        : await tableFigures(folder);
  } catch (error) {
    run.problem = errorText(error);
  }
  return run;
}

/** @returns its performance, if it has stored one */
function readInto(run: Draft): Readonly<Record<string, unknown>> {
  const { folder } = run;
  if (readdirSync(folder).includes("report.html")) run.opens = "report";
  run.isRunning = isRunning(folder);
  const kind = kindOf(folder);
  if (kind === undefined) throw new UserError("it holds no run of tradeswarm");
  run.kind = kind.label;
  if (kind.name === "desk") {
    run.opens = run.isRunning ? "dashboard" : null;
    run.detail = run.isRunning ? "" : `stopped; see what it holds with tradeswarm status --desk ${shellQuoted(folder)}`;
    return {};
  }
  // A journal can be played even if the files beside it are damaged.
  if (hasFile(folder, "journal.tsj")) run.opens = "dashboard";
  const { label = kind.label, detail = "", problem, performance = {}, madeUp } = kind.describe?.(folder) ?? {};
  if (kind.replay === "backtest" || deskSummaries(folder).length > 0) run.opens = "dashboard";
  run.kind = label;
  run.isMadeUp = madeUp !== undefined;
  run.detail = detail;
  run.problem = problem ?? (run.opens === null ? missingReportText("report.html") : null);
  return performance;
}

/** The folder of the desk that keeps these results, or else the folder itself. */
export function deskOf(folder: string): string {
  return basename(folder) === "results" && existsSync(join(folder, "../journal.db")) ? dirname(folder) : folder;
}

export function isRunning(folder: string): boolean {
  const beat = readHeartbeat(new DeskFolder(deskOf(folder)));
  return beat?.state === "trading" && mayBeAlive(beat);
}

/** Earlier versions kept a backtest's figures only in its report. */
async function tableFigures(folder: string): Promise<ListedRun["figures"]> {
  const rows = existsSync(join(folder, "equity.csv")) ? await equityOf(folder) : [];
  const totalReturn = rows.at(-1)?.gain ?? NaN;
  return Number.isFinite(totalReturn)
    ? { totalReturn, maxDrawdown: rows.reduce((worst, { drawdown }) => Math.min(worst, drawdown), 0) }
    : {};
}
