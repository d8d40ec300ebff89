import { type Lots, NS_PER_SECOND, type Nanos, type Ticks } from "../../../core/units.ts";
import type { QuoteMoves } from "../../../desk/model/market-rules.ts";
import type { SideName } from "../../../model/side.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import { requestOf } from "../../order-request.ts";
import type { Fill, NewOrder, OrderEvent } from "../../port.ts";
import { isOfTheMoment } from "../delays.ts";
import type { WorkingOrders } from "../working-orders.ts";
import type { BookPort } from "./book-port.ts";
import { NO_LADDER, SIDES, afterLoss, aheadBy, bounded, fillableLots, stepsToLadder, totalLots } from "./ladder.ts";
import type { BySide, Ladder, LadderScene, Mobility, NewQuote, QuoteMove, QuoteOrder, Rung } from "./ladder.ts";

/** A ladder that is not stated again for so long is withdrawn. */
export const RENEWAL_NS = 10 * NS_PER_SECOND;
/** After a refusal that passes by itself, a side sends nothing for so long. */
const PAUSE_NS = NS_PER_SECOND / 2;
/** After a refusal by a limit or for want of funds, a side does not grow for so long, unless a fill changes the position. */
const CAP_NS = 5 * NS_PER_SECOND;

/** An order that a limit has cut gives up its place after so long, to be tried at its whole size. */
const CUT_NS = 30 * NS_PER_SECOND;

/** A move waits for so long for the order's last answer. An order whose own move stays unanswered for so long is canceled. */
const ANSWER_NS = NS_PER_SECOND;

/** A price that is this far beyond the other side is more likely a mistake than a race. */
const MISTAKEN_SHARE = 0.01;

/** What the ladders of one strategy share. */
export interface Quoting {
  readonly agent: HostedAgent;
  readonly port: BookPort;
  /** The quotes as their reports tell them. */
  readonly working: WorkingOrders;
  readonly stopsAtDesk: boolean;
  readonly movesQuotes: boolean;
  nextId(): number;
  /** Whether an order of the strategy's own is about to trade in this market. */
  isTaking(market: Market): boolean;
  /** Tells the user, but not each time. */
  tell(market: Market, text: string): void;
}

/** What refusals have taught about one side. */
interface Restraint {
  pausedUntilNs: Nanos;
  cappedUntilNs: Nanos;
  capLots: Lots;
}

/** Keeps one market's orders true to its ladder. Quotes are never saved, and nothing but a new ladder brings one back. */
export class QuotedMarket implements LadderScene {
  /** The part of the wanted ladder that can rest now. */
  ladder = NO_LADDER;
  readonly orders: BySide<QuoteOrder[]> = { buy: [], sell: [] };
  firstSide: SideName = "buy";
  readonly #market: Market;
  readonly #quoting: Quoting;
  /** As stated, less what has filled or ended since. */
  #wanted = NO_LADDER;
  #statedNs: Nanos = 0;
  #hasHadCoins = false;
  readonly #restraints: BySide<Restraint> = { buy: noRestraint(), sell: noRestraint() };
  /** Fills that the strategy has yet to hear of, oldest first. They count against any ladder that it states meanwhile. */
  readonly #untold: NewQuote[] = [];

  constructor(market: Market, quoting: Quoting) {
    this.#market = market;
    this.#quoting = quoting;
  }

  get isJustStated(): boolean {
    return this.#statedNs === this.#quoting.agent.nowNs;
  }

  state(ladder: Ladder): void {
    this.#wanted = ladder;
    this.#statedNs = this.#quoting.agent.nowNs;
    for (const fill of this.#untold) this.#lose(fill);
    this.keep();
  }

  /** @param why for the user, if it is not the strategy's own wish */
  withdraw(why?: string): void {
    const wasWanted = this.#wanted.buy.length + this.#wanted.sell.length > 0;
    if (wasWanted && why !== undefined) this.#quoting.tell(this.#market, `the quotes are withdrawn: ${why}`);
    this.#wanted = NO_LADDER;
    for (const side of SIDES) for (const order of this.orders[side]) this.#cancel(order);
  }

  /** Takes the steps that are possible now. */
  keep(): void {
    if (this.#wanted === NO_LADDER || this.#quoting.isTaking(this.#market)) return this.withdraw();
    const { nowNs } = this.#quoting.agent;
    if (nowNs - this.#statedNs >= RENEWAL_NS)
      return this.withdraw("the strategy has not stated them again for ten seconds");
    for (const side of SIDES)
      for (const order of this.orders[side])
        if (nowNs >= order.untilNs || (order.former !== undefined && this.#isOverdue(order))) this.#cancel(order);
    const { toleranceTicks } = this.#wanted;
    this.ladder = { buy: this.#feasible("buy"), sell: this.#feasible("sell"), toleranceTicks };
    const { cancels, moves, places } = stepsToLadder(this);
    for (const order of cancels) this.#cancel(order);
    for (const move of moves) this.#move(move);
    for (const quote of places) this.#place(quote);
  }

  leastLots(side: SideName, priceTicks: Ticks): Lots {
    const isPaused = this.#quoting.agent.nowNs < this.#restraints[side].pausedUntilNs;
    return isPaused ? Infinity : leastQuoteLots(this.#quoting, this.#market, priceTicks);
  }

  allowance(): number {
    return this.#quoting.port.allowance(this.#market);
  }

  mobilityOf(order: QuoteOrder): Mobility {
    const moves = this.#moves;
    if (moves === undefined || (moves === "unfilled" && order.filledLots > 0) || this.#isOverdue(order)) return "never";
    return order.askedNs === undefined ? "now" : "soon";
  }

  onFill({ orderId, side, priceTicks, qtyLots, leavesLots }: Fill): void {
    const order = this.orders[side].find(({ id }) => id === orderId);
    if (order !== undefined) {
      order.filledLots += qtyLots;
      order.lots = Math.max(0, order.lots - qtyLots);
      if (order.former !== undefined) order.former.lots = Math.max(0, order.former.lots - qtyLots);
    }
    // A fill at the price that an order is leaving counts against the rung that it is bound for.
    const fill = { side, priceTicks: order?.former === undefined ? priceTicks : order.priceTicks, lots: qtyLots };
    this.#untold.push(fill);
    this.#lose(fill);
    if (order !== undefined && leavesLots === 0) this.#end(side, order);
    for (const each of SIDES) this.#restraints[each].cappedUntilNs = -Infinity;
  }

  /** The strategy hears of the oldest fill that it did not know. */
  onFillTold(): void {
    this.#untold.shift();
  }

  /** @returns whether a step may have become possible */
  onOrder(event: OrderEvent): boolean {
    const { orderId, side, status } = event;
    if (status === "requestRejected") return this.#onRefused(orderId);
    const order = this.orders[side].find(({ id }) => id === orderId);
    if (order === undefined) return false;
    if (status === "accepted" || (status === "replaced" && order.former !== undefined)) {
      this.#onAnswered(side, order, status === "accepted" ? event.qtyLots : event.leavesLots);
      return this.#moves !== undefined;
    }
    this.#end(side, order);
    if (status === "denied" || status === "rejected") this.#restrain(side, event.clampedBy ?? event.reason);
    return true;
  }

  get #moves(): QuoteMoves | undefined {
    return this.#quoting.movesQuotes ? this.#quoting.port.moves?.(this.#market) : undefined;
  }

  #isOverdue({ askedNs = Infinity }: QuoteOrder): boolean {
    return this.#quoting.agent.nowNs - askedNs >= ANSWER_NS;
  }

  #onAnswered(side: SideName, order: QuoteOrder, grantedLots: Lots): void {
    order.askedNs = undefined;
    order.former = undefined;
    if (order.lots - grantedLots < leastQuoteLots(this.#quoting, this.#market, order.priceTicks)) return;
    order.untilNs = this.#quoting.agent.nowNs + CUT_NS;
    this.#tell(side, "a limit or the free funds have made an order smaller");
  }

  /** An order whose move is refused goes, and its successor finds out whether the reason lasts. The report names no side. */
  #onRefused(orderId: number): boolean {
    const order = SIDES.flatMap((side) => this.orders[side]).find(({ id }) => id === orderId);
    if (order?.former === undefined) return false;
    this.#cancel(order);
    return true;
  }

  #end(side: SideName, order: QuoteOrder): void {
    const orders = this.orders[side];
    orders.splice(orders.indexOf(order), 1);
    if (!order.isLeaving && order.lots > 0) this.#lose({ side, priceTicks: order.priceTicks, lots: order.lots });
  }

  #lose(loss: NewQuote): void {
    if (this.#wanted !== NO_LADDER) this.#wanted = afterLoss(this.#wanted, loss, this.orders[loss.side]);
  }

  /** Without this, each new ladder would send the refused order again. */
  #restrain(side: SideName, reason: string): void {
    if (reason === "postOnlyWouldTrade") return;
    const { nowNs } = this.#quoting.agent;
    const restraint = this.#restraints[side];
    if (isOfTheMoment(reason) || reason === "selfCross") restraint.pausedUntilNs = nowNs + PAUSE_NS;
    else {
      restraint.cappedUntilNs = nowNs + CAP_NS;
      restraint.capLots = fillableLots(this.orders[side]);
    }
    this.#tell(side, `an order was refused as ${reason}`);
  }

  #feasible(side: SideName): readonly Rung[] {
    const { agent, port } = this.#quoting;
    const rungs = this.#wanted[side];
    if (rungs.length === 0) return rungs;
    const obstacle = port.obstacle(this.#market, side);
    if (obstacle !== undefined) {
      this.#tell(side, `no quote is placed while ${obstacle}`);
      this.#wanted = { ...this.#wanted, [side]: [] };
      return [];
    }
    const { cappedUntilNs, capLots } = this.#restraints[side];
    const allowedLots = agent.nowNs < cappedUntilNs ? capLots : Infinity;
    const facingTicks = port.bestTicks(this.#market, side === "buy" ? "sell" : "buy");
    if (aheadBy(side, rungs[0].priceTicks, facingTicks) > MISTAKEN_SHARE * facingTicks)
      this.#tell(side, "a price was more than 1% beyond the other side of the book, and has stepped back");
    if (side === "buy") return bounded(side, rungs, facingTicks - 1, allowedLots);
    const lotsMax = Math.min(allowedLots, this.#sellableLots(totalLots(rungs)));
    return bounded(side, rungs, facingTicks + 1, lotsMax);
  }

  /** On spot, only one order can have a coin, and a stop-loss that rests at the exchange comes first. */
  #sellableLots(wantedLots: Lots): Lots {
    const { agent, stopsAtDesk } = this.#quoting;
    const { port } = agent.host;
    const market = this.#market;
    if (port.canShort?.(market) !== false) return Infinity;
    const heldLots = agent.position(market);
    this.#hasHadCoins ||= heldLots > 0;
    if (!this.#hasHadCoins)
      this.#tell("sell", "the strategy has no coins to sell until a bid fills; --holds gives a new one some");
    if (heldLots <= 0) return 0;
    const { stopLots } = port.holding(market);
    if (stopLots === 0 || stopsAtDesk || port.hedges.rules().some(({ lead }) => lead === market)) return heldLots;
    if (wantedLots > heldLots - stopLots)
      this.#tell("sell", "the stop-loss has their coins; to have both, add `stopsAtDesk: true` to `books`");
    return heldLots - stopLots;
  }

  #place({ side, priceTicks, lots }: NewQuote): void {
    const { agent, working } = this.#quoting;
    const id = this.#quoting.nextId();
    const order: NewOrder = { side, priceTicks, qtyLots: lots, postOnly: "reject", tag: "quote" };
    const request = requestOf(agent.name, order, id);
    Object.assign(request, { label: { orderId: id, tag: order.tag, joins: "nearest", isQuote: true } });
    const fresh = { isLeaving: false, former: undefined, filledLots: 0, askedNs: agent.nowNs, untilNs: Infinity };
    this.orders[side].push({ id, priceTicks, lots, ...fresh });
    this.firstSide = side === "buy" ? "sell" : "buy";
    working.add(id, this.#market, order);
    agent.host.submit(this.#market, request);
  }

  #move({ order, to: { side, priceTicks, lots } }: QuoteMove): void {
    const { agent } = this.#quoting;
    order.former = { priceTicks: order.priceTicks, lots: order.lots };
    order.priceTicks = priceTicks;
    order.lots = lots;
    order.askedNs = agent.nowNs;
    order.untilNs = Infinity;
    this.firstSide = side === "buy" ? "sell" : "buy";
    // The quantity includes all fills, so one that races the move comes off the new size.
    agent.host.replace(this.#market, order.id, { priceTicks, qtyLots: order.filledLots + lots });
  }

  #cancel(order: QuoteOrder): void {
    if (order.isLeaving) return;
    order.isLeaving = true;
    this.#quoting.agent.host.cancel(this.#market, order.id);
  }

  #tell(side: SideName, text: string): void {
    this.#quoting.tell(this.#market, `${side === "buy" ? "bids" : "asks"}: ${text}`);
  }
}

export function leastQuoteLots({ agent, port }: Quoting, market: Market, priceTicks: Ticks): Lots {
  return port.leastLots?.(market, priceTicks) ?? agent.host.port.leastLots(market, priceTicks);
}

function noRestraint(): Restraint {
  return { pausedUntilNs: -Infinity, cappedUntilNs: -Infinity, capLots: Infinity };
}
