import { expect, test } from "vitest";
import { RecordKind } from "./record.ts";
import { borrowedRecords, structuredRecords } from "./structured.ts";

test("borrowed records are the same as owned ones, whatever was borrowed before", () => {
  for (const value of ["€".repeat(30_000), "€".repeat(21_000), { units: 5n }, ""])
    expect(borrowedRecords(RecordKind.structured, value)).toEqual(structuredRecords(RecordKind.structured, value));
  expect(() => borrowedRecords(RecordKind.structured, { at: new Map() })).toThrow('at "at"');
});
