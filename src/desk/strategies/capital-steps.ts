// The steps by which a swarm's money changes on a desk. Each takes one journal entry to the next.
import { assert } from "../../core/assert.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import type { Units } from "../../core/units.ts";
import type { CapitalEntry, MemberCapital } from "../model/entries/swarm-entry.ts";
import type { AllocationRule } from "./allocation-rules.ts";
import { duesOf, faded, inProportion, NO_RETURNS, transfersOf, withReturn } from "./swarm-capital.ts";
import { UserError } from "../../core/errors.ts";

/** A swarm as its scenario states it. */
export interface SwarmPolicy {
  /** By strategy of the roster. One that has been removed has neither weight nor cash. */
  readonly members: readonly Pick<MemberCapital, "name" | "weight" | "cashUnits" | "place">[];
  readonly rule: AllocationRule;
  /** Undefined if it rebalances only when its members or weights change. */
  readonly everyMs: number | undefined;
  /** A start that finds another text here than the last one rebalances, with sales. */
  readonly request: string | undefined;
  /** Columns that are named like a member's, and come from a file. */
  readonly fileColumns: readonly string[];
}

/** How a member stands at this moment. */
export interface MemberStanding {
  readonly profitUnits: Units;
  /** What neither its positions nor its resting orders take of its equity. */
  readonly freeUnits: Units;
  readonly investedUnits: Units;
  readonly isHalted: boolean;
}

const UNTOUCHED = { cashUnits: 0, movedUnits: 0, dueUnits: 0, dayProfitUnits: 0, returns: NO_RETURNS };

export function budgetOfMember({ cashUnits, movedUnits }: MemberCapital): Units {
  return cashUnits + movedUnits;
}

export function assertBalanced({ members, transfers = [] }: CapitalEntry): void {
  assert(sum(transfers) === 0, "a step's transfers add up to nothing");
  assert(sum(members.map(({ movedUnits }) => movedUnits)) === 0, "all transfers add up to nothing");
  assert(sum(members.map(({ dueUnits }) => dueUnits)) === 0, "dues add up to nothing");
}

export function firstCapital({ members, request }: SwarmPolicy, nowMs: number): CapitalEntry {
  return {
    kind: "capitalKept",
    members: members.map((member) => ({ ...UNTOUCHED, ...member })),
    maySell: false,
    request,
    periodMs: nowMs,
    dayMs: nowMs,
  };
}

/** At a later start. A change of the cash is divided by weight, and other members or weights call for a rebalancing. */
export function restarted(last: CapitalEntry, policy: SwarmPolicy): CapitalEntry {
  const weights = policy.members.map(({ weight }) => weight);
  const kept = policy.members.map(({ name, weight, place }, at): MemberCapital => {
    const before: MemberCapital = last.members.at(at) ?? { ...UNTOUCHED, name, weight };
    assert(before.name === name, "members keep their numbers");
    if (place !== undefined && before.place !== undefined && place !== before.place)
      throw new UserError(
        `the member ${name} has its money at ${before.place}, found ${place}: give the new one another name`,
      );
    return { ...before, weight, ...(place !== undefined && { place }) };
  });
  const parts = withinPlaces(kept, (pick) => {
    const had = pick(kept).map(({ cashUnits }) => cashUnits);
    if (sum(pick(weights)) === 0) return had.map((units) => 0 - units);
    const addedUnits = sum(pick(policy.members).map(({ cashUnits }) => cashUnits)) - sum(had);
    return inProportion(Math.abs(addedUnits), pick(weights)).map((part) => (addedUnits < 0 ? 0 - part : part));
  });
  const members = kept.map((member, at) => ({ ...member, cashUnits: member.cashUnits + parts[at] }));

  const isRequested = policy.request !== undefined && policy.request !== last.request;
  if (isRequested) return { ...last, members, pending: "withSales", request: policy.request };
  const isChanged = !areAlike(
    weights,
    weights.map((_, at) => last.members.at(at)?.weight ?? 0),
  );
  return { ...last, members, pending: last.pending ?? (isChanged ? "withoutSales" : undefined) };
}

/** Adds each member's return of the day that has ended. Transfers count as made at the day's start. */
export function withNewDay(state: CapitalEntry, standings: readonly MemberStanding[], nowMs: number): CapitalEntry {
  const members = state.members.map((member, at): MemberCapital => {
    const { profitUnits } = standings[at];
    const openingUnits = budgetOfMember(member) + member.dayProfitUnits;
    const dayReturn = openingUnits > 0 ? (profitUnits - member.dayProfitUnits) / openingUnits : 0;
    return { ...member, dayProfitUnits: profitUnits, returns: withReturn(member.returns, dayReturn) };
  });
  return { ...state, members, dayMs: nowMs };
}

/** Replaces the dues by those that bring each equity to its weight. Halted members take no part. */
export function withNewDues(
  state: CapitalEntry,
  standings: readonly MemberStanding[],
  rule: AllocationRule,
): CapitalEntry {
  const stakes = state.members.map((member, at) =>
    standings[at].isHalted
      ? { weight: 0, equityUnits: 0, returns: NO_RETURNS }
      : { ...member, equityUnits: budgetOfMember(member) + standings[at].profitUnits },
  );
  const dues = withinPlaces(state.members, (pick) => duesOf(pick(stakes), rule));
  const members = state.members.map((member, at) => ({
    ...member,
    dueUnits: dues[at],
    returns: faded(member.returns),
  }));
  return { ...state, members };
}

/** A member without weight owes the others, by their weights, any free cash beyond its dues. */
export function withWindDowns(state: CapitalEntry, standings: readonly MemberStanding[]): CapitalEntry {
  const surpluses = state.members.map(({ weight, dueUnits }, at) =>
    weight > 0 || standings[at].isHalted || standings[at].investedUnits > 0
      ? 0
      : Math.max(0, standings[at].freeUnits + dueUnits),
  );
  const weights = state.members.map(({ weight }, at) => (standings[at].isHalted ? 0 : weight));
  const receipts = withinPlaces(state.members, (pick) => {
    const surplus = sum(pick(surpluses));
    return surplus === 0 || sum(pick(weights)) === 0 ? pick(surpluses) : inProportion(surplus, pick(weights));
  });
  if (receipts.every((units, at) => units === surpluses[at])) return state;
  const members = state.members.map((member, at) => ({
    ...member,
    dueUnits: member.dueUnits + receipts[at] - surpluses[at],
  }));
  return { ...state, members };
}

/** Drops what one member still owes or is due. The other side's dues shrink in proportion. */
export function withoutDueOf(state: CapitalEntry, dropped: number): CapitalEntry {
  const { dueUnits } = state.members[dropped];
  if (dueUnits === 0) return state;
  // The dues end as if it had paid in full. For a receiver, the two sides swap roles.
  const sign = dueUnits < 0 ? 1 : -1;
  const dues = state.members.map((member) => sign * member.dueUnits);
  const paid = dues.map((_, at) => (at === dropped ? Math.abs(dueUnits) : 0));
  const settled = withinPlaces(state.members, (pick) => transfersOf(pick(dues), pick(paid)));
  const members = state.members.map((member, at) => ({ ...member, dueUnits: member.dueUnits - sign * settled[at] }));
  return { ...state, members };
}

/** Each giver pays as far as its free cash goes. */
export function withTransfers(state: CapitalEntry, standings: readonly MemberStanding[]): CapitalEntry {
  const dues = state.members.map(({ dueUnits }) => dueUnits);
  const free = standings.map(({ freeUnits }) => freeUnits);
  const transfers = withinPlaces(state.members, (pick) => transfersOf(pick(dues), pick(free)));
  if (transfers.every((units) => units === 0)) return state;
  const members = state.members.map((member, at) => ({
    ...member,
    movedUnits: member.movedUnits + transfers[at],
    dueUnits: member.dueUnits - transfers[at],
  }));
  return { ...state, members, transfers };
}

/** In another smallest unit. The first member takes what rounding leaves over. */
export function inOtherUnits(state: CapitalEntry, convert: (units: Units) => Units): CapitalEntry {
  const balanced = (amounts: readonly Units[]): Units[] =>
    withinPlaces(state.members, (pick) => {
      const others = pick(amounts)
        .slice(1)
        .map((units) => convert(units));
      return [convert(sum(pick(amounts))) - sum(others), ...others];
    });
  const cash = balanced(state.members.map(({ cashUnits }) => cashUnits));
  const moved = balanced(state.members.map(({ movedUnits }) => movedUnits));
  const dues = balanced(state.members.map(({ dueUnits }) => dueUnits));
  const members = state.members.map((member, at) => ({
    ...member,
    cashUnits: cash[at],
    movedUnits: moved[at],
    dueUnits: dues[at],
    dayProfitUnits: convert(member.dayProfitUnits),
  }));
  return { ...state, members, transfers: undefined };
}

/** Takes the entries of one place's members from a list by member. */
type PickMembers = <Item>(byMember: readonly Item[]) => Item[];

/** Works out amounts for the members of each place apart, so that no money moves between exchanges. @returns them by member */
function withinPlaces(members: readonly MemberCapital[], amountsOf: (pick: PickMembers) => Units[]): Units[] {
  const amounts = members.map(() => 0);
  for (const there of Map.groupBy(members.keys(), (member) => members[member].place).values()) {
    const own = amountsOf((byMember) => there.map((member) => byMember[member]));
    for (const [at, member] of there.entries()) amounts[member] = own[at];
  }
  return amounts;
}

/** Weights are relative, so 2 to 2 is the same as 1 to 1. */
function areAlike(weights: readonly number[], others: readonly number[]): boolean {
  return weights.every((weight, at) => Math.abs(weight / sum(weights) - others[at] / sum(others)) < 1e-12);
}
