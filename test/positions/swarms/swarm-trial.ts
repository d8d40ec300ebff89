// Plays a swarm's life, and judges it by the two exchanges' own records and by the money that its owner has put in.
import { sum } from "../../../src/core/statistics/descriptive.ts";
import type { VenueFill } from "../../../src/desk/model/venue-fill.ts";
import { limitUse } from "../../../src/desk/risk/limit-use.ts";
import { Side } from "../../../src/model/side.ts";
import { LOTS, PERP, SPOT } from "../../hedges/pair-rig.ts";
import type { MakerRig } from "../../makers/maker-rig.ts";
import { demand } from "../judge/evidence.ts";
import { type Failure, violationOf } from "../trial.ts";
import { type Size, type SwarmAct, type SwarmCase, TAKERS, type Taker } from "./random-swarms.ts";
import { INVENTORY_MAX, MEMBERS, type Member, SwarmStage } from "./swarm-stage.ts";

/** Longer than the pause between two attempts, and than it takes to book a transfer. */
const SETTLE_SECONDS = 45;
/** In ether: the smallest order of the perpetual. */
const LEAST_QTY = 0.007;
/** A quote may have left before the failure of a first attempt was known. */
const ON_ITS_WAY_NS = 200e6;

type Sent = Pick<VenueFill, "clientOrderId">;

export interface SwarmOutcome extends Failure<SwarmCase> {
  readonly fills: number;
  /** How many orders an exchange has refused for its rate limit. */
  readonly refusals: number;
}

export async function trySwarmCase(played: SwarmCase): Promise<SwarmOutcome> {
  const trial = new SwarmTrial(played);
  const { rig } = trial;
  const violation = await violationOf(() => {
    for (const { acts } of played.steps) trial.step(acts);
    demand(rig.standbyHash() === rig.desk.memory.hash(), "a standby has the same state", {});
  });
  const fills = sum(rig.accounts.map((account) => account.fills.length));
  const refusals = rig.accounts.flatMap(({ arrivals }) => arrivals).filter((each) => each.refusal === "rateLimited");
  return { played, violation, said: [rig.notices], fills, refusals: refusals.length };
}

class SwarmTrial {
  readonly rig: MakerRig;
  readonly #stage: SwarmStage;
  /** By member: the ether that it is to hold in its own leg, if it has entered. NaN until it has sized its entry. */
  readonly #wanted = new Map<Taker, number>();
  /** By venue: what the owner has put in. */
  readonly #cash: number[];
  #budget: number;
  #markShare = 0;

  constructor(played: SwarmCase) {
    this.#stage = new SwarmStage(played);
    this.rig = this.#stage.rig;
    this.#cash = [...played.cash];
    this.#budget = played.budget;
    this.#setPrice(3_000);
  }

  step(acts: readonly SwarmAct[]): void {
    const { rig } = this;
    const drawdown = this.#drawdown;
    const arrivals = rig.accounts[PERP].arrivals.length;
    for (const act of acts) this.#act(act);
    if (!rig.isRunning) rig.start();
    rig.trouble(SPOT, "none").trouble(PERP, "none").run(5);
    for (let waited = 0; waited < SETTLE_SECONDS && this.#flaw() !== undefined; waited++) rig.run(1);
    const flaw = this.#flaw();
    const facts = { wanted: this.#wanted, seen: this.#stage.seen, holds: rig.holds, quoted: rig.quoted };
    demand(flaw === undefined, flaw ?? "", { ...facts, due: MEMBERS.map((member) => this.#equityOf(member)) });

    this.#judgeRecords();
    // While the desk doubts its account, it tries no entry and keeps no way clear.
    if (!acts.some((act) => "cash" in act)) this.#judgeWay(arrivals);
    if (acts.every((act) => "cash" in act || "desk" in act))
      demand(this.#drawdown <= 1.05 * drawdown + 1, "less money is no deeper drawdown", [drawdown, this.#drawdown]);
  }

  /** The rule that a calm market's present state breaks. */
  #flaw(): string | undefined {
    const { seen, calls } = this.#stage;
    for (const member of TAKERS) {
      const wanted = this.#wanted.get(member) ?? 0;
      const held = this.#heldBy(member, legOf(member));
      // A purchase of coins pays its fee in them, and a size in per cent goes by the last close.
      const isDone = Math.abs(held - wanted) <= (wanted === 0 ? LEAST_QTY : 0.02 * Math.abs(wanted));
      if (!isDone) return wanted === 0 ? "a close is done" : "an entry is done once the refusals are over";
    }
    if (Math.abs(this.#heldBy("carry", SPOT) + this.#heldBy("carry", PERP)) > LEAST_QTY) return "the legs end equal";
    for (const member of MEMBERS) {
      const { equity = NaN, holds = [], turns } = seen.get(member) ?? {};
      const isOwn = holds.every((qty, venue) => Math.abs(qty - this.#heldBy(member, venue)) < LEAST_QTY);
      if (turns !== calls.get(member)?.length || !isOwn) return "a member sees its own position";
      if (!(Math.abs(equity / this.#equityOf(member) - 1) < 0.003)) return "sizes follow the covered budget";
    }
    const inventory = this.#heldBy("maker", PERP);
    return this.rig.quotes.length === (Math.abs(inventory) < INVENTORY_MAX ? 2 : 1)
      ? undefined
      : "the quotes come back";
  }

  #judgeRecords(): void {
    for (const { arrivals, repeated } of this.rig.accounts) {
      demand(repeated.length === 0, "no order is sent twice", { repeated });
      const outside = arrivals.find(({ refusal }) => refusal === "priceBand");
      demand(outside === undefined, "orders keep within the band", { outside });
      const meeting = arrivals.find(({ meetsOwn, order }) => meetsOwn && order.cancelsOwn !== true);
      demand(meeting === undefined, "the desk never trades with itself", { meeting });
    }
  }

  /** No quote comes between two attempts of an entry against it. @param from the first arrival of the step */
  #judgeWay(from: number): void {
    const arrivals = this.rig.accounts[PERP].arrivals.slice(from);
    const numberOf = ({ clientOrderId }: Sent): number => this.rig.sent.get(clientOrderId)?.number ?? 0;
    for (const member of ["up", "down"] as const) {
      if (!this.#wanted.has(member)) continue;
      const isAttempt = ({ order }: (typeof arrivals)[number]): boolean => this.#senderOf(order) === member;
      const first = arrivals.findIndex(isAttempt);
      const between = arrivals.slice(first, arrivals.findLastIndex(isAttempt));
      const quote = between.find(({ order, refusal, atNs }) => {
        const isAgainst = order.postOnly && order.side !== arrivals[first].order.side;
        const isLater =
          atNs > arrivals[first].atNs + ON_ITS_WAY_NS && numberOf(order) > numberOf(arrivals[first].order);
        return isAgainst && isLater && refusal === undefined;
      });
      demand(quote === undefined, "a quote stays away until the entry is done", { quote });
    }
  }

  /** An equal share of the budget, as far as each account covers its half, and the member's own profit. */
  #equityOf(member: Member): number {
    const covered = sum(this.#cash.map((amount) => Math.min(amount, this.#budget / 2)));
    const profits = this.rig.accounts.flatMap(({ bidTicks }, venue) =>
      this.#fillsOf(member, venue).map((fill) => {
        const gainTicks = (fill.side === Side.buy ? 1 : -1) * (bidTicks - fill.priceTicks);
        return ((gainTicks - 0.001 * fill.priceTicks) * fill.qtyLots) / (100 * LOTS[venue]);
      }),
    );
    return covered / MEMBERS.length + sum(profits);
  }

  /** The swarm's, in millionths. */
  get #drawdown(): number {
    const { desk } = this.rig.desk.path.risk;
    const [scope] = desk.scopes.all.filter(({ limits }) => "drawdownShareMax" in limits);
    return limitUse(desk, scope, "drawdownShareMax", 0) ?? NaN;
  }

  #heldBy(member: Member, venue: number): number {
    const bought = venue === SPOT ? 0.999 : 1;
    const lots = this.#fillsOf(member, venue).map(({ side, qtyLots }) => (side === Side.buy ? bought : -1) * qtyLots);
    return sum(lots) / LOTS[venue];
  }

  #fillsOf(member: Member, venue: number): VenueFill[] {
    return this.rig.accounts[venue].fills.filter((fill) => this.#senderOf(fill) === member);
  }

  #senderOf({ clientOrderId }: Sent): Member | undefined {
    return MEMBERS[(this.rig.sent.get(clientOrderId)?.agent ?? 0) - 1];
  }

  #act(act: SwarmAct): void {
    const { rig } = this;
    const price = rig.accounts[PERP].bidTicks / 100;
    if ("turns" in act) this.#takeTurns(act.turns, act.size);
    else if ("refusing" in act) rig.trouble(act.refusing, "429");
    else if ("move" in act) this.#setPrice(price + act.move);
    else if ("hit" in act) rig.hit(act.hit, 1);
    else if ("waitMs" in act) rig.run(act.waitMs / 1_000);
    else if ("markPercent" in act) {
      this.#markShare = act.markPercent / 100;
      this.#setPrice(price);
    } else if ("cash" in act) {
      this.#stage.transfer(act.at, act.cash - this.#cash[act.at]);
      this.#cash[act.at] = act.cash;
    } else if (act.desk === "crash") rig.crash();
    else {
      this.#budget = act.budget ?? this.#budget;
      this.#stage.setBudget(this.#budget);
      rig.crash().start();
    }
  }

  #setPrice(price: number): void {
    this.rig.accounts[PERP].markTicks = Math.round(100 * price * (1 + this.#markShare));
    this.rig.price(price);
  }

  /** Returns right after the next close, at which a desk that runs has made the calls. */
  #takeTurns(members: readonly Taker[], size: Size): void {
    const { rig } = this;
    for (const member of members) {
      const sign = member === "down" ? -1 : 1;
      const closes = this.#wanted.delete(member);
      if (!closes) this.#wanted.set(member, NaN);
      this.#stage.calls.get(member)?.push((agent, ...markets) => {
        const market = markets[legOf(member)];
        if (closes) return agent.close(market);
        const qty = "qty" in size ? size.qty : (size.percent * agent.equity) / rig.accounts[PERP].bidTicks;
        this.#wanted.set(member, sign * qty);
        return agent[sign > 0 ? "buy" : "sell"](market, "qty" in size ? size : { equity: `${size.percent}%` });
      });
    }
    const closes = this.#stage.seen.get(members[0]);
    for (let ms = 0; ms < 6_000 && this.#stage.seen.get(members[0]) === closes; ms += 20) rig.run(0.02);
  }
}

function legOf(member: Taker): number {
  return member === "carry" ? SPOT : PERP;
}
