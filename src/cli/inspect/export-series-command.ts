import { createReadStream, existsSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { ActorFailure } from "../../kernel/actor-failure.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { exportSeries } from "../../data/recordings/export-series.ts";
import { departed, departureText } from "../../runs/departure-text.ts";
import { reopenRun } from "../../runs/reopen-run.ts";
import { Divergence } from "../../runs/journal-verifier.ts";
import { type JournalOutline, readOutline, replayRun } from "../../runs/replay-run.ts";
import { countText } from "../../core/grouped.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { SERIES_FILE, writeSeries } from "../../runs/series.ts";
import { queryOf } from "./export-command.ts";
import type { ExportCommandOptions } from "./export-options.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { checkOutputName } from "../shell/output-name.ts";
import { ProgressBar, showRun } from "../shell/progress.ts";
import { diverged } from "./proof-text.ts";
import { failed } from "../simulate/recorded-flight.ts";
import { StdoutSink, isReaderGone } from "../shell/stdout-sink.ts";
import { createTerminal } from "../shell/terminal.ts";

const FORMATS: Readonly<Record<string, string>> = {
  ".csv": "csv",
  ".parquet": "parquet",
  ".ndjson": "ndjson",
  ".jsonl": "ndjson",
};

/** `tradeswarm export <run> --series` @returns the exit code */
export async function exportSeriesCommand(run: string, options: ExportCommandOptions): Promise<number> {
  const { out } = options;
  const format = formatOf(options);
  const directory = RunDirectory.open(run);
  const outline = readOutline(directory.journal);
  const { scenario } = outline.manifest;
  const query = queryOf(options, scenario);
  const stored = join(directory.path, SERIES_FILE);
  if (out !== undefined && existsSync(out) && realpathSync(out) === stored)
    throw new UserError(`--out: ${out} is the run's own series: expected another file`);
  const terminal = createTerminal(options);
  const scratch = mkdtempSync(join(tmpdir(), "tradeswarm-"));
  const { signal, release } = onInterrupt();
  try {
    const source = existsSync(stored) ? stored : join(scratch, SERIES_FILE);
    const isWhole = source === stored || (await rebuild(source, { ...options, directory, outline, signal }));
    if (signal.aborted) {
      terminal.log("interrupted: nothing was written");
      return ExitCode.interrupted;
    }
    const path = out ?? join(scratch, "out");
    const rows = await exportSeries(source, { scenario, query, out: path, format });
    if (out === undefined) for await (const bytes of createReadStream(path)) new StdoutSink().write(bytes as Buffer);
    else if (options.json === true) terminal.outJson({ rows, out, format });
    else terminal.out(`${countText(rows)} rows written to ${out}`);
    return isWhole ? ExitCode.ok : ExitCode.inconclusive;
  } catch (error) {
    if (isReaderGone(error)) return ExitCode.ok;
    if (error instanceof Divergence) throw diverged(run, error, outline.manifest);
    if (error instanceof ActorFailure) throw failed(error, outline.manifest.command, run);
    throw error;
  } finally {
    release();
    rmSync(scratch, { recursive: true, force: true });
  }
}

function formatOf({ format, out, json }: ExportCommandOptions): string {
  if (out === undefined && format === "parquet") throw new UserError("--format parquet needs --out: a file to write");
  if (out === undefined && json === true) throw new UserError("--json needs --out: the series itself goes to stdout");
  if (format === undefined) checkOutputName(out, Object.keys(FORMATS));
  return format ?? FORMATS[extname(out ?? "").toLowerCase()] ?? "csv";
}

/** Replays a run that has no series, because it was killed or an earlier version recorded it. @returns whether it came to the run's end */
async function rebuild(
  path: string,
  options: ExportCommandOptions & { directory: RunDirectory; outline: JournalOutline; signal: AbortSignal },
): Promise<boolean> {
  const { directory, outline, signal, data, agents } = options;
  const { manifest, end } = outline;
  const terminal = createTerminal(options);
  terminal.log(`the run has no ${SERIES_FILE}: replaying it as far as its journal goes`);
  const bar = new ProgressBar(terminal);
  const watching = { signal, onProgress: showRun(bar, manifest.scenario) };
  try {
    const { loaded, departure } = await reopenRun(directory.journal, outline, {
      run: directory.path,
      data,
      agents,
      ...watching,
    });
    if (loaded === undefined) throw departed("no series can be made", departure, manifest);
    if (departure?.provenEvents === 0) throw departed("no series can be made", departure, manifest);
    const { factories, recording } = loaded;
    const flight = { factories, recording, departure, clock: systemClock, ...watching };
    const { world } = await replayRun(directory.journal, outline, flight);
    bar.clear();
    if (departure !== undefined) terminal.log(`${departureText(departure, manifest)}\nThe series ends at that hash.`);
    const hasRunOut = departure === undefined && (end?.reason === "time" || end?.reason === "idle");
    writeSeries(path, world, hasRunOut ? world.endNs : world.kernel.nowNs);
    return departure === undefined && end !== undefined;
  } finally {
    bar.clear();
  }
}
