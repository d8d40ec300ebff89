// What a restart says about a strategy's state and the guards that its file has changed.
import type { Desk } from "../../desk-host/desk.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";

const CRITERIA = ["loss", "fillRate", "slippage", "errorRate"] as const;
const GUARD_LISTS = ["breakers", "volatilityHalts", "escalation"] as const;

/** @param last the desk as it was last started */
export function changedGuardWarnings(last: DeskSpec, next: DeskSpec): string[] {
  const warnings: string[] = [];
  const gone: string[] = GUARD_LISTS.filter((list) => next.monitor[list].length < last.monitor[list].length).map(
    (list) => `some of monitor.${list}`,
  );
  const stays = (name: string): boolean =>
    [last, next].every(({ swarm }) => swarm === undefined || name in swarm.weights);
  const names = new Set([...last.strategies, ...next.strategies].map(({ name }) => name));
  for (const name of [...names].filter(stays)) {
    const [before, now] = [last, next].map(({ strategies }) => strategies.find((each) => each.name === name));
    const [from, to] = [before, now].map((fields) => fields?.state ?? "enabled");
    const effect = to === "enabled" ? "it now sends its orders" : "the desk now closes its positions";
    if (from !== to)
      warnings.push(`the state of ${name} was ${from}, and is now ${to}: unless it has ever been switched, ${effect}`);
    for (const criterion of CRITERIA)
      if (before?.criteria[criterion] !== undefined && now?.criteria[criterion] === undefined)
        gone.push(`criteria.${criterion} of ${name}`);
  }
  return gone.length === 0 ? warnings : [...warnings, `this start lacks what the last one had: ${gone.join(", ")}`];
}

/** A switch outlasts restarts, so a strategy may trade although it is stated to be in shadow. */
export function switchedWarnings({ strategies }: DeskSpec, desk: Desk): string[] {
  const { roster, folder } = desk.options;
  return strategies.flatMap(({ name, state }) => {
    const last = desk.strategies.switches.lastOf(roster.strategies.indexOf(name));
    if (state === "enabled" || last === undefined || last.to === state) return [];
    const command = withDesk(`tradeswarm switch ${name} ${state}`, folder);
    return `${name} is ${last.to} since a switch by ${last.by}, which holds against its state: ${state}. Change that with: ${command}`;
  });
}
