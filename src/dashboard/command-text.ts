import { scopeText } from "../desk/monitor/scope-text.ts";
import type { Command } from "../runs/dashboard/protocol.ts";

/** What a command asks for besides its kind, such as "alpha: halt portfolio". */
export function commandText(command: Command): string {
  const target = "scope" in command ? scopeText({ kind: command.scope, name: command.name }) : "";
  switch (command.kind) {
    case "kill":
      return `${command.desk}: ${command.grade} ${target}`;
    case "resume":
      return `${command.desk}: ${target}, because: ${command.reason}`;
    case "limit":
      return `${command.desk}: ${command.limit} of ${target} to ${command.value}`;
    case "switch":
      return `${command.desk}: ${command.strategy} to ${command.to}`;
    case "close":
      return `${command.desk}: a position of ${command.agent}`;
    case "pause":
    case "play":
      return "the whole run";
    case "pace":
      return command.pace === null ? "as fast as possible" : `${command.pace} times real time`;
    case "fault":
      return command.fault;
    case "fork":
      return `${command.set} after event ${command.event}`;
  }
}
