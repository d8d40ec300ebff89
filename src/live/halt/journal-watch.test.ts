import { copyFileSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterEach, beforeEach, expect, test } from "vitest";

import { chained, headOf, openJournalDatabase, sealOf } from "../../store/desk-journal/journal-database.ts";
import { JournalWatch } from "./journal-watch.ts";

let folder = "";
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "tradeswarm-watch-"))));
afterEach(() => rmSync(folder, { recursive: true }));

/** A journal with entries, a watcher beside it, and a clock of seconds. */
function watched() {
  const path = join(folder, "journal.db");
  const watch = new JournalWatch(path);
  expect(watch.look(0)).toBeUndefined();
  const database = openJournalDatabase(path, "alpha");
  const write = (body: string): void => {
    const { number, chain } = headOf(database);
    const link = chained(chain, number + 1, 0, body);
    database.prepare("INSERT INTO entries VALUES (?, 0, ?, ?)").run(number + 1, body, link);
  };
  let seconds = 0;
  const look = (): string | undefined => watch.look(++seconds * 1_000);
  return { path, database, write, look, watch };
}

test("a journal that grows, and is cleared behind a checkpoint, is no reason to stop", () => {
  const { database, write, look, watch } = watched();
  write("one");
  expect(look()).toBeUndefined();
  write("two");
  write("three");
  const { number: after, chain } = headOf(database);
  const all = { after, atNs: 0, body: "one two three", chain };
  database.prepare("INSERT INTO checkpoints VALUES (?, 0, ?, ?, ?)").run(after, all.body, chain, sealOf(all));
  write("four");
  database.exec(`DELETE FROM entries WHERE number <= ${after}`);
  expect(look()).toBeUndefined();
  write("five");
  expect(look()).toBeUndefined();
  watch.close();
});

test("a modified entry is reported once", () => {
  const { database, write, look, watch } = watched();
  write("buy 1");
  expect(look()).toBeUndefined();
  write("buy 2");
  database.exec("UPDATE entries SET body = 'buy 3' WHERE number = 2");
  expect(look()).toContain("is damaged at entry 2");
  expect(look()).toBeUndefined();
  watch.close();
});

test("entries are looked at once a second", () => {
  const { database, write, look, watch } = watched();
  write("buy 1");
  expect(look()).toBeUndefined();
  write("buy 2");
  database.exec("UPDATE entries SET body = 'buy 3' WHERE number = 2");
  expect(watch.look(1_900)).toBeUndefined();
  expect(watch.look(2_000)).toContain("is damaged at entry 2");
  watch.close();
});

test.each(["gone", "replaced by a copy"])("a journal that is %s is reported", (what) => {
  const { path, write, look, watch } = watched();
  write("buy 1");
  expect(look()).toBeUndefined();
  renameSync(path, `${path}.away`);
  if (what !== "gone") copyFileSync(`${path}.away`, path);
  expect(look()).toContain("is gone, or another file stands in its place");
  watch.close();
});
