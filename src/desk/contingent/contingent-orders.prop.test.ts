import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RandomStream } from "../../core/random.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { deskFaults } from "../../testing/desk/desk-faults.ts";
import { DeskRig } from "../../testing/desk/desk-rig.ts";
import { ANN, intentOf } from "../../testing/desk/risk-stage.ts";
import { extent } from "../../testing/extent.ts";
import { parseClientOrderId } from "../execution/client-order-id.ts";
import type { Exits } from "../model/exits.ts";
import type { Leg } from "../model/order-leg.ts";

const RUNS = extent({ quick: 1, suite: 10 });

const STEP_NS = 200 * NS_PER_MILLISECOND;
const ROUGH_STEPS = 300;
/** Longer ones: an order of unknown fate is asked about every 30 seconds at last. */
const CALM_STEP_NS = NS_PER_SECOND;
const CALM_STEPS = 200;
const MARKETS = [0, 1, 2];

/** The position in each market according to the venues. */
function heldAt(rig: DeskRig): readonly number[] {
  const held = MARKETS.map(() => 0);
  for (const { market, side, qtyLots } of rig.venues.flatMap(({ fills }) => fills)) {
    held[market] += side === Side.buy ? qtyLots : 0 - qtyLots;
  }
  return held;
}

function quote(rig: DeskRig, market: number, bidTicks: number): void {
  const prices = { bidTicks, askTicks: bidTicks + 2 };
  const times = { eventNs: rig.line.nowNs, receiveNs: rig.line.nowNs };
  rig.live(() => {
    Object.assign(rig.path.risk.desk.references[market], prices);
    rig.contingent.onMarketEvent({ kind: "quote", market, sequence: 0, ...times, ...prices, bidLots: 1, askLots: 1 });
  });
}

const EXITS: readonly Exits[] = [
  { stopTicks: 90 },
  { stopTicks: 95, profitTicks: 104 },
  { trailTicks: 4 },
  { trailTicks: 6, profitTicks: 103 },
];

/**
 * Ann buys with exits and never sells. Prices wander, venues fill what rests there as they like, messages get lost and the
 * desk crashes; in the end the price falls through every stop.
 */
function live(seed: number): { readonly rig: DeskRig; readonly least: number; readonly most: number } {
  const random = RandomStream.named(seed, "test", "steps");
  // Five times the process dies right after a write, in mid-operation.
  const writes = Array.from({ length: 5 }, () => random.integer(1, 2_000)).toSorted((a, b) => a - b);
  const rig = new DeskRig(seed, writes);
  const bids = MARKETS.map(() => 99);
  let least = 0;
  let most = 0;
  for (let step = 0; step < ROUGH_STEPS + CALM_STEPS; step++) {
    const isRough = step < ROUGH_STEPS;
    rig.line.runUntil(rig.line.nowNs + (isRough ? STEP_NS : CALM_STEP_NS));
    if (step === ROUGH_STEPS) rig.calmDown();
    const market = random.integer(0, 2);
    if (isRough) bids[market] = Math.max(85, Math.min(110, bids[market] + random.integer(-3, 3)));
    else bids[market] = 80;
    quote(rig, market, bids[market]);
    if (isRough && random.chance(0.15)) {
      const exits = EXITS[random.integer(0, EXITS.length - 1)];
      const intent = intentOf({ agent: ANN, market, exits, qtyLots: random.integer(1, 20), expiresNs: Infinity });
      rig.live(() => rig.path.onIntent(intent));
    }
    if (isRough && random.chance(0.03)) rig.crash(random.chance(0.5) ? "standby" : "restart");
    if (isRough && random.chance(0.03)) rig.keepCheckpoint();
    if (random.chance(0.2)) {
      const { hashes } = rig.follow();
      if (hashes !== undefined) expect(hashes[0]).toBe(hashes[1]);
    }
    rig.venues[random.integer(0, 1)].fillSome();
    least = Math.min(least, ...heldAt(rig));
    most = Math.max(most, ...heldAt(rig));
  }
  rig.reconcile();
  rig.line.runUntil(rig.line.nowNs + 10 * NS_PER_SECOND);
  return { rig, least, most };
}

test("exits close exactly the position, despite lost messages and crashes", async () => {
  let bought = 0;
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const { rig, least, most } = live(seed);
      expect(least).toBe(0);
      expect(heldAt(rig)).toEqual([0, 0, 0]);
      expect(rig.path.portfolio.subAccounts[ANN].positions.map(({ lots }) => lots)).toEqual([0, 0, 0]);
      expect(rig.contingent.all).toEqual([]);
      for (const kept of rig.contingent.remembered()) expect(kept).toMatchObject({ state: { lots: 0, slices: [] } });
      expect(deskFaults(rig)).toEqual([]);
      bought += most;
    }),
    { numRuns: RUNS },
  );
  expect(bought).toBeGreaterThan(10 * RUNS);
});

/** Two ways to buy: a limit that rests, or a stop above it. */
const ENTRY: readonly Leg[] = [
  { side: Side.buy, triggerTicks: undefined, limitTicks: 97 },
  { side: Side.buy, triggerTicks: 105, limitTicks: 108 },
];

test("an order that waits never buys more than it was to, whichever of its ways it goes, through lost messages and crashes", async () => {
  let bought = 0;
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = RandomStream.named(seed, "test", "steps");
      const writes = Array.from({ length: 5 }, () => random.integer(1, 500)).toSorted((a, b) => a - b);
      const rig = new DeskRig(seed, writes);
      for (let step = 0; step < ROUGH_STEPS + CALM_STEPS; step++) {
        const isRough = step < ROUGH_STEPS;
        rig.line.runUntil(rig.line.nowNs + (isRough ? STEP_NS : CALM_STEP_NS));
        if (step === ROUGH_STEPS) rig.calmDown();
        quote(rig, random.integer(0, 2), isRough ? random.integer(96, 106) : 106);
        if (isRough && random.chance(0.1)) {
          const legs = random.chance(0.5) ? ENTRY : ENTRY.slice(1);
          const order = { agent: ANN, market: random.integer(0, 2), isExit: false, lots: random.integer(1, 20) };
          rig.live(() => rig.contingent.hold({ ...order, legs: legs.map((leg) => ({ ...leg })) }));
        }
        if (isRough && random.chance(0.03)) rig.crash(random.chance(0.5) ? "standby" : "restart");
        rig.venues[random.integer(0, 1)].fillSome();
      }
      const wanted = new Map<number, number>();
      const partOf = new Map<number, number>();
      for (const { entry } of rig.journal.entries) {
        if (entry.kind === "contingentHeld") wanted.set(entry.order.number, entry.order.lots);
        if (entry.kind === "orderPlaced") partOf.set(entry.plan.number, entry.plan.part?.number ?? 0);
      }
      for (const { clientOrderId, qtyLots } of rig.venues.flatMap(({ fills }) => fills)) {
        const number = partOf.get(parseClientOrderId("desk", clientOrderId)?.order ?? 0) ?? 0;
        const left = (wanted.get(number) ?? 0) - qtyLots;
        expect(left).toBeGreaterThanOrEqual(0);
        wanted.set(number, left);
        bought += qtyLots;
      }
      expect([...rig.contingent.remembered()]).toEqual([]);
    }),
    { numRuns: RUNS },
  );
  expect(bought).toBeGreaterThan(10 * RUNS);
});
