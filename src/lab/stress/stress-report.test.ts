import { describe, expect, it } from "vitest";
import { NS_PER_HOUR } from "../../core/units.ts";
import { stressFindings } from "./stress-findings.ts";
import { stressPage } from "./stress-report.ts";
import { type Day, type StressResult, summarizeConditions, worstDayOf } from "./stress-result.ts";

const PLAIN = { drawdown: 0, fees: 0, intents: 4, fills: 2, denied: {}, ended: {}, alerts: [], notices: [], tape: "" };

function resultOf(profits: Record<string, number[]>, each: Partial<Day> = {}): StressResult {
  const conditions = summarizeConditions(
    Object.entries(profits).map(([name, values]) => ({
      name,
      meaning: "",
      days: values.map((profit, seed) => ({ ...PLAIN, seed, profit, failure: null, command: name + seed, ...each })),
    })),
  );
  const names = { command: "", strategy: "dip", market: "twin", asset: "USD", symbol: "ACME" };
  return { format: 1, ...names, dayNs: 6.5 * NS_PER_HOUR, barNs: null, settings: [], conditions };
}

describe("the report of many days", () => {
  const calm = [100, -200, 0, 300, -100];
  const result = resultOf({ calm, crash: [90, -211, -9, 290, -110], dry: [-150, 50, 0, 200, 40], outage: calm });

  it("gives the spread, the losing days and the worst one", () => {
    expect(result.conditions[0].profit).toEqual({
      min: -200,
      p10: -160,
      median: 0,
      p90: expect.closeTo(220) as number,
      max: 300,
    });
    expect(result.conditions.map(({ losingShare }) => losingShare)).toEqual([0.4, 0.6, 0.2, 0.4]);
    expect(worstDayOf(result)).toMatchObject({ condition: "crash", command: "crash1" });
  });

  it("finds a small steady loss by pairing, and calls noise noise", () => {
    expect(stressFindings(result)).toEqual([
      "calm: on average it earned 20.00 USD a day, but 5 days cannot tell that from chance.",
      "crash: on average it did 10.00 USD worse than on a calm day.",
      "dry: on average it did 8.00 USD better than on a calm day, but 5 days cannot tell that from chance.",
      "outage: no day's profit changed.",
    ]);
  });

  it.each<[Partial<Day>, RegExp]>([
    [{ intents: 0 }, /never traded.*sent no order.*warm up.*the 6 bars.*only 6 whole bars of 1h/],
    [{ denied: { budget: 4 } }, /never traded.*\(budget 8\).*--cash/],
    [{ intents: 0, denied: { budget: 4 } }, /never traded.*\(budget 8\).*--cash/],
    [{ denied: { invalidIntent: 4 } }, /never traded.*less than one lot/],
    [{ ended: { canceled: 4 } }, /never traded.*\(canceled 8\)/],
    [{ failure: "boom" }, /^The strategy failed on 2 of 2 days.*boom\nRepeat it with: calm0.*before its first fill/],
  ])("says why nothing was traded: %j", (day, reason) => {
    const idle = { ...resultOf({ calm: [0, 0] }, { fills: 0, ...day }), barNs: NS_PER_HOUR };
    expect(stressFindings(idle).join(" ")).toMatch(reason);
  });

  it.each([
    [0, "crash: on 2 of 2 days the strategy never held ACME"],
    [-3, "was short when the stress began. What a short can lose shows under --stress rally"],
  ])("says that a crash found a position of %d", (heldQty, words) => {
    const struck = resultOf({ calm: [0, 0], crash: [0, 0] }, { strike: { atNs: 1, heldQty } });
    expect(stressFindings(struck).join(" ")).toContain(words);
  });

  it("names a ruin first, even after a single day", () => {
    expect(stressFindings(resultOf({ calm: [-5] }, { drawdown: 1.6 }))[0]).toContain(
      "lost all its equity on 1 of 1 day",
    );
  });

  it("draws each day, even a single one, and keeps an agent's text as text", () => {
    const drawings = stressPage(result).match(/<svg .*?<\/svg>/gs) ?? [];
    // One is for a desktop, and one for a phone.
    expect(drawings.map((drawing) => drawing.match(/<path /g)?.length)).toEqual([20, 20]);
    const page = stressPage(resultOf({ calm: [0] }, { failure: "<b>boom" }));
    expect(page).toContain("&lt;b&gt;boom");
    expect(page).not.toMatch(/NaN|Infinity|<b>/);
  });
});
