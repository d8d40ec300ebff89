import { expect, onTestFinished, test, vi } from "vitest";

import { CALL_CHARS_MAX, CallQueue, CALLS_WAITING_MAX, IDLE_MS } from "./call-queue.ts";

const { signal } = new AbortController();
const named = (name: string) => ({ name, input: {} });

test("a canceled or oversized call never reaches the agent", async () => {
  const queue = new CallQueue(() => {});
  const results = [
    queue.call(named("canceled"), AbortSignal.abort()),
    queue.call(named("x".repeat(CALL_CHARS_MAX)), signal),
    queue.call(named("kept"), signal),
  ];
  expect(await queue.poll({})).toEqual(named("kept"));
  queue.close();
  expect(await Promise.all(results)).toMatchObject([
    { rule: "canceled" },
    { rule: "badArguments" },
    { status: "unknown" },
  ]);
});

test("a full queue refuses calls, and the session's end answers those that wait", async () => {
  const queue = new CallQueue(() => {});
  const results = Array.from({ length: CALLS_WAITING_MAX + 1 }, () => queue.call(named("any"), signal));
  queue.close();
  expect(await Promise.all(results.slice(-2))).toMatchObject([{ rule: "sessionEnded" }, { rule: "tooManyCalls" }]);
});

test("a poll is answered even if the client is silent", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const poll = new CallQueue(() => {}).poll({});
  vi.advanceTimersByTime(IDLE_MS);
  expect(await poll).toBeNull();
});
