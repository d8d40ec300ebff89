import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import type { RemoteDesk } from "../../runs/dashboard/feed.ts";
import { DashboardFeed } from "../../runs/dashboard/feed.ts";
import type { ControlRequest } from "../control/control-requests.ts";
import { requestDesk } from "../control/control-socket.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { planDeskCommand } from "./desk-commands.ts";
import type { DashboardSource } from "./source.ts";

const PATIENCE_MS = 2_000;

/** A paper or live desk. Commands go through its control socket, so a kill is latched on disk like any other. */
export function deskSource(remote: RemoteDesk, folder: DeskFolder): DashboardSource {
  const feed = new DashboardFeed(remote);
  const send = async (request: ControlRequest): Promise<string> => {
    const answer = await requestDesk(folder, request, { patienceMs: PATIENCE_MS });
    if (typeof answer === "string")
      throw new UserError("the desk does not answer: tradeswarm kill halts it at its venues");
    if ("problem" in answer) throw new UserError(answer.problem);
    return "";
  };
  return {
    status: { phase: "running", folder: folder.path, pace: 1, can: ["kill"], problems: [] },
    get events() {
      return remote.kernel.events;
    },
    update: (status, after) => feed.update(status, after),
    prepare: (command) => {
      assert(command.kind === "kill" || command.kind === "resume", "a desk's process offers only its kill switch");
      const { scope, name } = command;
      const request: ControlRequest =
        command.kind === "kill"
          ? { ask: "kill", scope, name, grade: command.grade, by: "dashboard" }
          : { ask: "resume", scope, name };
      return { perform: () => send(request), isDone: planDeskCommand(remote.desks, command).isDone };
    },
  };
}
