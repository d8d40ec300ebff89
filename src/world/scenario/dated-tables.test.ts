import * as fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";

import { UserError } from "../../core/errors.ts";
import { extent } from "../../testing/extent.ts";
import { liftTables } from "./dated-tables.ts";
import { checkInstruments, parseInstruments } from "./instruments-file.ts";
import { YamlSource } from "./yaml-source.ts";

const dividends = { "2020-01-31": 0.25, "2020-04-30": 1 };
const FILE = { A: { dividends, tick: "0.5" }, B: { splits: { "2021-02-28": 4 }, dividends: { ...dividends } } };
const STYLES = [
  stringify(FILE),
  stringify(FILE, { collectionStyle: "flow" }),
  JSON.stringify(FILE),
  JSON.stringify(FILE, undefined, 2),
];

function outcomeOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return "refused";
  }
}

test.each(STYLES)("the YAML library gets no days of %j", (text) => {
  expect(liftTables(text, false).rest).not.toContain("202");
  expect(parseInstruments(text, "i.yaml")).toEqual(FILE);
});

test("a damaged file means what it means to the YAML library", async () => {
  const edit = fc.tuple(
    fc.nat(160),
    fc.nat(2),
    fc.constantFrom("", " ", "\n", "#", " # a\n", '"', ",", "}", ":", "9", "0", "&a "),
  );
  await fc.assert(
    fc.property(fc.constantFrom(...STYLES), fc.array(edit, { minLength: 1, maxLength: 2 }), (style, edits) => {
      const text = edits.reduce((all, [at, cut, added]) => all.slice(0, at) + added + all.slice(at + cut), style);
      const expected = outcomeOf(() => checkInstruments(new YamlSource(text, "i.yaml").value, "i.yaml"));
      expect(
        outcomeOf(() => parseInstruments(text, "i.yaml")),
        text,
      ).toEqual(expected);
    }),
    { seed: 1, numRuns: extent({ quick: 50, suite: 1_000 }) },
  );
});

test("a problem below a table keeps its line", () => {
  const problems = [expect.objectContaining({ path: "A.tock", line: 5, column: 3 })];
  expect(() => parseInstruments(STYLES[0].replace("tick", "tock"), "i.yaml")).toThrow(
    expect.objectContaining({ problems }),
  );
});

test("too much YAML is refused before it is parsed", () => {
  expect(() => parseInstruments("[".repeat(4_000_001), "i.yaml")).toThrow("at most 4000000 characters");
});
