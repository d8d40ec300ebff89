import type { Attributes, Span, Tracer } from "@opentelemetry/api";
import { ROOT_CONTEXT, SpanStatusCode, trace } from "@opentelemetry/api";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { OrderPlan, OrderRecord, ReplaceOutcome } from "../../desk/model/order-record.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";

interface Life {
  readonly order: OrderRecord;
  readonly span: Span;
  /** Undefined for an order of an earlier epoch. */
  readonly decidedNs: Nanos | undefined;
  answeredNs: Nanos | undefined;
}

/** Turns each order of a desk into a trace: one span from decision to final state, with a child for each phase. */
export class OrderSpans implements DeskObserver {
  readonly #desk: Desk;
  readonly #tracer: Tracer;
  readonly #originUnixMs: number;
  /** Working orders, by the desk's number. */
  readonly #lives = new Map<number, Life>();

  /** @param originUnixMs when the desk's clock showed 0 */
  constructor(desk: Desk, tracer: Tracer, originUnixMs: number) {
    this.#desk = desk;
    this.#tracer = tracer;
    this.#originUnixMs = originUnixMs;
    for (const order of desk.path.execution.orders.working) this.#follow(order, undefined);
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    if (outcome.kind === "placed") this.#follow(outcome.order, this.#desk.acting.nowNs);
    else if (outcome.kind === "denied") this.#end(this.#begin(intent), "denied", outcome.reason);
    else this.#event(outcome.order, "replace requested", { qty_lots: intent.qtyLots, limit_ticks: intent.limitTicks });
  }

  onAccepted({ plan }: OrderRecord): void {
    const life = this.#lives.get(plan.number);
    if (life !== undefined) life.answeredNs ??= this.#desk.acting.nowNs;
  }

  onFill({ qtyLots, priceTicks, liquidity }: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    if (order === undefined || outcome.kind !== "booked") return;
    this.#event(order, "fill", { qty_lots: qtyLots, price_ticks: priceTicks, liquidity });
  }

  onReplaced(order: OrderRecord, outcome: ReplaceOutcome, reason: string): void {
    this.#event(order, outcome, { reason });
  }

  onFinal({ plan, sentNs, clientOrderId, filledLots, status, reason }: OrderRecord): void {
    const life = this.#lives.get(plan.number);
    if (life === undefined) return;
    this.#lives.delete(plan.number);
    const { span, decidedNs, answeredNs } = life;
    const phase = (name: string, fromNs: Nanos | undefined, toNs?: Nanos): void => {
      if (fromNs === undefined) return;
      this.#tracer
        .startSpan(name, { startTime: this.#at(fromNs) }, trace.setSpan(ROOT_CONTEXT, span))
        .end(this.#at(toNs));
    };
    phase("queued", decidedNs, sentNs);
    phase("in flight", sentNs, answeredNs);
    phase("working", answeredNs);
    span.setAttributes({ "order.client_id": clientOrderId, "order.filled_lots": filledLots });
    this.#end(span, status, reason);
  }

  /** Ends the traces of the orders that outlive this process. */
  close(): void {
    for (const { order } of this.#lives.values()) this.onFinal(order);
  }

  #follow(order: OrderRecord, decidedNs: Nanos | undefined): void {
    this.#lives.set(order.plan.number, { order, span: this.#begin(order.plan), decidedNs, answeredNs: undefined });
    if (order.closedNs < Infinity) this.onFinal(order);
  }

  #begin({ agent, market, side, qtyLots, limitTicks }: Intent | OrderPlan): Span {
    const { roster, markets } = this.#desk.options;
    const attributes = {
      "order.agent": roster.agents[agent],
      "order.venue": markets[market].venue,
      "order.symbol": markets[market].symbol,
      "order.side": SIDE_NAMES[side],
      "order.qty_lots": qtyLots,
      "order.limit_ticks": limitTicks,
    };
    return this.#tracer.startSpan("order", { startTime: this.#at(), attributes }, ROOT_CONTEXT);
  }

  #event({ plan }: OrderRecord, name: string, attributes: Attributes): void {
    this.#lives.get(plan.number)?.span.addEvent(name, attributes, this.#at());
  }

  #end(span: Span, status: string, reason: string): void {
    span.setAttributes({ "order.status": status, "order.reason": reason });
    if (status === "denied" || status === "rejected") span.setStatus({ code: SpanStatusCode.ERROR, message: reason });
    span.end(this.#at());
  }

  #at(timeNs = this.#desk.acting.nowNs): number {
    return this.#originUnixMs + timeNs / NS_PER_MILLISECOND;
  }
}
