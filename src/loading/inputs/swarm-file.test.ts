import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { MONTH_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { isSwarmFile, readSwarmFile, swarmOfFiles } from "./swarm-file.ts";

const folder = mkdtempSync(join(tmpdir(), "tradeswarm-swarm-"));
afterAll(() => rmSync(folder, { recursive: true }));

function written(content: string | Buffer, name = "book.yaml") {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function problemOf(text: string) {
  try {
    return readSwarmFile(written(text));
  } catch (error) {
    return error instanceof UserError ? error.describe() : error;
  }
}

const BOOK = `# Two members
members:
  turtle: { file: turtle.ts, weight: 2, limits: { drawdownMax: 20% } }
  dip: { file: rules/dip.py, parameters: { oversold: 30 }, symbols: [BTCUSDT], interval: 4h }
rebalance: 1mo
`;

test.each([
  ["plain", BOOK],
  ["from Windows", Buffer.from(`\uFEFF${BOOK.replaceAll("\n", "\r\n")}`, "utf16le")],
])("a swarm's file is read: %s", (_, content) => {
  expect(isSwarmFile(written(content))).toBe(true);
  expect(readSwarmFile(written(content))).toMatchObject({
    name: "book",
    members: [
      { name: "dip", file: join(folder, "rules/dip.py"), weight: 1, symbols: ["BTCUSDT"], intervalMs: 14_400_000 },
      { name: "turtle", weight: 2, limits: { drawdownShareMax: "20%" } },
    ],
    rebalancing: { everyMs: MONTH_MS, rule: "fixed" },
  });
});

test.each([
  [
    "a scenario in JSON whose agent begins with desk",
    JSON.stringify({ agents: [{ desk: "main", members: 2 }] }, undefined, 2),
    false,
  ],
  ["a scenario with members in the first column of its JSON", '{"groups": [{\n"members": ["a"]}]}', false],
  ["a swarm on one line that begins with another field", '{"rebalanceBy": "fixed", "members": {}}', true],
  ["an indented swarm", "  members:\n    a: { file: a.ts }\n", true],
  ["a swarm with a mistake", "members:\n  a: { file: a.ts\n", true],
])("the parsed file decides whether it is a swarm: %s", (_, text, isSwarm) => {
  expect(isSwarmFile(written(text, "book.json"))).toBe(isSwarm);
});

test("the order of a list changes nothing, and a scenario is no swarm", () => {
  expect(swarmOfFiles(["b.ts", "a.v2.py"])).toEqual(swarmOfFiles(["a.v2.py", "b.ts"]));
  expect(swarmOfFiles(["b.ts", "a.v2.py"]).members.map(({ name }) => name)).toEqual(["a-v2", "b"]);
  expect(isSwarmFile(written("version: 1\ngroups:\n  - name: a\n    members: [b]\n"))).toBe(false);
  expect(() => swarmOfFiles(["a.ts", "old/a.py"])).toThrow("a.ts and old/a.py would both be the member a");
});

test.each([
  ["members:\n  a: { file: a.ts, wieght: 2 }", /2:20 members.a.wieght: unknown field; did you mean weight/],
  ["members:\n  a: { file: a.ts, weight: 50% }", /expected a weight of 0 or more, found 50%/],
  ["members:\n  a: { file: a.txt }", /expected a strategy's .ts/],
  ["members:\n  a: a.ts", /expected fields such as file and weight, found a.ts/],
  ["members:\n  a.b: { file: a.ts }", /expected a name of up to 40 letters/],
  ["members: [a.ts, b.ts]", /expected members by name/],
  ["members: {}", /expected 1 to 200 members, found 0/],
  ["members:\n  a: { file: a.ts }\n  a: { file: b.ts }", /3:3 members: expected each key once/],
  ["members:\n  a: { file: a.ts, limits: { drawdown: 5% } }", /did you mean drawdownMax/],
  ["members:\n  a: { file: a.ts }\nrebalance: monthly", /expected a length such as/],
  ["members:\n  a: { file: a.ts }\nrebalanceBy: performance", /rebalanceBy needs a period/],
  ["members:\n  a: { file: book.yaml }", /the member a is a swarm itself/],
])("%j is refused", (text, message) => {
  expect(problemOf(text)).toMatch(message);
});
