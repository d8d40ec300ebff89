import { userInfo } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { ExitCode, UserError } from "../core/errors.ts";
import type { KillGrade } from "../desk/model/kill-grade.ts";
import type { ScopeKind } from "../desk/model/scope-kind.ts";
import { requestDesk } from "../server/control/control-socket.ts";
import type { DeskFolder } from "../server/desk/desk-folder.ts";
import type { KillProgress } from "../server/desk/desk-status.ts";
import type { VenueHalt } from "../server/halt/halt-from-outside.ts";
import { haltFromOutside } from "../server/halt/halt-from-outside.ts";
import { findDesk } from "./find-desk.ts";
import { haltText, isHalted } from "./halt-text.ts";
import { PATIENCE_MS } from "./status-command.ts";
import { killText } from "./status-text.ts";
import type { Terminal } from "./terminal.ts";
import { createTerminal } from "./terminal.ts";

export interface KillCommandOptions {
  readonly grade: KillGrade;
  readonly scope: ScopeKind;
  readonly of?: string | undefined;
  readonly desk?: string | undefined;
  readonly json?: boolean | undefined;
}

/** How long the command waits for the venues to confirm that orders are gone, and how often it looks. */
const CONFIRMED_MS = 5_000;
const LOOK_MS = 50;

/** `tradeswarm kill` @returns 0 when everything is gone that is to go, else 1 */
export async function killCommand(options: KillCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  const folder = findDesk(options.desk);
  const { grade, scope } = options;
  const name = scopeName(options);
  const by = userInfo().username;
  const request = { ask: "kill", scope, name, grade, by } as const;
  const answer = await requestDesk(folder, request, { patienceMs: PATIENCE_MS });
  if (typeof answer === "string") {
    terminal.log(`the desk ${answer === "hangs" ? "hangs" : "does not run"}: it is halted at its venues, all of it`);
    const halt = await haltFromOutside(folder, by);
    if (options.json === true)
      terminal.outJson({ by: "venues", halts: halt.venues.map(plain), notLatched: halt.notLatched });
    else terminal.out(haltText(halt));
    return isHalted(halt) ? ExitCode.ok : ExitCode.failed;
  }
  if ("problem" in answer) throw new UserError(answer.problem);
  return follow(folder, { scope, name, grade }, { terminal, isJson: options.json === true });
}

/** What a scope is called: the portfolio has no name. @throws {UserError} if a required name is missing */
export function scopeName({ scope, of }: Pick<KillCommandOptions, "scope" | "of">): string {
  if (scope === "portfolio") return "portfolio";
  if (of === undefined) throw new UserError(`which ${scope}? say it with --of`);
  return of;
}

/** Waits until the desk has done what it can. */
async function follow(
  folder: DeskFolder,
  wanted: Pick<KillProgress, "scope" | "name" | "grade">,
  { terminal, isJson }: { readonly terminal: Terminal; readonly isJson: boolean },
): Promise<number> {
  const untilMs = performance.now() + CONFIRMED_MS;
  for (;;) {
    const answer = await requestDesk(folder, { ask: "status" }, { patienceMs: PATIENCE_MS });
    if (typeof answer === "string" || "problem" in answer)
      throw new UserError("the desk went silent while it was being stopped: do it again", {
        exitCode: ExitCode.failed,
      });
    const kill = answer.status.kills.find(
      ({ scope, name, grade }) => scope === wanted.scope && name === wanted.name && grade === wanted.grade,
    );
    const isDone =
      kill !== undefined &&
      kill.pending === 0 &&
      kill.unknown.length === 0 &&
      (wanted.grade !== "flatten" || kill.open.length === 0);
    if (isDone || performance.now() > untilMs) {
      if (isJson) terminal.outJson({ by: "desk", kill });
      else terminal.out(kill === undefined ? "the desk has not engaged it yet" : killText(kill));
      return isDone ? ExitCode.ok : ExitCode.failed;
    }
    await sleep(LOOK_MS);
  }
}

function plain(halt: VenueHalt): unknown {
  return halt.kind === "failed" ? halt : { ...halt, positions: Object.fromEntries(halt.positions) };
}
