import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Side } from "../../model/side.ts";
import { ASK_TICKS, intentOf, riskStage } from "../../testing/desk/risk-stage.ts";
import { extent } from "../../testing/extent.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { LimitName } from "../model/limits.ts";
import type { Scope } from "../model/scope.ts";
import type { ScopeKind } from "../model/scope-kind.ts";

const RUNS = extent({ quick: 15, suite: 150 });

/** Every market's mid in half ticks. It is constant, since limits hold only at a given price. */
const MID_HALF_TICKS = 200;
const LIMITS: readonly (readonly [ScopeKind, string, LimitName, number])[] = [
  ["agent", "ann", "positionLotsMax", 25],
  ["agent", "ben", "grossExposureMax", 20_000],
  ["strategy", "makers", "positionLotsMax", 40],
  ["strategy", "makers", "netExposureMax", 18_000],
  ["venue", "ALPHA", "grossExposureMax", 30_000],
  ["instrument", "BTC-USD", "positionLotsMax", 50],
  ["portfolio", "portfolio", "netExposureMax", 25_000],
  ["portfolio", "portfolio", "positionsMax", 2],
];
const CREDIT_UNITS = 40_000;
/** Rates from the quote asset to the reporting asset: par, or so low that a lot is worth less than a unit. */
const RATES = [1, 0.0013];

/** The limits of a desk that reports in an asset of which a unit is worth more. */
function limitsAt(rate: number): typeof LIMITS {
  return LIMITS.map(([scope, name, limit, value]) => {
    return [scope, name, limit, limit.endsWith("ExposureMax") ? Math.floor(value * rate) : value];
  });
}

/** An order in the model, built only from decisions, fills and ends. */
interface Order {
  readonly number: number;
  readonly agent: number;
  readonly market: number;
  readonly side: Side;
  priceTicks: number;
  leavesLots: number;
  /** Its possible terms while the outcome of a replace is unknown. */
  instead: { readonly priceTicks: number; leavesLots: number } | undefined;
}

/** The most lots that may still fill, under the old or the new terms. */
function mostLots({ leavesLots, instead }: Order): number {
  return Math.max(leavesLots, instead?.leavesLots ?? 0);
}

/** The most that an order may spend of an asset at a venue before fees, under the old or the new terms. */
function mostUnits(desk: RiskDesk, order: Order, venue: number, asset: number): number {
  const { listed, venue: where } = desk.listing.markets[order.market];
  const isBuy = order.side === Side.buy;
  if (where !== venue || asset !== (isBuy ? listed.quoteAsset : listed.baseAsset)) return 0;
  const terms = order.instead === undefined ? [order] : [order, order.instead];
  return Math.max(
    ...terms.map(
      ({ leavesLots, priceTicks }) => leavesLots * (isBuy ? priceTicks * listed.tickLotUnits : listed.lotUnits),
    ),
  );
}

/** Agents emit any intent at all, sensible ones among them; venues fill, end and end again in any order. */
const weird = fc.oneof(fc.constantFrom(Number.NaN, Infinity, -1, 0, 0.5, 2 ** 31), fc.integer());
const step = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant("intent" as const),
      agent: fc.oneof({ weight: 9, arbitrary: fc.integer({ min: 1, max: 3 }) }, { weight: 1, arbitrary: weird }),
      market: fc.oneof({ weight: 9, arbitrary: fc.nat({ max: 2 }) }, { weight: 1, arbitrary: weird }),
      side: fc.constantFrom(Side.buy, Side.sell),
      qtyLots: fc.oneof({ weight: 9, arbitrary: fc.integer({ min: 1, max: 60 }) }, { weight: 1, arbitrary: weird }),
      limitTicks: fc.oneof(
        { weight: 9, arbitrary: fc.integer({ min: 90, max: 110 }) },
        { weight: 1, arbitrary: weird },
        { weight: 1, arbitrary: fc.constant(undefined) },
      ),
    }),
  },
  {
    weight: 5,
    arbitrary: fc.record({
      kind: fc.constant("fill" as const),
      which: fc.nat(),
      lots: fc.integer({ min: 1, max: 30 }),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("done" as const), which: fc.nat() }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("replace" as const),
      which: fc.nat(),
      // Sometimes another agent's order.
      agent: fc.oneof({ weight: 5, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: fc.constant(3) }),
      qtyLots: fc.oneof({ weight: 9, arbitrary: fc.integer({ min: 1, max: 60 }) }, { weight: 1, arbitrary: weird }),
      limitTicks: fc.oneof(
        { weight: 9, arbitrary: fc.integer({ min: 90, max: 110 }) },
        { weight: 1, arbitrary: weird },
      ),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant("answer" as const),
      which: fc.nat(),
      outcome: fc.constantFrom("replaced" as const, "kept" as const),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant("limit" as const),
      which: fc.nat({ max: LIMITS.length - 1 }),
      times: fc.constantFrom(0, 0.5, 1, 2),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant("quote" as const),
      market: fc.nat({ max: 2 }),
      askTicks: fc.constantFrom(0, ASK_TICKS),
    }),
  },
);

test("positions plus working orders never exceed a limit, whatever agents want and venues do", async () => {
  let replaced = 0;
  let takenBack = 0;
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 80 }), fc.constantFrom(...RATES), (steps, rate) => {
      const { desk, engine, limits } = riskStage(limitsAt(rate), rate === 1 ? "USD" : "ETH");
      desk.valuation.setRate(desk.listing.assets.indexOf("USD"), rate);
      for (const venue of [0, 1]) for (const asset of [0, 1, 2]) desk.funds.setCredit(venue, asset, CREDIT_UNITS);
      const working: Order[] = [];
      const held = new Map<string, number>();
      const end = (order: Order): void => {
        engine.onDone(order.number);
        engine.onDone(order.number);
        working.splice(working.indexOf(order), 1);
      };
      for (const each of steps) {
        if (each.kind === "limit") {
          if (desk.references.some(({ askTicks }) => askTicks === 0)) continue;
          const [scope, name, limit, value] = limitsAt(rate)[each.which];
          limits.change([{ scope, name, limit, value: Math.floor(value * each.times) }], { by: "test", atNs: 0 });
          for (const number of engine.ordersBeyondLimits(0)) {
            end(working.find((order) => order.number === number)!);
            takenBack++;
          }
        } else if (each.kind === "quote") {
          desk.references[each.market].askTicks = each.askTicks;
        } else if (each.kind === "intent") {
          // Without a market price, a purchase is valued at cost.
          if (desk.references[each.market]?.askTicks === 0) continue;
          const { kind: _, ...wanted } = each;
          const decision = engine.decide(intentOf(wanted), 0);
          if (decision.kind === "allowed") {
            expect(decision.lots).toBeLessThanOrEqual(wanted.qtyLots);
            const { agent, market, side } = wanted;
            const { order: number, lots: leavesLots } = decision;
            const { priceTicks } = decision;
            // An order at the market reaches no further than 5 %.
            if (wanted.limitTicks === undefined) expect(Math.abs(priceTicks - 100)).toBeLessThanOrEqual(5);
            else expect(priceTicks).toBe(wanted.limitTicks);
            working.push({ number, agent, market, side, priceTicks, leavesLots, instead: undefined });
          }
        } else if (working.length > 0) {
          const order = working[each.which % working.length];
          if (each.kind === "replace") {
            if (desk.references[order.market].askTicks === 0) continue;
            const { agent = order.agent, qtyLots, limitTicks } = each;
            const { market, side, number: replaces } = order;
            const decision = engine.decide(intentOf({ agent, market, side, qtyLots, limitTicks, replaces }), 0);
            if (decision.kind === "allowed") {
              expect([decision.order, agent, order.instead]).toEqual([order.number, order.agent, undefined]);
              expect(decision.lots).toBeLessThanOrEqual(qtyLots);
              order.instead = { priceTicks: limitTicks, leavesLots: decision.lots };
              replaced++;
            }
          } else if (each.kind === "answer") {
            engine.reservations.settle(order.number, each.outcome);
            if (each.outcome === "replaced") Object.assign(order, order.instead);
            order.instead = undefined;
          } else if (each.kind === "fill") {
            const lots = Math.min(each.lots, mostLots(order));
            engine.onFill(order.number, order.agent, order.market, order.side, lots);
            const key = `${order.agent} ${order.market}`;
            held.set(key, (held.get(key) ?? 0) + (order.side === Side.buy ? lots : 0 - lots));
            order.leavesLots = Math.max(0, order.leavesLots - lots);
            if (order.instead !== undefined) order.instead.leavesLots = Math.max(0, order.instead.leavesLots - lots);
          } else {
            end(order);
          }
          if (mostLots(order) === 0) working.splice(working.indexOf(order), 1);
        }
        expectWithinLimits(desk, { working, held, rate });
        expect(engine.reservations.count).toBe(working.length);
      }
      for (const order of working) engine.onDone(order.number);
      for (const venue of [0, 1]) for (const asset of [0, 1, 2]) expect(desk.funds.reserved(venue, asset)).toBe(0);
    }),
    { numRuns: RUNS },
  );
  expect(replaced).toBeGreaterThan(RUNS / 3);
  expect(takenBack).toBeGreaterThan((2 * RUNS) / 15);
});

/** Recomputes exposure from orders and fills alone. Only a position held before a limit was lowered may exceed it. */
function expectWithinLimits(desk: RiskDesk, known: Known): void {
  const { working } = known;
  for (const [kind, name, limit] of LIMITS) {
    const scope = desk.scopes.find(kind, name)!;
    const most = Math.max(scope.limits[limit] ?? Infinity, measure(desk, scope, limit, { ...known, working: [] }));
    // Sums of fractions are not exact.
    expect(measure(desk, scope, limit, known)).toBeLessThanOrEqual(most + 1e-6);
  }
  for (const venue of desk.listing.venues.keys()) {
    for (const asset of desk.listing.assets.assets.keys()) {
      expect(desk.funds.free(venue, asset)).toBeGreaterThanOrEqual(0);
      const needed = working.reduce((units, order) => units + mostUnits(desk, order, venue, asset), 0);
      expect(desk.funds.reserved(venue, asset)).toBeGreaterThanOrEqual(needed);
    }
  }
}

interface Known {
  readonly working: readonly Order[];
  readonly held: ReadonlyMap<string, number>;
  readonly rate: number;
}

/** A scope's worst case, as one of its limits measures it. */
function measure(desk: RiskDesk, { kind, name, row }: Scope, limit: LimitName, { working, held, rate }: Known): number {
  const isInScope = (agent: number, market: number): boolean => {
    const { venue, listed } = desk.listing.markets[market];
    if (kind === "agent") return desk.roster.agents[agent] === name;
    if (kind === "strategy") return desk.roster.strategies[desk.roster.strategyOf[agent]] === name;
    if (kind === "venue") return desk.listing.venues[venue] === name;
    if (kind === "instrument") return listed.instrument.symbol === name;
    return true;
  };
  let lots = 0;
  let gross = 0;
  let netLong = 0;
  let netShort = 0;
  let open = 0;
  for (const { number: market, listed } of desk.listing.markets) {
    const ofLot = (MID_HALF_TICKS / 2) * listed.tickLotUnits * rate;
    let position = 0;
    for (const [key, heldLots] of held) {
      const [agent, where] = key.split(" ").map(Number);
      if (where === market && isInScope(agent, market)) position += heldLots;
    }
    const mine = working.filter((order) => order.market === market && isInScope(order.agent, market));
    const sum = (side: Side): number =>
      mine.filter((order) => order.side === side).reduce((all, order) => all + mostLots(order), 0);
    const long = position + sum(Side.buy);
    const short = sum(Side.sell) - position;
    if (kind === "agent" && working.length > 0) {
      expect(desk.exposure.worst(row, market, Side.buy)).toBe(long);
      expect(desk.exposure.worst(row, market, Side.sell)).toBe(short);
    }
    lots = Math.max(lots, long, short);
    gross += Math.max(long, short) * ofLot;
    netLong += long * ofLot;
    netShort += short * ofLot;
    if (Math.max(long, short) > 0) open++;
  }
  if (limit === "positionLotsMax") return lots;
  if (limit === "positionsMax") return open;
  return limit === "grossExposureMax" ? gross : Math.max(netLong, netShort);
}
