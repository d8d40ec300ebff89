import * as fc from "fast-check";
import { expect, test, vi } from "vitest";

import { splitRow } from "../../store/import/delimited-text.ts";
import { memorySource } from "../series/memory-source.ts";
import { numberOf } from "./cells.ts";
import { LineFields } from "./line-fields.ts";
import { OwnTableBuilder } from "./own-table.ts";
import { StampCollector } from "./stamp-collector.ts";
import { stampOf } from "./stamp-text.ts";
import type { TableHead } from "./table-types.ts";
import { readTextCells } from "./text-cells.ts";

const HEAD: TableHead = { place: "a.csv", names: [], dialect: { separator: ",", decimalMark: "." }, unit: "line" };

test("the fields and numbers that are taken from bytes are those of the text", async () => {
  const line = fc.string({ unit: fc.constantFrom("1", "07", "5", "-", ".", ",", ";", '"', " ", "é"), maxLength: 9 });
  const dialect = fc.record({
    separator: fc.constantFrom(",", ";"),
    decimalMark: fc.constantFrom(".", ",", undefined),
  });
  await fc.assert(
    fc.property(line, dialect, (text, written) => {
      const bytes = Buffer.from(text);
      const fields = new LineFields(bytes, written, 2);
      if (!fields.split(0, bytes.length)) return;
      const expected = splitRow(text, written).fields;
      expect(expected.length).toBeLessThanOrEqual(2);
      for (const column of [0, 1]) {
        const cell = expected.at(column) ?? "";
        expect([fields.text(column), fields.name(column)]).toEqual([cell, cell]);
        expect([undefined, numberOf(cell, written)]).toContainEqual(fields.number(column));
      }
    }),
    { numRuns: 3_000 },
  );
});

test("a time is the same by each way of reading it", async () => {
  const spelling = fc.constantFrom<(iso: string) => string>(
    (iso) => iso,
    (iso) => iso.slice(0, 10),
    (iso) => iso.slice(0, 7),
    (iso) => iso.slice(0, 16).replace("T", " "),
    (iso) => `${iso.slice(0, 19)}-03:30`,
    (iso) => iso.slice(0, 10).replaceAll("-", ""),
    (iso) => `${iso.slice(8, 10)}.${iso.slice(5, 7)}.${iso.slice(0, 4)} ${iso.slice(11, 19)}`,
    (iso) => `${Number(iso.slice(8, 10))}/${Number(iso.slice(5, 7))}/${iso.slice(0, 4)} ${iso.slice(12, 16)}`,
    (iso) => String(Date.parse(iso)),
    (iso) => String(Date.parse(iso) / 1000),
    (iso) => `${Date.parse(iso)}999999`,
  );
  await fc.assert(
    fc.property(fc.integer({ min: 2e11, max: 4e12 }), spelling, (timeMs, spell) => {
      const cell = spell(new Date(timeMs).toISOString());
      const read = StampCollector.of([cell], HEAD).finish({ name: "time", lines: [2], dateOrder: "dmy" });
      const [ms, offsetMs, isWall] = [read.ms[0], read.offsetsMs[0], read.areWall[0] === 1];
      expect({ ms, isWall, offsetMs, span: read.spanAt(0) }).toEqual(stampOf(cell, HEAD, "dmy"));
    }),
    { numRuns: 1_000 },
  );
});

test("a long table of plain rows makes no string for their times and numbers, and reports its progress", async () => {
  const rows = Array.from({ length: 20_000 }, (_, row) => {
    const time = new Date(Date.UTC(2024, 0, 1, row >> 1)).toISOString().slice(0, 19);
    return `"${time}",${row % 2 === 0 ? "AAA" : "BBB"},${(row - 9_000) / 8}\r\n`;
  });
  const source = memorySource(Buffer.from(`time,symbol,mood\r\n${rows.join("")}`), { name: "a.csv", place: "a.csv" });
  using texts = vi.spyOn(LineFields.prototype, "text");
  using cells = vi.spyOn(StampCollector.prototype, "add");
  const onProgress = vi.fn<(share: number) => void>();
  const tables: OwnTableBuilder[] = [];
  const open = (head: TableHead): OwnTableBuilder => tables[tables.push(new OwnTableBuilder(head)) - 1];
  await readTextCells(source, { open, isFollowed: false, onProgress });

  expect(tables[0].finish({}).columns.get("mood")?.values.at(-1)).toBe(10_999 / 8);
  // The first row says what the columns are, and the first thousand numbers keep their spelling.
  expect(cells).toHaveBeenCalledTimes(1);
  expect(texts).toHaveBeenCalledTimes(2 + 999);
  expect(onProgress.mock.calls).toEqual([[expect.closeTo(0.82, 1)]]);
});
