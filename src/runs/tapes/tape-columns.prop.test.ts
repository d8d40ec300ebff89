import { gunzipSync } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { structuredRecords } from "../../model/structured.ts";
import { type BatchLine, fromColumns, packBatch, type TapeColumns } from "./tape-columns.ts";

const plain = (line: BatchLine): unknown =>
  line[0] === "input" ? [...line.slice(0, 3), Buffer.from(line[3].buffer).toString("base64")] : line;

/** Times beyond 2^53 come after 104 days. */
const time = fc.oneof(fc.nat(), fc.double({ min: 0, max: 1e18, noNaN: true }));
const text = fc.oneof(fc.string({ unit: "binary" }), fc.stringMatching(/^[0-9 .e\n-]{0,40}$/));
const value = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.record({ atNs: time, lots: fc.integer(), id: text }));
const message = value.map((each) => structuredRecords(RecordKind.structured, each));
const damaged = fc
  .tuple(message, fc.nat(), fc.oneof(fc.integer(), fc.nat(70)))
  .map(([records, at, word]) => records.with(at % records.length, word));
const records = fc.oneof(message, damaged, fc.int32Array({ minLength: RECORD_WORDS, maxLength: RECORD_WORDS }));
const decision = fc.record({ timeNs: time, agent: text, action: text, outcome: text }, { noNullPrototype: true });
const line: fc.Arbitrary<BatchLine> = fc.oneof(
  fc.tuple(fc.constant("input" as const), time, fc.nat(3), records),
  fc
    .tuple(
      time,
      fc.oneof(
        time,
        fc.nat().map((us) => 1_000 * us),
      ),
      fc.array(decision, { maxLength: 2 }),
    )
    .map(([timeNs, spentNs, decisions]) => ["step", timeNs, spentNs, ...decisions] as const),
  fc.tuple(fc.constantFrom("firstEntry" as const), fc.nat()),
);

test("any batch comes back bit for bit", async () => {
  await fc.assert(
    fc.property(fc.array(line), (batch) => {
      const [, columns] = JSON.parse(gunzipSync(packBatch(batch)).toString()) as [string, TapeColumns];
      expect(fromColumns(columns)).toEqual(batch.map(plain));
    }),
  );
});

test("a stored batch is read as it was written", () => {
  const columns: TapeColumns = {
    shapes: [["message", 0, RecordKind.structured, '{"id":\n,"atNs":\n,"lots":\n}'], ["step", "[]"], ["end"]],
    lines: [0, 1, 1, 0, 2],
    times: [100, 0, 5, "9000"],
    spent: [2, "7"],
    numbers: [
      [40, 1],
      [-10, -3],
      [8, 6],
    ],
  };
  const input = (timeNs: number, said: object) =>
    plain(["input", timeNs, 0, structuredRecords(RecordKind.structured, said)]);
  expect(fromColumns(columns)).toEqual([
    input(100, { id: 40, atNs: 90, lots: 8 }),
    ["step", 100, 2_000],
    ["step", 2_105, 7],
    input(9_000, { id: 41, atNs: 8_987, lots: 6 }),
    ["end"],
  ]);
  expect(() => fromColumns({ ...columns, spent: [2] })).toThrow("too short");
});

test("a quote with its two steps takes about 20 bytes", () => {
  const random = RandomStream.named(1, "tape", "quotes");
  const batch = Array.from({ length: 75 }, (_, at): BatchLine[] => {
    const timeNs = 1e12 + 5e6 * at + random.integer(0, 4e6);
    const times = { eventNs: timeNs - random.integer(0, 2e6), receiveNs: timeNs - random.integer(0, 5e4) };
    const prices = { bidTicks: 618_080, bidLots: random.integer(1, 9_000), askTicks: 618_081, askLots: 925 };
    const event = { kind: "quote", market: 0, sequence: 1e6 + at, ...times, ...prices, volumeLots: 0 };
    const spentNs = 1_000 * random.integer(20, 90);
    return [
      ["input", timeNs, 0, structuredRecords(RecordKind.structured, { kind: "marketData", event })],
      ["step", timeNs, spentNs],
      ["step", timeNs + spentNs, 1_000 * random.integer(20, 90)],
    ];
  }).flat();
  expect(packBatch(batch).length / 75).toBeLessThan(22);
});
