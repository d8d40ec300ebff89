import { expect, test } from "vitest";

import { framesOf, latenciesOf, spansOf } from "./trace-frames.ts";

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
  expect(framesOf(spansOf(Buffer.from(JSON.stringify({ traceEvents }))))).toEqual([
    { workMs: 7, collectorMs: 3 },
    { workMs: 10, collectorMs: 0 },
  ]);
});

/** A frame that begins at a millisecond of wall time, and in which a panel draws an update of some age. */
function frame(atMs: number, message: string, presentedMs?: number): object[] {
  const args = { id: `frame ${atMs}` };
  return [
    ...(presentedMs === undefined ? [] : [{ name: "AnimationFrame::Presentation", ts: presentedMs * 1e3, args }]),
    { name: "AnimationFrame", ph: "b", ts: atMs * 1e3, args },
    { name: "TimeStamp", ts: (atMs + 1) * 1e3, args: { data: { message } } },
  ];
}

test("an event waits for its panel's next update, and for a frame that is presented", () => {
  const traceEvents = [
    frame(100, "Book 1", 120),
    frame(110, "Orders 6", 130),
    frame(120, "Book 11"),
    frame(130, "Orders 16", 160),
    frame(140, "Book 26", 170),
    frame(150, "Orders 1"),
  ].flat();
  const [dropped, orders, book] = [[60, 55], [55, 50], [60]];
  expect(latenciesOf(spansOf(Buffer.from(JSON.stringify({ traceEvents }))))).toEqual([...dropped, ...orders, ...book]);
});
