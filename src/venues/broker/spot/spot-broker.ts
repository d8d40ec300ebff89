import { Reason } from "../../../model/reason.ts";
import type { Amount } from "../amount.ts";
import { amountOf, amountText, larger, sumOf, times } from "../amount.ts";
import { ApiError, attempt } from "../api-error.ts";
import { Broker } from "../broker.ts";
import type { BrokerMarket } from "../broker-market.ts";
import type { ClientFill, Match } from "../client-order.ts";
import { remember } from "../history.ts";
import { costOf } from "./market-sweep.ts";
import type { Balance, Movement, OrderList, SpotOrder } from "./spot-account.ts";
import { SpotAccount } from "./spot-account.ts";
import { applyPeg } from "./spot-filters.ts";
import { executionReport, fillsOf, listEvent } from "./spot-payloads.ts";

/** Spot balances, stop orders and order lists. */
export class SpotBroker extends Broker<SpotOrder> {
  /** The id of the last execution report. */
  executions = 0;
  #lists = 0;
  #movements = 0;
  #preventedMatches = 0;
  /** By market: orders that wait for their triggers. */
  readonly #waiting = this.markets.map(() => new Set<SpotOrder>());

  openAccount(balances = this.terms.balances): SpotAccount {
    const account = new SpotAccount(this.actor.venue.ledger.openAccount());
    for (const asset of this.markets.flatMap(({ base, quote }) => [base, quote]))
      account.balance(asset).free = amountOf(balances[asset] ?? "0");
    account.updateTime = this.clock.now;
    return account;
  }

  /** Places a checked order. @returns the venue's reason for refusing it, or `Reason.none` */
  place(order: SpotOrder): number {
    this.identify(order);
    if (order.trigger === undefined) return this.submit(order);
    this.#start(order);
    return Reason.none;
  }

  /** Places checked orders as a list. */
  placeList({ orders, working, clientId }: Pick<OrderList, "orders" | "working" | "clientId">): OrderList {
    const list = { id: ++this.#lists, clientId, time: this.clock.now, orders, working, isDone: false };
    const { account } = orders[0];
    for (const order of orders) {
      this.identify(order);
      order.list = list;
    }
    account.lists.add(list);
    account.listener?.(listEvent(list));
    for (const order of orders) {
      if (working === undefined || order === working) this.#start(order);
      else {
        order.status = "PENDING_NEW";
        this.onAccepted(order);
      }
    }
    return list;
  }

  /** Reduces an order's quantity. @returns whether the venue allowed it */
  amend(order: SpotOrder, lots: number, clientId: string): boolean {
    const { market, clientId: origClientOrderId, id: orderId } = order;
    const change = {
      origClientOrderId,
      newClientOrderId: clientId,
      origQty: market.qtyText(order.lots),
      newQty: market.qtyText(lots),
    };
    order.request = { clientId, origClientId: origClientOrderId };
    if (this.replace(order, { ticks: order.ticks, lots }) !== Reason.none) return false;
    const { orders, amendments } = order.account.in(market);
    orders.rename(order, clientId);
    order.amendments++;
    const [id, time] = [this.executions, order.updateTime];
    remember(amendments, {
      id,
      time,
      orderIds: [orderId],
      body: { symbol: market.symbol, orderId, executionId: id, ...change, time },
    });
    return true;
  }

  /** Moves funds into or out of the wallet. @returns the movement's id */
  move(account: SpotAccount, movement: Omit<Movement, "id" | "time">): number {
    const [{ asset, change }, time] = [movement, this.clock.now];
    this.credit(account, account.balance(asset), change);
    remember(account.movements, { ...movement, id: ++this.#movements, time });
    account.listener?.({ e: "balanceUpdate", E: time, a: asset, d: amountText(change), T: time });
    return this.#movements;
  }

  /** Adds to a free balance, and reports it once the current command is done. */
  credit(account: SpotAccount, balance: Balance, amount: Amount): void {
    balance.free += amount;
    account.updateTime = this.clock.now;
    const { changed, updateTime } = account;
    if (account.listener === undefined || changed.includes(balance) || changed.push(balance) > 1) return;
    this.defer(() => {
      account.listener?.({
        e: "outboundAccountPosition",
        E: updateTime,
        u: updateTime,
        B: changed.map(({ asset, free, locked }) => ({ a: asset, f: amountText(free), l: amountText(locked) })),
      });
      changed.length = 0;
    });
  }

  protected onAccepted(order: SpotOrder): void {
    order.account.in(order.market).orders.add(order);
    this.#update(order, "NEW");
  }

  protected onFill(order: SpotOrder, { id, ticks, lots, isMaker }: Match): void {
    const { account, market } = order;
    const [qty, quote] = [market.qty(lots), market.notional(ticks, lots)];
    const [paid, received, asset] = order.side === "BUY" ? [quote, qty, market.base] : [qty, quote, market.quote];
    const [charged, feeAsset] = order.quoteFeeRate === undefined ? [received, asset] : [quote, market.quote];
    const fee = times(charged, isMaker ? this.makerRate : this.takerRate);
    this.credit(account, order.source, -paid);
    this.credit(account, account.balance(asset), received);
    this.credit(account, account.balance(feeAsset), -fee);
    for (const pending of order.list?.orders ?? []) {
      if (!pending.awaitsProceeds) continue;
      pending.proceeds += feeAsset === asset ? received - fee : received;
      this.#lock(pending);
    }
    if (order.filledLots === lots) account.orderCredits += isMaker ? 5 : 1;
    const fill = { id, ticks, lots, isMaker, order, time: order.updateTime, fee, feeAsset, realizedPnl: 0n };
    remember(account.in(market).fills, fill);
    this.#update(order, "TRADE", fill);
  }

  protected onReplaced(order: SpotOrder): void {
    this.#update(order, "REPLACED");
  }

  protected onEnded(order: SpotOrder): void {
    this.#waiting[order.market.listed.index].delete(order);
    if (order.status === "EXPIRED") order.expiryReason ??= expiryInBook(order);
    this.#update(order, order.status === "EXPIRED_IN_MATCH" ? "TRADE_PREVENTION" : order.status);
  }

  protected onPrevented(order: SpotOrder, lots: number): void {
    const { market, updateTime: time } = order;
    const { orders, preventedMatches } = order.account.in(market);
    const taker = this.taker ?? order;
    // The book reports the maker first, unless the maker stays.
    if (order !== taker || order.prevention === "EXPIRE_TAKER" || preventedMatches.length === 0) {
      const maker = order === taker ? bestAgainst(taker, orders.open.values()) : order;
      const id = this.#preventedMatches++;
      const body = {
        symbol: market.symbol,
        preventedMatchId: id,
        takerOrderId: taker.id,
        makerSymbol: market.symbol,
        makerOrderId: maker.id,
        tradeGroupId: -1,
        selfTradePreventionMode: taker.prevention,
        price: market.priceText(maker.ticks),
        transactTime: time,
      };
      remember(preventedMatches, { id, time, orderIds: [taker.id, maker.id], body });
    }
    const { id, orderIds, body } = preventedMatches[preventedMatches.length - 1];
    Object.assign(body, {
      [order === taker ? "takerPreventedQuantity" : "makerPreventedQuantity"]: market.qtyText(lots),
    });
    order.prevented = { matchId: id, lots, counterOrderId: orderIds[order === taker ? 1 : 0] };
    if (order.leavesLots > 0) this.#update(order, "TRADE_PREVENTION");
  }

  protected onPrice(market: BrokerMarket, ticks: number): void {
    const waiting = this.#waiting[market.listed.index];
    for (const order of waiting) {
      if (order.trigger?.follow(ticks, this.clock.now) !== true) continue;
      waiting.delete(order);
      this.defer(() => {
        if (!order.isOpen || order.sibling?.filledLots) return;
        if (order.sibling) this.#expire(order.sibling, "OCO_TRIGGER");
        this.#work(order);
      });
    }
  }

  #start(order: SpotOrder): void {
    order.status = "NEW";
    order.updateTime = this.clock.now;
    if (order.trigger === undefined) return this.#work(order);
    order.trigger.follow(order.market.lastTicks, this.clock.now);
    this.#waiting[order.market.listed.index].add(order);
    this.onAccepted(order);
  }

  /** Sends an order that can no longer be refused to the book, or lets it expire. */
  #work(order: SpotOrder): void {
    order.account.in(order.market).orders.add(order);
    if (attempt(() => applyPeg(order, this.clock.now)) instanceof ApiError) return this.#expire(order, "REJECTED");
    const isFunded = costOf(order) <= order.source.free + order.locked + (order.sibling?.locked ?? 0n);
    if (!isFunded || this.submit(order) !== Reason.none) this.#expire(order, "REJECTED");
  }

  #expire(order: SpotOrder, reason: string): void {
    if (order.isOpen) order.expiryReason = reason;
    this.end(order, "EXPIRED");
  }

  #lock(order: SpotOrder): void {
    const { account, sibling, source } = order;
    const need = larger(order.need, sibling?.need ?? 0n);
    const more = need - order.locked - (sibling?.locked ?? 0n);
    order.locked = need;
    if (sibling) sibling.locked = 0n;
    source.locked += more;
    if (more !== 0n) this.credit(account, source, -more);
  }

  #update(order: SpotOrder, execution: string, fill?: ClientFill<SpotOrder>): void {
    const { account, list } = order;
    this.#lock(order);
    if (!order.isOpen) account.in(order.market).orders.close(order);
    this.executions++;
    account.listener?.(executionReport(order, execution, this.executions, fill));
    this.watcher?.onChange({ order, execution, fill });
    if (list && (fill || !order.isOpen)) this.defer(() => this.#advance(list, order));
  }

  /** Applies a list's contingencies after one of its orders has traded or ended. */
  #advance(list: OrderList, order: SpotOrder): void {
    const { sibling, account, market } = order;
    const hasLostToSibling =
      sibling !== undefined && (sibling.filledLots > 0 || (sibling.trigger !== undefined && sibling.workingTime >= 0));
    if (sibling && !hasLostToSibling) this.#expire(sibling, "OCO_TRIGGER");
    if (order === list.working && !order.isOpen) {
      for (const pending of list.orders.filter(({ status }) => status === "PENDING_NEW")) {
        if (order.status === "FILLED") {
          // In an OPO list the pending orders sell what the working order has received.
          pending.lots ||= Number(
            (market.qty(order.filledLots) - sumOf(fillsOf(order), ({ fee }) => fee)) / market.lot,
          );
          this.#start(pending);
        } else this.#expire(pending, "OTO_PHASE_ONE_EXPIRED");
      }
    }
    if (list.isDone || list.orders.some(({ isOpen }) => isOpen)) return;
    list.isDone = true;
    account.lists.close(list);
    account.listener?.(listEvent(list));
  }
}

function bestAgainst(taker: SpotOrder, orders: Iterable<SpotOrder>): SpotOrder {
  const sign = taker.side === "BUY" ? 1 : -1;
  const opposite = [...orders].filter(({ side, workingTime }) => side !== taker.side && workingTime >= 0);
  return opposite.sort((one, other) => sign * (one.ticks - other.ticks)).at(0) ?? taker;
}

function expiryInBook({ ticks, timeInForce }: SpotOrder): string {
  if (timeInForce === "IOC") return "UNFILLED_IOC_QUANTITY_EXPIRED";
  if (timeInForce === "FOK") return "UNFILLED_FOK_ORDER_EXPIRED";
  return ticks === 0 ? "INSUFFICIENT_LIQUIDITY" : "EXCHANGE_CANCELED";
}
