// Judges by the exchange's records what a desk may never do with money. Of the desk it knows only who sent an order, under which tag.
import type { KillGrade } from "../../../src/desk/model/kill-grade.ts";
import { HOUSE } from "../../../src/desk/model/roster.ts";
import { Side } from "../../../src/model/side.ts";
import { demand } from "../judge/evidence.ts";
import { MEMBERS, type Member } from "./random-safety.ts";
import { BUDGET, LOTS, type SafetyStage, TICKS } from "./safety-stage.ts";

export const RULES = {
  entryBound: "an entry stays within 5% of its decision",
  closeBound: "a plain close stays within 5% of the market's price",
  closeEnds: "a plain close is done once the book is whole",
  budget: "a strategy loses no more than its budget without a gap",
  stopWorks: "a stop closes its position under every kill",
  haltCancels: "no order outlasts a halt",
  listed: "status lists each order that waits at the desk",
  ownRelease: "no entry trades until each kill is released",
  flatten: "a flatten closes all that the strategies hold",
  byHand: "a position that was opened by hand stays whole",
} as const;

const REACH = 0.05;
/** An order that has left before a kill may still arrive. */
const TRAVEL_NS = 100e6;

export interface Decision {
  readonly member: Member;
  readonly kind: "entry" | "close" | "offer";
  /** The price at which an entry was meant to trade. */
  readonly meantTicks: number;
  readonly stopTicks?: number | undefined;
  /** When a halt has met it. */
  haltedNs?: number;
}

interface Holding {
  lots: number;
  cash: number;
  stopTicks: number | undefined;
}

export class SafetyJudge {
  /** By tag. */
  readonly decisions = new Map<string, Decision>();
  /** When each of the kills in force was engaged. */
  readonly kills = new Map<KillGrade, number>();
  readonly holdings = Object.fromEntries(
    MEMBERS.map((member) => [member, { lots: 0, cash: BUDGET, stopTicks: undefined }]),
  ) as Record<Member, Holding>;
  handLots = 0;
  /** The rules that have had something to judge. */
  readonly tried = new Set<string>();
  readonly #stage: SafetyStage;
  readonly #rules: ReadonlySet<string>;
  #seenFills = 0;

  /** @param rules those to apply */
  constructor(stage: SafetyStage, rules: readonly string[]) {
    this.#stage = stage;
    this.#rules = new Set(rules);
  }

  demand(rule: string, isMet: boolean, facts: object): void {
    this.tried.add(rule);
    demand(isMet || !this.#rules.has(rule), rule, facts);
  }

  equityOf(member: Member): number {
    const { lots, cash } = this.holdings[member];
    return cash + (lots * this.#stage.priceTicks) / LOTS / TICKS;
  }

  onKill(grade: KillGrade): void {
    const { nowNs } = this.#stage;
    if (this.kills.has(grade)) return;
    this.kills.set(grade, nowNs);
    if (grade === "halt") for (const decision of this.decisions.values()) decision.haltedNs ??= nowNs;
  }

  /** Takes in the exchange's new fills. The price must not have moved since they were made. */
  readFills(): void {
    const { account, sent, nowNs } = this.#stage;
    for (; this.#seenFills < account.fills.length; this.#seenFills++) {
      const { clientOrderId, side, qtyLots, priceTicks, feeUnits } = account.fills[this.#seenFills];
      const lots = side === Side.buy ? qtyLots : 0 - qtyLots;
      const plan = sent.get(clientOrderId);
      if (plan === undefined) {
        this.handLots += lots;
        continue;
      }
      this.demand(RULES.byHand, plan.agent !== HOUSE, { lots, tag: plan.label?.tag });
      if (plan.agent === HOUSE) continue;
      const holding = this.holdings[MEMBERS[plan.agent - 1]];
      const tag = plan.label?.tag;
      const decision = this.decisions.get(tag ?? "");
      const facts = { tag, lots, priceTicks, decision, marketTicks: this.#stage.priceTicks };
      const isWithin = (ticks: number): boolean => Math.sign(lots) * (priceTicks - ticks) <= REACH * ticks + 10;
      if (holding.lots * lots >= 0) {
        this.demand(RULES.entryBound, isWithin(decision?.meantTicks ?? NaN), facts);
        this.demand(
          RULES.ownRelease,
          [...this.kills.values()].every((atNs) => nowNs - atNs <= TRAVEL_NS),
          facts,
        );
        holding.stopTicks = decision?.stopTicks;
      } else if (decision?.kind === "close") this.demand(RULES.closeBound, isWithin(this.#stage.priceTicks), facts);
      if (decision !== undefined)
        this.demand(RULES.haltCancels, nowNs - (decision.haltedNs ?? nowNs) <= TRAVEL_NS, facts);
      holding.lots += lots;
      holding.cash -= (lots * priceTicks) / LOTS / TICKS + feeUnits / 1e6;
    }
    const facts = { handLots: this.handLots, accountLots: account.lots };
    if (this.handLots !== 0) this.demand(RULES.byHand, account.lots / this.handLots >= 1, facts);
  }

  /** The market has been calm for a while, and its book is whole. */
  onCalm(): void {
    const { priceTicks } = this.#stage;
    for (const member of MEMBERS) {
      const { lots, stopTicks } = this.holdings[member];
      const facts = { member, lots, stopTicks, priceTicks, kills: [...this.kills.keys()] };
      if (stopTicks !== undefined) this.demand(RULES.stopWorks, lots * (priceTicks - stopTicks) >= 0, facts);
      if (this.kills.has("flatten")) this.demand(RULES.flatten, lots === 0, facts);
    }
  }
}
