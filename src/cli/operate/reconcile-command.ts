import { createInterface } from "node:readline/promises";
import { setTimeout as sleep } from "node:timers/promises";

import { ExitCode, UserError } from "../../core/errors.ts";
import { type Block, blockText, withDesk } from "../../desk/model/block-kinds.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { differenceText } from "../../live/desk/holdings-status.ts";
import { commandLine } from "../shell/shell-word.ts";
import { findDesk } from "./find-desk.ts";
import { requestRunningDesk } from "./request-running-desk.ts";
import type { StatusCommandOptions } from "./status-command.ts";
import { createTerminal } from "../shell/terminal.ts";

const ANSWERED_MS = 15_000;
const LOOK_MS = 50;

/** `tradeswarm reconcile` @returns 0 when all accounts are as the desk has them or were accepted, else 1 */
export async function reconcileCommand(options: StatusCommandOptions & { readonly accept?: boolean }): Promise<number> {
  const terminal = createTerminal({});
  const folder = findDesk(options.desk);
  const before = await requestRunningDesk(folder, { ask: "reconcile" });
  let compared = await afterComparison(folder, before);
  let after = compared;
  const unknownPast = unknownPastOf(compared);
  if (options.accept === true) {
    const effects = [
      ...unknownPast.map(({ detail }) => `accepting leaves these orders and their positions to you: ${detail}`),
      ...effectLines(compared),
    ];
    for (const line of effects) terminal.log(line);
    if (effects.length > 0 && !(await isConfirmed())) return ExitCode.failed;
    compared = await requestRunningDesk(folder, { ask: "reconcile", accepts: true });
    after = await afterComparison(folder, compared);
  }
  const found = Object.entries(after.mismatches).flatMap(([kind, count]) => {
    const more = count - (before.mismatches[kind] ?? 0);
    return more > 0 ? [[kind, more] as const] : [];
  });
  const { differences = [] } = after as Partial<DeskStatus>;
  const isAccepted = options.accept === true && differences.length === 0 && after.halts === compared.halts;
  const text = found.map(([kind, count]) => `${kind} ${count}`).join(", ");
  const blocks = unknownPastOf(after);
  if (options.json !== true) for (const block of blocks) terminal.out(blockText(block, options.desk));
  if (options.json === true)
    terminal.outJson({
      mismatches: Object.fromEntries(found),
      ...(differences.length > 0 && { differences }),
      ...(blocks.length > 0 && { blocks }),
    });
  else if (differences.length > 0) {
    for (const each of differences) terminal.out(differenceText(each));
    for (const line of effectLines(after)) terminal.out(line);
    const command = commandLine([
      "reconcile",
      "--accept",
      ...(options.desk === undefined ? [] : ["--desk", options.desk]),
    ]);
    terminal.out(`entries wait until this is explained; if the exchange is right: ${command}`);
  } else if (text === "" && unknownPast.length === 0) terminal.out("all accounts are as the desk has them");
  else if (text !== "")
    terminal.out(
      `${isAccepted ? "accepted" : "found"}: ${compared.differences?.map((each) => differenceText(each)).join("; ") || text}`,
    );
  if (blocks.length > 0) return ExitCode.failed;
  if (unknownPast.length > 0 && options.json !== true) terminal.out("accepted: the desk leaves those orders alone");
  return found.length === 0 || isAccepted ? ExitCode.ok : ExitCode.failed;
}

function unknownPastOf({ blocks = [] }: Partial<DeskStatus>): readonly Block[] {
  return blocks.filter(({ name }) => name === "unknownPast");
}

/** The status once every venue has answered. @throws {UserError} if one does not */
async function afterComparison(folder: DeskFolder, before: DeskStatus): Promise<DeskStatus> {
  const untilMs = performance.now() + ANSWERED_MS;
  let after = before;
  while (after.reconciliations < before.reconciliations + before.sessions.length || after.isComparing) {
    const refusal = (after as Partial<DeskStatus>).blocks?.find(({ name }) => name === "keyRefused");
    if (performance.now() > untilMs && refusal !== undefined)
      throw new UserError(blockText(refusal, folder.path), { exitCode: ExitCode.failed });
    if (performance.now() > untilMs)
      throw new UserError(`a venue has not answered in time: see ${withDesk("tradeswarm status", folder.path)}`, {
        exitCode: ExitCode.failed,
      });
    await sleep(LOOK_MS);
    after = await requestRunningDesk(folder, { ask: "status" });
  }
  return after;
}

function effectLines({ differences = [] }: Partial<DeskStatus>): string[] {
  return differences.flatMap(({ ifAccepted = [] }) => ifAccepted.map((effect) => `accepting ${effect}`));
}

/** Only a person at a terminal can be asked. A script has decided with its option. */
async function isConfirmed(): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return true;
  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await prompt.question("Accept? [y/N] ").catch(() => "");
  prompt.close();
  return /^y(?:es)?$/i.test(answer.trim());
}
