import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Exits } from "./exits.ts";
import { PositionPlan } from "./position-plan.ts";

const EXITS = fc.constantFrom<Exits>(
  { lossShare: 0.05 },
  { trailTicks: 30 },
  { lossShare: 0.1, trailShare: 0.02, trailGain: 0.03 },
  {
    partials: [
      { gain: 0.01, share: 0.3, thenStop: "entry" },
      { gain: 0.02, share: 0.3, thenStop: "entry" },
    ],
  },
  { gains: [{ ageMs: 0, gain: 0.04 }], holdMs: 1_050 },
  {},
);
const STEP = fc.record({
  kind: fc.constantFrom("trade", "trade", "add", "target", "set", "trail", "trail", "fire", "age", "handOver"),
  lots: fc.integer({ min: -40, max: 40 }),
  ticks: fc.integer({ min: 900, max: 1_100 }),
  exits: EXITS,
});

test("slices add up to the position, a raised stop never moves back, and a journaled plan goes on alike", async () => {
  let raises = 0;
  await fc.assert(
    fc.property(fc.array(STEP, { minLength: 30, maxLength: 60 }), (steps) => {
      const plan = new PositionPlan();
      const raised = new Map<number, number>();
      let held = 0;
      for (const [at, { kind, lots, ticks, exits }] of steps.entries()) {
        const copy = new PositionPlan(JSON.parse(JSON.stringify(plan.state)) as typeof plan.state);
        const slice = plan.slices.at(ticks % plan.slices.length);
        const target = slice && plan.targetOf(slice);
        if (kind === "trade") held += lots;
        if (kind === "add") held += plan.direction * Math.abs(lots);
        if (kind === "target") held -= plan.direction * (target?.lots ?? 0);
        for (const each of [plan, copy]) {
          const number = at + 1;
          if (kind === "trade") each.onChange(held, ticks, { number, exits, label: { orderId: at, joins: "equal" } });
          if (kind === "add") each.onChange(held, ticks, { number, label: { orderId: at, joins: "nearest" } });
          if (kind === "set") each.set({ exits }, ticks, () => 0 - number);
          if (kind === "trail") each.trail(ticks);
          if (kind === "age") each.age(ticks);
          if (slice === undefined) continue;
          if (kind === "target") each.onChange(held, ticks, { slices: [slice.id], isTarget: true });
          if (kind === "fire" && slice.id !== 0) each.fire(slice.id);
          if (kind === "handOver") each.handOver(slice.id);
        }
        expect(copy.state).toEqual(plan.state);
        expect(plan.slices.reduce((sum, each) => sum + each.lots, 0)).toBe(Math.abs(held));
        expect(new Set(plan.slices.filter((each) => each.lots > 0).map(({ id }) => id)).size).toBe(plan.slices.length);
        for (const each of plan.slices) {
          const stop = plan.stopOf(each);
          const nearness = stop === undefined ? -Infinity : plan.direction * stop.ticks;
          expect(nearness).toBeGreaterThanOrEqual(raised.get(each.id) ?? -Infinity);
          if (stop !== undefined && stop.reason !== "stop") raised.set(each.id, nearness);
        }
      }
      raises += raised.size;
    }),
  );
  expect(raises).toBeGreaterThan(20);
});
