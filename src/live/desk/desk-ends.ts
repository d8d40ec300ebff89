// Why a desk's process may not go on.
import { ExitCode, UserError } from "../../core/errors.ts";
import { Relisted, StartOver } from "../standby/start-over.ts";

export const REPLACED = "another process has taken its place";
export const LAPSED = "its lease has run out";
export const OVERSLEPT = "its lease ran out while the process was suspended";
export const LOSSES: Readonly<Record<"replaced" | "lapsed" | "overslept", string>> = {
  replaced: REPLACED,
  lapsed: LAPSED,
  overslept: OVERSLEPT,
};
export const FINER_GRID = "the exchange has made a grid finer";
export const HANDED_OVER = "its disk fails, so the standby takes over";

export function endError(reason: string): UserError {
  if (reason === FINER_GRID) return new Relisted(reason, { exitCode: ExitCode.failed });
  const Kind = Object.values(LOSSES).includes(reason) ? StartOver : UserError;
  return new Kind(`the desk may not trade any more: ${reason}`, { exitCode: ExitCode.failed });
}
