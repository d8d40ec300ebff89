import { expect, test } from "vitest";

import { isKnownKind } from "../../src/runs/events/record-decoder.ts";
import { RecordKind } from "../../src/model/record.ts";

// Here, because it concerns each new kind of record, far from the export: loading the decoder fails where a field
// has no column, and then no run can be exported.
test.each(Object.entries(RecordKind))("%s can be exported", (_, kind) => {
  expect(isKnownKind(kind)).toBe(true);
});
