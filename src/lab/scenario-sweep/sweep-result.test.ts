import { expect, test } from "vitest";

import { summarize } from "../../results/summary/summary.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";
import { figuresOf } from "./run-figures.ts";
import { renderSweepReport } from "./sweep-report.ts";
import { sweepCsv, sweepResultOf } from "./sweep-result.ts";
import { chosenMeasures, measureTable } from "./sweep-tables.ts";
import { variantsOf } from "./variants.ts";

const PROFIT = "P&L of a (USD)";

/** @param profits by seed and variant; null where the group is missing */
function resultOf(vary: readonly string[], profits: readonly (readonly (number | null)[])[]) {
  const rounds = profits.map((row, index) => ({
    seed: index + 1,
    runs: row.map((profit) => ({
      measures: new Map(profit === null ? [] : [[PROFIT, profit]]),
      profits: [PROFIT],
      notes: profit === 303 ? ["it rained"] : [],
      tape: String(profit),
    })),
  }));
  const facts = { scenario: "s", command: "", notes: [], resizedGroups: new Set<string>() };
  return sweepResultOf({ ...facts, variants: variantsOf(vary, []) }, rounds);
}

const NOISY = [
  [100, 105, 100, null],
  [200, 204, 200, null],
  [300, 303, 300, null],
];

test("pairs show a difference that the intervals of the levels hide", () => {
  const result = resultOf(["delay=1ms,500ms,1s,2s"], NOISY);
  // Student's factor for three values is 4.303, and the differences deviate by 1.
  expect(measureTable(result, result.measures[0]).rows).toEqual([
    ["1ms", "200.00", "-48.41 to 448.41", "", "", ""],
    ["500ms", "204.00", "-41.93 to 449.93", "+4.00", "+1.52 to +6.48", "higher"],
    ["1s", "200.00", "-48.41 to 448.41", "0", "always the same", ""],
    ["2s", "-", "-", "-", "no pairs", ""],
  ]);
  expect(result.notes).toEqual(["In 1 run, it rained: first with delay=500ms and seed 3."]);
  expect(sweepCsv(result)).toMatch(/^delay,seed,P&L of a \(USD\)\n1ms,1,100\n1ms,2,200\n[^]*\n2s,3,\n$/);
  const page = renderSweepReport(result, undefined);
  // The means and the differences, each for a desktop and for a phone.
  expect(page.match(/<polyline/g)).toHaveLength(4);
  expect(page).toContain(">delay (s)<");
  expect(page).not.toMatch(/NaN|Infinity/);
});

test("values without a size get rows instead of a curve, and stay text", () => {
  const result = resultOf(["mode=<b>,=1+1", "n=1,2"], NOISY);
  const page = renderSweepReport(result, undefined);
  expect(page).toContain(">&lt;b&gt;, 2</text>");
  expect(page).not.toMatch(/<b>|<polyline/);
  expect(sweepCsv(result)).toContain("\n'=1+1,1,1,100\n");
});

test("it says if the values or the seeds change nothing", () => {
  const notesOf = (profits: number[][]) => resultOf(["n=1,2"], profits).notes.join();
  expect(
    notesOf([
      [1, 1],
      [2, 2],
    ]),
  ).toMatch(/^All values gave the same run[^.]*\.$/);
  expect(
    notesOf([
      [1, 2],
      [1, 2],
    ]),
  ).toMatch(/^Every seed gave the same figures[^.]*\.$/);
});

test("groups on a desk have profits of their own", () => {
  const buyer = (qtyLots: number) =>
    scripted({ 3: (agent, market) => void agent.submit(market, { side: "buy", qtyLots, orderType: "market" }) });
  const world = deskWorld({
    inside: { ann: buyer(1), bob: buyer(3) },
    outside: { maker: scripted({ 1: quote(100_000) }) },
    duration: "5s",
  });
  world.kernel.run(world.endNs);
  const { profits, measures } = figuresOf(summarize(world, "time"), { naming: "none" });
  expect(profits.map((name) => name.slice(7, -6))).toEqual(["maker", "ann", "bob", `desk ${world.desks[0].name}`]);
  const [, ann, bob, desk] = profits.map((name) => measures.get(name) ?? NaN);
  expect(ann).toBeLessThan(0);
  expect(bob).toBeCloseTo(3 * ann, 3);
  expect(desk).toBeCloseTo(ann + bob, 8);
});

test("a group's tallies are summed and shown, and count as 0 where nothing was tallied", () => {
  const world = deskWorld({ inside: { ann: scripted({}) }, duration: "1s" });
  world.kernel.run(world.endNs);
  const summary = summarize(world, "time");
  const figures = { "ping-1": { pongs: 2 }, "ping-2": { pongs: 3 } };
  const peers = { sent: 7, delivered: 5, dropped: { expired: 2 }, drops: [], figures };
  const runs = [{ ...summary, peers }, summary].map((each) => figuresOf(each, { naming: "none" }));
  const facts = { scenario: "s", command: "", notes: [], resizedGroups: new Set<string>() };
  const result = sweepResultOf({ ...facts, variants: variantsOf(["a=1,2"], []) }, [{ seed: 1, runs }]);
  const last = (text?: string) => chosenMeasures(result, text).at(-1);
  expect(last()).toMatchObject({ name: "tally of ping: pongs", points: [{ mean: 5 }, { mean: 0 }] });
  expect(last("expired")).toMatchObject({ points: [{ mean: 2 }, { mean: 0 }] });
});
