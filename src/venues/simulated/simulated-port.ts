import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import { FULL_COVERAGE } from "../../desk/model/venue-account.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type {
  OrderHandling,
  OrderReplacement,
  OutgoingOrder,
  VenueEvent,
  VenuePort,
} from "../../desk/model/venue-port.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import { OrderState, OrderStatusWord, QueryOrderWord, RequestAccountWord } from "../../model/account-query.ts";
import {
  EVERY_INSTRUMENT,
  KillScope,
  writeCancel,
  writeKillSwitch,
  writeOwnerCommand,
  writeReplace,
  writeSubmit,
} from "../../model/command.ts";
import { packFlags, SelfTradePrevention } from "../../model/order-flags.ts";
import { SessionWord } from "../../model/desk-control.ts";
import { Reason, reasonName } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import { ChargeWord, FillWord, OwnReportWord, ReportWord } from "../../model/report.ts";
import type { Side } from "../../model/side.ts";
import { AccountReader } from "./account-reader.ts";
import { refusalOf } from "./refusal-of.ts";
import { toClientOrderId, toOrderId } from "./order-ids.ts";

/** How a venue treats most orders. */
const PLAIN: OrderHandling = {};

const FUNDED: VenueEvent = { kind: "funded" };

/** Refusals of a duplicate command; the original may have succeeded. */
const REPEATED: ReadonlySet<number> = new Set([Reason.duplicateOrderId, Reason.orderIdUsed, Reason.orderIdTooOld]);

export interface SimulatedPortOptions {
  /** The desk's name in client order ids. */
  readonly desk: string;
  /** The venue's number on the desk. */
  readonly venue: number;
  readonly venueActor: number;
  /** The desk's markets at the venue, by the venue's own number of the instrument. */
  readonly markets: readonly DeskMarket[];
  /** The desk's actor, while it handles an event. */
  readonly context: () => ActorContext;
}

/**
 * The way from a desk to a venue of the same run: its calls become records that travel over the run's network, and the
 * venue's answers become events.
 */
export class SimulatedPort implements VenuePort {
  readonly coverage = FULL_COVERAGE;
  readonly #options: SimulatedPortOptions;
  readonly #account: AccountReader;
  #requests = 0;

  constructor(options: SimulatedPortOptions) {
    this.#options = options;
    this.#account = new AccountReader(options.venue, options.markets, (orderId) =>
      toClientOrderId(this.#options.desk, orderId),
    );
  }

  submit(order: OutgoingOrder): void {
    const { displayLots = 0, isHidden = false, slides = false, expireTimeNs = 0 } = order.handling ?? PLAIN;
    const { tickLotUnits, notionalUnitsMin } = this.#options.markets[this.#indexOf(order.market)].listed;
    // Above the minimum notional, a protected market order is the same as an immediate limit order.
    const isProtectedMarket =
      order.isAtMarket === true && order.limitTicks * order.qtyLots * tickLotUnits < notionalUnitsMin;
    this.#send((context, to) => {
      writeSubmit(context.words, context.doubles, to, {
        instrument: this.#indexOf(order.market),
        owner: 0,
        orderId: toOrderId(this.#options.desk, order.clientOrderId),
        flags: packFlags({
          side: order.side,
          timeInForce: order.timeInForce,
          postOnly: order.postOnly,
          slide: slides || isProtectedMarket,
          hidden: isHidden,
          selfTradePrevention: order.cancelsOwn === true ? SelfTradePrevention.cancelMaker : SelfTradePrevention.none,
        }),
        priceTicks: order.limitTicks,
        qtyLots: order.qtyLots,
        displayLots,
        expireTimeNs,
        priorityFeeGwei: order.handling?.priorityFeeGwei,
      });
    });
  }

  cancel(market: number, clientOrderId: string): void {
    this.#send((context, to) =>
      writeCancel(context.words, to, {
        instrument: this.#indexOf(market),
        owner: 0,
        orderId: toOrderId(this.#options.desk, clientOrderId),
      }),
    );
  }

  replace(market: number, clientOrderId: string, { revision, limitTicks, qtyLots }: OrderReplacement): void {
    this.#send((context, to) =>
      writeReplace(context.words, to, {
        instrument: this.#indexOf(market),
        owner: 0,
        orderId: toOrderId(this.#options.desk, clientOrderId),
        priceTicks: limitTicks,
        qtyLots,
        revision,
      }),
    );
  }

  query(market: number, clientOrderId: string, query: number): void {
    this.#send(({ words }, to) => {
      words[to] = RecordKind.queryOrder;
      words[to + QueryOrderWord.instrument] = this.#indexOf(market);
      words[to + QueryOrderWord.orderId] = toOrderId(this.#options.desk, clientOrderId);
      words[to + QueryOrderWord.query] = query;
    });
  }

  cancelAll(): void {
    this.#send((context, to) =>
      writeOwnerCommand(context.words, to, {
        kind: RecordKind.cancelAllOrders,
        instrument: EVERY_INSTRUMENT,
        owner: 0,
      }),
    );
  }

  halt(): void {
    this.#send(({ words }, to) =>
      writeKillSwitch(words, to, { kind: RecordKind.engageKillSwitch, scope: KillScope.owner }),
    );
  }

  requestAccount(fillsSinceNs: Nanos): void {
    const request = ++this.#requests;
    this.#account.begin(request, fillsSinceNs);
    this.#send(({ words, doubles }, to) => {
      words[to] = RecordKind.requestAccount;
      words[to + RequestAccountWord.request] = request;
      doubles[(to + RequestAccountWord.fillsSinceNs) >> 1] = fillsSinceNs;
    });
  }

  /**
   * Decodes a record from the venue or its connection; undefined if it is partial or irrelevant to the desk's orders.
   */
  eventOf(words: Int32Array, doubles: Float64Array, at: number): VenueEvent | undefined {
    const kind = words[at];
    const isOfAccount = kind >= RecordKind.accountOrder && kind <= RecordKind.accountEnd;
    if (isOfAccount || kind === RecordKind.accountPayment) {
      const account = this.#account.read(words, doubles, at);
      return account === undefined ? undefined : { kind: "account", account };
    }
    if (kind === RecordKind.sessionChanged)
      return { kind: words[at + SessionWord.isUp] === 1 ? "sessionUp" : "sessionDown" };
    if (kind === RecordKind.charge) return words[at + ChargeWord.reason] === Reason.funding ? FUNDED : undefined;
    const clientOrderId = toClientOrderId(this.#options.desk, words[at + ReportWord.orderId]);
    switch (kind) {
      case RecordKind.orderAccepted:
        return { kind: "accepted", clientOrderId, limitTicks: words[at + ReportWord.priceTicks] };
      case RecordKind.orderRejected: {
        const reason = words[at + ReportWord.reason];
        if (REPEATED.has(reason)) return { kind: "sendFailed", clientOrderId };
        return { kind: "rejected", clientOrderId, refusal: refusalOf(reason) };
      }
      case RecordKind.orderCanceled:
        return words[at + ReportWord.leavesLots] === 0
          ? {
              kind: "canceled",
              clientOrderId,
              filledLots: words[at + ReportWord.filledLots],
              reason: reasonName(words[at + ReportWord.reason]),
              isHalt: words[at + ReportWord.reason] === Reason.killSwitch,
            }
          : undefined;
      case RecordKind.orderExpired:
        return { kind: "expired", clientOrderId, filledLots: words[at + ReportWord.filledLots] };
      case RecordKind.orderReplaced:
        return {
          kind: "replaced",
          clientOrderId,
          revision: words[at + OwnReportWord.revision],
          limitTicks: words[at + ReportWord.priceTicks],
          reason: reasonName(words[at + ReportWord.reason]),
        };
      case RecordKind.requestRejected: {
        const revision = words[at + OwnReportWord.revision];
        if (revision === 0) return { kind: "cancelRejected", clientOrderId };
        const reason = words[at + ReportWord.reason];
        const refusal = reason === Reason.unknownOrder ? undefined : refusalOf(reason);
        return { kind: "replaceRejected", clientOrderId, revision, refusal };
      }
      case RecordKind.fill:
        return { kind: "filled", clientOrderId, fill: this.#fillOf(words, doubles, at, clientOrderId) };
      case RecordKind.orderStatus:
        return {
          kind: "status",
          clientOrderId,
          query: words[at + OrderStatusWord.query],
          status: STATES[words[at + OrderStatusWord.state]],
          filledLots: words[at + OrderStatusWord.filledLots],
          revision: words[at + OrderStatusWord.revision],
        };
      default:
        return undefined;
    }
  }

  #fillOf(words: Int32Array, doubles: Float64Array, at: number, clientOrderId: string): VenueFill {
    const market = this.#options.markets[words[at + FillWord.instrument]];
    return {
      market: market.number,
      fillId: String(words[at + FillWord.tradeId]),
      clientOrderId,
      side: words[at + FillWord.side] as Side,
      priceTicks: words[at + FillWord.priceTicks],
      qtyLots: words[at + FillWord.qtyLots],
      feeUnits: doubles[(at + FillWord.feeUnits) >> 1],
      feeAsset: market.listed.quoteAsset,
      liquidity: words[at + FillWord.isMaker] === 1 ? "maker" : "taker",
      // The venue's fills bear no time of their own; when they come is the latest that they can have happened.
      venueTimeNs: this.#options.context().nowNs,
    };
  }

  #send(write: (context: ActorContext, to: number) => void): void {
    const context = this.#options.context();
    const message = context.compose();
    write(context, message << 4);
    context.send(this.#options.venueActor, message);
  }

  #indexOf(market: number): number {
    const index = this.#options.markets.findIndex(({ number }) => number === market);
    assert(index >= 0, "an order goes to the venue of its market");
    return index;
  }
}

const STATES = {
  [OrderState.notFound]: "notFound",
  [OrderState.working]: "working",
  [OrderState.done]: "done",
} as const as Readonly<Record<number, "notFound" | "working" | "done">>;
