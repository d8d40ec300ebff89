import { errorText } from "../format.ts";
import type { CommandStatus } from "../../src/runs/dashboard/state.ts";
import type { Command } from "../../src/runs/dashboard/protocol.ts";
import { useState } from "react";

/** Fetches JSON from the dashboard's server. Throws with the server's reason if it refuses. */
export async function fetchJson<T>(path: string, init?: RequestInit): Promise<T> {
  const response = await fetch(path, init).catch(() => {
    throw new Error("The server did not answer.");
  });
  const body: unknown = await response.json();
  if (!response.ok) throw new Error((body as { error: string }).error);
  return body as T;
}

export function credentials(): { authorization: string } {
  return { authorization: `Bearer ${sessionStorage.getItem("token") ?? ""}` };
}

type WithoutKey<T> = T extends unknown ? Omit<T, "key"> : never;
export type SendCommand = (command: WithoutKey<Command>) => void;

/** Sends commands and follows the latest one. `reported` is the server's list of recent commands. */
export function useCommand(reported: readonly CommandStatus[]): [CommandStatus | undefined, SendCommand] {
  const [sent, setSent] = useState<CommandStatus>();
  const send: SendCommand = (command) => {
    const key = crypto.getRandomValues(new Uint32Array(3)).join("-");
    const settle = (status: CommandStatus): void =>
      setSent((latest) => (latest?.key === key && latest.state === "requested" ? status : latest));
    setSent({ key, kind: command.kind, state: "requested", detail: "" });
    fetchJson<CommandStatus>("api/commands", {
      method: "POST",
      headers: { "content-type": "application/json", ...credentials() },
      body: JSON.stringify({ key, ...command }),
    }).then(settle, (error: unknown) => settle({ key, kind: command.kind, state: "failed", detail: errorText(error) }));
  };
  // The server may forget the outcome, or be replaced.
  const outcome = reported.find(({ key, state }) => key === sent?.key && state !== "requested");
  if (outcome !== undefined && outcome.state !== sent?.state) setSent(outcome);
  return [outcome ?? sent, send];
}
