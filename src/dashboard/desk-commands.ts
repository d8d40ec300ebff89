import { assert } from "../core/assert.ts";
import { UserError } from "../core/errors.ts";
import { KILL_GRADES } from "../desk/model/kill-grade.ts";
import { LIMITS } from "../desk/model/limits.ts";
import type { Scope } from "../desk/model/scope.ts";
import { OUTSIDE_HANDS, handOf, nextToRelease } from "../desk/monitor/kill-sources.ts";
import { DeskAction, deskOperation } from "../model/desk-control.ts";
import { STRATEGY_STATES } from "../desk/model/strategy-state.ts";
import type { Command } from "../runs/dashboard/protocol.ts";
import type { Desk } from "../desk-host/desk.ts";
import { expectedValue, limitValue } from "../world/desk/limit-value.ts";
import { deskView } from "../runs/dashboard/desk-view.ts";
import type { DeskCommand } from "./check-command.ts";
import { checkCommand } from "./check-command.ts";
import { closeOperation } from "../desk-host/close-position.ts";

const [OPERATOR] = OUTSIDE_HANDS;

/** The message for the desk, and a check for whether the desk has acted on it. */
export interface DeskCommandPlan {
  readonly operation: Int32Array;
  readonly isDone: () => boolean;
}

/** @throws {UserError} if the command does not fit any of the desks */
export function planDeskCommand(desks: readonly Desk[], command: DeskCommand): DeskCommandPlan {
  const found = checkCommand(
    desks.map((each) => deskView(each, 0)),
    command,
  );
  const desk = desks[found.desk];
  const scope = desk.path.risk.desk.scopes.all[found.scope];
  if (command.kind === "switch") {
    const grade = STRATEGY_STATES.indexOf(command.to);
    return {
      operation: deskOperation(DeskAction.switchStrategy, { scope: scope.number, grade }),
      isDone: () => desk.strategies.switches.stateOf(desk.roster.strategies.indexOf(command.strategy)) === command.to,
    };
  }
  if (command.kind === "close") {
    const { closes } = desk.record;
    return { operation: closeOperation(desk, command), isDone: () => desk.record.closes > closes };
  }
  if (command.kind === "limit") return planLimit(desk, scope, command);
  const held = (): Desk["kill"]["engaged"] => desk.kill.engaged.filter((kill) => kill.scope === scope);
  if (command.kind === "kill") {
    return {
      operation: deskOperation(DeskAction.engageKill, {
        scope: scope.number,
        grade: KILL_GRADES.indexOf(command.grade),
      }),
      isDone: () => held().some(({ grade, by }) => grade === command.grade && by === OPERATOR),
    };
  }
  const released = nextToRelease(held(), command);
  assert(released !== undefined, "the command's check has found its kill");
  return {
    operation: deskOperation(DeskAction.releaseKill, {
      scope: scope.number,
      grade: KILL_GRADES.indexOf(released.grade),
      item: handOf(released.by),
    }),
    // A breaker may trip again at once, which is a new kill.
    isDone: () => !held().includes(released),
  };
}

function planLimit(
  desk: Desk,
  scope: Scope,
  { limit, value: text }: Extract<Command, { kind: "limit" }>,
): DeskCommandPlan {
  const item = LIMITS.findIndex(({ name }) => name === limit);
  if (item < 0) throw new UserError(`limit: expected ${LIMITS.map(({ name }) => name).join(", ")}; found ${limit}`);
  const { name, unit } = LIMITS[item];
  const { listing, reportingAsset } = desk.options;
  const written = text === "true" || text === "false" ? text === "true" : text;
  const value = limitValue(unit, written, listing.assets.assets[reportingAsset].decimals);
  if (value === undefined) throw new UserError(`value: ${expectedValue(unit)}, found ${text}`);
  desk.limits.check([{ scope: scope.kind, name: scope.name, limit, value }]);
  return {
    operation: deskOperation(DeskAction.changeLimit, { scope: scope.number, item, value }),
    isDone: () => scope.limits[name] === value,
  };
}
