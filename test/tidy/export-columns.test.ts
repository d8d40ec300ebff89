import { expect, test } from "vitest";

import { RECORD_FIELDS } from "../../src/model/record-fields.ts";
import { RecordKind } from "../../src/model/record.ts";

// Here, because it concerns each new kind of record, far from the export: loading the decoder fails where a field
// has no column, and then no run can be exported.
test("every kind of record can be exported", async () => {
  expect(Object.keys(RECORD_FIELDS).toSorted()).toEqual(Object.keys(RecordKind).toSorted());
  await expect(import("../../src/results/events/record-decoder.ts")).resolves.toHaveProperty("decodeRecord");
});
