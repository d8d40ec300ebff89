import type { Lots, Ticks } from "../../core/units.ts";
import type { BookDeltaEvent, MarketEvent, PriceLevel, TradeEvent } from "../../desk/model/market-event.ts";
import { Side } from "../../model/side.ts";
import type { FollowedBook } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { QueueAdvances } from "../../venues/paper/queue-advances.ts";
import { nearestSteps } from "../../connectors/remote/exchange-amounts.ts";
import type { PaperOrder } from "./paper-account.ts";

/** A stop that waits at the desk sends its order within this time of the trade that has fired it. */
const FIRED_MS = 1_000;

export interface PaperMatch extends PriceLevel {
  readonly isMaker: boolean;
}

export interface PaperBookHost {
  /** The account's position in a contract. */
  heldLots(): Lots;
  /** Stores an order's new state and its matches, and tells the desk. @returns the order after them */
  record(order: PaperOrder, matches: readonly PaperMatch[]): PaperOrder;
}

interface Working {
  order: PaperOrder;
  readonly side: Side;
  /** 1 for a purchase, -1 for a sale: with the sign, a higher price is a worse one. */
  readonly sign: number;
  /** Where it, or its target, rests. */
  readonly limitTicks: Ticks | undefined;
  readonly triggerTicks: Ticks | undefined;
  /** The price of the trade that has fired it. It takes nothing at a better one. */
  firedTicks?: Ticks | undefined;
  aheadLots: Lots;
  readonly advances: QueueAdvances;
}

/**
 * Fills an account's orders against a real market that does not see them. A taker walks the book, and what it takes is
 * gone until a frame names the level again. A resting order queues behind the level's lots, and is filled by trades
 * that reach it or by a book that crosses it. A stop triggers on a trade, and gets no better price than that trade's:
 * the book comes by another stream, and may be older or newer.
 */
export class PaperBook {
  readonly #market: FollowedBook;
  readonly #host: PaperBookHost;
  readonly #working = new Map<string, Working>();
  /** By the taker's side, then by price. */
  readonly #taken = [new Map<Ticks, Lots>(), new Map<Ticks, Lots>()];
  #lastTicks: Ticks | undefined;
  #lastTradeMs = -Infinity;

  constructor(market: FollowedBook, host: PaperBookHost, open: readonly PaperOrder[]) {
    this.#market = market;
    this.#host = host;
    for (const order of open) this.#working.set(order.orderId, this.#workingOf(order));
  }

  /** @throws {ConnectorError} where an exchange would refuse it */
  submit(order: PaperOrder): PaperOrder {
    const working = this.#workingOf(order);
    const { stop, timeInForce } = order;
    const mayBeFired = order.cancelsOwn && stop === undefined && timeInForce === "IOC";
    if (mayBeFired && Date.now() - this.#lastTradeMs < FIRED_MS) working.firedTicks = this.#lastTicks;
    const matches = this.#matchesOf(working);
    if (this.#roomOf(working) === 0) throw refusal("reduceOnlyWouldIncrease");
    if (this.#isReached(working) || (stop !== undefined && matches.length > 0)) throw refusal("stopWouldTrigger");
    if (matches.length > 0 && timeInForce === "postOnly") throw refusal("postOnlyWouldTrade");
    const rests = stop !== undefined || timeInForce === "GTC" || timeInForce === "postOnly";
    const isShort = matches.reduce((sum, { lots }) => sum + lots, 0) < this.#roomOf(working);
    working.order = { ...order, status: rests ? "open" : "expired" };
    this.#take(working, timeInForce === "FOK" && isShort ? [] : matches);
    return working.order;
  }

  /** Puts a post-only order behind the lots at its new price. One that would trade there, or has filled enough, ends. */
  move(moved: PaperOrder): PaperOrder {
    const working = this.#workingOf(moved);
    if (this.#roomOf(working) <= 0) working.order = { ...moved, status: "canceled" };
    else if (this.#matchesOf(working).length > 0)
      working.order = { ...moved, status: "canceled", reason: "postOnlyWouldTrade" };
    // The order of the map is that of arrival.
    this.forget(moved);
    this.#record(working, []);
    return working.order;
  }

  forget({ orderId }: PaperOrder): void {
    this.#working.delete(orderId);
  }

  /** Takes the new state of an order that was changed elsewhere. */
  renew(order: PaperOrder): void {
    if (order.status === "open") this.#working.set(order.orderId, this.#workingOf(order));
    else this.forget(order);
  }

  onEvent(event: MarketEvent): void {
    if (event.kind === "trade") this.#onTrade(event);
    else if (event.kind === "bookDelta") this.#onDelta(event);
    else if (event.kind === "bookSnapshot") for (const taken of this.#taken) taken.clear();
    else if (event.kind !== "quote") return;
    for (const working of this.#byPriority()) {
      const { limitTicks = 0, order } = working;
      if (this.#isReached(working)) {
        const triggered = { ...this.#workingOf({ ...order, isTriggered: true }), firedTicks: this.#lastTicks };
        this.#take(triggered, this.#matchesOf(triggered));
        // What is left of a stop with a limit now rests there like any order.
        if (Number.isFinite(triggered.limitTicks)) triggered.firedTicks = undefined;
      } else if (event.kind !== "trade") {
        const matches = this.#matchesOf(working);
        if (matches.length > 0) this.#take(working, matches, Number.isFinite(limitTicks) ? limitTicks : undefined);
      }
    }
  }

  #onDelta({ updates, eventNs }: BookDeltaEvent): void {
    for (const { side, priceTicks, lots } of updates) {
      this.#taken[otherThan(side)].delete(priceTicks);
      for (const working of this.#working.values()) {
        if (working.side !== side || working.limitTicks !== priceTicks) continue;
        // The order may have joined a best price that is newer than this frame.
        const best = this.#market.levels(side, 1).at(0);
        const shownLots = best?.priceTicks === priceTicks ? Math.max(lots, best.lots) : lots;
        if (shownLots >= working.aheadLots) continue;
        working.advances.onChange(eventNs, shownLots - working.aheadLots);
        working.aheadLots = shownLots;
      }
    }
  }

  #onTrade({ priceTicks, qtyLots, aggressor, eventNs }: TradeEvent): void {
    this.#lastTicks = priceTicks;
    this.#lastTradeMs = Date.now();
    let leftLots = qtyLots;
    for (const working of this.#byPriority()) {
      const { side, sign, limitTicks = Infinity, advances } = working;
      if (aggressor === side || !Number.isFinite(limitTicks) || sign * priceTicks > sign * limitTicks) continue;
      let reachingLots = leftLots;
      if (priceTicks === limitTicks) {
        // The book may have shown this trade already.
        const freshLots = leftLots - advances.claim(eventNs, leftLots);
        reachingLots = freshLots - working.aheadLots;
        working.aheadLots = Math.max(0, 0 - reachingLots);
      }
      const lots = Math.min(reachingLots, this.#roomOf(working));
      if (lots <= 0) continue;
      leftLots -= lots;
      this.#record(working, [{ priceTicks: limitTicks, lots, isMaker: true }]);
    }
  }

  /** @param restsAt the price of an order that the book has crossed */
  #take(working: Working, levels: readonly PriceLevel[], restsAt?: Ticks): void {
    this.#record(
      working,
      levels.map(({ priceTicks, lots }) => ({
        priceTicks: restsAt ?? takerTicks(working, priceTicks),
        lots,
        isMaker: restsAt !== undefined,
      })),
    );
    const taken = this.#taken[working.side];
    for (const { priceTicks, lots } of levels) taken.set(priceTicks, (taken.get(priceTicks) ?? 0) + lots);
  }

  #record(working: Working, matches: readonly PaperMatch[]): void {
    working.order = this.#host.record(working.order, matches);
    if (working.order.status === "open" && this.#roomOf(working) === 0)
      working.order = this.#host.record({ ...working.order, status: "expired" }, []);
    if (working.order.status === "open") this.#working.set(working.order.orderId, working);
    else this.forget(working.order);
  }

  /** What the book offers an order right now. */
  #matchesOf(working: Working): PriceLevel[] {
    const { side, sign, limitTicks } = working;
    const best = this.#market.levels(otherThan(side), 1).at(0);
    if (
      limitTicks === undefined ||
      best === undefined ||
      sign * takerTicks(working, best.priceTicks) > sign * limitTicks
    )
      return [];
    const matches: PriceLevel[] = [];
    let leftLots = this.#roomOf(working);
    for (const { priceTicks, lots: shownLots } of this.#market.levels(otherThan(side), Infinity)) {
      if (leftLots === 0 || sign * priceTicks > sign * limitTicks) break;
      const lots = Math.min(leftLots, shownLots - (this.#taken[side].get(priceTicks) ?? 0));
      if (lots <= 0) continue;
      matches.push({ priceTicks, lots });
      leftLots -= lots;
    }
    return matches;
  }

  #roomOf({ order, sign }: Working): Lots {
    const { lot } = this.#market.instrument;
    const leavesLots = nearestSteps(order.qty, lot) - nearestSteps(order.filledQty, lot);
    return order.reduceOnly ? Math.max(0, Math.min(leavesLots, -sign * this.#host.heldLots())) : leavesLots;
  }

  #isReached({ sign, triggerTicks }: Working): boolean {
    return triggerTicks !== undefined && this.#lastTicks !== undefined && sign * this.#lastTicks >= sign * triggerTicks;
  }

  #byPriority(): Working[] {
    const reach = ({ sign, limitTicks = 0 }: Working): number => sign * limitTicks;
    return [...this.#working.values()].sort((a, b) => reach(b) - reach(a));
  }

  #workingOf(order: PaperOrder): Working {
    const { stop, isTriggered, price } = order;
    const [side, sign] = [Side[order.side], order.side === "buy" ? 1 : -1] as const;
    const ticksOf = (text: string | undefined): Ticks | undefined =>
      text === undefined ? undefined : nearestSteps(text, this.#market.instrument.tick);
    const limitTicks = isTriggered
      ? (ticksOf(stop?.limitPrice) ?? sign * Infinity)
      : ticksOf(stop === undefined ? price : stop.targetPrice);
    return {
      order,
      side,
      sign,
      limitTicks,
      triggerTicks: isTriggered ? undefined : ticksOf(stop?.triggerPrice),
      aheadLots: this.#market.levels(side, Infinity).find(({ priceTicks }) => priceTicks === limitTicks)?.lots ?? 0,
      advances: new QueueAdvances(),
    };
  }
}

function takerTicks({ sign, firedTicks }: Working, shownTicks: Ticks): Ticks {
  return firedTicks === undefined || sign * shownTicks > sign * firedTicks ? shownTicks : firedTicks;
}

function otherThan(side: Side): Side {
  return side === Side.buy ? Side.sell : Side.buy;
}

function refusal(reason: string): ConnectorError {
  return new ConnectorError("refused", `refused on paper: ${reason}`, { reason });
}
