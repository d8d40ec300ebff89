import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { LeaseAnswer, Renewal } from "./lease-keeper.ts";
import { PairLease } from "./pair-lease.ts";

const GRANTED: LeaseAnswer = { kind: "granted", value: 1 };
const FAILED: LeaseAnswer = { kind: "failed", problem: "timed out" };

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] }));
afterEach(() => void vi.useRealTimers());

/** A lease of 800 ms, which is renewed every 100 ms. */
function lead(withoutStandby: "trade" | "halt" = "trade") {
  const seen = { answer: GRANTED, asked: undefined as Renewal | undefined, safe: 0, events: [] as string[] };
  const renew = (renewal: Renewal): Promise<LeaseAnswer> => {
    seen.asked = renewal;
    return Promise.resolve(seen.answer);
  };
  const lease = new PairLease({
    keeper: { renew },
    host: "a",
    epoch: 1,
    entries: 0,
    claimedMs: performance.now(),
    leaseMs: 800,
    withoutStandby,
    log: () => undefined,
    onSafe: (entry) => (seen.safe = entry),
    onLost: (loss) => seen.events.push(loss),
    onAlone: () => seen.events.push("alone"),
  });
  const beats = async (count: number, receipt?: { host: string; entries: number }): Promise<void> => {
    for (let beat = 0; beat < count; beat++) {
      if (receipt !== undefined) lease.onReceipt({ ...receipt, sentMs: performance.now() });
      await vi.advanceTimersByTimeAsync(100);
    }
  };
  return { lease, seen, beats };
}

test("a standby is named only when it has all that was released, and entries wait for it", async () => {
  const { lease, seen, beats } = lead();
  lease.onDurable(5);
  await beats(1, { host: "b", entries: 4 });
  lease.onDurable(9);
  expect([seen.safe, seen.asked?.standby]).toEqual([5, undefined]);
  await beats(1, { host: "b", entries: 7 });
  expect([seen.safe, seen.asked?.standby]).toEqual([7, "b"]);
});

test("entries wait for a standby that an unanswered request may have named, until its removal is confirmed", async () => {
  const { lease, seen, beats } = lead();
  seen.answer = FAILED;
  await beats(1, { host: "b", entries: 0 });
  lease.onStandbyLost("gone");
  lease.onDurable(3);
  await beats(5);
  expect(seen.safe).toBe(0);
  seen.answer = GRANTED;
  await beats(1);
  expect(seen.safe).toBe(3);
});

test("without the keeper, only the named standby extends the lease and makes entries safe", async () => {
  const { lease, seen, beats } = lead();
  seen.answer = FAILED;
  await beats(20, { host: "b", entries: 0 });
  expect(lease.isValid).toBe(true);
  lease.onDurable(3);
  await beats(8, { host: "c", entries: 3 });
  expect([lease.isValid, seen.safe, seen.events]).toEqual([false, 0, ["lapsed"]]);
});

test("a leader that was replaced releases nothing more", async () => {
  const { lease, seen, beats } = lead();
  seen.answer = { kind: "replaced", value: 0 };
  await beats(1);
  lease.onDurable(3);
  expect([seen.safe, seen.events]).toEqual([0, ["replaced"]]);
});

test("a desk that must not trade alone releases nothing, and is halted", async () => {
  const { lease, seen, beats } = lead("halt");
  lease.onDurable(3);
  await beats(17);
  expect([seen.safe, seen.events]).toEqual([0, ["alone"]]);
});
