import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, expect, test } from "vitest";

import { errorText } from "../../core/errors.ts";
import { variantsOf } from "../../lab/scenario-sweep/variants.ts";
import { FEW, scenarioText } from "../../testing/scenario-text.ts";
import { ProgressBar } from "../shell/progress.ts";
import { checkVariants } from "./check-variants.ts";

const folder = mkdtempSync(join(tmpdir(), "tradeswarm-variants-"));
afterAll(() => rmSync(folder, { recursive: true }));
const TEXT = scenarioText({
  population: FEW,
  agents: ["{ name: own, file: own.mjs, parameters: { rules: { limit: 1 } } }"],
});
writeFileSync(join(folder, "s.yaml"), TEXT);
writeFileSync(join(folder, "broken.yaml"), `${TEXT}sampling: often\n`);
writeFileSync(
  join(folder, "own.mjs"),
  `export default ({ parameters: { size = 1, rules } }) => {
    if (size > 5) throw new Error("too large");
    return { onStart() {} };
  };`,
);

const check = (vary: string, file = "s.yaml") =>
  checkVariants(join(folder, file), variantsOf([vary], []), {
    set: ["duration=1m"],
    data: undefined,
    bar: new ProgressBar({ isQuiet: true }),
  });

test("each variant has the common changes and its own", async () => {
  const checked = await check("own.size=2,3");
  expect(checked.map(({ scenario }) => [scenario.duration, scenario.agents[0].parameters["size"]])).toEqual([
    [60e9, 2],
    [60e9, 3],
  ]);
  expect(await check("own.rules.anything=1,2")).toHaveLength(2);
});

test.each([
  ["network.high=9ms,soon,20ms,late", /found soon\n.*\n.*found late\nNothing has been run/],
  ["own.size=1,9", /with own.size=9, own-1 cannot be made\n.*too large/],
  ["own.size=1,big", /own.size: expected a number such as 1, found the text "big"/],
  ["own.sise=1,2", /^the parameter own.sise: own.mjs never reads this parameter; did you mean size\?\nNothing/],
  ["own.cuont=1,2", /did you mean count\?/],
  ["own.rules.limt=1,2", /did you mean limit\?/],
  ["own.file=own.mjs,gone.mjs", /there is no file .*gone.mjs/],
  ["seed=1,2", /choose them with --seed and --seeds/],
])("%s is refused before any run", async (vary, message) => {
  expect(await check(vary).catch(errorText)).toMatch(message);
});

test("only a problem of the file itself gets a line, and a change can mend one", async () => {
  const text = await check("network.high=9ms,soon", "broken.yaml").catch(errorText);
  expect(text).toContain(`\n  ${TEXT.split("\n").length}:1 sampling: expected a duration`);
  expect(text).toContain("\n  network.high: expected a duration");
  expect(await check("sampling=1s,2s", "broken.yaml")).toHaveLength(2);
});
