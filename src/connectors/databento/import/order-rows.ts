import type { Side } from "../../../model/side.ts";
import { RowKind } from "../../../store/columnar/recording-chunk.ts";
import { type DbnRecord, RecordFlag } from "../dbn/record.ts";
import { type RestingOrder, RestingOrders } from "./resting-orders.ts";
import type { RowSink } from "./row-sink.ts";

/** An event that has not ended by then is taken in parts. */
const EVENT_RECORDS_MAX = 100_000;

interface Message {
  readonly action: string;
  readonly id: number;
  readonly side: Side | undefined;
  readonly ticks: number;
  readonly lots: number;
  readonly timeNs: number;
}

/**
 * Turns market-by-order records into a recording's rows. Databento lists a trade (T), then the orders that it filled (F),
 * and only then their changes (C, M). In a recording the execution itself changes the order.
 */
export class OrderRows {
  readonly #sink: RowSink;
  readonly #book = new RestingOrders();
  readonly #event: Message[] = [];
  /** The orders that this event fills, each with the executed lots that no C has accounted for yet. */
  readonly #filled = new Map<number, number>();
  /** Whether changes are written. Otherwise the whole book is written once it can be traded with. */
  #isShown: boolean;
  #awaitsOpening: boolean;
  #isInSnapshot = false;
  /** Without a snapshot or a clear record, old orders are missing. */
  isComplete = false;

  constructor(sink: RowSink, { awaitsOpening }: { readonly awaitsOpening: boolean }) {
    this.#sink = sink;
    this.#awaitsOpening = awaitsOpening;
    this.#isShown = !awaitsOpening;
  }

  take(record: DbnRecord): void {
    const sink = this.#sink;
    const { action, flags, side } = record;
    const { timeNs } = sink;
    const isSnapshot = (flags & RecordFlag.snapshot) !== 0;
    if (isSnapshot !== this.#isInSnapshot || action === "R") {
      this.end();
      sink.timeNs = timeNs;
      this.#isInSnapshot = isSnapshot;
      // Older files begin a snapshot without a clear record.
      if (isSnapshot || action === "R") {
        this.#book.clear();
        this.#isShown = false;
        this.isComplete = true;
      }
    }
    const ticks = "AMT".includes(action) ? sink.ticksOf(record.price) : 0;
    this.#event.push({ action, id: record.orderId, side, ticks, lots: record.size, timeNs });
    if (action === "F") this.#filled.set(record.orderId, 0);
    if (((flags & RecordFlag.lastOfEvent) !== 0 && !isSnapshot) || this.#event.length === EVENT_RECORDS_MAX) this.end();
  }

  /** Writes the event so far. */
  end(): void {
    const event = this.#event;
    const sink = this.#sink;
    if (event.length === 0) return;
    sink.timeNs = event[0].timeNs;
    if (this.#filled.size > 0) this.#cancelUnfilled();
    for (let at = 0; at < event.length; at++) {
      const message = event[at];
      sink.timeNs = message.timeNs;
      if (message.action === "T") this.#trade(at);
      else if (message.action === "C") this.#cancel(message);
      else if (message.action === "A" || message.action === "M") this.#place(message);
    }
    event.length = 0;
    if (this.#filled.size > 0) this.#filled.clear();
    if (!this.#awaitsOpening && this.#book.isCrossed) this.#withdraw();
    if (!this.#isShown && !this.#awaitsOpening) {
      this.#isShown = true;
      sink.beginSnapshot();
      for (const { side, ticks, lots, id } of this.#book.byId.values())
        sink.add(RowKind.orderAdd, side, ticks, lots, id);
    }
    sink.endFrame();
  }

  /** Self-match prevention cancels an order before the trade, although it is listed after it. */
  #cancelUnfilled(): void {
    const named = new Set(this.#filled.keys());
    for (const [at, message] of this.#event.entries()) {
      if (message.action === "C" && !named.has(message.id)) {
        this.#cancel(message);
        this.#event[at] = { ...message, action: "N" };
      }
      named.add(message.id);
    }
  }

  /** Volume comes from the trade: its fills may include the aggressor's own, and an iceberg fills more than it shows. */
  #trade(at: number): void {
    const event = this.#event;
    const { side, ticks, lots } = event[at];
    let left = lots;
    this.#awaitsOpening = false;
    for (let next = at + 1; this.#isShown && left > 0 && event.at(next)?.action === "F"; next++) {
      const fill = event[next];
      const order = this.#book.byId.get(fill.id);
      if (order?.ticks !== ticks || order.side === side || order.side !== fill.side) continue;
      const shown = Math.min(left, fill.lots, order.lots);
      left -= shown;
      this.#filled.set(order.id, (this.#filled.get(order.id) ?? 0) + shown);
      this.#reduce(order, shown, RowKind.orderExecute);
    }
    if (left === 0 || ticks === 0) return;
    if (side === undefined) this.#sink.add(RowKind.crossTrade, 0, ticks, left);
    else this.#sink.add(RowKind.hiddenExecute, 1 - side, ticks, left);
  }

  #cancel({ id, lots }: Message): void {
    const order = this.#book.byId.get(id);
    const executed = this.#filled.get(id) ?? 0;
    if (executed > 0) this.#filled.set(id, Math.max(0, executed - lots));
    if (order !== undefined) this.#reduce(order, Math.min(order.lots, lots - executed));
    else if (executed === 0) this.#sink.counts.unknownOrders++;
  }

  /** An order keeps its place only if it shrinks. An iceberg that refills has gone, and so joins the end of the queue. */
  #place({ id, side, ticks, lots }: Message): void {
    const order = this.#book.byId.get(id);
    this.#filled.delete(id);
    if (order?.ticks === ticks && order.side === side && lots <= order.lots)
      return this.#reduce(order, order.lots - lots);
    if (order !== undefined) this.#reduce(order, order.lots);
    if (side === undefined || ticks === 0 || lots === 0) return;
    this.#book.add({ id, side, ticks, lots });
    if (!this.#isShown) return;
    // Written as it is, an order that waits for the opening would trade with agents.
    if (this.#event.length === 1 && this.#book.isCrossed) this.#withdraw();
    else this.#sink.add(RowKind.orderAdd, side, ticks, lots, id);
  }

  #reduce(
    order: RestingOrder,
    lots: number,
    kind: RowKind = lots === order.lots ? RowKind.orderDelete : RowKind.orderReduce,
  ): void {
    if (lots <= 0) return;
    this.#book.reduce(order, lots);
    if (this.#isShown) this.#sink.add(kind, order.side, order.ticks, lots, order.id);
  }

  #withdraw(): void {
    this.#isShown = false;
    this.#awaitsOpening = true;
    this.#sink.withdrawBook();
  }
}
