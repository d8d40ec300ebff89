import { expect, test } from "vitest";

import { framesOf } from "./trace-frames.ts";

/** A task from one millisecond of the thread's CPU time to another, with what ran within it. */
function task(fromMs: number, toMs: number, inner: string[], tid = 1): object[] {
  const span = { pid: 1, tid, tts: fromMs * 1e3 };
  return [
    ...inner.map((name) => ({ ...span, name, tdur: 1 })),
    { ...span, name: "RunTask", tdur: (toMs - fromMs) * 1e3 },
  ];
}

test("a frame has all of its thread's time since the last one, and only the collector's own tasks are set apart", () => {
  const traceEvents = [
    task(0, 5, ["Layout", "Commit"]),
    task(5, 7, ["FunctionCall"]),
    task(6, 99, ["Commit"], 2),
    task(8, 11, ["MinorGC"]),
    task(11, 15, ["Commit"]),
    task(15, 24, ["FunctionCall", "MajorGC"]),
    task(24, 25, ["Commit"]),
  ].flat();
  expect(framesOf(Buffer.from(JSON.stringify({ traceEvents })))).toEqual([
    { workMs: 7, collectorMs: 3 },
    { workMs: 10, collectorMs: 0 },
  ]);
});
