// Plays a case of `random-safety.ts`, and shows the judge all that happens at the exchange.
import { KILL_GRADES } from "../../../src/desk/model/kill-grade.ts";
import { waitingOf } from "../../../src/live/desk/holdings-status.ts";
import { DeskAction, deskOperation } from "../../../src/model/desk-control.ts";
import { Side } from "../../../src/model/side.ts";
import { type Failure, violationOf } from "../trial.ts";
import { MEMBERS, type Member, type SafetyAct, type SafetyCase } from "./random-safety.ts";
import { type Decision, RULES, SafetyJudge } from "./safety-judge.ts";
import { LOTS, SafetyStage, TICKS } from "./safety-stage.ts";

/** By how much a sliding price moves in each 20 ms. */
const SLIDE_SHARE = 0.0005;
/** Longer than the longest pause between two attempts of a close. */
const CALM_SECONDS = 11;

export interface SafetyOutcome extends Failure<SafetyCase> {
  readonly tried: ReadonlySet<string>;
  readonly fills: number;
}

/** @param rules those that count; all if left out */
export async function trySafetyCase(
  played: SafetyCase,
  rules: readonly string[] = Object.values(RULES),
): Promise<SafetyOutcome> {
  const stage = new SafetyStage(played.restsStops);
  const judge = new SafetyJudge(stage, rules);
  const trial = new SafetyTrial(stage, judge);
  const violation = await violationOf(() => {
    for (const { acts } of played.steps) trial.step(acts);
    trial.step([{ kill: "flatten" }]);
  });
  return { played, violation, said: [], tried: judge.tried, fills: stage.account.fills.length };
}

class SafetyTrial {
  readonly #stage: SafetyStage;
  readonly #judge: SafetyJudge;
  /** By member: the close that it has last asked for, unless it has entered since. */
  readonly #closes = new Map<Member, Decision>();

  constructor(stage: SafetyStage, judge: SafetyJudge) {
    this.#stage = stage;
    this.#judge = judge;
    stage.onStep = () => judge.readFills();
  }

  step(acts: readonly SafetyAct[]): void {
    const stage = this.#stage;
    const judge = this.#judge;
    for (const act of acts) this.#act(act);
    stage.account.thin = undefined;
    this.#setPrice(stage.priceTicks);
    stage.run(CALM_SECONDS);
    judge.onCalm();
    this.#checkListed();
    for (const [member, { haltedNs }] of this.#closes)
      if (haltedNs === undefined && !judge.kills.has("halt"))
        judge.demand(RULES.closeEnds, judge.holdings[member].lots === 0, { member, ...judge.holdings[member] });
  }

  #act(act: SafetyAct): void {
    const stage = this.#stage;
    if ("enter" in act) this.#enter(act);
    else if ("close" in act) this.#close(act.close);
    else if ("offer" in act) this.#offer(act.offer);
    else if ("thin" in act) stage.account.thin = { side: Side[act.thin], hole: act.hole };
    else if ("jump" in act) this.#jump(act.jump);
    else if ("slide" in act) this.#slide(act.slide);
    else if ("byHand" in act) this.#tradeByHand(act.byHand);
    else if ("waitMs" in act) stage.run(act.waitMs / 1_000);
    else if ("desk" in act) this.#restart(act.jumpAway ?? 0);
    else if ("kill" in act) {
      this.#judge.onKill(act.kill);
      stage.kill(act.kill).run(0.1);
    } else if (this.#judge.kills.delete(act.release)) {
      const scope = stage.desk.path.risk.desk.scopes.portfolio.number;
      stage.hand(deskOperation(DeskAction.releaseKill, { scope, grade: KILL_GRADES.indexOf(act.release) })).run(0.1);
    }
  }

  #enter({ enter: member, sign, how, equity, stop }: Extract<SafetyAct, { enter: Member }>): void {
    const stage = this.#stage;
    stage.call(member, (agent, market) => {
      const qty = Math.floor((equity * this.#judge.equityOf(member) * TICKS * 100) / stage.priceTicks) / 100;
      if (agent.holding(market).qty !== 0 || agent.orders.length > 0 || qty <= 0) return;
      const away = (share: number): number => Math.round(stage.priceTicks * (1 + sign * share));
      const stopTicks = stop === undefined ? undefined : away(-stop);
      const meantTicks = away(how === "stop" ? 0.01 : 0);
      // An order for the close is meant for a price that is yet to come.
      const tag = this.#decide({
        member,
        kind: "entry",
        meantTicks: how === "atClose" ? away(0.1) : meantTicks,
        stopTicks,
      });
      const terms = { qty, tag, ...(stopTicks !== undefined && { exits: { stopPrice: stopTicks / TICKS } }) };
      const side = sign > 0 ? "buy" : "sell";
      const algorithm = { kind: "twap", durationNs: 6e9, slices: 3 } as const;
      this.#closes.delete(member);
      if (how === "market") agent[side](market, terms);
      else if (how === "stop") agent[side](market, { ...terms, triggerPrice: meantTicks / TICKS });
      else if (how === "limit") agent[side](market, { ...terms, price: away(-0.01) / TICKS });
      else if (how === "atClose") agent[side](market, { ...terms, at: "close" });
      else agent.submit(market, { ...terms, side, orderType: "market", ...(how === "twap" && { algorithm }) });
    });
  }

  #close(member: Member): void {
    this.#stage.call(member, (agent, market) => {
      agent.cancelAll(market);
      const isClosing = agent.orders.some(({ tag = "" }) => this.#judge.decisions.get(tag)?.kind === "close");
      if (agent.holding(market).qty === 0 || isClosing) return;
      const decision: Decision = { member, kind: "close", meantTicks: NaN };
      this.#closes.set(member, decision);
      agent.close(market, { tag: this.#decide(decision) });
    });
  }

  #offer(member: Member): void {
    this.#stage.call(member, (agent, market) => {
      const sign = Math.sign(agent.holding(market).qty);
      if (sign === 0) return;
      const price = Math.round(this.#stage.priceTicks * (1 + sign * 0.02)) / TICKS;
      const tag = this.#decide({ member, kind: "offer", meantTicks: NaN });
      agent[sign > 0 ? "sell" : "buy"](market, { qty: 0.02, price, tag });
    });
  }

  /** @returns its tag */
  #decide(decision: Decision): string {
    const { decisions } = this.#judge;
    const tag = `${decision.kind} ${decisions.size + 1}`;
    decisions.set(tag, decision);
    return tag;
  }

  /** A desk that starts cannot tell a hole from a wide spread, so the book is whole again by then. */
  #restart(jumpShare: number): void {
    const stage = this.#stage.run(0.1).crash();
    this.#setPrice(stage.priceTicks * (1 + jumpShare));
    stage.start().run(1);
  }

  /** An order that was just decided on meets the old price. */
  #jump(share: number): void {
    this.#stage.run(0.2);
    this.#setPrice(this.#stage.priceTicks * (1 + share));
  }

  #slide(share: number): void {
    const stage = this.#stage;
    const judge = this.#judge;
    stage.account.thin = undefined;
    this.#setPrice(stage.priceTicks);
    stage.run(1);
    const before = MEMBERS.map((member) => Math.min(0, judge.equityOf(member)));
    const endTicks = stage.priceTicks * (1 + share);
    while (share * (endTicks - stage.priceTicks) > 0) {
      this.#setPrice(stage.priceTicks * (1 + Math.sign(share) * SLIDE_SHARE));
      stage.run(0.02);
    }
    for (const [place, member] of MEMBERS.entries()) {
      const equity = judge.equityOf(member);
      judge.demand(RULES.budget, equity >= before[place], { member, equity, ...judge.holdings[member] });
    }
  }

  /** The owner only adds, and never against a member, since that would close the member's position. */
  #tradeByHand(qty: number): void {
    const stage = this.#stage.run(0.2);
    const { holdings, handLots } = this.#judge;
    if ([handLots, ...MEMBERS.map((member) => holdings[member].lots)].some((lots) => lots * qty < 0)) return;
    stage.byHand(qty > 0 ? Side.buy : Side.sell, Math.abs(qty) * LOTS).run(2);
  }

  #setPrice(priceTicks: number): void {
    this.#judge.readFills();
    this.#stage.setPrice(priceTicks);
  }

  #checkListed(): void {
    const { openTags, account, sent, desk } = this.#stage;
    const restingTags = account.open.map(({ clientOrderId }) => sent.get(clientOrderId)?.label?.tag);
    for (const [member, tags] of openTags) {
      const unsent = tags.filter((tag) => !restingTags.includes(tag));
      const listed = waitingOf(desk).filter(({ agent }) => agent.startsWith(member));
      if (unsent.length + listed.length > 0)
        this.#judge.demand(RULES.listed, listed.length === unsent.length, { unsent, listed });
    }
  }
}
