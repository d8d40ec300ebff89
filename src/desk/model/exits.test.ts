import { expect, test } from "vitest";
import { exitAtGain } from "./exits.ts";

test.each([
  { direction: 1, entryTicks: 24, gain: 0.01, ticks: 25 },
  { direction: -1, entryTicks: 24, gain: 0.01, ticks: 23 },
  { direction: 1, entryTicks: 24, gain: -0.01, ticks: 23 },
  { direction: -1, entryTicks: 24, gain: -0.01, ticks: 25 },
  { direction: 1, entryTicks: 24, gain: 0.2, ticks: 29 },
  { direction: 1, entryTicks: 24, gain: 0, ticks: 24 },
  { direction: 1, entryTicks: 24.3, gain: 0.001, ticks: 25 },
  { direction: -1, entryTicks: 24.3, gain: 0.001, ticks: 23 },
  { direction: -1, entryTicks: 1, gain: 0.01, ticks: 1 },
  { direction: 1, entryTicks: -24, gain: 0.01, ticks: -23 },
] as const)("an exit at a gain of $gain from $entryTicks in direction $direction is at $ticks", (row) => {
  expect(exitAtGain(row.direction, row.entryTicks, row.gain)).toBe(row.ticks);
});

test("a small loss after fees may lie at the entry, or on its winning side", () => {
  expect(exitAtGain(1, 10_000, -0.001, 0.001)).toBe(10_010);
  expect(exitAtGain(1, 10_000, -0.002, 0.001)).toBe(10_000);
});
