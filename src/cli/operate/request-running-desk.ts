import { UserError } from "../../core/errors.ts";
import type { ControlRequest } from "../../live/control/control-requests.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { PATIENCE_MS } from "./status-command.ts";

/** Has a desk do something that only one that runs can. @throws {UserError} where it does not run, hangs or refuses */
export async function requestRunningDesk(folder: DeskFolder, request: ControlRequest): Promise<DeskStatus> {
  const answer = await requestDesk(folder, request, { patienceMs: PATIENCE_MS });
  if (typeof answer === "string") throw new UserError(`the desk ${answer === "hangs" ? "hangs" : "does not run"}`);
  if ("problem" in answer) throw new UserError(answer.problem);
  return answer.status;
}
