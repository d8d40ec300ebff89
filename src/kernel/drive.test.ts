import { expect, test } from "vitest";
import { FakeClock } from "../testing/fake-clock.ts";
import { Waiting } from "./drive.ts";

test("one alarm serves many interrupted sleeps, yields to an earlier one, and does not outlast the run", async () => {
  const alarms = new Map<number, () => void>();
  const clock = Object.assign(new FakeClock(), {
    alarm: (ms: number, ring: () => void) => {
      alarms.set(ms, ring);
      return () => void alarms.delete(ms);
    },
  });
  const waiting = new Waiting();
  for (const ms of [100, 90, 80]) {
    const sleep = waiting.begin(clock, ms);
    clock.spend(10);
    waiting.end();
    await sleep;
  }
  expect([...alarms.keys()]).toEqual([100]);
  const short = waiting.begin(clock, 5);
  expect([...alarms.keys()]).toEqual([5]);
  alarms.get(5)?.();
  await short;
  void waiting.begin(clock, 60);
  expect([...alarms.keys()]).toEqual([60]);
  waiting.close();
  expect(alarms.size).toBe(0);
});
