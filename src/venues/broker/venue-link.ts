import { assert } from "../../core/assert.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import { writeCancel, writeReplace, writeSubmit } from "../../model/command.ts";
import type { SelfTradePrevention } from "../../model/order-flags.ts";
import { OrderType, packFlags, TimeInForce } from "../../model/order-flags.ts";
import type { TradingPhase } from "../../model/phase.ts";
import { writeSetPhase } from "../../model/phase.ts";
import { RECORD_WORDS } from "../../model/record.ts";
import type { VenueActor } from "../simulated/venue-actor.ts";
import type { BrokerMarket } from "./broker-market.ts";
import type { ClientOrder } from "./client-order.ts";
import { PREVENTION_MODES } from "./client-order.ts";

/**
 * Executes clients' orders at the venue, within the venue's own event. The broker has checked the client's funds by
 * Binance's rules, so in the venue's ledger its house account lends whatever a command needs.
 */
export class VenueLink {
  context: ActorContext | undefined;
  readonly #actor: VenueActor;
  readonly #house: number;
  readonly #words = new Int32Array(RECORD_WORDS);
  readonly #doubles = new Float64Array(this.#words.buffer);

  constructor(actor: VenueActor, house: number) {
    this.#actor = actor;
    this.#house = house;
  }

  submit(order: ClientOrder): void {
    const { timeInForce } = order;
    writeSubmit(this.#words, this.#doubles, 0, {
      instrument: order.market.listed.index,
      owner: order.owner,
      orderId: order.id,
      flags: packFlags({
        side: order.bookSide,
        orderType: order.ticks === 0 ? OrderType.market : OrderType.limit,
        timeInForce: timeInForce === "IOC" || timeInForce === "FOK" ? TimeInForce[timeInForce] : TimeInForce.GTC,
        postOnly: timeInForce === "GTX" || order.type === "LIMIT_MAKER",
        reduceOnly: order.isReduceOnly,
        selfTradePrevention: PREVENTION_MODES.indexOf(order.prevention) as SelfTradePrevention,
      }),
      priceTicks: order.ticks,
      qtyLots: order.lots,
      displayLots: Math.min(order.icebergLots, order.lots),
    });
    this.#execute(order);
  }

  cancel(order: ClientOrder): void {
    writeCancel(this.#words, 0, { instrument: order.market.listed.index, owner: order.owner, orderId: order.id });
    this.#execute(order);
  }

  replace(order: ClientOrder, { ticks, lots }: Pick<ClientOrder, "ticks" | "lots">): void {
    const { market, owner, id: orderId, preventedLots } = order;
    writeReplace(this.#words, 0, {
      instrument: market.listed.index,
      owner,
      orderId,
      priceTicks: ticks,
      qtyLots: lots - preventedLots,
    });
    this.#execute(order);
  }

  setPhase(market: BrokerMarket, phase: TradingPhase): void {
    assert(this.context !== undefined, "the broker acts only during an event of its venue");
    writeSetPhase(this.#words, this.#doubles, 0, { instrument: market.listed.index, phase });
    this.#actor.executeForOwner(this.context, this.#words, this.#doubles);
  }

  /** @returns the kernel time at which the timer fires */
  wakeAfter(delayNs: number, tag: number): number {
    assert(this.context !== undefined, "the broker acts only during an event of its venue");
    const dueNs = this.context.nowNs + delayNs;
    this.context.setTimer(dueNs, tag);
    return dueNs;
  }

  #execute(order: ClientOrder): void {
    assert(this.context !== undefined, "the broker trades only during an event of its venue");
    this.#moveFunds(order, this.#house, order.owner);
    this.#actor.executeForOwner(this.context, this.#words, this.#doubles);
    this.#moveFunds(order, order.owner, this.#house);
  }

  #moveFunds({ market }: ClientOrder, from: number, to: number): void {
    const { ledger } = this.#actor.venue;
    const { baseAsset, quoteAsset } = market.listed;
    ledger.transfer(from, to, baseAsset, ledger.free(from, baseAsset));
    ledger.transfer(from, to, quoteAsset, ledger.free(from, quoteAsset));
  }
}
