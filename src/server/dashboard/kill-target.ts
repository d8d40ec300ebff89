import { UserError } from "../../core/errors.ts";
import type { Scope } from "../../desk/model/scope.ts";
import { OUTSIDE_HANDS } from "../../desk/monitor/kill-switch.ts";
import { scopeText } from "../../desk/monitor/scope-text.ts";
import type { Command } from "../../runs/dashboard/protocol.ts";
import type { Desk } from "../../trading/desk.ts";

const [OPERATOR] = OUTSIDE_HANDS;

/**
 * Finds the scope of a kill or a resume, and a check for whether the desk has obeyed.
 * @throws {UserError} if there is no such scope, or nothing to resume in it
 */
export function killTarget(
  desks: readonly Desk[],
  command: Extract<Command, { kind: "kill" | "resume" }>,
): { readonly scope: Scope; readonly isDone: () => boolean } {
  const desk = desks.find(({ name }) => name === command.desk);
  if (desk === undefined)
    throw new UserError(`desk: expected ${desks.map(({ name }) => name).join(", ")}; found ${command.desk}`);
  const { scopes } = desk.path.risk.desk;
  const scope = scopes.find(command.scope, command.name);
  if (scope === undefined) {
    const names = scopes.all.filter(({ kind }) => kind === command.scope).map(({ name }) => name);
    throw new UserError(`name: expected ${names.join(", ")}; found ${command.name}`);
  }
  const held = (): Desk["kill"]["engaged"] => desk.kill.engaged.filter((kill) => kill.scope === scope);
  if (command.kind === "kill")
    return { scope, isDone: () => held().some(({ grade, by }) => grade === command.grade && by === OPERATOR) };
  const before = held();
  if (before.length === 0) throw new UserError(`nothing is stopped at ${scopeText(scope)}`);
  // A breaker may trip again at once, which is a new kill.
  return { scope, isDone: () => !held().some((kill) => before.includes(kill)) };
}
