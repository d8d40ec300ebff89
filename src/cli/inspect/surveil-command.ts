import { ExitCode } from "../../core/errors.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { summarizeAlerts } from "../../results/summary/alerts.ts";
import { departed, departureText } from "../../runs/departure-text.ts";
import { reopenRun } from "../../runs/reopen-run.ts";
import { readOutline, replayRun } from "../../runs/replay-run.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { alertsText } from "./alerts-text.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { ProgressBar, showRun } from "../shell/progress.ts";
import { replayFailure } from "./replay-failure.ts";
import { createTerminal } from "../shell/terminal.ts";

const NOTHING_TO_WATCH =
  "no part of this run can be made again, so nothing was checked. Its report has the alerts of its own detectors";

export interface SurveilCommandOptions {
  readonly agents?: string | undefined;
  readonly data?: string | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm surveil <run>`: makes the run again with every detector on. @returns the exit code */
export async function surveilCommand(
  run: string,
  { agents, data, json, quiet }: SurveilCommandOptions,
): Promise<number> {
  const directory = RunDirectory.open(run);
  const outline = readOutline(directory.journal);
  const { manifest } = outline;
  const terminal = createTerminal({ quiet });
  const bar = new ProgressBar(terminal);
  const interrupt = onInterrupt();
  try {
    const watching = { signal: interrupt.signal, onProgress: showRun(bar, manifest.scenario) };
    const { loaded, departure } = await reopenRun(directory.journal, outline, {
      run: directory.path,
      data,
      agents,
      ...watching,
    });
    if (loaded === undefined) throw departed(NOTHING_TO_WATCH, departure, manifest);
    // "No alerts" would be a verdict on a run of which nothing was seen.
    if (departure?.provenEvents === 0) throw departed(NOTHING_TO_WATCH, departure, manifest);
    const { world } = await replayRun(directory.journal, outline, {
      factories: loaded.factories,
      recording: loaded.recording,
      surveillance: "all",
      clock: systemClock,
      departure,
      ...watching,
    });
    bar.clear();
    if (departure !== undefined) terminal.log(`${departureText(departure, manifest)}\nThe alerts end at that hash.`);
    const found = summarizeAlerts(world) ?? { alerts: [], dropped: 0 };
    if (json === true) terminal.outJson({ ...found, departure });
    else terminal.out(alertsText(found));
    if (interrupt.signal.aborted) return ExitCode.interrupted;
    return departure === undefined ? ExitCode.ok : ExitCode.inconclusive;
  } catch (error) {
    throw replayFailure(error, directory, manifest);
  } finally {
    bar.clear();
    interrupt.release();
  }
}
