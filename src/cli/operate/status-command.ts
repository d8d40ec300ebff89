import { ExitCode, UserError } from "../../core/errors.ts";
import { isPassing } from "../../desk/monitor/kill-sources.ts";
import { scopeText } from "../../desk/monitor/scope-text.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { readHeartbeat } from "../../live/desk/heartbeat.ts";
import type { LatchedKill } from "../../live/desk/kill-latch.ts";
import { KillLatch } from "../../live/desk/kill-latch.ts";
import { type Block, withDesk } from "../../desk/model/block-kinds.ts";
import { killBlocks } from "../../desk-host/desk-blocks.ts";
import { findDesk } from "./find-desk.ts";
import { blockLines, statusText } from "./status-text.ts";
import { createTerminal, styled } from "../shell/terminal.ts";
import { askPeer } from "../../live/standby/pair/ask-peer.ts";
import { readExchangeWait } from "../../live/exchange-link/exchange-wait.ts";

export interface StatusCommandOptions {
  readonly desk?: string | undefined;
  readonly json?: boolean | undefined;
}

/** How long a desk may take to answer. Kill it, and what it does not do is done without it. */
export const PATIENCE_MS = 1_000;

/** What is known of a desk that does not answer. */
interface SilentDesk {
  readonly running: false;
  readonly hangs: boolean;
  /** Since when and why it waits for an exchange. */
  readonly exchangeWait: string | undefined;
  /** The desk's other host, if that one leads. */
  readonly leader: string | undefined;
  readonly kills: readonly LatchedKill[];
}

/** `tradeswarm status` @returns 0 when the desk runs, else 1 */
export async function statusCommand(options: StatusCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const folder = findDesk(options.desk);
  const answer = await requestDesk(folder, { ask: "status" }, { patienceMs: PATIENCE_MS });
  if (typeof answer === "string") {
    const { leader } = await askPeer(folder);
    const silent: SilentDesk = {
      running: false,
      hangs: answer === "hangs",
      exchangeWait: readExchangeWait(folder),
      leader,
      kills: new KillLatch(folder).read(),
    };
    const { journaledLines, journaledStatus } = await import("../../live/halt/journaled-status.ts");
    const journal = journaledStatus(folder);
    if (options.json === true) terminal.outJson({ ...silent, journal });
    else terminal.out([silentText(folder, silent), ...journaledLines(journal)].join("\n"));
    return ExitCode.failed;
  }
  if ("problem" in answer) throw new UserError(answer.problem);
  if (options.json === true) terminal.outJson({ running: true, ...answer.status });
  else terminal.out(statusText(answer.status, options.desk));
  return ExitCode.ok;
}

function silentText(folder: DeskFolder, { hangs, exchangeWait, leader, kills }: SilentDesk): string {
  const beat = readHeartbeat(folder);
  const what = hangs
    ? `${styled("red", "hangs")}: process ${beat?.pid ?? "?"} does not answer. Stop it with: ${withDesk("tradeswarm kill", folder.path)}`
    : (exchangeWait ?? `does not run${leader === undefined ? "" : ` here: ${leader} leads`}`);
  const latched = kills.map(
    ({ grade, scope, name, by, at }) => `  ${grade} ${scopeText({ kind: scope, name })}, by ${by} at ${at}`,
  );
  const blocks = latchedBlocks(kills);
  const title = kills.every((kill) => isPassing(kill)) ? "stopped:" : "stopped, until an operator resumes it:";
  const stopped = latched.length === 0 ? [] : [title, ...latched, ...blockLines(blocks, folder.path)];
  return [`${folder.path} ${what}`, ...stopped].join("\n");
}

export function latchedBlocks(kills: readonly LatchedKill[]): Block[] {
  return killBlocks(
    kills.map((kill) => ({ ...kill, scope: { kind: kill.scope, name: kill.name } })),
    isPassing,
  );
}
