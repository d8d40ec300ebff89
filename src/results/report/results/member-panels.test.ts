import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { correlation } from "../../../core/statistics/descriptive.ts";
import { RunsFolder } from "../../../testing/recorded-run.ts";
import { dailyRecord } from "../../../testing/track-records.ts";
import { resultFigures, resultsOf } from "../../performance/results.ts";
import type { MemberTrack, TrackRecord } from "../../performance/track-record.ts";
import { resultsText } from "./results-text.ts";
import { writeResults } from "./write-results.ts";

/** A member that works with these capitals on its days, whoever has moved money in between. */
function member(name: string, capitals: number[], returns: number[]): MemberTrack {
  const profit = [0];
  const growth = [1];
  for (const [day, rate] of returns.entries()) {
    profit.push(profit[day] + capitals[day] * rate);
    growth.push(growth[day] * (1 + rate));
  }
  const [startingCash] = capitals;
  const weight = startingCash / 4_000;
  return { name, weight, startingCash, transferred: 0, agents: [name], profit, growth, drawdown: -0.1, fees: 12 };
}

const ANN = member("ann", [2_000, 2_200, 1_500], [0.1, -0.1, 0.02]);
const BOB = member("bob", [1_000, 900, 1_400], [-0.1, 0.05, 0.2]);
const CY = member("cy", [1_000, 1_000, 1_125], [0, 0.1, -0.04]);
const SEER = member("seer", [0, 0, 0], [0, 0, 0]);
const WITHOUT = { return: 0.125, drawdown: -0.05, sharpe: 1.5 };

function swarmRecord(...members: MemberTrack[]): TrackRecord {
  return { ...dailyRecord([4_000, 4_100, 4_025, 4_290]), members };
}

test("a member is correlated with the others as one account, also after a transfer", () => {
  const { members = [] } = resultFigures(resultsOf(swarmRecord(ANN, BOB, CY, SEER)));
  const ofOthers = [-100 / 2_000, 145 / 1_900, 235 / 2_525];
  expect(members[0].correlation).toBeCloseTo(correlation([0.1, -0.1, 0.02], ofOthers), 12);
  expect(members[0].return).toBeCloseTo(1.1 * 0.9 * 1.02 - 1, 12);
  expect(members[3]).toMatchObject({ profit: 0, return: null, drawdown: null, correlation: null, without: null });
  expect(resultsOf(swarmRecord(ANN)).members?.[0].correlation).toBeNull();
  expect(resultFigures(resultsOf(dailyRecord([100, 101])))).not.toHaveProperty("members");
});

test("the terminal has a row for each member, with the reruns where there are any", () => {
  const checked = resultsText(resultsOf(swarmRecord({ ...ANN, without: WITHOUT }, BOB, SEER)));
  expect(checked).toMatch(/Swarm without it\n {2}Member +Weight +Profit +Return +Drawdown +Costs +Corr\. +Return/);
  expect(checked).toMatch(/\n {2}ann +50\.0% +\+10 +\+0\.98% +-10\.0% +12 +-0\.40 +\+12\.5% +-5\.0% +1\.50\n/);
  expect(checked).toMatch(/\n {2}seer +0\.0% +0 +- +- +12 +- +- +- +-\n/);
  expect(resultsText(resultsOf({ ...swarmRecord(ANN, BOB), mode: "live" }))).not.toContain("without it");
});

test("long names cost no figure its place in the terminal", () => {
  const text = resultsText(resultsOf(swarmRecord({ ...ANN, name: "a".repeat(40), without: WITHOUT }, BOB)));
  expect(text).toMatch(/Swarm without +Return +Drawdown +Sharpe\n {2}a{19}… +\+12\.5% +-5\.0% +1\.50\n/);
});

test("the page has the table and a curve for each member with capital, and a file has their days", () => {
  using folder = new RunsFolder();
  writeResults(folder.path, swarmRecord({ ...ANN, without: WITHOUT }, BOB, SEER));
  const page = readFileSync(join(folder.path, "report.html"), "utf8");
  expect(page).toContain("Sharpe without it");
  const curves = Array.from(page.matchAll(/<title>([\w ]+)<\/title><\/polyline>/g), ([, name]) => name);
  expect(curves).toEqual(["ann", "bob", "the swarm"]);
  const rows = readFileSync(join(folder.path, "members.csv"), "utf8").split("\n");
  expect([rows[0], rows[4]]).toEqual([
    "time,member,profit,growth,tradingDay",
    "2020-01-02T00:00:00Z,ann,200,1.1,2020-01-01",
  ]);
});
