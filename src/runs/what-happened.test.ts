import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { systemClock } from "../kernel/system-clock.ts";
import { discardingJournal } from "../kernel/journal-port.ts";
import { RunsFolder } from "../testing/recorded-run.ts";
import { type ScenarioSections, VENUE, scenarioOf, scenarioText } from "../testing/scenario-text.ts";
import { FaultCommands } from "../world/fault-commands.ts";
import { parseScenario } from "../world/scenario/parse.ts";
import { World } from "../world/world.ts";
import { fly } from "./flight.ts";
import { shadesOf } from "../results/report/shades.ts";
import { type Summary, summarize } from "../results/summary/summary.ts";

const population = ["{ kind: value, name: value, count: 3, parameters: { meanInterval: 300ms } }"];

/** The venue and value-1 are at a, value-2 at b, value-3 at c. */
const ring = (fields: string): ScenarioSections => ({
  duration: "10s",
  population,
  network: `{ kind: routed, topology: { kind: ring, places: [a, b, c] }, link: { delay: 5ms }, at: { value: [a, b, c] }, ${fields} }`,
});

async function run(sections: ScenarioSections, more = "", injected: readonly string[] = []): Promise<Summary> {
  const scenario = parseScenario(scenarioText(sections) + more, "small.yaml");
  const inputs = injected.map((text) => {
    const { atNs = 0, begin } = new FaultCommands(scenario).read(text);
    return { timeNs: atNs, directive: begin(atNs) };
  });
  const world = new World(scenario, { journal: discardingJournal, factories: new Map() });
  await fly(world, { clock: systemClock, inputs });
  return summarize(world, "time");
}

test.each([
  ["kind: cut, links: [[a, b]]", ["value-2"], "b–a: detour of 10 ms instead of 5 ms"],
  ["kind: cut, links: [[b, c]]", [], "trades a second"],
  ["kind: split, sides: [[a], [c]]", ["value-3"], "c–a: cut off"],
  ["kind: oneWay, from: [a, b], to: [c]", ["value-3"], "a to c: cut off"],
  ["kind: crash, who: [XSIM]", ["XSIM", "value-1", "value-2", "value-3"], "trades a second: 0.0"],
  ["kind: oneWay, from: [a], to: [a]", [], "no effect"],
])("the summary says whom { %s } hit and what changed", async (fault, hit, change) => {
  const { faults } = await run(ring(`faults: [{ at: 2s, for: 3s, ${fault} }]`));
  expect(faults).toMatchObject([{ fromNs: 2e9, untilNs: 5e9, hit }]);
  expect(faults?.[0].changes.join("\n")).toContain(change);
});

test("injected faults are listed as they happened: overlapping, healed, flapping or lasting", async () => {
  const commands = [
    "cut a b at 1s",
    "cut b c at 2s",
    "heal at 3s",
    "flap a c at 4s for 3s down 1s up 1s",
    "isolate value-1 at 8s",
  ];
  const { faults = [] } = await run(ring(""), "", commands);
  expect(faults.map(({ name, untilNs }) => [name, untilNs])).toEqual([
    ["cut", 3e9],
    ["cut", 3e9],
    ["flap", 7e9],
    ["isolate", null],
  ]);
  expect(faults[1].changes[0]).toBe("b–a: cut off");
});

test("a fault that never happens is refused, or named if chance decides", async () => {
  await expect(run(ring("faults: [{ kind: cut, at: 5m, links: [[a, b]] }]"))).rejects.toMatchObject({
    problems: [{ path: "network.faults[0].at", message: "is not within the run: expected less than 10s, found 5m" }],
  });
  const ledger = "ledger: { protocol: streamlet, streamlet: { liars: [{ lie: eclipse }], eclipse: { at: 10s } } }";
  await expect(run(ring(""), ledger)).rejects.toMatchObject({ problems: [{ path: "ledger.streamlet.eclipse.at" }] });
  const { faultNotes } = await run(ring("randomFaults: [{ kind: cut, every: 20h, lasts: 1s }]"));
  expect(faultNotes).toEqual(["network.randomFaults[0] (cut every 20h) never happened in this run"]);
});

test("profit by place adds up to profit by kind, on links and on a matrix", async () => {
  const network = "{ kind: matrix, places: [a, b], delays: [[1ms, 5ms], [5ms, 1ms]], at: { value-3: b } }";
  for (const [sections, agents] of [
    [ring(""), [1, 1, 1]],
    [{ ...ring(""), network }, [2, 1]],
  ] as const) {
    const { places = [], groups } = await run(sections);
    expect(places.map((place) => place.agents)).toEqual(agents);
    expect(Number(places[0].profit)).not.toBe(0);
    expect(places.reduce((sum, { profit }) => sum + Number(profit), 0)).toBeCloseTo(Number(groups[0].profit), 4);
  }
});

test("a Raft leader's time ends with its crash, and the fault names its successor", async () => {
  const ledger = "ledger: { protocol: raft, replicas: 3 }";
  const first = (await run({ ...ring(""), duration: "4s" }, ledger)).leaders?.[0].name;
  const { leaders = [], faults } = await run(ring(""), ledger, [`crash ${first} at 4s`]);
  expect(leaders).toMatchObject([{ name: first, untilNs: 4e9 }, { untilNs: 10e9 }]);
  expect(faults?.[0].changes.join(", ")).toContain(`${first} lost the lead, ${leaders[1].name} was elected after`);
});

test("a miner with all the power has all the blocks", async () => {
  const { ledger } = await run(
    ring(""),
    "ledger: { protocol: proofOfWork, replicas: 2, proofOfWork: { confirmations: 1, powers: [0, 3] } }",
  );
  expect(ledger?.producers).toMatchObject([
    { share: 0, powerShare: 0 },
    { share: 1, powerShare: 1 },
  ]);
});

test("halts, auctions, shades and the series agree with the run's totals", async () => {
  using folder = new RunsFolder();
  const rules =
    "rules: { auctions: { opening: 2s, closing: 2s, batch: { window: 2s } }, marketHalt: { levels: [{ declinePercent: 50 }], reopening: 1s, schedule: [{ at: 4500ms, halt: 2500ms }] } }";
  const venues = [VENUE.replace("fees:", `${rules}, fees:`)];
  const { summary, directory } = await folder.record(
    scenarioOf({ duration: "12s", population: [population[0].replace("count: 3", "count: 20")], venues }),
  );
  const {
    halts = [],
    auctions = [],
    instruments: [total],
    startNs = 0,
  } = summary;
  expect(halts).toMatchObject([{ fromNs: 4.5e9, untilNs: 7e9, hit: ["all 20 value"] }]);
  expect(halts[0].cause).toContain("The operator scheduled it");
  expect(halts[0].changes[0]).toBe(`orders refused: ${total.rejections["halted"]}`);
  expect(shadesOf(summary)).toMatchObject([
    { from: startNs / 1e9 + 4.5, to: startNs / 1e9 + 7, subjects: ["ACME at XSIM"] },
  ]);
  expect(auctions.map(({ name }) => name)).toEqual(["opening", "batch", "reopening", "batch", "closing"]);
  expect(auctions.findLast(({ price }) => price !== null)?.price).toBe(total.lastPrice);
  const rows = readFileSync(join(directory.path, "series.csv"), "utf8").trim().split("\n").slice(1);
  const sum = (cells: readonly string[]): number => cells.reduce((all, cell) => all + Number(cell), 0);
  expect(rows).toHaveLength(12);
  expect(auctions.filter(({ price }) => price !== null).length).toBeGreaterThan(1);
  expect(sum(auctions.map(({ volume }) => volume))).toBe(Number(total.volume));
  expect([6, 7].map((column) => sum(rows.map((row) => row.split(",")[column])))).toEqual([
    Number(total.volume),
    total.trades,
  ]);
});
