import { expect, test } from "vitest";

import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { DEFAULT_INGEST_POLICY } from "./ingest-policy.ts";
import { ProviderQuality } from "./provider-quality.ts";

/** Sends a message each 100 ms, with the given delay, from a clock that is `aheadNs` ahead of ours. */
function send(
  quality: ProviderQuality,
  { fromNs, count, delayNs, aheadNs = 0 }: { fromNs: number; count: number; delayNs: number; aheadNs?: number },
): void {
  for (let i = 0; i < count; i++) {
    const sentNs = fromNs + i * 100 * NS_PER_MILLISECOND;
    quality.onMessage(sentNs + aheadNs, sentNs + delayNs);
  }
}

function newQuality(): ProviderQuality {
  const quality = new ProviderQuality();
  quality.start(0);
  return quality;
}

test("delays are measured from the shortest one, regardless of clock offset", () => {
  for (const aheadNs of [0, 1_270 * NS_PER_MILLISECOND, -NS_PER_MINUTE]) {
    const quality = newQuality();
    send(quality, { fromNs: 0, count: 90, delayNs: 10 * NS_PER_MILLISECOND, aheadNs });
    send(quality, { fromNs: 9 * NS_PER_SECOND, count: 10, delayNs: 110 * NS_PER_MILLISECOND, aheadNs });
    const { delayNs, clockOffsetNs } = quality.report(NS_PER_MINUTE);
    expect(clockOffsetNs).toBe(10 * NS_PER_MILLISECOND - aheadNs);
    expect(delayNs.p50).toBe(0);
    expect(delayNs.p99).toBeGreaterThanOrEqual(100 * NS_PER_MILLISECOND);
    expect(delayNs.p99).toBeLessThan(113 * NS_PER_MILLISECOND);
  }
});

test("a message without a timestamp does not affect measured delays", () => {
  const quality = newQuality();
  const behindNs = 2 * NS_PER_SECOND;
  expect(quality.onMessage(NS_PER_SECOND, NS_PER_SECOND)).toBe(0);
  send(quality, { fromNs: NS_PER_SECOND, count: 200, delayNs: 0, aheadNs: -behindNs });
  expect(quality.report(NS_PER_MINUTE).delayNs.max).toBe(0);
});

test("a clock step makes all messages look late until older samples expire", () => {
  const quality = newQuality();
  send(quality, { fromNs: 0, count: 200, delayNs: 0, aheadNs: 1 });
  const aheadNs = -2 * NS_PER_SECOND;
  const judgements: (string | undefined)[] = [];
  for (let minute = 1; minute <= 4; minute++) {
    send(quality, { fromNs: minute * NS_PER_MINUTE, count: 200, delayNs: 0, aheadNs });
    judgements.push(quality.judge((minute + 1) * NS_PER_MINUTE, DEFAULT_INGEST_POLICY));
  }
  expect(judgements[0]).toMatch(/^delays of \d+ ms$/);
  expect(judgements.at(-1)).toBeUndefined();
});

test("after a reconnect the clock at the other end may be another one, and nothing is late for it", () => {
  const quality = newQuality();
  const fast = { delayNs: 0, aheadNs: 2 * NS_PER_SECOND };
  send(quality, { fromNs: 0, count: 200, ...fast });
  // From now on that was the minute before.
  quality.judge(NS_PER_MINUTE, DEFAULT_INGEST_POLICY);
  send(quality, { fromNs: NS_PER_MINUTE, count: 200, ...fast });
  quality.onUp(1.5 * NS_PER_MINUTE);
  send(quality, { fromNs: 1.5 * NS_PER_MINUTE, count: 200, delayNs: 0, aheadNs: 1 });
  expect(quality.report(2 * NS_PER_MINUTE).delayNs.max).toBe(0);
});

test("gaps and rejects beyond their limits count for two minutes at most", () => {
  const { gapsMax, rejectShareMax } = DEFAULT_INGEST_POLICY;
  for (const [what, most] of [
    ["gaps", gapsMax],
    ["rejected", Math.floor(1_000 * rejectShareMax)],
  ] as const) {
    const quality = newQuality();
    const judge = (atNs: number): string | undefined => quality.judge(atNs, DEFAULT_INGEST_POLICY);
    send(quality, { fromNs: 0, count: 1_000 - most, delayNs: 1 });
    for (let i = 0; i < most; i++) quality.count(what);
    expect(judge(1)).toBeUndefined();
    quality.count(what);
    expect(judge(2)).toBe(what === "gaps" ? `${most + 1} gaps` : `${most + 1} rejects`);
    expect(judge(NS_PER_MINUTE)).toBeDefined();
    expect(judge(2 * NS_PER_MINUTE)).toBeUndefined();
    expect(quality.report(3 * NS_PER_MINUTE)[what]).toBe(most + 1);
  }
});

test("availability is the share of time in which it was up", () => {
  const quality = newQuality();
  quality.onUp(0);
  quality.onDown(30);
  quality.onDown(40);
  quality.onUp(60);
  expect(quality.report(100).availability).toBe(0.7);
});

test("delays that were the desk's own can be forgotten at once", () => {
  const quality = new ProviderQuality();
  quality.start(0);
  send(quality, { fromNs: 0, count: 100, delayNs: 10 * NS_PER_MILLISECOND });
  send(quality, { fromNs: 10e9, count: 100, delayNs: 2e9 });
  expect(quality.judge(25e9, DEFAULT_INGEST_POLICY)).toMatch(/^delays/);
  quality.forgetDelays();
  expect(quality.judge(25e9, DEFAULT_INGEST_POLICY)).toBeUndefined();
});

/**
 * Sends 20 messages a second. Those of a stall, given as its first second and its length, all arrive at its end.
 * @returns the seconds at which the verdict changes: to degraded, to well, and so on
 */
function changesOf(
  stalls: readonly (readonly [number, number])[],
  isStraggler?: (message: number) => boolean,
): number[] {
  const quality = newQuality();
  const changes: number[] = [];
  let sent = 0;
  const arrivalOf = (message: number): number => {
    const [from, length] = stalls.find(([a, b]) => message >= 20 * a && message < 20 * (a + b)) ?? [message / 20, 0];
    return from + length + 0.01;
  };
  for (let second = 1; second <= 240; second++) {
    for (; arrivalOf(sent) <= second; sent++) {
      const sentAt = sent / 20 - (isStraggler?.(sent) === true ? 2 : 0);
      quality.onMessage(Math.round(sentAt * 1e9), Math.round(arrivalOf(sent) * 1e9));
    }
    const isDegraded = quality.judge(second * 1e9, DEFAULT_INGEST_POLICY) !== undefined;
    if (isDegraded !== (changes.length % 2 === 1)) changes.push(second);
  }
  return changes;
}

test("a provider is well again about three seconds after a hiccup, also with a rare straggler", () => {
  expect(changesOf([[20, 3]])).toEqual([24, 28]);
  expect(changesOf([[20, 3]], (message) => message % 250 === 249)).toEqual([24, 28]);
});

test("a second hiccup costs longer, unless the first is forgotten", () => {
  const first = [20, 3] as const;
  expect(changesOf([first, [50, 3]])).toEqual([24, 28, 54, 69]);
  expect(changesOf([first, [200, 3]])).toEqual([24, 28, 204, 208]);
});

test.each([
  { every: 4, changes: [24] },
  { every: 10, changes: [24, 28, 34] },
  { every: 25, changes: [24, 28, 49, 64, 74] },
])("a provider that is late every $every seconds soon stays degraded", ({ every, changes }) => {
  expect(changesOf(Array.from({ length: 60 }, (_, stall) => [20 + every * stall, 3]))).toEqual(changes);
});

test("a provider that falls silent after late messages has not recovered", () => {
  const quality = newQuality();
  send(quality, { fromNs: 0, count: 100, delayNs: 1 });
  send(quality, { fromNs: 10e9, count: 10, delayNs: 2e9 });
  for (const nowNs of [13e9, 30e9]) expect(quality.judge(nowNs, DEFAULT_INGEST_POLICY)).toMatch(/^delays/);
});
