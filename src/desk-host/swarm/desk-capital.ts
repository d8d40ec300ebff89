import { DAY_MS, periodInUtc } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { exactJson } from "../../core/exact-json.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { CapitalEntry, MemberCapital } from "../../desk/model/entries/swarm-entry.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import { cashOfStrategies } from "../../desk/risk/budget.ts";
import {
  assertBalanced,
  budgetOfMember,
  firstCapital,
  type MemberStanding,
  restarted,
  type SwarmPolicy,
  withNewDay,
  withNewDues,
  withoutDueOf,
  withTransfers,
  withWindDowns,
} from "../../desk/strategies/capital-steps.ts";
import { saleShareOf } from "../../desk/strategies/swarm-capital.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import { duesText, transfersText } from "./capital-text.ts";
import type { MemberCloses } from "./member-closes.ts";
import { type MemberState, memberStateOf } from "./member-state.ts";
import type { RebalanceSales } from "./rebalance-sales.ts";

/** A member in one of these states neither gives nor receives. */
const HALTED: ReadonlySet<MemberState> = new Set(["halted", "failed", "shadow", "disabled"]);

/** Any other desk would forget what the members of a swarm have given each other. */
export const NO_SWARM: DurableStage = {
  follow(entry) {
    if (entry.kind === "capitalKept")
      throw new UserError("this folder has the journal of a swarm: start it with its members, or use another --desk");
  },
  remembered: () => [],
};

interface CapitalParts {
  readonly closes: MemberCloses;
  readonly sales: RebalanceSales;
  readonly nowMs: () => number;
}

/**
 * Sets the budgets of a swarm's members, and moves money between them. A strategy's scope counts only its profit, and its
 * loss limits add the budget. So its peak and its day's opening equity move with each transfer, without an entry of their own.
 */
export class DeskCapital implements DurableStage {
  readonly #desk: DeskAgentsDependencies;
  readonly #policy: SwarmPolicy;
  readonly #parts: CapitalParts;
  #state: CapitalEntry | undefined;
  /** The latest close that a member has been given, or is about to be. */
  #closeMs = -Infinity;
  /** Whether an order may have freed cash since the last step. */
  #hasTraded = true;
  /** Whether the weights of this start have yet to be taken up. */
  #isStartDue = false;

  constructor(desk: DeskAgentsDependencies, policy: SwarmPolicy, parts: CapitalParts) {
    this.#desk = desk;
    this.#policy = policy;
    this.#parts = parts;
    const onTraded = (): void => {
      this.#hasTraded = true;
      this.stepSoon();
    };
    desk.observers.add({ onValued: () => this.step(), onFill: onTraded, onInternalFill: onTraded, onFinal: onTraded });
  }

  /** By strategy. */
  get members(): readonly MemberCapital[] {
    return (this.#state ?? firstCapital(this.#policy, 0)).members;
  }

  /** Whether new weights have yet to be applied. */
  get isPending(): boolean {
    return this.#state?.pending !== undefined;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind === "capitalKept") this.#apply(entry);
  }

  remembered(): readonly CapitalEntry[] {
    return this.#state === undefined ? [] : [this.#state];
  }

  takeOver(): void {
    // A start that is refused must not have moved any money.
    this.#isStartDue = this.#desk.strategies.awaitsRemovals();
    if (this.#isStartDue) return;
    const last = this.#state;
    const next = last === undefined ? firstCapital(this.#policy, this.#parts.nowMs()) : restarted(last, this.#policy);
    if (exactJson(next) !== exactJson(last ?? {})) this.#commit(next);
  }

  /** Call it before a member gets a close. */
  beforeClose(closeMs: number): void {
    this.#closeMs = Math.max(this.#closeMs, closeMs);
    this.step();
  }

  /** After the present event, if anybody still owes. */
  stepSoon(): void {
    if (this.#state !== undefined && hasDues(this.#state)) this.#desk.timers.after(0, () => this.step());
  }

  /** Does all that is due, in one entry. Sales follow it. */
  step(): void {
    if (this.#isStartDue) this.takeOver();
    const last = this.#state;
    if (last === undefined || this.#isStartDue) return;
    const nowMs = this.#parts.nowMs();
    const isNewDay = Math.floor(nowMs / DAY_MS) > Math.floor(last.dayMs / DAY_MS);
    const isRebalancing = last.pending !== undefined || this.#closeAfterPeriod(last) !== undefined;
    const standings = isNewDay || isRebalancing || this.#hasTraded || hasDues(last) ? this.#standings() : undefined;
    if (standings === undefined) return;

    let next = isNewDay ? withNewDay(last, standings, nowMs) : last;
    const rebalanced = isRebalancing ? this.#rebalanced(next, standings) : undefined;
    next = rebalanced ?? next;
    for (const [member, { isHalted }] of standings.entries()) if (isHalted) next = withoutDueOf(next, member);
    // Prices change a short's free cash too, but a transfer at each valuation would flood the journal.
    const isSaleNear = next.maySell && next.members.some(({ weight, dueUnits }) => weight > 0 && dueUnits < 0);
    if (rebalanced !== undefined || this.#hasTraded || isSaleNear)
      next = withTransfers(withWindDowns(next, standings), standings);
    this.#hasTraded = false;
    if (next !== last) this.#commit(next);

    const { record, options } = this.#desk;
    if (next.transfers !== undefined) record.notice(transfersText(next, options));
    if (rebalanced !== undefined) for (const text of duesText(next, options)) record.notice(text);
    for (const member of next.members.keys()) this.#raiseDue(member);
  }

  /** The latest close, if the period has ended by then. A swarm without bars goes by the clock. */
  #closeAfterPeriod({ periodMs }: CapitalEntry): number | undefined {
    const { everyMs } = this.#policy;
    const closeMs = this.#parts.closes.hasAgents ? this.#closeMs : this.#parts.nowMs();
    return everyMs !== undefined && closeMs >= periodInUtc(periodMs, everyMs).endMs ? closeMs : undefined;
  }

  /** @returns undefined while a sale for the old dues is under way */
  #rebalanced(state: CapitalEntry, standings: readonly MemberStanding[]): CapitalEntry | undefined {
    const { sales } = this.#parts;
    if (state.members.some((_, member) => sales.isSelling(member))) return undefined;
    for (const member of state.members.keys()) sales.forget(member);
    const closeMs = this.#closeAfterPeriod(state);
    return {
      ...withNewDues(state, standings, this.#policy.rule),
      maySell: closeMs !== undefined || state.pending === "withSales",
      pending: undefined,
      periodMs: closeMs ?? state.periodMs,
    };
  }

  /** A giver sells for what it still owes, or the rest is dropped. */
  #raiseDue(member: number): void {
    const { closes, sales } = this.#parts;
    const state = this.#state;
    const capital = state?.members[member];
    if (state === undefined || capital === undefined || capital.dueUnits >= 0) return sales.forget(member);
    const standing = this.#standings()?.[member];
    if (standing === undefined || sales.isSelling(member)) return;
    const { investedUnits, profitUnits, freeUnits } = standing;
    // It pays as its own exits free cash.
    if (investedUnits > 0 && (!state.maySell || capital.weight === 0)) return;
    if (closes.awaitsMember(member, this.#closeMs)) return;

    // A member whose free cash is below 0 must sell for that too, before it can pay.
    const neededUnits = 0 - capital.dueUnits - Math.min(0, freeUnits);
    const share = saleShareOf(neededUnits, investedUnits, budgetOfMember(capital) + profitUnits);
    if (share === 0 || sales.sell(member, share) === "impossible") this.#commit(withoutDueOf(state, member));
  }

  /** @returns undefined while the books are in doubt, or the whole desk is stopped */
  #standings(): MemberStanding[] | undefined {
    const { equity, path } = this.#desk;
    const { desk } = path.risk;
    const isStopped = desk.scopes.all.some(
      ({ kind, number }) => (kind === "portfolio" || kind === "swarm") && desk.trading[number] !== "active",
    );
    const isInDoubt = desk.health.some(({ state }) => state.account === "reconciling");
    if (!equity.isOpen || isStopped || isInDoubt) return undefined;
    const standings = cashOfStrategies(desk).map((cash, member) => ({
      ...cash,
      isHalted: HALTED.has(memberStateOf(this.#desk, member)),
    }));
    const isExact = standings.every(({ freeUnits, profitUnits }) => Number.isSafeInteger(freeUnits + profitUnits));
    const allUnits = this.members.reduce((sum, each, at) => sum + budgetOfMember(each) + standings[at].profitUnits, 0);
    return isExact && Number.isSafeInteger(allUnits) ? standings : undefined;
  }

  #commit(entry: CapitalEntry): void {
    assertBalanced(entry);
    this.#desk.write(entry);
    this.#apply(entry);
  }

  #apply(entry: CapitalEntry): void {
    assertBalanced(entry);
    this.#state = { ...entry, transfers: undefined };
    for (const [member, budget] of this.#desk.path.risk.desk.strategyBudgets.entries()) {
      const capital = entry.members.at(member);
      if (budget !== undefined) budget.units = capital === undefined ? 0 : budgetOfMember(capital);
    }
  }
}

function hasDues({ members }: CapitalEntry): boolean {
  return members.some(({ dueUnits }) => dueUnits !== 0);
}
