import { UserError } from "../core/errors.ts";
import { nextToRelease } from "../desk/monitor/kill-sources.ts";
import type { Command } from "../runs/dashboard/protocol.ts";
import type { DeskView, ScopeName } from "../runs/dashboard/state.ts";

export type DeskCommand = Extract<Command, { desk: string }>;

/** @returns the indexes of the command's desk and scope @throws {UserError} if it fits none of the desks */
export function checkCommand(desks: readonly DeskView[], command: DeskCommand): { desk: number; scope: number } {
  const desk = desks.findIndex(({ name }) => name === command.desk);
  if (desk < 0) throw new UserError(`desk: expected ${namesOf(desks)}; found ${command.desk}`);
  const { scopes, kills } = desks[desk];
  const wanted =
    command.kind === "switch"
      ? { scope: "strategy", name: command.strategy }
      : command.kind === "close"
        ? { scope: "agent", name: command.agent }
        : command;
  const isWanted = ({ scope, name }: ScopeName): boolean => scope === wanted.scope && name === wanted.name;
  if (!scopes.some(isWanted)) {
    const names = namesOf(scopes.filter(({ scope }) => scope === wanted.scope));
    throw new UserError(`${"name" in command ? "name" : wanted.scope}: expected ${names}; found ${wanted.name}`);
  }
  if (command.kind === "resume" && nextToRelease(kills.filter(isWanted), command) === undefined)
    throw new UserError(`nothing is stopped at ${wanted.name}`);
  return { desk, scope: scopes.findIndex(isWanted) };
}

function namesOf(items: readonly { name: string }[]): string {
  return items.map(({ name }) => name).join(", ");
}
