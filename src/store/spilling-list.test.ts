import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";

import { SpillingList } from "./spilling-list.ts";

afterEach(() => vi.unstubAllEnvs());

function filled(count: number) {
  const rows = Array.from({ length: count }, (_, id) => ({
    id,
    name: "é".repeat(id),
    cost: [undefined, -0, NaN][id % 3],
  }));
  const list = new SpillingList(4);
  for (const row of rows) list.add(row);
  const listed = list.list();
  return { rows, listed, inMemory: listed.filter((row, id) => row === rows[id]).length };
}

test.each([0, 3, 4, 5, 12, 15])("of %i rows all come back, and only those of the last block were kept", (count) => {
  const { rows, listed, inMemory } = filled(count);
  expect(listed).toStrictEqual(rows);
  expect(inMemory).toBe(count % 4);
});

test("without a temporary folder, the rows stay in memory", () => {
  for (const name of ["TMPDIR", "TEMP"]) vi.stubEnv(name, join(import.meta.filename, "missing"));
  const { rows, listed, inMemory } = filled(15);
  expect(listed).toStrictEqual(rows);
  expect(inMemory).toBe(15);
});
