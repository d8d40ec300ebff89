import * as fc from "fast-check";
import { expect, test } from "vitest";

import { DAY_MS } from "../../core/bar-interval.ts";
import { type Luck, type LuckOutcome, type LuckTest, testLuck } from "./luck.ts";

const OUTCOMES = {
  worse: { score: 1, totalReturn: -0.5 },
  better: { score: 3, totalReturn: 0.5 },
  failed: { failure: "boom" },
} satisfies Record<string, LuckOutcome>;

/** Which verdicts a failing premise turns into "cannot tell": none, as a spread does, as a column does, and as interest can. */
const DOUBTED = [[], ["beats luck"], ["beats luck", "may be luck"], ["may be luck"]];

const weight = fc.constantFrom(0, 1, 3, 30);
const cases = fc.record({
  outcomes: fc.tuple(weight, weight, fc.constantFrom(1, 8, 9, 18, 19, 39, 40, 99)).chain(([better, failed, length]) => {
    const outcome = fc.oneof(
      { arbitrary: fc.constant<LuckOutcome>(OUTCOMES.worse), weight: 40 },
      { arbitrary: fc.constant(OUTCOMES.better), weight: better },
      { arbitrary: fc.constant(OUTCOMES.failed), weight: failed },
    );
    return fc.array(outcome, { minLength: length, maxLength: length });
  }),
  totalReturn: fc.constantFrom(0.2, 0.2, 0.2, 0, -0.1),
  doubted: fc.constantFrom(...DOUBTED),
  lanes: fc.constantFrom(2, 12, 64, 4_096),
});

test("a test that stops has the verdict of the full test, at the first round at which it can, on any threads", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(cases, async ({ outcomes, totalReturn, doubted, lanes }) => {
      let runs = 0;
      const luckOf = (all: readonly LuckOutcome[], more: Partial<LuckTest> = {}): Promise<Luck> =>
        testLuck({
          ...({ subject: "strategy", scoreName: "score", comparesReturns: false, barMs: DAY_MS, seed: 1 } as const),
          real: { score: 2, totalReturn },
          period: { startMs: 0, endMs: 60 * DAY_MS },
          histories: all.length,
          withPremises: (luck) => (doubted.includes(luck.verdict) ? { ...luck, verdict: "cannot tell" } : luck),
          runAll(recipes) {
            runs += recipes.length;
            return Promise.resolve(recipes.map((recipe) => all["number" in recipe ? recipe.number - 1 : NaN]));
          },
          ...more,
        });
      const stopped = await luckOf(outcomes, { stopsEarly: true });
      expect(runs).toBe(stopped.histories);
      expect(await luckOf(outcomes, { stopsEarly: true, lanes })).toEqual(stopped);
      const full = await luckOf(outcomes);
      expect(stopped.verdict).toBe(full.verdict);
      expect(stopped.outcomes).toEqual(outcomes.slice(0, stopped.histories));

      const isStopped = stopped.histories < outcomes.length;
      seen.add(`${full.verdict}${isStopped ? ", stopped" : ""}`);
      if (isStopped) {
        expect(stopped.stoppedShortOf).toBe(outcomes.length);
        expect(stopped.sentence).toContain(`stopped after ${stopped.histories} of ${outcomes.length}`);
      } else expect(stopped).toEqual(full);

      const verdictsAfter = async (count: number): Promise<Set<string>> => {
        const ends = Object.values(OUTCOMES).map((rest) => outcomes.map((each, at) => (at < count ? each : rest)));
        return new Set((await Promise.all(ends.map((all) => luckOf(all)))).map(({ verdict }) => verdict));
      };
      expect((await verdictsAfter(stopped.histories)).size).toBe(1);
      const before = 8 * Math.ceil(stopped.histories / 8) - 8;
      const hasResult = outcomes.slice(0, before).some((outcome) => "score" in outcome);
      if (hasResult && full.verdict !== "beats luck") expect((await verdictsAfter(before)).size).toBeGreaterThan(1);
    }),
    { numRuns: 500 },
  );
  const stoppable = ["cannot tell", "may be luck", "no profit"].map((verdict) => `${verdict}, stopped`);
  expect([...seen]).toEqual(expect.arrayContaining([...stoppable, "beats luck", "cannot tell", "may be luck"]));
  expect(seen).not.toContain("beats luck, stopped");
});
