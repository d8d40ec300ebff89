import { expect, test } from "vitest";

import { readText, sourceFiles } from "./project-files.ts";

/** Only tests import this folder, so what it reads is no setting of the program. */
const OF_TESTS = "src/testing/";

test("docs/reference/cli.md lists every environment variable that the code reads", () => {
  const page = readText("docs/reference/cli.md");
  const ofProgram = sourceFiles().filter(({ path }) => !path.startsWith(OF_TESTS));
  const named = ofProgram.flatMap(({ text }) =>
    Array.from(text.matchAll(/process\.env(?:\.(\w+)|\["(\w+)"\])/g), ([, field, key]) => field ?? key),
  );
  expect(named).toContain("TRADESWARM_KEY");
  expect([...new Set(named)].filter((variable) => !page.includes(`\`${variable}\``))).toEqual([]);
});
