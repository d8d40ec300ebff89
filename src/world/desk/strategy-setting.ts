import type { StrategySetting } from "../../desk/strategies/strategies.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";
import { millionthsOf } from "../scenario/amounts.ts";
import { limitValue } from "./limit-value.ts";
import type { OwnBudgets } from "../../desk/risk/risk-desk.ts";
import type { Roster } from "../../desk/model/roster.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { agentNamesOf } from "../scenario/groups.ts";
import type { Scenario } from "../scenario/schema.ts";
import type { SwarmPolicy } from "../../desk/strategies/capital-steps.ts";

/** The default for a strategy: enabled, with no criteria beyond the limits. */
const FREE: StrategySetting = { state: "enabled", criteria: undefined, otherwise: "disabled" };

/** How a scenario has a strategy. `decimals` are of the reporting asset. */
export function strategySettingOf(spec: DeskSpec, name: string, decimals: number): StrategySetting {
  const fields = spec.strategies.find((strategy) => strategy.name === name);
  if (fields === undefined) return FREE;
  const { state, otherwise, criteria } = fields;
  const share = (percent: number | undefined): number | undefined => percent && millionthsOf(percent);
  return {
    state,
    otherwise,
    criteria: {
      lossMax: criteria.loss === undefined ? undefined : limitValue("money", criteria.loss, decimals),
      fillRateMin: share(criteria.fillRate),
      slippageMax: share(criteria.slippage),
      errorRateMax: share(criteria.errorRate),
      ordersMin: criteria.afterOrders,
    },
  };
}

/** Only a strategy with a budget of its own may borrow against the budgets. */
export function ownBudgetsOf(
  spec: DeskSpec,
  { agents }: Scenario,
  {
    roster,
    decimals,
    swarm,
  }: { readonly roster: Roster; readonly decimals: number; readonly swarm?: SwarmPolicy | undefined },
): OwnBudgets | undefined {
  const units = roster.strategies.map((name, at) => {
    if (swarm !== undefined) return swarm.members[at].cashUnits;
    const budget = spec.strategies.find((strategy) => strategy.name === name)?.budget;
    return budget === undefined ? undefined : Math.floor(budget * powerOfTen(decimals));
  });
  if (units.every((each) => each === undefined)) return undefined;
  const stated = new Map(agents.flatMap((group) => agentNamesOf(group).map((name) => [name, group.leverage] as const)));
  const leverages = roster.agents.map((name, agent) =>
    units[roster.strategyOf[agent]] === undefined ? 1 : Math.max(1, stated.get(name) ?? 1),
  );
  const statedLeverages = roster.agents.map((name) => stated.get(name) ?? 1);
  return { units, leverages, statedLeverages, isSwarm: swarm !== undefined };
}
