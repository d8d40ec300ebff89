import { expect, test } from "vitest";

import { RECORD_WORDS } from "../../core/hash.ts";
import type { Actor } from "../../kernel/actor.ts";
import { Kernel } from "../../kernel/kernel.ts";
import { ConstantLink } from "../../kernel/links.ts";
import { TimedActor } from "./timed-actor.ts";

const THINKS_MS = 3;

test("what comes while an actor computes waits until it is done, and its timers come late by that", () => {
  const handled: { readonly atNs: number; readonly waiting: number }[] = [];
  const think = (): void => {
    const untilMs = performance.now() + THINKS_MS;
    while (performance.now() < untilMs);
  };
  const thinker: Actor = {
    onStart: (context) => void context.setTimer(1, 0),
    onMessage: (context) => {
      handled.push({ atNs: context.nowNs, waiting: context.waiting });
      think();
    },
    onTimer: (context) => void handled.push({ atNs: context.nowNs, waiting: context.waiting }),
  };
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(0) });
  const actor = kernel.add("thinker", new TimedActor(thinker, { trailNs: () => 0 }));
  kernel.run(0);
  // Its start has taken some time as well.
  const startNs = 1e9;
  for (const lateNs of [0, 1, 2]) kernel.inject(actor, new Int32Array(RECORD_WORDS), startNs + lateNs);
  kernel.run(Infinity);
  const [timer, first, second, third] = handled;
  expect(timer.atNs).toBeLessThan(startNs);
  expect([first.atNs, first.waiting, second.waiting, third.waiting]).toEqual([startNs, 0, 1, 0]);
  expect(second.atNs).toBeGreaterThanOrEqual(startNs + THINKS_MS * 1e6);
  expect(third.atNs).toBeGreaterThanOrEqual(second.atNs + THINKS_MS * 1e6);
});

test("time that passes between an actor's events makes its timers late, instead of leaving the run behind the clock", () => {
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(0) });
  let clockNs = 0;
  const ticker: Actor = {
    onStart: (context) => void context.setTimer(1, 0),
    onMessage: () => undefined,
    onTimer: (context) => void context.setTimer(context.nowNs + 1e6, 0),
  };
  const onBegin = (): void => void (clockNs += 1e9);
  kernel.add("ticker", new TimedActor(ticker, { trailNs: () => clockNs - kernel.nowNs, onBegin }));
  kernel.run(Infinity, 10);
  // The last event began when the one before it was over, nine seconds in.
  expect(kernel.nowNs / 1e9).toBeCloseTo(9, 1);
});
