import type { LineMove } from "../../src/connectors/remote/exchange-adapter.ts";
import { NS_PER_MILLISECOND } from "../../src/core/units.ts";
import type { Lots, Nanos, Ticks } from "../../src/core/units.ts";
import type { OutgoingOrder } from "../../src/desk/model/venue-port.ts";
import { TimeInForce } from "../../src/model/order-flags.ts";
import { Side } from "../../src/model/side.ts";
import type { ModelOrder } from "../../src/testing/desk/model-account.ts";
import { ModelAccount } from "../../src/testing/desk/model-account.ts";

const RELEASE_LAG_NS = 800 * NS_PER_MILLISECOND;
/** As at Binance's perpetuals, from the mark price. */
const BAND = 0.05;
const TRADE_LAG_NS = 1_000 * NS_PER_MILLISECOND;

type Terms = Parameters<ModelAccount["place"]>[0];
type Request = Parameters<ModelAccount["serve"]>[0];
type Answer = Parameters<ModelAccount["serve"]>[1];

/** An order that has reached the exchange. */
export interface Arrival {
  readonly order: OutgoingOrder;
  readonly atNs: Nanos;
  /** Whether its price reached the other side of the book. */
  readonly crosses: boolean;
  /** Whether it reached an open order of the same account. */
  readonly meetsOwn: boolean;
  readonly refusal: string | undefined;
}

/** An account at an exchange that can limit requests, free coins late, and run out of quotes. */
export class TroubledAccount extends ModelAccount {
  isRateLimited = false;
  releasesLate = false;
  /** If set, a triggered stop meets the account's limit orders beyond its trigger before others do, and they end as this. */
  selfTrades: "canceled" | "expired" | undefined;
  /** What orders at the market can still take. */
  bookLots: Lots = Infinity;
  /** If set, a limit beyond the price band around it is refused. */
  markTicks: Ticks | undefined;
  readonly arrivals: Arrival[] = [];
  readonly moves: ({ readonly move: LineMove } & Omit<Arrival, "order" | "crosses">)[] = [];
  /** By id: when an order was canceled. */
  readonly canceledNs = new Map<string, Nanos>();
  protected readonly nowNs: () => Nanos;
  readonly #locks: { readonly lots: Lots; readonly untilNs: Nanos }[] = [];

  constructor(...[rules, listed, host]: ConstructorParameters<typeof ModelAccount>) {
    super(rules, listed, host);
    this.nowNs = host.nowNs;
    this.spreadTicks = 1;
  }

  override get freeLots(): number {
    return this.#locks.reduce(
      (free, { lots, untilNs }) => (untilNs > this.nowNs() ? free - lots : free),
      super.freeLots,
    );
  }

  override serve(request: Request, answer: Answer): void {
    if (request.kind === "submit") return this.#submit({ ...request, order: this.#asLineSends(request.order) }, answer);
    if (request.kind === "replace" && this.isRateLimited) {
      const { clientOrderId, revision } = request.move;
      const refusal = { reason: "rateLimited", isRetryable: true };
      return answer({ kind: "replaceRejected", clientOrderId, revision, refusal });
    }
    const freeBefore = this.freeLots;
    super.serve(request, answer);
    if (request.kind === "cancel" && this.releasesLate)
      this.#locks.push({ lots: this.freeLots - freeBefore, untilNs: this.nowNs() + RELEASE_LAG_NS });
  }

  override amend(move: LineMove): string | undefined {
    const refusal = super.amend(move);
    const order = this.orders.get(move.clientOrderId);
    const meetsOwn = refusal === undefined && order?.isOpen === true && this.#meetsOwn(order);
    this.moves.push({ move, atNs: this.nowNs(), meetsOwn, refusal });
    return refusal;
  }

  override place(terms: Terms): string | undefined {
    if (this.rules.haltedAs !== undefined) return "marketClosed";
    const sign = terms.side === Side.buy ? 1 : -1;
    const touchTicks = this.#touchTicks(terms.side);
    if (terms.rests || this.bookLots === Infinity || !this.crosses(terms)) return super.place(terms);
    // The order is placed a tick short of the book, and then given what the book has.
    const refusal = super.place({ ...terms, rests: true, limitTicks: touchTicks - sign });
    if (refusal !== undefined) return refusal;
    const order = Object.assign(this.orders.get(terms.clientOrderId) as ModelOrder, { limitTicks: touchTicks });
    this.fillPart(order, Math.min(order.qtyLots, this.bookLots));
    this.bookLots -= order.filledLots;
    this.cancel(order, "iocRemainder");
    return undefined;
  }

  override move(bidTicks: Ticks): void {
    this.bidTicks = bidTicks;
    const { selfTrades } = this;
    if (selfTrades !== undefined) for (const order of this.#inTheWayOfStops()) this.end(order, selfTrades);
    super.move(bidTicks);
  }

  override end(...[order, kind, reason]: Parameters<ModelAccount["end"]>): void {
    if (order.isOpen) this.canceledNs.set(order.clientOrderId, this.nowNs());
    super.end(order, kind, reason);
  }

  #inTheWayOfStops(): ModelOrder[] {
    const { open } = this;
    return open.filter((order) => {
      if (order.stop !== undefined || !this.crosses(order)) return false;
      const sign = order.side === Side.buy ? 1 : -1;
      return open.some(({ side, stop }) => {
        if (side === order.side || stop === undefined) return false;
        const { triggerTicks, limitTicks = order.limitTicks } = stop;
        return sign * (triggerTicks - order.limitTicks) >= 0 && sign * (order.limitTicks - limitTicks) >= 0;
      });
    });
  }

  /** As at the connectors, an order is GTC, IOC or FOK, and shows its whole size. */
  protected supports({ timeInForce, handling }: OutgoingOrder): boolean {
    const hasEnd = timeInForce === TimeInForce.DAY || timeInForce === TimeInForce.GTD;
    return !hasEnd && handling?.displayLots === undefined && handling?.isHidden !== true;
  }

  #submit(request: Extract<Request, { kind: "submit" }>, answer: Answer): void {
    const { order } = request;
    const crosses = this.crosses(order);
    const meetsOwn = this.#meetsOwn(order);
    let refusal = this.#refusalAtDoor(order);
    if (refusal === undefined)
      super.serve(request, (message) => {
        if (message.kind === "rejected") refusal = message.refusal.reason;
        answer(message);
      });
    else
      answer({
        kind: "rejected",
        clientOrderId: order.clientOrderId,
        refusal: { reason: refusal, isRetryable: refusal === "rateLimited", isOrdinary: true },
      });
    this.arrivals.push({ order, atNs: this.nowNs(), crosses, meetsOwn, refusal });
  }

  #meetsOwn(order: Pick<Terms, "side" | "limitTicks">): boolean {
    const sign = order.side === Side.buy ? 1 : -1;
    return this.open.some(
      ({ side, stop, limitTicks }) =>
        side !== order.side && stop === undefined && sign * (order.limitTicks - limitTicks) >= 0,
    );
  }

  /** A line to an exchange keeps an order at the market within half of the band, counted from the best price. */
  #asLineSends(order: OutgoingOrder): OutgoingOrder {
    if (this.markTicks === undefined || order.isAtMarket !== true || order.stop !== undefined) return order;
    const sign = order.side === Side.buy ? 1 : -1;
    const edgeTicks = Math.floor(this.#touchTicks(order.side) * (sign + BAND / 2));
    return { ...order, limitTicks: sign * Math.min(sign * order.limitTicks, edgeTicks) };
  }

  #refusalAtDoor(order: OutgoingOrder): string | undefined {
    if (order.stop === undefined && !this.supports(order)) return "invalidFlags";
    if (this.isRateLimited) return "rateLimited";
    const beyondMark = (order.side === Side.buy ? 1 : -1) * (order.limitTicks / (this.markTicks ?? NaN) - 1);
    if (order.stop === undefined && beyondMark > BAND) return "priceBand";
    return order.timeInForce === TimeInForce.FOK && order.qtyLots > this.bookLots ? "fokNotFillable" : undefined;
  }

  protected crosses({ side, limitTicks }: Pick<Terms, "side" | "limitTicks">): boolean {
    return side === Side.buy ? limitTicks >= this.#touchTicks(side) : limitTicks <= this.#touchTicks(side);
  }

  #touchTicks(side: Side): Ticks {
    return this.bidTicks + (side === Side.buy ? this.spreadTicks : 0);
  }
}

/**
 * As over FIX: nothing is reduce-only, the cap on stops is not told, and only a trade triggers a stop. Others trade a second
 * after the quotes move.
 */
export class BrokerAccount extends TroubledAccount {
  #tradeNs: Nanos = 0;

  constructor(...[rules, listed, host]: ConstructorParameters<typeof ModelAccount>) {
    super({ ...rules, notionalUnitsMin: 0, lacksReduceOnly: true, stopsMax: undefined }, listed, host);
  }

  override move(bidTicks: Ticks): void {
    if (bidTicks !== this.bidTicks) this.#tradeNs = this.nowNs() + TRADE_LAG_NS;
    this.bidTicks = bidTicks;
    if (this.nowNs() >= this.#tradeNs) super.move(bidTicks);
  }

  override place(terms: Terms): string | undefined {
    // Nothing trades through a resting order, so those that the quotes have passed fill first.
    const takes = ({ stop, ...order }: Terms): boolean =>
      stop === undefined && order.side === terms.side && this.crosses(order);
    if (takes(terms))
      for (const order of this.open.filter(takes)) this.fillPart(order, order.qtyLots - order.filledLots);
    const fillsBefore = this.fills.length;
    const refusal = super.place({ ...terms, reducesAccount: undefined });
    if (this.fills.length > fillsBefore) super.move(this.bidTicks);
    return refusal;
  }

  /** It also takes DAY orders, so that one venue shows what the desk does with them. */
  protected override supports(order: OutgoingOrder): boolean {
    return order.timeInForce === TimeInForce.DAY || super.supports(order);
  }
}
