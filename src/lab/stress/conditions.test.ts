import { describe, expect, it } from "vitest";
import { formatDuration } from "../../core/duration.ts";
import { NS_PER_HOUR, NS_PER_MINUTE } from "../../core/units.ts";
import { conditionOf } from "./conditions.ts";

const DAY = { seed: 1, duration: 10 * NS_PER_HOUR };

describe("a day's condition", () => {
  it("begins at a time that depends on the seed alone, well inside the day", () => {
    const [crashes, outages] = ["crash", "outage=1m"].map((text) =>
      Array.from({ length: 200 }, (_, seed) => conditionOf(text, { ...DAY, seed }).atNs / NS_PER_HOUR),
    );
    expect(crashes).toEqual(outages);
    expect(new Set(crashes.map((hour) => Math.floor(hour)))).toEqual(new Set([2, 3, 4, 5, 6]));
  });

  it("combines stresses of given sizes", () => {
    const { atNs, shocks, outages } = conditionOf("rally=2.5%+dry=5%+outage=90s", DAY);
    const at = formatDuration(atNs);
    expect([...shocks, ...outages]).toEqual([
      { kind: "crash", at, over: "5m", percent: -2.5 },
      { kind: "dry", at, for: "30m", depth: 0.05 },
      { at, for: "90s" },
    ]);
    expect(conditionOf("calm", DAY)).toMatchObject({ shocks: [], outages: [] });
  });

  it("begins when the user says", () => {
    expect(conditionOf("crash+dry@9h", DAY).shocks).toMatchObject([{ at: "9h" }, { at: "9h" }]);
    expect(conditionOf("crash@random", DAY).shocks).toEqual(conditionOf("crash", DAY).shocks);
  });

  it("fits into a short day", () => {
    expect(conditionOf("dry", { seed: 1, duration: 6 * NS_PER_MINUTE }).shocks).toMatchObject([{ for: "1m12s" }]);
  });

  it.each([
    "",
    "flood",
    "crash@",
    "crash@noon",
    "crash@1h@2h",
    "outage@9h50m",
    "crash+",
    "crash=10",
    "crash=0%",
    "crash=51%",
    "dry=100%",
    "outage=5",
    "outage=0s",
    "outage=121m",
  ])("refuses %j", (text) => expect(() => conditionOf(text, DAY)).toThrow(/^--stress: expected .* found/));
});
