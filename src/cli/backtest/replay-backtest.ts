import { realpathSync } from "node:fs";
import { ExitCode, UserError } from "../../core/errors.ts";
import { type NamedRule, namedRule, ruleLines, type RuleName } from "../../core/changed-rules.ts";
import { optionalRulesOff } from "../../core/rules.ts";
import { correctionsSince } from "../../core/stored-rules.ts";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { readBacktestManifest } from "../../backtest/replay/backtest-manifest.ts";
import { firstDifference, OrderTape, resultHash } from "../../backtest/orders/order-tape.ts";
import { reloadInputs } from "../../backtest/replay/reload-inputs.ts";
import { rerunToday, type Today } from "../../backtest/replay/rerun-today.ts";
import { runBacktest } from "../../backtest/run-backtest.ts";
import { unrecordedModelOf } from "../../backtest/model-calls/paid-calls.ts";
import { rulesOffLines } from "../../runs/earlier-rules.ts";
import { timeText } from "../../data/time/bar-time.ts";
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
  const met: RuleName[] = [];
  const record = await withConsole("nowhere", () =>
    runBacktest({
      plots: "none",
      ...manifest.settings,
      ...inputs,
      onCommand: tape.onCommand,
      onMetRules: (names) => met.push(...names),
    }),
  );
  const strayMs = firstDifference(manifest.orders, tape.checkpoints);
  const result = resultHash(record);
  const { totalReturn } = performanceOf(record);
  const terminal = createTerminal(options);
  if (strayMs !== undefined || result !== manifest.result) {
    const what = strayMs === undefined ? "its fills or equity differ" : `it sent other orders by ${timeText(strayMs)}`;
    const corrected = correctionsSince(manifest).filter((name) => met.includes(name));
    if (corrected.length === 0)
      throw new UserError(
        `the replay is not equal: ${what}. Does the agent use Math.random, the clock or a file that has changed? The run was made with tradeswarm ${manifest.versions.tradeswarm}.`,
        { exitCode: ExitCode.failed },
      );
    const today = { totalReturn, met: corrected };
    if (options.json === true) terminal.outJson({ proof: "partial", result, today: todayJson(today) });
    else terminal.out(departureLines(what, today).join("\n"));
    return ExitCode.ok;
  }

  const { bars, orders } = record.counts;
  const fills = record.fills.length;
  const rulesOff = namedRules(optionalRulesOff(manifest.settings.rules));
  // Other rules raise other questions for a model, and nobody has agreed to pay for them.
  const asksModel =
    (manifest.trader ?? manifest.settings.traders) !== undefined ||
    unrecordedModelOf(inputs.sources.agent) !== undefined;
  const today = asksModel ? undefined : await withConsole("nowhere", () => rerunToday(manifest, inputs));
  if (options.json === true) {
    terminal.outJson({ proof: "equal", bars, orders, fills, result, rulesOff, today: today && todayJson(today) });
    return ExitCode.ok;
  }
  const verdict = `equal: ${plural(orders, "order")}, ${plural(fills, "fill")} and each day's equity over ${plural(bars, "bar")}`;
  if (today !== undefined) terminal.out([verdict, ...changeLines(today, totalReturn)].join("\n"));
  else if (asksModel || rulesOff.length === 0) terminal.out([verdict, ...rulesOffLines(rulesOff)].join("\n"));
  else terminal.out(`${verdict}\nThat is by earlier rules. Today's give the same fills and equity.`);
  return ExitCode.ok;
}

function departureLines(what: string, { totalReturn, met }: Today): string[] {
  const rules = met.length === 1 ? "a rule that was" : "rules that were";
  return [
    `not equal: ${what}, and it meets ${rules} corrected after the run:`,
    ...ruleLines(namedRules(met)),
    `By today's rules it returns ${percentText(totalReturn)}. The stored results are unchanged.`,
  ];
}

function changeLines(today: Today, returnThen: Today["totalReturn"]): string[] {
  const { refusal, met } = today;
  const heading = `That is by earlier rules. By today's it ${outcomeText(today, returnThen)}:`;
  const lines = [heading, ...ruleLines(namedRules(met))];
  return refusal === undefined ? lines : [...lines, refusal];
}

function outcomeText({ totalReturn, refusal }: Today, returnThen: Today["totalReturn"]): string {
  if (refusal !== undefined) return "cannot be run as it is";
  const now = percentText(totalReturn);
  const then = percentText(returnThen);
  return now === then
    ? `also returns ${now}, but its fills or its daily equity differ`
    : `returns ${now} instead of ${then}`;
}

/** `rules` has the sentences alone, as released programs expect. */
function todayJson({ totalReturn, refusal, met }: Today): object {
  const named = namedRules(met);
  const sentences = named.map(({ rule }) => rule);
  return { totalReturn, rules: refusal === undefined ? sentences : [...sentences, refusal], met: named };
}

function namedRules(names: readonly RuleName[]): NamedRule[] {
  return names.map((name) => namedRule(name));
}
