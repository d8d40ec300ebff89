import { expect, test } from "vitest";

import { skipSummary } from "./skip-notices.ts";

test("notices about outside data are counted by folder, and any other notice is kept once", () => {
  const paths = ["market/lobster", "cme", "market/candles/btc.csv"];
  const recordings = paths.map((path) => `SKIPPED: recording beside/data/${path} is missing, so not proven: a book`);
  const program = "SKIPPED: there is no g++ (apt install g++), so not proven: QuickFIX";
  expect(skipSummary([program, ...recordings, program]).map((line) => line.trim())).toEqual([
    expect.stringMatching(/^SKIPPED: .*"Outside data" in CONTRIBUTING\.md/),
    "By folder: cme (1), market (2)",
    program,
  ]);
  expect(skipSummary([program])).toEqual([program]);
});
