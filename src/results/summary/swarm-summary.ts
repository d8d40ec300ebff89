import type { Units } from "../../core/units.ts";
import { budgetOfMember } from "../../desk/strategies/capital-steps.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { Held, Hold } from "../../desk-host/strategy-holds.ts";
import type { MemberState } from "../../desk-host/swarm/member-state.ts";

/** One member of a swarm. Its equity is its cash, plus what was transferred, plus its profit. */
export interface MemberSummary<Money = string> extends Held {
  readonly name: string;
  /** Its share of all weights, from 0 to 1. */
  readonly weight: number;
  /** Its own, whatever holds for the whole desk. A running desk adds `hold`. */
  readonly state: MemberState;
  readonly equity: Money;
  readonly profit: Money;
  /** Its part of the desk's budget. */
  readonly cash: Money;
  /** What it has received from the others, less what it has given them. */
  readonly transferred: Money;
  /** What it is still to receive; negative if it owes. */
  readonly due: Money;
}

const STATE_TEXTS: Partial<Record<MemberState | Hold, string>> = {
  windingDown: "winding down",
  atLossLimit: "at its loss limit",
  heldBack: "held back",
  shadow: "in shadow",
};

/** @param impactOf see `summarizeDesk`, but by strategy @returns undefined unless the desk has a swarm */
export function summarizeMembers<Money>(
  { agents, strategies }: Desk,
  text: (units: Units) => Money,
  impactOf: (strategy: number) => Units = () => 0,
): MemberSummary<Money>[] | undefined {
  const { swarm } = agents.onBars;
  if (swarm === undefined) return undefined;
  const weights = swarm.capital.members.reduce((sum, { weight }) => sum + weight, 0);
  const members = swarm.capital.members.map((member, at) => {
    const profitUnits = strategies.profitOf(at) - impactOf(at);
    return {
      name: member.name,
      weight: member.weight / weights,
      state: swarm.stateOf(at),
      equity: text(budgetOfMember(member) + profitUnits),
      profit: text(profitUnits),
      cash: text(member.cashUnits),
      transferred: text(member.movedUnits),
      due: text(member.dueUnits),
    };
  });
  return members.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** One that would trade is called by what holds it back. */
export function memberStateText({ state, hold }: { readonly state: MemberState | "enabled" } & Held): string {
  if (state !== "trading" && state !== "enabled") return STATE_TEXTS[state] ?? state;
  if (hold === "atLossLimit") return "at a loss limit";
  return hold === undefined ? state : (STATE_TEXTS[hold] ?? hold);
}

export function weightText(weight: number): string {
  return `${Number((100 * weight).toFixed(1))}%`;
}
