import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { MarketRules } from "../../desk/model/market-rules.ts";
import { reversalOf } from "../../desk/model/venue-fill.ts";
import type { ExchangeClosing, VenueFill } from "../../desk/model/venue-fill.ts";
import type { OutgoingOrder, VenueOrderEvent } from "../../desk/model/venue-port.ts";
import type { Listed } from "../../model/listing.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { LineMessage, LineMove, LineRequest } from "../../connectors/remote/exchange-adapter.ts";

export interface ModelOrder extends Pick<
  OutgoingOrder,
  "clientOrderId" | "side" | "stop" | "reducesAccount" | "supersedes" | "carries"
> {
  readonly rests: boolean;
  readonly postOnly?: boolean;
  limitTicks: Ticks;
  qtyLots: Lots;
  /** For a carried stop, until this entry has wholly filled. Meanwhile `qtyLots` are the coins that are locked for it. */
  awaits?: ModelOrder | undefined;
  filledLots: Lots;
  isOpen: boolean;
}

/** The most open orders in one market, and the most stops among them. */
export interface OrderCaps {
  readonly ordersMax: number;
  readonly stopsMax: number;
}

/** Those of Binance spot (`MAX_NUM_ORDERS`, `MAX_NUM_ALGO_ORDERS`) and of Bybit's contracts. */
export const ORDER_CAPS: Readonly<Record<MarketRules["kind"], OrderCaps>> = {
  spot: { ordersMax: 200, stopsMax: 5 },
  contract: { ordersMax: 500, stopsMax: 10 },
};

/**
 * One account in one market of an exchange, in simulated time and in the desk's numbers. It shares no code with the desk,
 * and refuses what Binance refuses: locked coins, small orders, a wrong lot, a stop that would trigger at once, a
 * reduce-only order with nothing to reduce, a post-only order that would trade, an order beyond its caps.
 * The fee of a spot purchase is taken in the coin.
 */
export class ModelAccount {
  readonly orders = new Map<string, ModelOrder>();
  readonly fills: VenueFill[] = [];
  /** Ids that came twice. */
  readonly repeated: string[] = [];
  rules: MarketRules;
  bidTicks: Ticks = 300_000;
  /** What one fill has at most. */
  depthLots: Lots = Infinity;
  /** What its quotes show at the best prices. */
  shownLots: Lots = 1e6;
  spreadTicks: Ticks = 10;
  feeRate = 0.001;
  mayBust = false;
  baseUnits = 0;
  quoteUnits = 100_000e6;
  readonly #listed: Listed;
  readonly #host: { readonly nowNs: () => Nanos; readonly report: (event: VenueOrderEvent) => void };

  constructor(
    rules: MarketRules,
    listed: Listed,
    host: { nowNs: () => Nanos; report: (event: VenueOrderEvent) => void },
  ) {
    this.rules = { stopsMax: ORDER_CAPS[rules.kind].stopsMax, ...rules };
    this.#listed = listed;
    this.#host = host;
  }

  get lots(): number {
    return this.baseUnits / this.#listed.lotUnits;
  }

  /** Those that can trade. */
  get open(): readonly ModelOrder[] {
    return [...this.orders.values()].filter(({ isOpen, awaits }) => isOpen && awaits === undefined);
  }

  get freeLots(): number {
    return [...this.orders.values()].reduce(
      (free, order) => free - (order.isOpen && order.side === Side.sell ? order.qtyLots - order.filledLots : 0),
      this.lots,
    );
  }

  /** Does what a desk asks about one order. */
  serve(
    request: Exclude<LineRequest, { kind: "subscribe" | "requestAccount" | "cancelAll" }>,
    answer: (event: LineMessage) => void,
  ): void {
    if (request.kind === "submit") {
      const { timeInForce } = request.order;
      const rests = timeInForce === TimeInForce.GTC || timeInForce === TimeInForce.DAY;
      const reason = this.place({ ...request.order, rests });
      if (reason !== undefined)
        answer({
          kind: "rejected",
          clientOrderId: request.order.clientOrderId,
          refusal: { reason, isRetryable: false, isOrdinary: true },
        });
      return;
    }
    if (request.kind === "replace") {
      const { clientOrderId, revision } = request.move;
      const reason = this.amend(request.move);
      if (reason !== undefined)
        answer({ kind: "replaceRejected", clientOrderId, revision, refusal: { reason, isRetryable: false } });
      else if (this.orders.get(clientOrderId)?.isOpen === true) answer({ kind: "replaced", clientOrderId, revision });
      return;
    }
    const { clientOrderId } = request;
    const order = this.orders.get(clientOrderId);
    if (request.kind === "cancel")
      return order?.isOpen === true ? this.cancel(order) : answer({ kind: "cancelRejected", clientOrderId });
    for (const fill of this.fills)
      if (fill.clientOrderId === clientOrderId) answer({ kind: "filled", clientOrderId, fill });
    const status = order?.isOpen === true ? "working" : "done";
    answer({
      kind: "status",
      query: request.query,
      clientOrderId,
      status: order ? status : "notFound",
      filledLots: order?.filledLots ?? 0,
      ...(order !== undefined &&
        this.rules.moves !== undefined && {
          terms: { limitTicks: order.limitTicks, qtyLots: order.qtyLots, mayChange: false },
        }),
    });
  }

  /** Moves a post-only order. One that would trade, or has filled as much already, ends. @returns why it was refused */
  amend({ clientOrderId, limitTicks, qtyLots }: LineMove): string | undefined {
    const { moves, kind } = this.rules;
    const order = this.orders.get(clientOrderId);
    if (order?.isOpen !== true || (moves === "unfilled" && order.filledLots > 0)) return "unknownOrder";
    if (moves === undefined || order.postOnly !== true) return "invalidFlags";
    // The order's own coins and its place among the open orders are free for the new terms.
    order.isOpen = false;
    const refusal = qtyLots <= order.filledLots ? "replacedAway" : this.#refusalOf({ ...order, limitTicks, qtyLots });
    order.isOpen = true;
    if (refusal === undefined) Object.assign(order, { limitTicks, qtyLots });
    // Spot has canceled the order before it looks at the successor.
    else if (kind === "spot" || refusal === "replacedAway" || refusal === "postOnlyWouldTrade")
      this.cancel(order, refusal);
    else return refusal;
    return undefined;
  }

  /** @returns why it was refused */
  place(terms: Omit<ModelOrder, "filledLots" | "isOpen">): string | undefined {
    const order = { ...terms, filledLots: 0, isOpen: true };
    if (this.orders.has(order.clientOrderId)) this.repeated.push(order.clientOrderId);
    const refusal = this.#cancelSuperseded(order) ?? this.#refusalOf(order);
    if (refusal !== undefined) return refusal;
    this.orders.set(order.clientOrderId, order);
    this.#host.report({ kind: "accepted", clientOrderId: order.clientOrderId });
    this.#placeCarried(order);
    if (order.stop === undefined && this.#takes(order.side, order.limitTicks))
      this.#fill(order, this.#touch(order.side), "taker");
    if (!order.rests) this.cancel(order, "iocRemainder");
    return undefined;
  }

  cancel(order: ModelOrder, reason = "none"): void {
    this.end(order, "canceled", reason);
  }

  end(order: ModelOrder, kind: "canceled" | "expired", reason = "none"): void {
    if (!order.isOpen) return;
    order.isOpen = false;
    this.#host.report({ kind, clientOrderId: order.clientOrderId, filledLots: order.filledLots, reason });
    const other = order.awaits ?? this.#carriedBy(order);
    if (other !== undefined) this.cancel(other);
  }

  move(bidTicks: Ticks): void {
    this.bidTicks = bidTicks;
    for (const order of this.orders.values()) {
      if (!order.isOpen || order.awaits !== undefined) continue;
      const limitTicks = order.stop === undefined ? order.limitTicks : order.stop.targetTicks;
      if (this.#triggers(order)) this.#fill(order, this.#touch(order.side), "taker");
      else if (limitTicks !== undefined && this.#takes(order.side, limitTicks)) this.#fill(order, limitTicks, "maker");
    }
  }

  /** Cancels a trade in a contract, as a broker does. */
  bust(original: VenueFill): void {
    const { side, qtyLots, priceTicks, feeUnits, fillId } = original;
    const lots = side === Side.buy ? qtyLots : 0 - qtyLots;
    this.baseUnits -= lots * this.#listed.lotUnits;
    this.quoteUnits += lots * priceTicks * this.#listed.tickLotUnits + feeUnits;
    const clientOrderId = `~bust:${fillId}`;
    const fill = {
      ...reversalOf(original),
      clientOrderId,
      bustOf: original.clientOrderId,
      venueTimeNs: this.#host.nowNs(),
    };
    this.fills.push(fill);
    this.#host.report({ kind: "filled", clientOrderId, fill });
  }

  /** Closes lots of a contract at the touch, as the exchange does by itself. The charge comes on top of the usual fee. */
  closeByExchange(byExchange: ExchangeClosing, { qtyLots = Math.abs(this.lots), chargeUnits = 0 } = {}): void {
    const { lotUnits, tickLotUnits, quoteAsset: feeAsset } = this.#listed;
    const side = this.lots > 0 ? Side.sell : Side.buy;
    const priceTicks = this.#touch(side);
    const lots = side === Side.buy ? qtyLots : 0 - qtyLots;
    const feeUnits = Math.round(qtyLots * priceTicks * tickLotUnits * this.feeRate);
    this.baseUnits += lots * lotUnits;
    this.quoteUnits -= lots * priceTicks * tickLotUnits + feeUnits + chargeUnits;
    const fillId = String(this.fills.length + 1);
    const clientOrderId = `~${byExchange}:${fillId}`;
    const trade = { market: this.rules.market, fillId, clientOrderId, side, priceTicks, qtyLots, byExchange };
    const charge = { feeAsset, feeUnits: chargeUnits, ...(chargeUnits !== 0 && { chargedNs: this.#host.nowNs() }) };
    const fees = { feeAsset, feeUnits, otherFees: [charge] };
    const fill: VenueFill = { ...trade, ...fees, liquidity: "taker", venueTimeNs: this.#host.nowNs() };
    this.fills.push(fill);
    this.#host.report({ kind: "filled", clientOrderId, fill });
  }

  #placeCarried(entry: ModelOrder): void {
    if (entry.carries === undefined) return;
    const { clientOrderId, triggerTicks } = entry.carries;
    if (this.orders.has(clientOrderId)) this.repeated.push(clientOrderId);
    const terms = { clientOrderId, side: Side.sell, limitTicks: triggerTicks, stop: { triggerTicks }, rests: true };
    this.orders.set(clientOrderId, { ...terms, qtyLots: 0, filledLots: 0, isOpen: true, awaits: entry });
    this.#host.report({ kind: "accepted", clientOrderId });
  }

  #carriedBy({ carries }: ModelOrder): ModelOrder | undefined {
    return carries && this.orders.get(carries.clientOrderId);
  }

  /** Gives a carried stop what its entry has received. */
  #payCarried(entry: ModelOrder): void {
    const stop = this.#carriedBy(entry);
    if (stop === undefined) return;
    const lots = entry.filledLots - Math.ceil(entry.filledLots / (1 / this.feeRate));
    stop.qtyLots = lots - (lots % this.rules.stepLots);
    if (!entry.isOpen) stop.awaits = undefined;
  }

  /** @returns why the first half of a cancel-replace has failed */
  #cancelSuperseded({ supersedes, stop }: ModelOrder): string | undefined {
    if (supersedes === undefined) return undefined;
    if (this.rules.replacesStops !== true || stop?.targetTicks !== undefined) return "invalidFlags";
    const old = this.orders.get(supersedes);
    if (old?.isOpen !== true || old.filledLots > 0) return "refusedByExchange";
    this.cancel(old);
    return undefined;
  }

  #refusalOf(order: ModelOrder): string | undefined {
    const { side, qtyLots, stop, reducesAccount = false } = order;
    const { kind, stepLots, notionalUnitsMin, stops } = this.rules;
    const isReduceOnly = this.#hasReduceOnly() && reducesAccount;
    if (order.carries !== undefined && (this.rules.carriesStops !== true || side !== Side.buy)) return "invalidFlags";
    if (qtyLots % stepLots !== 0) return "invalidQty";
    if (
      !isReduceOnly &&
      qtyLots * (stop?.triggerTicks ?? order.limitTicks) * this.#listed.tickLotUnits < notionalUnitsMin
    )
      return "minNotional";
    if (isReduceOnly && this.#closable(side) === 0) return "reduceOnlyWouldIncrease";
    if (kind === "spot" && side === Side.sell && qtyLots > this.freeLots) return "insufficientFunds";
    if (this.#exceedsCaps(order)) return "tooManyOrders";
    if (order.postOnly === true && this.#takes(side, order.limitTicks)) return "postOnlyWouldTrade";
    if (stop === undefined) return undefined;
    if (stop.targetTicks !== undefined && (stops !== "withTarget" || this.#takes(side, stop.targetTicks)))
      return "invalidPrice";
    return stops === "none" || this.#triggers(order) ? "invalidPrice" : undefined;
  }

  /** A carried stop counts from the start, and a stop's target is an order of its own. */
  #exceedsCaps(order: ModelOrder): boolean {
    const { ordersMax, stopsMax } = ORDER_CAPS[this.rules.kind];
    const open = [...this.orders.values(), order].filter(({ isOpen }) => isOpen);
    const carried = order.carries === undefined ? 0 : 1;
    const stops = open.filter(({ stop }) => stop !== undefined);
    const targets = stops.filter(({ stop }) => stop?.targetTicks !== undefined);
    return stops.length + carried > stopsMax || open.length + targets.length + carried > ordersMax;
  }

  fillPart(order: ModelOrder, lots: Lots): void {
    this.#fill(order, order.limitTicks ?? this.#touch(order.side), "maker", order.filledLots + lots);
  }

  #fill(
    order: ModelOrder,
    priceTicks: Ticks,
    liquidity: VenueFill["liquidity"],
    untilLots: Lots = order.qtyLots,
  ): void {
    const { clientOrderId, side } = order;
    const { lotUnits, tickLotUnits, baseAsset, quoteAsset } = this.#listed;
    const isReduceOnly = this.#hasReduceOnly() && order.reducesAccount === true;
    while (order.isOpen && order.filledLots < untilLots) {
      const qtyLots = Math.min(
        untilLots - order.filledLots,
        this.depthLots,
        isReduceOnly ? this.#closable(side) : Infinity,
      );
      if (qtyLots === 0) return this.cancel(order);
      const [base, quote, sign] = [qtyLots * lotUnits, qtyLots * priceTicks * tickLotUnits, side === Side.buy ? 1 : -1];
      const isInCoin = this.rules.kind === "spot" && side === Side.buy;
      const feeUnits = Math.round((isInCoin ? base : quote) / (1 / this.feeRate));
      this.baseUnits += sign * base - (isInCoin ? feeUnits : 0);
      this.quoteUnits -= sign * quote + (isInCoin ? 0 : feeUnits);
      order.filledLots += qtyLots;
      order.isOpen = order.filledLots < order.qtyLots;
      this.#payCarried(order);
      const traded = {
        market: this.rules.market,
        clientOrderId,
        side,
        priceTicks,
        qtyLots,
        liquidity,
        feeUnits,
        feeAsset: isInCoin ? baseAsset : quoteAsset,
        ...(this.mayBust && { isBustable: true as const }),
      };
      const fill = { ...traded, fillId: String(this.fills.length + 1), venueTimeNs: this.#host.nowNs() };
      this.fills.push(fill);
      this.#host.report({ kind: "filled", clientOrderId, fill });
      // A fill of a list's target ends its stop, and the remainder rests on.
      if (liquidity === "maker") return void Object.assign(order, { stop: undefined });
    }
  }

  #hasReduceOnly(): boolean {
    return this.rules.kind === "contract" && this.rules.lacksReduceOnly !== true;
  }

  #closable(side: Side): Lots {
    return Math.max(0, side === Side.sell ? this.lots : 0 - this.lots);
  }

  #touch(side: Side): Ticks {
    return this.bidTicks + (side === Side.buy ? this.spreadTicks : 0);
  }

  #takes(side: Side, limitTicks: Ticks): boolean {
    return side === Side.buy ? limitTicks >= this.#touch(side) : limitTicks <= this.#touch(side);
  }

  #triggers({ side, stop }: ModelOrder): boolean {
    if (stop === undefined) return false;
    return side === Side.sell ? this.bidTicks + 5 <= stop.triggerTicks : this.bidTicks + 5 >= stop.triggerTicks;
  }
}
