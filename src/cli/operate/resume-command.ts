import { ExitCode, UserError } from "../../core/errors.ts";
import { BLOCK_KINDS } from "../../desk/model/block-kinds.ts";
import { scopeText } from "../../desk/monitor/scope-text.ts";
import type { ScopeKind } from "../../desk/model/scope-kind.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { KillLatch } from "../../live/desk/kill-latch.ts";
import { findDesk } from "./find-desk.ts";
import { scopeName } from "./kill-command.ts";
import { PATIENCE_MS } from "./status-command.ts";
import { createTerminal } from "../shell/terminal.ts";
import { askPeer } from "../../live/standby/pair/ask-peer.ts";
import { blockLines } from "./status-text.ts";

export interface ResumeCommandOptions {
  readonly scope: ScopeKind;
  readonly of?: string | undefined;
  readonly desk?: string | undefined;
  readonly json?: boolean | undefined;
}

/** `tradeswarm resume` @returns 0, or 1 when nothing was stopped there */
export async function resumeCommand(options: ResumeCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const folder = findDesk(options.desk);
  const latch = new KillLatch(folder);
  const scope = { scope: options.scope, name: scopeName(options) };
  const isHere = (kill: { readonly scope: ScopeKind; readonly name: string }): boolean =>
    kill.scope === scope.scope && kill.name === scope.name;
  const ended = latch.read().filter(isHere).length;
  const answer = await requestDesk(folder, { ask: "resume", ...scope }, { patienceMs: PATIENCE_MS });
  if (answer === "hangs") throw new UserError("the desk hangs: end its process before anything is resumed");
  // Without a desk that runs, the latch is all that there is.
  if (answer === "absent") {
    const { leader } = await askPeer(folder);
    if (leader !== undefined) throw new UserError(`${leader} leads this desk: resume it there`);
    latch.release(scope);
    latch.settle(scope);
  } else if ("problem" in answer) throw new UserError(answer.problem);
  const left = latch.read();
  if (options.json === true) terminal.outJson({ ended, left });
  else {
    const what =
      ended === 0
        ? `nothing was stopped at ${scopeText({ kind: options.scope, name: scope.name })}`
        : `${ended} released`;
    const held = left.map(({ grade, scope: kind, name }) => `${grade} ${scopeText({ kind, name })}`);
    terminal.out(held.length === 0 ? what : `${what}; still stopped: ${held.join(", ")}`);
    const { blocks = [], kills = [] }: Partial<DeskStatus> = answer === "absent" ? {} : answer.status;
    for (const { open } of kills.filter((kill) => isHere(kill) && kill.grade === "flatten" && kill.open.length > 0))
      terminal.log(`this calls the flatten off: the desk keeps ${open.join(", ")}`);
    const unaffected = blocks.filter(
      ({ name, waitsFor }) => waitsFor !== "nextOrder" && !BLOCK_KINDS[name].denials.includes("tradingHalted"),
    );
    for (const line of blockLines(unaffected, options.desk)) terminal.log(line);
  }
  return ended === 0 ? ExitCode.failed : ExitCode.ok;
}
