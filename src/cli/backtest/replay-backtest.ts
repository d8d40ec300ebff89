import { realpathSync } from "node:fs";
import { ExitCode, UserError } from "../../core/errors.ts";
import { withConsole } from "../../backtest/agent-console.ts";
import { readBacktestManifest } from "../../backtest/backtest-manifest.ts";
import { POSITION_EXITS } from "../../backtest/mended-rules.ts";
import { firstDifference, OrderTape, resultHash } from "../../backtest/order-tape.ts";
import { reloadInputs } from "../../backtest/reload-inputs.ts";
import { rerunToday } from "../../backtest/rerun-today.ts";
import { runBacktest } from "../../backtest/run-backtest.ts";
import { timeText } from "../../data/bar-time.ts";
import { percentText, plural } from "../../runs/performance/figure-text.ts";
import { performanceOf } from "../../runs/performance/performance.ts";
import { createTerminal } from "../shell/terminal.ts";

interface Options {
  readonly until?: string | undefined;
  readonly fork?: boolean | undefined;
  readonly set: readonly string[];
  readonly agents?: string | undefined;
  readonly data?: string | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm replay` for the folder of a backtest. @returns the exit code */
export async function replayBacktest(run: string, options: Options): Promise<number> {
  const manifest = readBacktestManifest(run);
  if (options.until !== undefined || options.fork === true || options.set.length > 0)
    throw new UserError(
      `a backtest is replayed as a whole; to stop early or change it, add --to or --set to: ${manifest.command}`,
    );
  const tape = new OrderTape();
  const inputs = await withConsole("nowhere", () => reloadInputs(manifest, realpathSync(run), options));
  const rules: string[] = [];
  const record = await withConsole("nowhere", () =>
    runBacktest({
      plots: "none",
      ...manifest.settings,
      ...inputs,
      onCommand: tape.onCommand,
      onMendedRules: (met) => rules.push(...met),
    }),
  );
  const strayMs = firstDifference(manifest.orders, tape.checkpoints);
  const result = resultHash(record);
  const terminal = createTerminal(options);
  if (strayMs !== undefined || result !== manifest.result) {
    const what = strayMs === undefined ? "its fills or equity differ" : `it sent other orders by ${timeText(strayMs)}`;
    if (rules.includes(POSITION_EXITS.rule) && manifest.corrections?.includes(POSITION_EXITS.name) !== true) {
      const { totalReturn } = performanceOf(record);
      if (options.json === true)
        terminal.outJson({ proof: "partial", result, today: { totalReturn, rules: [POSITION_EXITS.rule] } });
      else
        terminal.out(
          `not equal: ${what}, and it meets a rule that was corrected after the run:\n  ${POSITION_EXITS.rule}\nBy today's rules it returns ${percentText(totalReturn)}. The stored results are unchanged.`,
        );
      return ExitCode.ok;
    }
    throw new UserError(
      `the replay is not equal: ${what}. Does the agent use Math.random, the clock or a file that has changed? The run was made with tradeswarm ${manifest.versions.tradeswarm}.`,
      { exitCode: ExitCode.failed },
    );
  }
  const { bars, orders } = record.counts;
  const fills = record.fills.length;
  const today = manifest.settings.legacyInstruments
    ? await withConsole("nowhere", () => rerunToday(manifest, inputs))
    : undefined;
  if (options.json === true) terminal.outJson({ proof: "equal", bars, orders, fills, result, today });
  else
    terminal.out(
      `equal: ${plural(orders, "order")}, ${plural(fills, "fill")} and each day's equity over ${plural(bars, "bar")}`,
    );
  if (options.json !== true && today !== undefined) {
    const outcome =
      today.totalReturn === null
        ? "cannot be run as it is"
        : `returns ${percentText(today.totalReturn)} instead of ${percentText(performanceOf(record).totalReturn)}`;
    terminal.out([`That is by the rules of its time. By today's it ${outcome}:`, ...today.rules].join("\n  "));
  }
  return ExitCode.ok;
}
