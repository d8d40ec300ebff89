import { assert } from "../../../core/assert.ts";
import type { Lots, Nanos } from "../../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../../core/units.ts";
import type { DeskEntry } from "../../model/entries/desk-entry.ts";
import type { DurableStage } from "../../model/durable-stage.ts";
import type { VenueFill } from "../../model/venue-fill.ts";
import type { OrderPlan, OrderRecord } from "../../model/order-record.ts";
import type { Orders } from "../orders.ts";
import type { ParentEntry } from "../../model/entries/parent-entry.ts";
import type { Child, MarketView } from "./parent-order.ts";
import type { ParentPlan } from "../../model/parent-plan.ts";
import { ParentOrder, progressFrom } from "./parent-order.ts";
import { durationOf, slicesOf } from "./plan.ts";
import type { ExecutionReport } from "./shortfall.ts";

/** Parent orders that may be worked at once. */
export const PARENT_ORDERS_MAX = 10_000;
/** A part that was denied or came to nothing is wanted again after this much of a slice, and at most so long. */
const RETRIES_A_SLICE = 4;
const RETRY_NS_MAX: Nanos = 10 * NS_PER_SECOND;
const SWEEP_PAUSE_NS: Nanos = 100 * NS_PER_MILLISECOND;
/** The time that a restarted desk allows for market data before it resumes parents without a working part. */
const RESUMED_NS: Nanos = NS_PER_SECOND;
/** How often a sweep looks for offers: prices that it sees may be gone when it comes, again and again. */
export const SWEEPS_MAX = 100;

/** An order that was let through as a part of a parent, and for how much. */
export interface Part {
  readonly order: number;
  readonly lots: Lots;
}

/** Which order of the desk something has happened to, and of which large order it is a part. */
export type ChildOrder = Pick<OrderPlan, "number" | "parent">;

export interface EndedChild extends Pick<OrderRecord, "isUnwanted" | "filledLots"> {
  readonly plan: ChildOrder;
}

export interface ParentOrdersHost {
  /** The desk's orders, among them the parts. */
  readonly orders: () => Pick<Orders, "working" | "of">;
  view(plan: ParentPlan): MarketView;
  /**
   * Sends a part, as several orders where it is shared out over venues; none where it was denied, or there is no
   * liquidity.
   */
  send(parent: number, plan: ParentPlan, child: Child): readonly Part[];
  cancel(order: number): void;
  /** Whether an order's state is unknown or its venue unreachable; the parent does not wait for it. */
  isInDoubt(order: number): boolean;
  after(delayNs: Nanos, run: () => void): number;
  cancelTimer(timer: number): void;
  onDone(parent: number, plan: ParentPlan, report: ExecutionReport): void;
  write(entry: ParentEntry): number;
}

interface Worked {
  readonly parent: ParentOrder;
  /** The open lots of each part that is not known to be done, by the desk's number of the order. */
  readonly parts: Map<number, Lots>;
  isUnwanted: boolean;
  /** Whether it has canceled its parts itself, to send the next slice's. */
  isRenewing: boolean;
  /** Parts in a row that have ended by themselves without a fill. */
  misses: number;
  sweeps: number;
  timer: number | undefined;
}

/**
 * Executes parent orders, each by its own algorithm. Every part passes the risk stage as an intent of its agent. Filled
 * plus open lots never exceed the parent: a part at a venue that has failed counts as filled until it is known that it
 * was not, and the rest goes on elsewhere. After a restart, parts already sent are looked up at the venues, and only
 * the remainder is sent.
 */
export class ParentOrders implements DurableStage {
  readonly #host: ParentOrdersHost;
  readonly #worked = new Map<number, Worked>();
  #next: number;

  /** @param next the number of the first one */
  constructor(host: ParentOrdersHost, next = 1) {
    this.#host = host;
    this.#next = next;
  }

  /** The number that the next parent gets. */
  get next(): number {
    return this.#next;
  }

  get isFull(): boolean {
    return this.#worked.size >= PARENT_ORDERS_MAX;
  }

  /** The agent of each parent. */
  get owners(): readonly number[] {
    return Array.from(this.#worked.values(), ({ parent }) => parent.plan.agent);
  }

  /** The parents that have lots left to send. */
  get unsent(): { readonly plan: ParentPlan; readonly lots: Lots }[] {
    return [...this.#worked.values()].flatMap(({ parent, parts, isUnwanted }) => {
      const lots = parent.plan.qtyLots - parent.filledLots - openLots(parts);
      return isUnwanted || lots <= 0 ? [] : { plan: parent.plan, lots };
    });
  }

  /** @returns the parent's number; undefined where there are as many as may be */
  start(plan: ParentPlan): number | undefined {
    if (this.isFull) return undefined;
    const number = this.#next++;
    const progress = progressFrom(this.#host.view(plan));
    this.#host.write({ kind: "parentHeld", number, plan, progress, isUnwanted: false });
    this.#hold(number, new ParentOrder(plan, progress));
    this.#step(number);
    return number;
  }

  find(number: number): ParentOrder | undefined {
    return this.#worked.get(number)?.parent;
  }

  /** Sends no more parts, and takes back what works. */
  cancel(number: number): void {
    const worked = this.#worked.get(number);
    if (worked === undefined || worked.isUnwanted) return;
    this.#host.write({ kind: "parentCanceled", number });
    worked.isUnwanted = true;
    this.#takeBack(number, worked);
  }

  /** Cancels all that are meant. */
  cancelWhere(isMeant: (plan: ParentPlan) => boolean): void {
    if (this.#worked.size === 0) return;
    // An observer may start another parent when one ends.
    const meant = [...this.#worked].filter(([, { parent }]) => isMeant(parent.plan));
    for (const [number] of meant) this.cancel(number);
  }

  onFill({ number: order, parent: number = 0 }: ChildOrder, fill: Pick<VenueFill, "qtyLots" | "priceTicks">): void {
    const worked = this.#worked.get(number);
    if (worked === undefined) return;
    const { qtyLots, priceTicks } = fill;
    worked.parent.onFill(qtyLots, priceTicks);
    const leavesLots = worked.parts.get(order);
    if (leavesLots !== undefined) worked.parts.set(order, Math.max(0, leavesLots - qtyLots));
  }

  onChildDone(child: EndedChild): void {
    const { number: order, parent: number = 0 } = child.plan;
    const worked = this.#worked.get(number);
    // A part from an earlier epoch may finish before this epoch is active.
    if (worked?.parts.delete(order) !== true) return;
    worked.misses = child.filledLots > 0 || child.isUnwanted ? 0 : worked.misses + 1;
    const isAlone = [...worked.parts.keys()].every((other) => this.#host.isInDoubt(other));
    if (isFruitless(child, worked)) {
      if (isAlone) this.#pause(number, worked);
    } else if (isAlone) this.#step(number);
    // Others of the same part are under way still. A sweep goes on beside them, the rest waits for its slice.
    else if (worked.parent.plan.algorithm.kind === "sweep") this.#sendDue(number, worked);
  }

  follow(entry: DeskEntry): void {
    switch (entry.kind) {
      case "parentHeld": {
        const { number, plan, progress, isUnwanted } = entry;
        this.#hold(number, new ParentOrder(plan, progress)).isUnwanted = isUnwanted;
        this.#next = Math.max(this.#next, number + 1);
        break;
      }
      case "parentsCounted":
        this.#next = entry.next;
        break;
      case "fillBooked": {
        const order = this.#host.orders().of(entry.fill.clientOrderId);
        if (order !== undefined) this.onFill(order.plan, entry.fill);
        break;
      }
      case "parentCanceled": {
        const worked = this.#worked.get(entry.number);
        if (worked !== undefined) worked.isUnwanted = true;
        break;
      }
      case "parentEnded":
        this.#worked.delete(entry.number);
        break;
      default:
    }
  }

  *remembered(): IterableIterator<ParentEntry> {
    yield { kind: "parentsCounted", next: this.#next };
    for (const [number, { parent, isUnwanted }] of this.#worked)
      yield { kind: "parentHeld", number, plan: parent.plan, progress: parent.progress, isUnwanted };
  }

  takeOver(): void {
    for (const { plan, filledLots } of this.#host.orders().working)
      this.#worked.get(plan.parent ?? 0)?.parts.set(plan.number, plan.qtyLots - filledLots);
    for (const [number, worked] of this.#worked) {
      if (worked.isUnwanted) {
        this.#takeBack(number, worked);
        continue;
      }
      const { parent, parts } = worked;
      const { nowNs } = this.#host.view(parent.plan);
      const untilNextNs = parent.nextSliceNs(nowNs) - nowNs;
      // A working part runs until its slice ends; without one, this slice may have lots left to send.
      const isWorking = parts.size > 0 && !parent.isOver(nowNs);
      this.#wait(number, worked, isWorking ? untilNextNs : Math.min(untilNextNs / 2, RESUMED_NS));
    }
  }

  #hold(number: number, parent: ParentOrder): Worked {
    const worked: Worked = {
      parent,
      parts: new Map(),
      isUnwanted: false,
      isRenewing: false,
      misses: 0,
      sweeps: 0,
      timer: undefined,
    };
    this.#worked.set(number, worked);
    return worked;
  }

  #takeBack(number: number, worked: Worked): void {
    if (worked.parts.size === 0) this.#finish(number, worked);
    else for (const order of worked.parts.keys()) this.#host.cancel(order);
  }

  /** Cancels a part whose slice has ended, and sends the next once the cancel is confirmed. */
  #step(number: number): void {
    const worked = this.#worked.get(number);
    if (worked === undefined) return;
    const { parent, parts } = worked;
    const orders = [...parts.keys()];
    worked.isRenewing = true;
    for (const order of orders) this.#host.cancel(order);
    // A part that had not left ends at once, and may take the whole order with it.
    if (!this.#worked.has(number)) return;
    if (orders.some((order) => parts.has(order) && !this.#host.isInDoubt(order))) {
      const { nowNs } = this.#host.view(parent.plan);
      this.#wait(number, worked, parent.nextSliceNs(nowNs) - nowNs);
    } else this.#sendDue(number, worked);
  }

  /** Sends what is due beside what still works, or ends where nothing ever will be. */
  #sendDue(number: number, worked: Worked): void {
    const { parent, parts } = worked;
    const { algorithm } = parent.plan;
    const view = this.#host.view(parent.plan);
    if (worked.isUnwanted || parent.isOver(view.nowNs)) {
      // The last that is in doubt ends it when its fate is known.
      if (parts.size === 0) this.#finish(number, worked);
      return;
    }
    worked.isRenewing = false;
    const child = parent.nextChild(view, openLots(parts));
    const sent = child === undefined ? [] : this.#send(number, worked, child);
    let sentLots = 0;
    for (const { order, lots } of sent) {
      parts.set(order, lots);
      sentLots += lots;
    }
    assert(sentLots <= (child?.qtyLots ?? 0), "parts never add up to more than what is left of the order");
    const untilNextNs = parent.nextSliceNs(view.nowNs) - view.nowNs;
    if (algorithm.kind === "sweep") {
      if (parts.size === 0) this.#finish(number, worked);
      else if (untilNextNs < Infinity) this.#wait(number, worked, untilNextNs);
      return;
    }
    if (child !== undefined && sent.length === 0) this.#pause(number, worked);
    else this.#wait(number, worked, untilNextNs);
  }

  #pause(number: number, worked: Worked): void {
    const { parent } = worked;
    const { algorithm } = parent.plan;
    const { nowNs } = this.#host.view(parent.plan);
    const pauseNs =
      algorithm.kind === "sweep"
        ? SWEEP_PAUSE_NS
        : Math.min(RETRY_NS_MAX, Math.ceil(durationOf(algorithm) / RETRIES_A_SLICE / slicesOf(algorithm)));
    this.#wait(number, worked, parent.isOver(nowNs) ? 0 : Math.min(parent.nextSliceNs(nowNs) - nowNs, pauseNs));
  }

  #send(number: number, worked: Worked, child: Child): readonly Part[] {
    const { plan } = worked.parent;
    if (plan.algorithm.kind !== "sweep") return this.#host.send(number, plan, child);
    const taken = worked.sweeps++ < SWEEPS_MAX ? this.#host.send(number, plan, child) : [];
    return taken.length > 0 || !plan.algorithm.rests || plan.takesOnly === true
      ? taken
      : this.#host.send(number, plan, { ...child, style: "rest" });
  }

  #wait(number: number, worked: Worked, delayNs: Nanos): void {
    if (worked.timer !== undefined) this.#host.cancelTimer(worked.timer);
    worked.timer = undefined;
    // A sweep has one slice that never ends.
    if (delayNs === Infinity) return;
    worked.timer = this.#host.after(Math.max(1, delayNs), () => {
      worked.timer = undefined;
      this.#step(number);
    });
  }

  #finish(number: number, worked: Worked): void {
    if (worked.timer !== undefined) this.#host.cancelTimer(worked.timer);
    this.#worked.delete(number);
    this.#host.write({ kind: "parentEnded", number });
    const { plan } = worked.parent;
    this.#host.onDone(number, plan, worked.parent.report(this.#host.view(plan)));
  }
}

/** Whether a part's successor would end the same way if it were sent at once, and so on at every round trip. */
function isFruitless({ isUnwanted, filledLots }: EndedChild, worked: Worked): boolean {
  if (worked.isUnwanted || worked.isRenewing || filledLots > 0) return false;
  // Another order has displaced it, and a successor would displace that in turn.
  if (isUnwanted) return true;
  // A single miss is an ordinary race.
  return worked.parent.plan.algorithm.kind === "sweep" ? worked.sweeps > SWEEPS_MAX : worked.misses > 1;
}

function openLots(parts: ReadonlyMap<number, Lots>): Lots {
  let open = 0;
  for (const lots of parts.values()) open += lots;
  return open;
}
