import { NS_PER_MILLISECOND } from "../../src/core/units.ts";
import type { Lots, Nanos, Ticks } from "../../src/core/units.ts";
import { Side } from "../../src/model/side.ts";
import type { ModelOrder } from "../../src/testing/desk/model-account.ts";
import { ModelAccount } from "../../src/testing/desk/model-account.ts";

const RELEASE_LAG_NS = 800 * NS_PER_MILLISECOND;
const TRADE_LAG_NS = 1_000 * NS_PER_MILLISECOND;

type Terms = Parameters<ModelAccount["place"]>[0];

/** An account at an exchange that can limit requests, free coins late, and run out of quotes. */
export class TroubledAccount extends ModelAccount {
  isRateLimited = false;
  releasesLate = false;
  /** What orders at the market can still take. */
  bookLots: Lots = Infinity;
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

  override serve(...[request, answer]: Parameters<ModelAccount["serve"]>): void {
    if (request.kind === "submit" && this.isRateLimited) {
      const refusal = { reason: "rateLimited", isRetryable: true, isOrdinary: true };
      return answer({ kind: "rejected", clientOrderId: request.order.clientOrderId, refusal });
    }
    const freeBefore = this.freeLots;
    super.serve(request, answer);
    if (request.kind === "cancel" && this.releasesLate)
      this.#locks.push({ lots: this.freeLots - freeBefore, untilNs: this.nowNs() + RELEASE_LAG_NS });
  }

  override place(terms: Terms): string | undefined {
    if (this.rules.haltedAs !== undefined) return "marketClosed";
    const sign = terms.side === Side.buy ? 1 : -1;
    const touchTicks = this.bidTicks + (sign > 0 ? this.spreadTicks : 0);
    if (terms.rests || this.bookLots === Infinity || sign * (terms.limitTicks - touchTicks) < 0)
      return super.place(terms);
    // The order is placed a tick short of the book, and then given what the book has.
    const refusal = super.place({ ...terms, rests: true, limitTicks: touchTicks - sign });
    if (refusal !== undefined) return refusal;
    const order = Object.assign(this.orders.get(terms.clientOrderId) as ModelOrder, { limitTicks: touchTicks });
    this.fillPart(order, Math.min(order.qtyLots, this.bookLots));
    this.bookLots -= order.filledLots;
    this.cancel(order, "iocRemainder");
    return undefined;
  }
}

/** As over FIX: nothing is reduce-only, and only a trade triggers a stop. Others trade a second after the quotes move. */
export class BrokerAccount extends TroubledAccount {
  #tradeNs: Nanos = 0;

  constructor(...[rules, listed, host]: ConstructorParameters<typeof ModelAccount>) {
    super({ ...rules, notionalUnitsMin: 0, lacksReduceOnly: true }, listed, host);
  }

  override move(bidTicks: Ticks): void {
    if (bidTicks !== this.bidTicks) this.#tradeNs = this.nowNs() + TRADE_LAG_NS;
    this.bidTicks = bidTicks;
    if (this.nowNs() >= this.#tradeNs) super.move(bidTicks);
  }

  override place(terms: Terms): string | undefined {
    const fillsBefore = this.fills.length;
    const refusal = super.place({ ...terms, reducesAccount: undefined });
    if (this.fills.length > fillsBefore) super.move(this.bidTicks);
    return refusal;
  }
}
