import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { describe, expect, test } from "vitest";

import { createProgram } from "../../src/cli/program.ts";
import { ALERT_KINDS } from "../../src/desk/monitor/alert-kinds.ts";
import { METRICS } from "../../src/live/metrics/metric-table.ts";

const ROOT = join(import.meta.dirname, "..", "..");
const FOLDER = "docs/runbooks";
const PAGES = readdirSync(join(ROOT, FOLDER)).map((file) => ({
  path: `${FOLDER}/${file}`,
  text: readFileSync(join(ROOT, FOLDER, file), "utf8"),
}));

/** Pages that the rules for Prometheus name themselves; the desk's own alerts bring theirs along. */
const OF_PROMETHEUS = readFileSync(join(ROOT, "ops/prometheus/tradeswarm.rules.yml"), "utf8").match(
  /docs\/runbooks\/[\w-]+\.md/g,
);

test("every alert has a page, and every page an alert", () => {
  const named = [...ALERT_KINDS.map(({ runbook }) => runbook), ...(OF_PROMETHEUS ?? [])];
  expect(PAGES.map(({ path }) => path).toSorted()).toEqual([...new Set(named)].toSorted());
  for (const { name, runbook } of ALERT_KINDS) {
    expect(PAGES.find(({ path }) => path === runbook)?.text.split("\n")[0]).toBe(`# ${name}`);
  }
});

const COMMANDS = createProgram(() => {}).commands;

describe.each(PAGES)("$path", ({ text }) => {
  test("says what to look at, what to do, and when it is over", () => {
    expect(text.match(/^## .*$/gm)).toEqual(["## Look at", "## Do", "## Over"]);
  });

  test("names commands and options that there are", () => {
    const wrong = Array.from(text.matchAll(/`tradeswarm ([^`]+)`/g), ([, words]) => words).filter((words) => {
      const [name, ...rest] = words.split(/\s+/);
      const command = COMMANDS.find((candidate) => candidate.name() === name);
      const options = command?.options.map(({ long }) => long) ?? [];
      return command === undefined || rest.some((word) => word.startsWith("--") && !options.includes(word));
    });
    expect(wrong).toEqual([]);
  });

  test("names metrics that there are", () => {
    const metrics: string[] = Object.values(METRICS).map(({ name }) => name);
    const named = text.match(/tradeswarm_\w+/g) ?? [];
    expect(named.filter((name) => !metrics.includes(name))).toEqual([]);
  });
});
