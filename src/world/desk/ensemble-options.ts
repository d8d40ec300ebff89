import type { Roster } from "../../desk/model/roster.ts";
import type { DeskOptions } from "../../desk-host/desk-options.ts";
import { wholeUnits } from "../scenario/amounts.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";

/** @param decimals of the reporting asset */
export function ensembleOptionsOf(
  { allocation, netting, reserves }: DeskSpec,
  { agents, strategies, strategyOf, former }: Roster,
  decimals: number,
): Pick<DeskOptions, "allocation" | "nettingNs" | "reserves"> {
  const capitalUnits = wholeUnits(allocation?.capital ?? "0", decimals);
  const weights = new Map(Object.entries(allocation?.weights ?? {}));
  // A roster keeps the strategies of agents that have left.
  const staffed = new Set(strategyOf.filter((_, agent) => !former.has(agent)));
  return {
    allocation: allocation && {
      capitalUnits,
      capUnits: Math.floor((capitalUnits * allocation.capPercent) / 100),
      rule: allocation.rule,
      everyNs: allocation.every,
      weights: strategies.map((name, strategy) => (staffed.has(strategy) ? (weights.get(name) ?? 1) : 0)),
    },
    nettingNs: netting?.window,
    reserves: reserves?.map((pair) => ({
      reserve: agents.indexOf(pair.agent),
      primary: agents.indexOf(pair.for),
      atNs: pair.at ?? Infinity,
    })),
  };
}
