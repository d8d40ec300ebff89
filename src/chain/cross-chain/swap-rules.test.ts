import { expect, test } from "vitest";

import { extent } from "../../testing/extent.ts";
import { exploreSwaps, type SwapModel, swapModel } from "../../testing/swap-model.ts";
import { swapMoves, type SwapRole, type SwapView } from "./swap-rules.ts";

function verdicts(model: SwapModel): Set<string> {
  const orderings = [undefined, 0, 1].flatMap((cheat) => exploreSwaps({ ...model, cheat }, { by: "verdict" }));
  return new Set(orderings.map(({ verdict }) => verdict));
}

test("an honest party always finishes with one of the assets", () => {
  expect(verdicts(swapModel(extent({ suite: 2, soak: 6 })))).toEqual(new Set(["safe"]));
});

const model = swapModel(1);
const [late, early] = model.deadlines;
const impatient = (role: SwapRole) => (view: SwapView) =>
  swapMoves(view.role === role ? { ...view, other: { ...view.other, final: view.other.latest } } : view);

test.each<[string, Partial<SwapModel>, string]>([
  ["equal deadlines", { deadlines: [early, early] }, "loss"],
  ["deadlines one block too close", { deadlines: [late - 1, early] }, "loss"],
  ["a margin one block too short", { margin: model.margin - 1 }, "loss"],
  ["an initiator that does not wait for finality", { rules: impatient("initiator") }, "loss"],
  ["a responder that does not wait for finality", { rules: impatient("responder") }, "loss"],
  ["an initiator that forgets its claim", { rules: (view) => swapMoves({ ...view, hasRevealed: false }) }, "loss"],
  ["parties that never refund", { rules: (view) => swapMoves(view).filter((move) => move !== "refund") }, "stuck"],
])("the model finds the flaw in %s", (_, flaw, verdict) => {
  expect(verdicts({ ...model, ...flaw })).toContain(verdict);
});
