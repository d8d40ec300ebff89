import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, afterEach, expect, test, vi } from "vitest";

import { PartialFile } from "./columnar/partial-file.ts";
import { openJournalDatabase } from "./desk-journal/journal-database.ts";
import { JournalWriter } from "./journal/journal-writer.ts";

const folder = fs.mkdtempSync(join(tmpdir(), "durability-"));
afterAll(() => fs.rmSync(folder, { recursive: true }));
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test.each([
  { file: "dataset", create: (path: string) => new PartialFile(path).commit() },
  { file: "run journal", create: (path: string) => JournalWriter.create(path).close() },
  { file: "desk journal", create: (path: string) => openJournalDatabase(path, "alpha").close() },
])("the folder of a new $file is synced once the file has its name", ({ file, create }) => {
  const path = join(folder, file);
  const synced: number[] = [];
  vi.spyOn(fs, "fsyncSync").mockImplementation((fd) => {
    if (fs.existsSync(path)) synced.push(fs.fstatSync(fd).ino);
  });
  syncBuiltinESMExports();
  create(path);
  expect(synced).toContain(fs.statSync(folder).ino);
});

test("a run's journal does not trust a sync that follows a failed one", () => {
  const sync = vi.fn<() => void>().mockImplementationOnce(() => {
    throw new Error("EIO");
  });
  const writer = JournalWriter.startOn({ name: "disk", write: () => undefined, close: () => undefined, sync });
  expect(() => writer.sync()).toThrow("EIO");
  expect(() => writer.sync()).toThrow("EIO");
});

test("a desk's journal has macOS flush the drive", () => {
  using database = openJournalDatabase(join(folder, "flushed"), "alpha");
  const settings = ["fullfsync", "checkpoint_fullfsync"].map(
    (name) => database.prepare(`PRAGMA ${name}`).get()?.[name],
  );
  expect(settings).toEqual([1, 1]);
});
