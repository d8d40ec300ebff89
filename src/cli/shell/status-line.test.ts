import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { StatusLine, type StatusStyle } from "./status-line.ts";

const CLEAR = "\r\u001B[2K";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["hrtime"] });
  vi.stubEnv("NO_COLOR", "1");
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

/** A line, and the same as the second thread has it. */
function open(style: StatusStyle): { line: StatusLine; written: string[]; wait: (ms: number) => void } {
  const written: string[] = [];
  const write = (text: string): void => void written.push(text);
  const line = new StatusLine({ style, write });
  const ofThread = new StatusLine({ style, write, memory: line.memory });
  const wait = (ms: number): void => {
    for (let waited = 0; waited < ms; waited += 200) {
      vi.advanceTimersByTime(200);
      ofThread.showIfDue();
    }
  };
  return { line, written, wait };
}

test("moves a bar on a terminal, within its ends, and takes it away", () => {
  const { line, written } = open("bar");
  line.set("half", 0.5);
  line.set("", 1.5);
  line.set("", -1);
  line.set("");
  line.set("");
  expect(written).toEqual([
    `${CLEAR}  ${"█".repeat(14)}${"░".repeat(14)}  50 %  half`,
    `${CLEAR}  ${"█".repeat(28)} 100 %  `,
    `${CLEAR}  ${"░".repeat(28)}   0 %  `,
    CLEAR,
  ]);
});

test.each([
  ["lines", "  reading (2 s)\n"],
  ["bar", `${CLEAR}  reading (2 s)`],
] as const)("as %s, the other thread shows the phase after two seconds, and nothing before", (style, expected) => {
  const { line, written, wait } = open(style);
  line.set("starting");
  wait(1_600);
  line.set("reading");
  expect(written).toEqual([]);
  wait(200);
  expect(written).toEqual([expected]);
});

test("lines come every two seconds at first, and later every five", () => {
  const { line, written, wait } = open("lines");
  line.set("playing", 0.2);
  wait(6_000);
  expect(written).toEqual(["   20 %  playing (2 s)\n", "   20 %  playing (4 s)\n", "   20 %  playing (5 s)\n"]);
  wait(54_000);
  written.length = 0;
  wait(60_000);
  expect(written).toHaveLength(12);
});

test("a structured log gets records", () => {
  const { line, written, wait } = open("records");
  line.set("playing", 0.2);
  wait(2_000);
  expect(written.map((record): unknown => JSON.parse(record))).toMatchObject([
    { level: "info", message: "20 %  playing (2 s)" },
  ]);
});

test("other output takes the line's place, and begins a new wait", () => {
  const { line, written, wait } = open("bar");
  line.set("reading");
  wait(1_800);
  line.makeWayFor(() => written.push("a warning\n"), { endsLine: true });
  wait(1_600);
  expect(written.slice(1)).toEqual([CLEAR, "a warning\n"]);
  wait(200);
  expect(written.at(-1)).toBe(`${CLEAR}  reading (4 s)`);
});

test("a prompt is left alone until its line ends", () => {
  const { line, written, wait } = open("bar");
  line.set("working");
  line.makeWayFor(() => written.push("Go on? "), { endsLine: false });
  wait(10_000);
  expect(written).toEqual(["Go on? "]);
  line.makeWayFor(() => written.push("y\n"), { endsLine: true });
  wait(1_800);
  expect(written.slice(2)).toEqual([`${CLEAR}  working (12 s)`]);
});

test("nothing is written into the middle of a write that has to wait", () => {
  const { line, written, wait } = open("lines");
  line.set("working");
  line.makeWayFor(() => wait(10_000), { endsLine: true });
  expect(written).toEqual([]);
});
