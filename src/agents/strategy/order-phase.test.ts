import { expect, test } from "vitest";
import { AT_HOST, ENDED, type Phase, UNSENT, nextPhase } from "./order-phase.ts";

const HELD: Phase = { kind: "awaitingClose", sinceMs: 0 };
const PAUSED: Phase = { kind: "paused", why: "retry" };

test("an order may be held, sent, paused, sent again and ended", () => {
  const life = [UNSENT, HELD, UNSENT, AT_HOST, PAUSED, UNSENT, AT_HOST, ENDED];
  for (let step = 1; step < life.length; step++) expect(nextPhase(life[step - 1], life[step])).toBe(life[step]);
});

test.each([
  ["is sent again while its host has it", AT_HOST, UNSENT],
  ["reaches its host without being saved", PAUSED, AT_HOST],
  ["comes back after its end", ENDED, PAUSED],
])("no order %s", (_, present, wanted) => {
  expect(nextPhase(present, wanted)).toBeUndefined();
});
