import { createReadStream, existsSync, globSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { z } from "zod";
import { errorText, UserError } from "../../../core/errors.ts";
import type { ListedRun } from "../../../runs/dashboard/protocol.ts";
import { boundedFile, boundedLines, BytesMax } from "../../../store/bounded-read.ts";
import { DeskFolder } from "../../desk/desk-folder.ts";
import { mayBeAlive, readHeartbeat } from "../../desk/heartbeat.ts";

const FIGURES = ["totalReturn", "sharpe", "maxDrawdown", "trades"] as const;
const STAMP = /(?:^|\/)([^/]+)\/(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d)Z[^/]*(.*)/;

// Only what the list shows, so that the files of all versions fit.
const values = z.record(z.string(), z.unknown()).default({});
const RESULT = z.object({ performance: values, failure: z.string().optional() });
const BACKTEST = z.object({
  data: z.array(z.object({ name: z.string() })),
  settings: z.object({ parameters: values }),
});
const SWEEP = z.object({ runs: z.number(), best: z.object({ parameters: values, performance: values }) });
const MANIFEST = z.object({ scenario: z.object({ seed: z.number() }) });
const SUMMARY = z.object({
  name: z.string(),
  profit: z.string(),
  asset: z.string(),
  hasEnded: z.boolean(),
  mode: z.enum(["paper", "live"]).optional(),
});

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
  const files = new Set(readdirSync(folder));
  const read = <T>(file: string, schema: z.ZodType<T>): T => readJson(folder, file, schema);
  const stored = (file: string): z.output<typeof RESULT> =>
    existsSync(join(folder, file)) ? read(file, RESULT) : { performance: {} };
  const summaries = globSync("{,desks/*/}summary.json", { cwd: folder }).sort();
  if (files.has("report.html")) run.opens = "report";
  run.isRunning = isRunning(folder);
  if (files.has("backtest.json")) {
    run.kind = "backtest";
    const { data, settings } = read("backtest.json", BACKTEST);
    run.opens = "dashboard";
    run.detail = [...pairs(settings.parameters), ...data.map(({ name }) => basename(name))].join(" ");
    return stored("performance.json").performance;
  }
  if (files.has("sweep.json")) {
    run.kind = "sweep";
    const { runs, best } = read("sweep.json", SWEEP);
    run.detail = `best of ${runs} runs: ${pairs(best.parameters).join(" ")}`;
    return best.performance;
  }
  if (summaries.length > 0) {
    const desks = summaries.map((file) => read(file, SUMMARY));
    run.kind = desks[0].mode ?? (files.has("desks") ? "paper" : "live");
    run.opens = "dashboard";
    run.detail = desks
      .map(
        ({ name, profit, asset }) =>
          `${name}: ${Math.abs(Number(profit)) < 0.01 ? Number(profit) : Number(profit).toFixed(2)} ${asset}`,
      )
      .join(", ");
    if (desks.some(({ hasEnded }) => !hasEnded)) run.detail += "; other figures as of its last report";
    return desks.length === 1 ? stored(join(dirname(summaries[0]), "performance.json")).performance : {};
  }
  if (files.has("journal.db")) {
    run.kind = "desk";
    run.opens = run.isRunning ? "dashboard" : null;
    run.detail = run.isRunning ? "" : "stopped; tradeswarm status shows what it holds";
    return {};
  }
  if (files.has("manifest.json") || files.has("journal.tsj")) {
    if (files.has("journal.tsj")) run.opens = "dashboard";
    run.kind = "simulation";
    run.detail = `seed ${read("manifest.json", MANIFEST).scenario.seed}`;
    if (!files.has("result.json")) throw new UserError("it has no result: it was cut off, or is still going");
    const { performance, failure = null } = stored("result.json");
    run.problem = files.has("journal.tsj") ? failure : "journal.tsj is missing";
    return performance;
  }
  if (!files.has("result.json") || !files.has("report.html")) throw new UserError("it holds no run of tradeswarm");
  run.kind = "study";
  return {};
}

/** The folder of the desk that keeps these results, or else the folder itself. */
export function deskOf(folder: string): string {
  return basename(folder) === "results" && existsSync(join(folder, "../journal.db")) ? dirname(folder) : folder;
}

export function isRunning(folder: string): boolean {
  const beat = readHeartbeat(new DeskFolder(deskOf(folder)));
  return beat?.state === "trading" && mayBeAlive(beat);
}

/** The rows of a run's equity.csv; for a sweep, those of its best variant. */
export async function equityOf(folder: string): Promise<Record<"timeMs" | "gain" | "drawdown", number>[]> {
  const file = globSync("{,best/,desks/*/}equity.csv", { cwd: folder })
    .sort((a, b) => a.length - b.length)
    .at(0);
  if (file === undefined) return [];
  const path = regular(join(folder, file));
  const rows: number[][] = [];
  for await (const line of boundedLines(createReadStream(path), BytesMax.note, file)) {
    const [time, equity, drawdown] = line.split(",");
    if (time === "time" || line === "") continue;
    rows.push([Date.parse(time), Number(equity), Number(drawdown)]);
    if (rows[rows.length - 1].some(Number.isNaN)) throw new UserError(`${file} is damaged in line ${rows.length + 1}`);
  }
  return rows.map(([timeMs, equity, drawdown]) => ({ timeMs, gain: equity / rows[0][1] - 1, drawdown }));
}

/** Earlier versions kept a backtest's figures only in its report. */
async function tableFigures(folder: string): Promise<ListedRun["figures"]> {
  const rows = existsSync(join(folder, "equity.csv")) ? await equityOf(folder) : [];
  const totalReturn = rows.at(-1)?.gain ?? NaN;
  return Number.isFinite(totalReturn)
    ? { totalReturn, maxDrawdown: rows.reduce((worst, { drawdown }) => Math.min(worst, drawdown), 0) }
    : {};
}

function readJson<T>(folder: string, file: string, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(boundedFile(regular(join(folder, file)), BytesMax.state).toString()));
  } catch (error) {
    throw new UserError(
      error instanceof z.ZodError
        ? `${file} is not in a format of tradeswarm`
        : `${file} cannot be read: ${errorText(error)}`,
    );
  }
}

/** Reading a pipe may never end. */
function regular(path: string): string {
  if (statSync(path).isFile()) return path;
  throw new UserError(`${path}: expected a regular file`);
}

function pairs(parameters: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(parameters).map(
    ([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`,
  );
}
