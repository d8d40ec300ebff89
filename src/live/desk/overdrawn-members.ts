import { setTimeout as sleep } from "node:timers/promises";
import { powerOfTen } from "../../core/decimal.ts";
import type { Scope } from "../../desk/model/scope.ts";
import { lotValue, valueOf } from "../../desk/risk/market-value.ts";
import { marginOfLot } from "../../desk/model/instrument-terms.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { agentNamesOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

const LOOK_MS = 500;
/** A member that is fully invested passes its money by a spread or a fee. */
const SLACK = 1.02;

interface Member {
  readonly scope: Scope;
  readonly field: "capital" | "budget";
  readonly amount: number;
  readonly leverage: number;
}

/** Names the members that a start finds with more than their money, as after that was lowered. It waits for their prices. */
export async function tellOverdrawn(
  scenario: Scenario,
  desk: Desk,
  { log, signal }: { readonly log: (text: string) => void; readonly signal: AbortSignal },
): Promise<void> {
  while (!signal.aborted) {
    const warnings = overdrawnMembers(scenario, desk);
    if (warnings !== undefined) return warnings.forEach((warning) => log(`warning: ${warning}`));
    await sleep(LOOK_MS, undefined, { ref: false });
  }
}

/** @returns undefined while the desk cannot value what its members hold */
export function overdrawnMembers(scenario: Scenario, desk: Desk): string[] | undefined {
  if (!desk.equity.isOpen) return undefined;
  const risk = desk.path.risk.desk;
  const { code, decimals } = risk.listing.assets.assets[risk.valuation.reportingAsset];
  const scale = powerOfTen(decimals);
  const warnings: string[] = [];
  for (const { scope, field, amount, leverage } of membersOf(scenario, desk)) {
    let heldUnits = 0;
    for (const { number, terms } of risk.listing.markets)
      heldUnits += valueOf(
        Math.abs(risk.exposure.held(scope.row, number)),
        marginOfLot(terms?.initial, lotValue(risk, number)),
      );
    if (!Number.isFinite(heldUnits)) return undefined;
    const held = heldUnits / scale;
    const equity = amount + risk.equity.equity(scope.number) / scale;
    if (held > 0 && held > SLACK * leverage * equity)
      warnings.push(
        `${scope.name} holds ${Number(held.toPrecision(6))} ${code}, more than its ${field} of ${amount} and its profit allow. Nothing is sold for it, and its exits go on working`,
      );
  }
  return warnings;
}

function membersOf({ agents, desks }: Scenario, desk: Desk): Member[] {
  const { scopes, strategyBudgets, listing, valuation } = desk.path.risk.desk;
  const groups = agents.filter((group) => group.desk === desk.name);
  const members: Member[] = [];
  const scale = powerOfTen(listing.assets.assets[valuation.reportingAsset].decimals);
  const ofSwarm = desk.options.swarm?.members.map(({ name }, at) => ({
    name,
    budget: (strategyBudgets[at]?.units ?? 0) / scale,
  }));
  for (const { name, budget } of ofSwarm ?? desks.find((spec) => spec.name === desk.name)?.strategies ?? []) {
    const scope = scopes.find("strategy", name);
    const leverages = groups
      .filter((group) => (group.strategy ?? group.name) === name)
      .map((group) => group.leverage ?? 1);
    if (scope !== undefined && budget !== undefined)
      members.push({ scope, field: "budget", amount: budget, leverage: Math.max(1, ...leverages) });
  }
  for (const group of groups)
    for (const name of agentNamesOf(group)) {
      const scope = scopes.find("agent", name);
      if (scope !== undefined && group.capital !== undefined)
        members.push({ scope, field: "capital", amount: group.capital, leverage: Math.max(1, group.leverage ?? 1) });
    }
  return members;
}
