import { hash } from "node:crypto";
import { cpSync, globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { expect, test } from "vitest";

import { defineAgent } from "../../src/agents/define-agent.ts";
import { backtest, sweep } from "../../src/api/lab.ts";
import { CURRENT_EDITION } from "../../src/core/changed-rules.ts";
import { OPTIONAL_RULES } from "../../src/core/rules.ts";
import { readOutline } from "../../src/runs/replay-run.ts";
import { surveyJournal } from "../../src/runs/session-journal.ts";
import { EntryKind } from "../../src/store/journal/entry-kind.ts";
import { RunsFolder } from "../../src/testing/recorded-run.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";

const DATA = join(ROOT, "examples/synthetic-1d.csv");
const NEWER = { edition: CURRENT_EDITION + 1, corrections: ["time-travel"] };
const REFUSAL = `was made under edition ${CURRENT_EDITION + 1} of the rules, with time-travel`;

const place = new Workplace();
place.write(
  "average.mjs",
  `export const bars = {};
export default ({ market, indicators }) => {
  const mean = indicators.sma(20);
  return { onBar(agent, bar) {
    if (bar.close > mean.value && agent.position(market) === 0) agent.submit(market, { side: "buy", qty: 1, orderType: "market", exits: { stopLoss: "2%" } });
  } };
};`,
);
place.write(
  "plain.mjs",
  `export default ({ market }) => { let bars = 0; return { onBar(agent) {
  if (bars++ % 50 === 0) agent.submit(market, { side: agent.position(market) > 0 ? "sell" : "buy", qty: 1, orderType: "market" }); } }; };`,
);

async function storedBacktest(file: string, ...flags: string[]): Promise<string> {
  const { run } = await place.json("backtest", file, "--data", DATA, "--no-check", ...flags);
  return place.file(String(run).replace(place.path, ""));
}

/** Edits a backtest's manifest as another version would have written it. */
function reseal(run: string, edit: (manifest: { settings: object }) => object): void {
  const path = join(run, "backtest.json");
  const { checksum: _, ...manifest } = JSON.parse(readFileSync(path, "utf8")) as { checksum: string; settings: object };
  const edited = edit(manifest);
  writeFileSync(path, JSON.stringify({ ...edited, checksum: hash("sha256", JSON.stringify(edited)) }));
}

/** A copy of the released session, with other fields in its header and an edit of its later lines. */
function session(name: string, fields: object, edit = (text: string) => text): string {
  cpSync(join(import.meta.dirname, "runs/live"), place.file(name), { recursive: true });
  place.write(`${name}/holder.mjs`, gunzipSync(readFileSync(place.file(`${name}/holder.mjs.gz`))));
  const path = place.file(`${name}/results/session-1.ndjson.gz`);
  const [first, ...lines] = gunzipSync(readFileSync(path)).toString().split("\n");
  const header = JSON.stringify(fields).slice(1, -1);
  const stamped = header === "" ? first : first.replace('"format":1,', `"format":1,${header},`);
  writeFileSync(path, gzipSync(`${stamped}\n${edit(lines.join("\n"))}`));
  return place.file(`${name}/results`);
}

function contentsOf(folder: string): Record<string, string> {
  const files = globSync("**", { cwd: folder }).filter((file) => statSync(join(folder, file)).isFile());
  return Object.fromEntries(files.map((file) => [file, hash("sha256", readFileSync(join(folder, file)))]));
}

async function expectRefusal(folder: string, command: string, message = REFUSAL): Promise<void> {
  const before = contentsOf(folder);
  const { code, stderr } = await place.run(...command.split(" "), folder);
  expect(stderr).toContain(message);
  expect([code, contentsOf(folder)]).toEqual([2, before]);
}

test.each(["backtest", "sweep", "stress"])("the help of %s has one option for earlier rules", async (command) => {
  const { stdout } = await place.run(command, "--help-all");
  expect(stdout.match(/(?<=^ {2})--(?:rules|legacy)[\w-]*/gm)).toEqual(["--rules"]);
  expect(stdout).toMatch(/ccf46b9,\s+2c63eb4/);
});

test("a mistake in --rules is named, on the command line and in a program", async () => {
  const { code, stderr } = await place.run("backtest", "plain.mjs", "--data", DATA, "--rules", "no-serie");
  expect([code, stderr]).toEqual([2, expect.stringMatching(/--rules.*did you mean no-series\?/s)]);
  await expect(backtest({ strategy: place.file("plain.mjs"), data: DATA, rules: 99 })).rejects.toThrow(
    "rules: expected one of ccf46b9",
  );
});

test.each(OPTIONAL_RULES)("a backtest without %s trades, and replays without it", async (name) => {
  const run = await storedBacktest("plain.mjs", "--rules", `no-${name}`);
  const { proof, fills, rulesOff } = await place.json("replay", run);
  expect([proof, (rulesOff as object[])[0]]).toMatchObject(["equal", { name }]);
  expect(fills).toBeGreaterThan(10);
});

test.each(["backtest", "sweep --vary unused=1,2 --workers 1"])(
  "%s says which rules it goes without",
  async (command) => {
    const { stdout } = await place.run(...command.split(" "), "average.mjs", "--data", DATA, "--rules", "2c63eb4");
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("without series, files-as-meant, session-bars, fair-start");
  },
);

test("the replay of a backtest of 2c63eb4 names only the rule that changes its result", async () => {
  const run = await storedBacktest("average.mjs", "--rules", "2c63eb4");
  expect(await place.json("replay", run)).toMatchObject({ proof: "equal", today: { met: [{ name: "fair-start" }] } });
  expect((await place.run("replay", run)).stdout).toMatch(
    /also returns .*, but its fills or its daily equity differ:\n {2}fair-start: results count/,
  );
});

test("the replay of a backtest that no newer rule changes says so, and one of today's rules says nothing", async () => {
  const older = await place.run("replay", await storedBacktest("plain.mjs", "--rules", "2c63eb4"));
  expect(older.stdout).toContain("Today's give the same fills and equity");
  expect((await place.run("replay", await storedBacktest("plain.mjs"))).stdout).toMatch(/^equal[^\n]*\n$/);
});

test("a backtest that differs names a corrected rule only if it is older and has met the rule", async () => {
  const withStop = await storedBacktest("average.mjs");
  reseal(withStop, (manifest) => ({ ...manifest, result: "another" }));
  expect((await place.run("replay", withStop)).code).toBe(1);
  reseal(withStop, (manifest) => ({ ...manifest, corrections: undefined }));
  const today = { met: [{ name: "position-exits" }] };
  expect(await place.json("replay", withStop)).toMatchObject({ proof: "partial", today });

  const withoutStop = await storedBacktest("plain.mjs");
  reseal(withoutStop, (manifest) => ({ ...manifest, result: "another", corrections: undefined }));
  expect((await place.run("replay", withoutStop)).code).toBe(1);
});

test.each([
  [undefined, 1],
  ["no-fair-start", 10],
])("in a sweep with the rules %s, the agent's clock shows %i days at the end of the warm-up", async (rules, days) => {
  const firstNs: number[] = [];
  await sweep({
    strategy: defineAgent(({ indicators }) => {
      const mean = indicators.sma(10);
      let isFirst = true;
      return {
        onBar(agent) {
          if (Number.isNaN(mean.value)) return;
          if (isFirst) firstNs.push(agent.nowNs);
          isFirst = false;
        },
      };
    }),
    data: DATA,
    vary: { unused: [1, 2] },
    ...(rules !== undefined && { rules }),
  });
  expect(firstNs.at(-1)).toBe(days * 86_400e9);
});

test("the replay of an older simulation names the kept rules that it goes without", async () => {
  cpSync(join(import.meta.dirname, "runs/plain"), place.file("plain"), { recursive: true });
  const { stdout } = await place.run("replay", "plain");
  expect(stdout).toMatch(/^equal.*without these:\n {2}guarded-agents: .*\n {2}lone-quotes: /s);
});

test("the rerun of an older tape names the kept rules that it goes without", async () => {
  const { stdout } = await place.run("replay", session("kept", {}));
  expect(stdout).toMatch(/no difference.*without these:.* {4}shared-accounts: .* {4}strategy-layer: /s);
});

test("a tape that differs names the corrected rules that it has met, unless it was made with them", async () => {
  const otherVerdict = (text: string) => text.replace('"outcome":"sent"', '"outcome":"denied"');
  const older = await place.run("replay", session("older", {}, otherVerdict));
  expect(older.stdout).toMatch(/corrected since the session:\n {4}position-exits: [^\n]*\n$/);
  const current = await place.run("replay", session("current", { deskRules: 2 }, otherVerdict));
  expect([older.code, current.code, current.stdout]).toEqual([1, 1, expect.not.stringContaining("position-exits")]);
});

test("a backtest of a newer edition is refused by name, and left unchanged", async () => {
  const run = await storedBacktest("plain.mjs");
  reseal(run, (manifest) => ({ ...manifest, settings: { ...manifest.settings, rules: 99 } }));
  await expectRefusal(run, "replay", "backtest.json was made under edition 99 of the rules");
  reseal(run, (manifest) => ({ ...manifest, ...NEWER, settings: { ...manifest.settings, rules: 1 } }));
  await expectRefusal(run, "replay");
});

test("a tape of a newer edition is refused by name, and left unchanged", async () => {
  await expectRefusal(session("newer-tape", NEWER), "parity");
});

test("a simulation of a newer edition is neither replayed nor continued", async () => {
  using runs = new RunsFolder();
  const journal = join(import.meta.dirname, "runs/plain/journal.tsj");
  const json = { ...readOutline(journal).manifest, ...NEWER };
  const newer = runs.rewrite(journal, (entries) => entries.with(0, { kind: EntryKind.manifest, timeNs: 0, json }));
  place.write("newer-run/journal.tsj", readFileSync(newer));
  for (const command of ["replay", "replay --until 1s --fork", "export", "surveil"])
    await expectRefusal(place.file("newer-run"), command);
  expect(() => surveyJournal(newer)).toThrow(REFUSAL);
});
