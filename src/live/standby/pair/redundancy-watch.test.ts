import { expect, onTestFinished, test, vi } from "vitest";

import type { BusInput } from "../../../desk-host/bus-input.ts";
import { watchRedundancy } from "./redundancy-watch.ts";

test("a short failure is passed over, and one that keeps returning is reported once, until it is mended", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const status = { standby: null, keeper: null as string | null };
  const inputs: BusInput[] = [];
  watchRedundancy({ status }, (input) => inputs.push(input) > 0);
  const counts = [9, 1, 9, 1, 9, 10].map((seconds, index) => {
    status.keeper = index % 2 === 0 ? "READONLY" : null;
    vi.advanceTimersByTime(seconds * 1_000);
    return inputs.length;
  });
  expect(counts).toEqual([0, 0, 1, 1, 1, 2]);
  expect(inputs).toEqual(["READONLY", null].map((problem) => ({ kind: "redundancy", part: "keeper", problem })));
});
