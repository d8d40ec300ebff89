import { isAtLossLimit } from "../../desk/risk/loss-limit.ts";
import type { Roster } from "../../desk/model/roster.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";

/** `watching` and `windingDown` have no weight, and only the latter still holds something. */
export type MemberState =
  | "trading"
  | "watching"
  | "windingDown"
  | "removed"
  | "halted"
  | "failed"
  | "atLossLimit"
  | "shadow"
  | "disabled";

type Books = Pick<DeskAgentsDependencies, "options" | "path" | "strategies" | "isOutForGood">;

/** The member's own state, whatever holds for the whole desk. @param member its number among the strategies */
export function memberStateOf({ options, path, strategies, isOutForGood }: Books, member: number): MemberState {
  const { desk } = path.risk;
  const agents = agentsOf(options.roster, member);
  if (agents.length === 0) return "removed";
  const switched = strategies.switches.stateOf(member);
  if (switched !== "enabled") return switched;
  const isHalted = (scope: { readonly number: number }): boolean => desk.trading[scope.number] !== "active";
  const own = desk.scopes.ofStrategy(member);
  if (isHalted(own) || agents.every((agent) => isHalted(desk.scopes.all[agent]))) return "halted";
  if (agents.every(isOutForGood)) return "failed";
  if (options.swarm?.members[member].weight !== 0) return isAtLossLimit(desk, own) ? "atLossLimit" : "trading";
  return own.markets.some((market) => agents.some((agent) => desk.exposure.held(agent, market) !== 0))
    ? "windingDown"
    : "watching";
}

/** Without those that have been removed. */
export function agentsOf({ agents, strategyOf, former }: Roster, member: number): number[] {
  return [...agents.keys()].filter((agent) => strategyOf[agent] === member && !former.has(agent));
}
