import { expect, test } from "vitest";

import { MadeUpRows } from "../../testing/recorded-market.ts";
import { readScenario } from "../../loading/inputs/read-scenario.ts";
import { inputNotes } from "./input-notes.ts";

const SCENARIO = { ...readScenario("scenarios/recorded.yaml", undefined), duration: 50e9 };

test.each([
  ["nothing where the recording fits", "btc-usdt", ["clear", "@50e9 level", "@55e9 gap"], []],
  ["another symbol", "ETHUSDT", ["clear", "@50e9 level"], ["is of ETHUSDT"]],
  ["a recording without a book", "BTCUSDT", ["trade", "@50e9 trade"], ["no book in this run"]],
  ["a late snapshot and an early end", "BTCUSDT", ["trade", "@5e9 clear"], ["no book until 5.0 s", "ends at 5.0 s"]],
  [
    "gaps",
    "BTCUSDT",
    ["clear", "@2e9 gap", "@3e9 clear", "@9e9 gap", "@50e9 trade"],
    ["2.0 s to 3.0 s", "from 9.0 s on"],
  ],
  ["a long silence", "BTCUSDT", ["clear", "@90e9 level"], ["no data from 0.0 s to 90.0 s"]],
])("a run's notes name %s", (_, symbol, texts, expected) => {
  const rows = new MadeUpRows(texts.length);
  for (const text of texts) rows.add(text);
  const notes = inputNotes(SCENARIO, { rows: rows.columns, tick: "1", lot: "1", symbol });
  expect(notes).toEqual(expected.map((part): unknown => expect.stringContaining(part)));
});
