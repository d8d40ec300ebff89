import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { GrowingRows } from "./growing-rows.ts";
import { RowFile } from "./row-file.ts";

function newPath() {
  const folder = mkdtempSync(join(tmpdir(), "growing-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, "fills.ndjson");
}

function readAll(rows: GrowingRows) {
  const lines: string[] = [];
  for (let next = rows.read(); next.lines.length > 0; next = rows.read()) lines.push(...next.lines);
  return lines;
}

test("each row comes once and in order, whenever it is read and wherever a crash tears a line", async () => {
  const path = newPath();
  const act = fc.oneof(fc.constantFrom("write", "read"), fc.nat(12));
  const property = fc.property(fc.array(act, { maxLength: 30 }), (acts) => {
    rmSync(path, { force: true });
    const [file, rows] = [new RowFile(path), new GrowingRows(path)];
    const [written, read]: string[][] = [[], []];
    for (const each of acts) {
      if (each === "write") {
        const row = { tag: "größe €", number: written.length };
        file.add(row);
        file.flush();
        written.push(JSON.stringify(row));
      } else if (each === "read") read.push(...readAll(rows));
      else {
        appendFileSync(path, Buffer.from('{"tag":"€€€"}').subarray(0, each));
        read.push(...readAll(rows));
        file.recover();
      }
    }
    expect([...read, ...readAll(rows)]).toEqual(written);
  });
  await fc.assert(property, { numRuns: 60 });
});

test.each([
  ["shorter", "a\n"],
  ["as long, with another end", "a\nx\n"],
  ["longer, with another line at the place of the last", "a\nx\nb\nc\n"],
])("a file that has become %s is read from its start", (_, text) => {
  const path = newPath();
  const rows = new GrowingRows(path);
  writeFileSync(path, "a\nb\n");
  expect(rows.read()).toEqual({ lines: ["a", "b"], firstNumber: 1 });
  writeFileSync(path, text);
  expect(rows.read()).toEqual({ lines: text.trim().split("\n"), firstNumber: 1 });
});

test("a long file comes in pieces, and a line without an end is named", () => {
  const path = newPath();
  const lines = Array.from({ length: 9_000 }, (_, number) => String(number).padEnd(300, "x"));
  writeFileSync(path, `${lines.join("\n")}\n`);
  const rows = new GrowingRows(path);
  expect(readAll(rows).join()).toBe(lines.join());
  appendFileSync(path, Buffer.alloc(2 ** 20));
  expect(() => rows.read()).toThrow("fills.ndjson:9001: expected a line of at most");
});
