import { ExitCode, UserError } from "../../core/errors.ts";
import { BLOCK_KINDS } from "../../desk/model/block-kinds.ts";
import type { KillGrade } from "../../desk/model/kill-grade.ts";
import { nextToRelease, sourceOf, WITH_ALL_ORDERS } from "../../desk/monitor/kill-sources.ts";
import { scopeText } from "../../desk/monitor/scope-text.ts";
import type { ScopeKind } from "../../desk/model/scope-kind.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { KillLatch, isAt, type NamedKill } from "../../live/desk/kill-latch.ts";
import { findDesk } from "./find-desk.ts";
import { scopeName } from "./kill-command.ts";
import { PATIENCE_MS, latchedBlocks } from "./status-command.ts";
import { createTerminal } from "../shell/terminal.ts";
import { askPeer } from "../../live/standby/pair/ask-peer.ts";
import { blockLines } from "./status-text.ts";

export interface ResumeCommandOptions {
  readonly grade?: KillGrade | undefined;
  readonly scope: ScopeKind;
  readonly of?: string | undefined;
  readonly desk?: string | undefined;
  readonly json?: boolean | undefined;
}

/** `tradeswarm resume` ends one kill. @returns 0, or 1 when there was no such kill */
export async function resumeCommand(options: ResumeCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const folder = findDesk(options.desk);
  const latch = new KillLatch(folder);
  const wanted = { scope: options.scope, name: scopeName(options), grade: options.grade };
  const latched = latch.read();
  const answer = await requestDesk(folder, { ask: "resume", ...wanted }, { patienceMs: PATIENCE_MS });
  if (answer === "hangs") throw new UserError("the desk hangs: end its process before anything is resumed");
  if (answer !== "absent" && "problem" in answer) throw new UserError(answer.problem);
  // The desk answers before it acts, so its status still has the kill.
  const { blocks = [], kills = [] }: Partial<DeskStatus> = answer === "absent" ? {} : answer.status;
  const ended = nextToRelease(
    [...kills, ...latched].filter((kill) => isAt(wanted, kill)),
    wanted,
  );
  if (answer === "absent") {
    const { leader } = await askPeer(folder);
    if (leader !== undefined) throw new UserError(`${leader} leads this desk: resume it there`);
    if (ended !== undefined) latch.settle(ended);
  }
  const left = latch.read();
  const exitCode = ended === undefined ? ExitCode.failed : ExitCode.ok;
  if (options.json === true) {
    terminal.outJson({ ended: Number(ended !== undefined), left });
    return exitCode;
  }

  const where = scopeText({ kind: wanted.scope, name: wanted.name });
  const none = wanted.grade === undefined ? "nothing was stopped" : `there is no kill of the grade ${wanted.grade}`;
  const what = ended === undefined ? `${none} at ${where}` : `1 released: ${nameOf(ended)}`;
  const held = left.map(nameOf);
  terminal.out(held.length === 0 ? what : `${what}; still stopped: ${held.join(" and ")}`);
  if (ended?.grade === "flatten" && "open" in ended && ended.open.length > 0)
    terminal.log(`this calls the flatten off: the desk keeps ${ended.open.join(", ")}`);
  if (answer === "absent" && latch.hasCanceledStops)
    terminal.log(
      "the desk does not run, so the stops that kill --all-orders has canceled stay away until you start it",
    );
  const others = blocks.filter(
    ({ name, waitsFor }) => waitsFor !== "nextOrder" && !BLOCK_KINDS[name].denials.includes("tradingHalted"),
  );
  for (const line of blockLines([...latchedBlocks(left), ...others], options.desk)) terminal.log(line);
  return exitCode;
}

function nameOf(kill: NamedKill): string {
  const name = `${kill.grade} ${scopeText({ kind: kill.scope, name: kill.name })}`;
  return sourceOf(kill) === "silence" ? name + WITH_ALL_ORDERS : name;
}
