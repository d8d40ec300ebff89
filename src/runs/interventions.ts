// What people and programs do to a simulation from outside while it runs, in words.
import { formatDuration, formatTimeOfDay } from "../core/duration.ts";
import { KILL_GRADES } from "../desk/model/kill-grade.ts";
import { LIMITS } from "../desk/model/limits.ts";
import { STRATEGY_STATES } from "../desk/model/strategy-state.ts";
import { scopeText } from "../desk/monitor/scope-text.ts";
import type { ExternalInput } from "../kernel/external-input.ts";
import { DeskAction, OperateDeskWord } from "../model/desk-control.ts";
import { RECORD_WORDS, RecordKind } from "../model/record.ts";
import type { FaultDirective } from "../network/faults/fault.ts";
import type { Desk } from "../desk-host/desk.ts";
import type { Change } from "../world/change.ts";
import type { World } from "../world/world.ts";
import { faultText } from "../results/summary/fault-text.ts";
import { limitValueText } from "../results/summary/limit-changes.ts";

/** Every input is an intervention, but for the answer to a question that the run itself has asked. */
export function isIntervention(input: ExternalInput): boolean {
  return "directive" in input || input.records[0] !== RecordKind.answer;
}

/** Such as "alpha: halt portfolio", or "crash ledger-3 for 25s". */
export function interventionText({ scenario, kernel, desks }: World, input: ExternalInput): string {
  if ("directive" in input) {
    const fault = input.directive as FaultDirective;
    const later = fault.atNs > input.timeNs ? ` at ${formatTimeOfDay(scenario.start + fault.atNs)}` : "";
    if (fault.kind === "heal") return `heal${later}`;
    return (
      faultText(scenario, fault) + later + (fault.forNs === undefined ? "" : ` for ${formatDuration(fault.forNs)}`)
    );
  }
  const receiver = kernel.nameOf(input.to);
  const desk = input.records[0] === RecordKind.operateDesk ? desks.find(({ name }) => name === receiver) : undefined;
  return desk === undefined ? `a message to ${receiver}` : `${receiver}: ${operationText(desk, input.records)}`;
}

export function changeText({ path, value }: Pick<Change, "path" | "value">): string {
  return `${path} = ${JSON.stringify(value)}`;
}

function operationText(desk: Desk, records: Int32Array): string {
  const scope = desk.path.risk.desk.scopes.all.at(records[OperateDeskWord.scope]);
  const target = scope === undefined ? "" : scopeText(scope);
  const grade = records[OperateDeskWord.grade];
  switch (records[OperateDeskWord.action]) {
    case DeskAction.engageKill:
      return `${KILL_GRADES[grade]} ${target}`;
    case DeskAction.releaseKill:
      return `resume ${target}`;
    case DeskAction.switchStrategy:
      return `switch ${target} to ${STRATEGY_STATES[grade]}`;
    case DeskAction.closePosition:
      return `close a position of ${target}`;
    case DeskAction.changeLimit: {
      const { name, unit } = LIMITS[records[OperateDeskWord.item]];
      const { listing, reportingAsset } = desk.options;
      const value = new Float64Array(records.slice(0, RECORD_WORDS).buffer)[OperateDeskWord.value >> 1];
      return `set ${name} of ${target} to ${limitValueText(unit, value, listing.assets.assets[reportingAsset].decimals)}`;
    }
    default:
      return "a command of its operator";
  }
}
