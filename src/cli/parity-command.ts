import { formatTimeOfDay } from "../core/duration.ts";
import { ExitCode } from "../core/errors.ts";
import { printable } from "../core/printable.ts";
import type { Decision } from "../lab/parity/decisions.ts";
import type { Parity } from "../lab/parity/parity.ts";
import { checkParity, findTapes } from "../lab/parity/parity.ts";
import { numberText, plural } from "../runs/performance/figure-text.ts";
import { withConsole } from "../lab/backtest/agent-console.ts";
import { createTerminal } from "./terminal.ts";

export interface ParityCommandOptions {
  readonly agents?: string | undefined;
  readonly json?: boolean | undefined;
}

/** `tradeswarm parity <run>` @returns the exit code */
export async function parityCommand(run: string, options: ParityCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const sessions: Parity[] = [];
  for (const tape of findTapes(run)) {
    const parity = await withConsole("nowhere", () => checkParity(tape, options.agents));
    sessions.push(parity);
    if (options.json !== true) terminal.out(Array.from(linesOf(parity), (line) => printable(line)).join("\n"));
  }
  const differences = sessions.filter(
    ({ difference, backtests }) =>
      difference !== null || backtests.some((each) => "difference" in each && each.difference !== null),
  ).length;
  if (options.json === true) terminal.outJson({ differences, sessions });
  if (differences > 0) return ExitCode.failed;
  return sessions.some(({ decisions }) => decisions > 0) ? ExitCode.ok : ExitCode.inconclusive;
}

function* linesOf(parity: Parity): Iterable<string> {
  const { desk, epoch, inputs, decisions, equal, difference, cause, changedFiles } = parity;
  const title = `${desk}, epoch ${epoch}`;
  if (difference === null) {
    yield `${title}: ${decisions === 0 ? "nothing was decided" : `no difference in ${plural(decisions, "decision")}`} on ${plural(inputs, "input")}`;
    if (changedFiles.length > 0) yield `  ${changedFiles.join(", ")} changed since, without effect here.`;
    if (!parity.hasEnded)
      yield "  The tape has no end: the desk still runs, was killed, could not write, or has filled it.";
    yield* backtestLines(parity);
    return;
  }
  yield `${title}: differs at ${formatTimeOfDay(parity.originNs + difference.timeNs, 6)}, after ${numberText(equal, 0)} of ${plural(decisions, "decision")}`;
  yield `  session   ${decisionText(difference.session)}`;
  yield `  rerun     ${decisionText(difference.backtest)}`;
  yield `  cause     ${cause?.sentence}`;
}

function* backtestLines({ backtests, originNs }: Parity): Iterable<string> {
  if (backtests.length === 0) yield "  Only agents from files also go through the backtester; this desk has none.";
  for (const backtest of backtests) {
    const title = `  ${backtest.agent} in the backtester`;
    if ("skipped" in backtest) {
      yield `${title}: not run, because ${backtest.skipped}`;
      continue;
    }
    const { orders, equal, tradedLots, difference } = backtest;
    if (difference === null) yield `${title}: no difference in ${plural(orders, "order")}`;
    else {
      yield `${title}: differs at ${formatTimeOfDay(originNs + difference.timeNs, 3)}, after ${numberText(equal, 0)} of ${plural(orders, "order")}`;
      yield `    session   ${difference.session?.action ?? "nothing"}`;
      yield `    backtest  ${difference.backtest?.action ?? "nothing"}`;
      yield `    cause     ${difference.cause.sentence}`;
    }
    yield `    traded    ${plural(tradedLots.session, "lot")}, in the backtest ${numberText(tradedLots.backtest, 0)}`;
  }
}

function decisionText(decision: Decision | null): string {
  return decision === null ? "nothing" : `${decision.agent}: ${decision.action} (${decision.outcome})`;
}
