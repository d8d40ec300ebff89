import { describe, expect, test } from "vitest";

import { SegmentPool } from "./segment-pool.ts";
import type { StreamHost } from "./stream-host.ts";
import { SILENCE_NS_MAX, StreamSender } from "./stream-sender.ts";

const MS = 1e6;
const SECOND = 1e9;

/** A sender, the times at which it sent each message, and its timers. Messages are their positions in the stream. */
function bench(): {
  sender: StreamSender;
  sent: string[];
  timers: number[];
  counts: { abandoned: number; repeated: number; isCut: boolean };
} {
  const segments = new SegmentPool();
  const sent: string[] = [];
  const timers: number[] = [];
  const counts = { abandoned: 0, repeated: 0, isCut: false };
  const host: StreamHost = {
    sendData: (_stream, segment, timeNs) => sent.push(`${segments.sequence(segment)} ${timeNs / MS}`),
    sendAcknowledgement: () => {},
    deliverInOrder: () => {},
    hasWay: () => !counts.isCut,
    setStreamTimer: (_stream, atNs) => timers.push(atNs),
    release: () => {},
    countRepeated: () => void counts.repeated++,
    countAbandoned: (messages) => void (counts.abandoned += messages),
  };
  return { sender: new StreamSender(0, host, segments), sent, timers, counts };
}

function offer(sender: StreamSender, count: number, timeNs: number): void {
  for (let i = 0; i < count; i++) expect(sender.offer(i, 100, timeNs)).toBe(true);
}

/** Fires every timer in order of time until none is left. */
function fireAll({ sender, timers }: ReturnType<typeof bench>): void {
  while (timers.length > 0) {
    timers.sort((a, b) => a - b);
    sender.onTimer(timers.shift()!);
  }
}

test("timeouts double from one second up to a minute, and then the sender gives up", () => {
  const parts = bench();
  offer(parts.sender, 1, 0);
  fireAll(parts);
  const times = parts.sent.map((entry) => Number(entry.split(" ")[1]) / 1_000);
  expect(times.slice(0, 9)).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183]);
  // The first timeout is after a second; the sender gives up at the first one that is later than the limit.
  expect(times.at(-1)).toBe(903);
  expect(times.at(-1)! + 60 - 1).toBeGreaterThanOrEqual(SILENCE_NS_MAX / SECOND);
  expect(parts.counts).toMatchObject({ abandoned: 1, repeated: times.length - 1 });
  expect([parts.sender.oldest, parts.sender.end]).toEqual([1, 1]);
});

test("without a route, the sender retries at a constant rate", () => {
  const parts = bench();
  offer(parts.sender, 1, 0);
  parts.counts.isCut = true;
  fireAll(parts);
  const times = parts.sent.map((entry) => Number(entry.split(" ")[1]) / 1_000);
  expect(times.slice(0, 5)).toEqual([0, 1, 2, 3, 4]);
  expect(times.at(-1)).toBe(Math.floor(SILENCE_NS_MAX / SECOND) + 1);
});

describe("the round trip", () => {
  test("is smoothed as in RFC 6298, with a margin of at least 200 ms", () => {
    const { sender } = bench();
    offer(sender, 1, 0);
    sender.acknowledge(1, 400 * MS);
    // R + 4 R/2
    expect(sender.roundTrip.timeoutNs).toBe(1_200 * MS);
    offer(sender, 1, SECOND);
    sender.acknowledge(2, SECOND + 400 * MS);
    // The variation is now 3/4 of 200 ms.
    expect(sender.roundTrip.timeoutNs).toBe(1_000 * MS);
    const quick = bench().sender;
    offer(quick, 1, 0);
    quick.acknowledge(1, MS);
    expect(quick.roundTrip.timeoutNs).toBe(201 * MS);
  });

  test("is not measured on retransmitted messages, nor on those that had to wait for them", () => {
    const parts = bench();
    const { sender } = parts;
    offer(sender, 3, 0);
    sender.onTimer(SECOND);
    sender.acknowledge(3, SECOND + 10 * MS);
    // The back-off stays until there is a measurement.
    expect(sender.roundTrip.timeoutNs).toBe(2 * SECOND);
  });
});

describe("the window", () => {
  test("does not grow while it is not full", () => {
    const { sender } = bench();
    for (let i = 0; i < 100; i++) {
      offer(sender, 1, i * SECOND);
      sender.acknowledge(i + 1, i * SECOND + MS);
    }
    expect(sender.window.packets).toBe(10);
  });

  test("after a timeout, acknowledgements of duplicates do not cause a second reaction to the same loss", () => {
    const { sender, sent } = bench();
    offer(sender, 10, 0);
    sender.onTimer(SECOND);
    expect(sender.window.packets).toBe(1);
    // The receiver has 1 to 9 of the first round, and reports three times that it expects 0.
    for (let i = 0; i < 4; i++) sender.acknowledge(0, SECOND + i);
    expect(sent.filter((entry) => entry.startsWith("0 ")).length).toBe(2);
    sender.acknowledge(10, SECOND + 10 * MS);
    expect(sender.window.packets).toBeLessThanOrEqual(2);
  });

  test("halves on three duplicate acknowledgements, and then grows by one per round trip", () => {
    const { sender, sent } = bench();
    offer(sender, 10, 0);
    for (let i = 0; i < 3; i++) sender.acknowledge(0, 10 * MS + i);
    expect(sent.filter((entry) => entry.startsWith("0 "))).toEqual(["0 0", `0 ${10 + 2e-6}`]);
    sender.acknowledge(10, 20 * MS);
    expect(sender.window.packets).toBe(5);
    for (let trip = 3; trip < 6; trip++) {
      const from = sender.next;
      const size = sender.window.packets;
      offer(sender, size, trip * 10 * MS);
      for (let i = 1; i <= size; i++) sender.acknowledge(from + i, trip * 10 * MS + 9 * MS);
    }
    expect(sender.window.packets).toBeGreaterThanOrEqual(5);
    expect(sender.window.packets).toBeLessThanOrEqual(8);
  });
});

test("a replaced timer has no effect", () => {
  const parts = bench();
  const { sender, timers } = parts;
  offer(sender, 1, 0);
  sender.acknowledge(1, MS);
  offer(sender, 1, 500 * MS);
  // The second deadline, at 701 ms, is before the first timer, at a second.
  expect(timers).toEqual([SECOND, 701 * MS]);
  sender.onTimer(701 * MS);
  const set = timers.length;
  sender.onTimer(SECOND);
  expect(timers.length).toBe(set);
});

test.each([
  { path: "rises from 20 to 300 ms", roundTripMs: (n: number) => (n < 10 ? 20 : 300), repeated: 1 },
  { path: "is 1.2 s from the start", roundTripMs: () => 1_200, repeated: 1 },
  { path: "is 180 ms, and now and then 215", roundTripMs: (n: number) => (n % 10 === 9 ? 215 : 180), repeated: 0 },
])("a round trip that $path causes $repeated retransmissions", ({ roundTripMs, repeated }) => {
  const { sender, timers, counts } = bench();
  const runUntil = (timeNs: number): void => {
    while (timers.sort((a, b) => a - b)[0] < timeNs) sender.onTimer(timers.shift()!);
  };
  for (let n = 0; n < 100; n++) {
    const sentNs = 3 * n * SECOND;
    runUntil(sentNs);
    offer(sender, 1, sentNs);
    runUntil(sentNs + roundTripMs(n) * MS);
    sender.acknowledge(n + 1, sentNs + roundTripMs(n) * MS);
  }
  expect(counts.repeated).toBe(repeated);
});
