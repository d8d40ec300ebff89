import { demand } from "../judge/evidence.ts";
import type { Side } from "../judge/steps.ts";
import type { WideOrder } from "./order-steps.ts";
import { lotsIn, signOf, ticksIn } from "./order-steps.ts";
import type { FillEntry, ListedOrder, ReportEntry } from "./records.ts";

/**
 * A `limit` is to rest, an `immediate` order has one try, a `triggered` one waits for a price, and a `worked` one is sent in
 * parts. No exchange takes an `unsupported` one.
 */
export type OrderKind = "limit" | "immediate" | "market" | "triggered" | "worked" | "unsupported";

/** A price and a total that the strategy has asked for. */
export interface Version {
  readonly priceTicks: number | undefined;
  /** Infinity until the desk has sized the order. */
  readonly totalLots: number;
  readonly atMs: number;
  /** What had filled by then. */
  readonly filledLots: number;
}

const ENDS: ReadonlySet<string> = new Set(["canceled", "expired", "rejected", "denied"]);

/** One id, from its call to its end. It holds each report against the earlier ones. */
export class OrderLife {
  readonly id: number;
  readonly side: Side;
  readonly kind: OrderKind;
  readonly order: Partial<WideOrder>;
  /** All that it has had, oldest first. */
  readonly versions: Version[];
  /** Its terms when things were last calm, and the replaces since then. */
  settled: Version;
  changes: Version[] = [];
  /** The reasons of the requests that were refused since then. */
  refusals: string[] = [];
  filledLots = 0;
  /** What it had filled when the last step had settled. */
  filledBeforeLots = 0;
  isAccepted = false;
  isCanceled = false;
  /** When its trigger was reached. */
  triggeredMs = -Infinity;
  /** The status is `filled` if no report has ended it. */
  end: Pick<ReportEntry, "atMs" | "status" | "reason"> | undefined;
  /** The versions under which it may still fill. */
  #possible: Version[];

  constructor(id: number, order: Partial<WideOrder> & { side: Side }, kind: OrderKind, atMs: number) {
    const priceTicks = ticksIn(order.price, order.priceTicks);
    this.id = id;
    this.side = order.side;
    this.kind = kind;
    this.order = order;
    this.settled = { priceTicks, totalLots: lotsIn(order) ?? Infinity, atMs, filledLots: 0 };
    this.versions = [this.settled];
    this.#possible = [this.settled];
  }

  get sign(): number {
    return signOf(this.side);
  }

  get isStopLimit(): boolean {
    const { triggerPrice, triggerTicks } = this.order;
    return (triggerPrice ?? triggerTicks) !== undefined && this.versions[0].priceTicks !== undefined;
  }

  get calledMs(): number {
    return this.versions[0].atMs;
  }

  /** The most that it may still trade. */
  get leavesLots(): number {
    return this.end === undefined ? Math.max(0, this.#totalLotsMax - this.filledLots) : 0;
  }

  /** The versions that it has had since things were last calm. */
  get recent(): Version[] {
    return [this.settled, ...this.changes];
  }

  get facts(): object {
    const { id, side, filledLots, end, refusals } = this;
    return { id, tag: this.order.tag, side, asked: this.recent, filledLots, refusals, end };
  }

  hadPrice(priceTicks: number): boolean {
    return this.versions.some((version) => version.priceTicks === priceTicks);
  }

  onCancel(): void {
    this.isCanceled ||= this.end === undefined;
  }

  onReplace(terms: Omit<Version, "filledLots">): void {
    const version = { ...terms, filledLots: this.filledLots };
    this.changes.push(version);
    this.versions.push(version);
    this.#possible.push(version);
  }

  onReport(report: ReportEntry): void {
    const { status, reason, filledLots, leavesLots, priceTicks } = report;
    if (status === "requestRejected") return void this.refusals.push(reason);
    // The stop of an entry that still works is reported under the entry's id.
    if (status === "triggered" && report.side !== this.side && this.order.oco === undefined) return;
    const facts = { report, ...this.facts };
    demand(this.end === undefined, "an order ends once", facts);
    demand(status !== "accepted" || !this.isAccepted, "an order is accepted once", facts);
    // A stop that has filled at the exchange is reported as triggered just before its fill.
    const isAhead = status === "triggered" && filledLots > this.filledLots;
    demand(filledLots === this.filledLots || isAhead, "a report has all fills of its order", facts);
    this.isAccepted ||= status === "accepted";
    if (status === "triggered") this.triggeredMs = report.atMs;
    if (ENDS.has(status)) this.end = { atMs: report.atMs, status, reason };
    else demand(filledLots + leavesLots <= this.#totalLotsMax, "a report keeps to the order's total", facts);
    if (status !== "replaced") return;
    const index = this.#possible.findIndex(
      (version) => version.priceTicks === priceTicks && version.totalLots >= filledLots + leavesLots,
    );
    demand(index >= 0, "an order is replaced only as asked", facts);
    this.#possible = this.#possible.slice(index);
  }

  onFill(fill: FillEntry): void {
    demand(this.end === undefined, "an order ends once", { fill, ...this.facts });
    this.filledLots += fill.lots;
    demand(this.filledLots <= this.#totalLotsMax, "fills keep to the order's total", { fill, ...this.facts });
    if (fill.leavesLots === 0) this.end = { atMs: fill.atMs, status: "filled", reason: "none" };
  }

  onListed(listed: ListedOrder): void {
    const facts = { listed, ...this.facts };
    demand(this.end === undefined, "an order that has ended is not listed", facts);
    demand(listed.filledLots === this.filledLots, "agent.orders has all fills of an order", facts);
    demand(listed.totalLots <= this.#totalLotsMax, "agent.orders keeps to the order's total", facts);
  }

  /** Things are calm, and the judge has found these terms right. */
  settle(listed: ListedOrder | undefined): void {
    const { priceTicks, totalLots } = listed ?? this.settled;
    const source = this.recent.findLast((version) => version.priceTicks === priceTicks) ?? this.settled;
    // An order that has shrunk with its position may grow again, but not beyond what was asked for.
    const asked = this.#possible.filter((version) => version.priceTicks === priceTicks);
    this.#possible = asked.length > 0 ? asked : this.#possible;
    this.settled = { ...source, totalLots: totalLots || source.totalLots };
    this.filledBeforeLots = this.filledLots;
    this.changes = [];
    this.refusals = [];
  }

  get #totalLotsMax(): number {
    return Math.max(...this.#possible.map(({ totalLots }) => totalLots));
  }
}
