import * as fc from "fast-check";
import { expect, test } from "vitest";

import { RandomStream } from "../../../core/random.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";
import { EventLine } from "../../../testing/desk/event-line.ts";
import { Orders } from "../orders.ts";
import { ParentOrders } from "./parent-orders.ts";
import type { ExecutionReport } from "./shortfall.ts";

const DURATION_NS = 60 * NS_PER_SECOND;
/** Each market works one order. */
const PARENT = 1;
const algorithm = fc.oneof(
  fc.record({ kind: fc.constant("twap" as const), slices: fc.integer({ min: 1, max: 30 }) }),
  fc.record({
    kind: fc.constant("shortfall" as const),
    slices: fc.integer({ min: 1, max: 30 }),
    urgency: fc.nat({ max: 9 }),
  }),
  fc.record({
    kind: fc.constant("iceberg" as const),
    slices: fc.integer({ min: 1, max: 30 }),
    displayLots: fc.integer({ min: 1, max: 40 }),
  }),
  fc.record({ kind: fc.constant("sweep" as const), rests: fc.boolean() }),
  fc.record({
    kind: fc.constant("pov" as const),
    slices: fc.integer({ min: 1, max: 30 }),
    share: fc.constantFrom(0.01, 0.2, 1),
  }),
);

/** A market that fills, denies and cancels as it likes, each of it later than it was asked for. */
class Market {
  readonly line = new EventLine();
  readonly reports: ExecutionReport[] = [];
  readonly parents: ParentOrders;
  readonly #random: RandomStream;
  readonly #ordered: number;
  /** Open lots by order. */
  readonly #working = new Map<number, number>();
  readonly #inDoubt = new Set<number>();
  readonly #canceled = new Set<number>();
  readonly #filledOf = new Map<number, number>();
  filled = 0;
  sentMax = 0;
  #orders = 0;
  #denied = 0;

  constructor(seed: number, ordered: number) {
    this.#random = RandomStream.named(seed, "market", "fills");
    this.#ordered = ordered;
    this.parents = new ParentOrders({
      orders: () => new Orders("desk"),
      write: () => 0,
      view: () => ({
        nowNs: this.line.nowNs,
        bidTicks: 99,
        askTicks: 101,
        volumeLots: Math.floor(this.line.nowNs / 1e7),
      }),
      send: (_, plan, child) => this.#send(child.qtyLots, child.style, plan.side),
      cancel: (order) => {
        this.#canceled.add(order);
        if (!this.#inDoubt.has(order)) this.line.plan(this.#delay(), () => this.#end(order));
      },
      isInDoubt: (order) => this.#inDoubt.has(order),
      after: (delayNs, run) => this.line.plan(delayNs, run),
      cancelTimer: (timer) => this.line.callOff(timer),
      onDone: (_parent, _plan, report) => this.reports.push(report),
    });
  }

  #send(lots: number, style: string, side: Side): readonly { order: number; lots: number }[] {
    expect(side).toBe(Side.buy);
    if (this.#random.chance(0.2) && this.#denied++ < 20) return [];
    // Shared out over two venues at times.
    const shares = lots > 1 && this.#random.chance(0.3) ? [Math.floor(lots / 2), lots - Math.floor(lots / 2)] : [lots];
    return shares.map((share) => this.#place(share, style));
  }

  #place(lots: number, style: string): { order: number; lots: number } {
    const order = ++this.#orders;
    const allowed = this.#random.integer(1, lots);
    this.#working.set(order, allowed);
    // Now and then a venue falls silent, and an order's outcome is known only much later.
    const isLost = this.#random.chance(0.1);
    if (isLost) this.#inDoubt.add(order);
    const atRisk = this.filled + [...this.#working.values()].reduce((sum, left) => sum + left, 0);
    this.sentMax = Math.max(this.sentMax, atRisk);
    expect(atRisk).toBeLessThanOrEqual(this.#ordered);
    const sinceNs = isLost ? DURATION_NS : 0;
    for (let part = 0; part < 3; part++) this.line.plan(sinceNs + this.#delay(), () => this.#fill(order));
    if (style === "take" || isLost) this.line.plan(sinceNs + this.#delay(), () => this.#end(order));
    return { order, lots: allowed };
  }

  #fill(order: number): void {
    const left = this.#working.get(order) ?? 0;
    if (left === 0) return;
    const lots = this.#random.integer(1, left);
    this.filled += lots;
    this.#filledOf.set(order, (this.#filledOf.get(order) ?? 0) + lots);
    this.#working.set(order, left - lots);
    this.parents.onFill(
      { number: order, parent: PARENT },
      { qtyLots: lots, priceTicks: this.#random.integer(98, 102) },
    );
    if (left === lots) this.#end(order);
  }

  #end(order: number): void {
    if (!this.#working.delete(order)) return;
    const filledLots = this.#filledOf.get(order) ?? 0;
    const isUnwanted = this.#canceled.has(order);
    this.parents.onChildDone({ plan: { number: order, parent: PARENT }, isUnwanted, filledLots });
  }

  #delay(): number {
    return this.#random.integer(1, 2 * NS_PER_SECOND);
  }
}

test("whatever a market does, parts never pass the order, all fills count, and every order ends", async () => {
  await fc.assert(
    fc.property(
      fc.nat(),
      algorithm,
      fc.integer({ min: 1, max: 500 }),
      fc.nat({ max: 80 }),
      (seed, drawn, lots, cancelAt) => {
        const market = new Market(seed, lots);
        const plan = {
          agent: 1,
          market: 0,
          markets: [0],
          side: Side.buy,
          qtyLots: lots,
          limitTicks: undefined,
        } as const;
        const number = market.parents.start({
          ...plan,
          algorithm: drawn.kind === "sweep" ? drawn : { ...drawn, durationNs: DURATION_NS },
        });
        market.line.runUntil(cancelAt * NS_PER_SECOND);
        if (cancelAt < 60 || drawn.kind === "sweep") market.parents.cancel(number ?? 0);
        market.line.runUntil(3 * DURATION_NS);
        expect(market.reports).toHaveLength(1);
        expect(market.reports[0]).toMatchObject({ orderedLots: lots, filledLots: market.filled, arrivalTicks: 100 });
        expect(market.parents.find(number ?? 0)).toBeUndefined();
      },
    ),
    { numRuns: 200 },
  );
});

test("with time and a willing market, a schedule is filled whole", () => {
  for (let seed = 0; seed < 20; seed++) {
    const market = new Market(seed, 100);
    const schedule = { kind: "twap", durationNs: 600 * NS_PER_SECOND, slices: 60 } as const;
    market.parents.start({
      agent: 1,
      market: 0,
      markets: [0],
      side: Side.buy,
      qtyLots: 100,
      limitTicks: undefined,
      algorithm: schedule,
    });
    market.line.runUntil(700 * NS_PER_SECOND);
    expect(market.reports[0].filledLots).toBeGreaterThan(90);
  }
});

test("fills of a part in an unknown state count once", () => {
  const line = new EventLine();
  const sent: number[] = [];
  const parents = new ParentOrders({
    orders: () => new Orders("desk"),
    write: () => 0,
    view: () => ({ nowNs: line.nowNs, bidTicks: 99, askTicks: 101, volumeLots: 0 }),
    send: (_parent, _plan, { qtyLots }) => [{ order: sent.push(qtyLots), lots: qtyLots }],
    cancel: () => {},
    isInDoubt: () => true,
    after: (delayNs, run) => line.plan(delayNs, run),
    cancelTimer: (timer) => line.callOff(timer),
    onDone: () => {},
  });
  const plan = { agent: 1, market: 0, markets: [0], side: Side.buy, qtyLots: 100, limitTicks: undefined };
  parents.start({ ...plan, algorithm: { kind: "twap", durationNs: 2 * NS_PER_SECOND, slices: 2 } });
  parents.onFill({ number: 1, parent: PARENT }, { qtyLots: 20, priceTicks: 100 });
  line.runUntil(1.5 * NS_PER_SECOND);
  expect(sent).toEqual([50, 50]);
});
