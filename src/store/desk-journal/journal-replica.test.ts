import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { JournalCommits } from "./journal-commits.ts";
import { connect, JOURNAL_PAGES_MAX, raiseFormat } from "./journal-database.ts";
import { JournalFollower } from "./journal-follower.ts";
import { JournalReplica } from "./journal-replica.ts";

function open() {
  const folder = mkdtempSync(join(tmpdir(), "replica-"));
  const path = join(folder, "journal.db");
  const replica = new JournalReplica(path, "alpha");
  const database = connect(path);
  onTestFinished(() => {
    replica.close();
    database.close();
    rmSync(folder, { recursive: true });
  });
  /** Writes each small letter as an entry, and each capital as a checkpoint. */
  const write = (letters: Iterable<string>): void => {
    const commits = new JournalCommits({ path, pagesMax: JOURNAL_PAGES_MAX }, replica.position);
    let after = replica.position.number;
    for (const body of letters) {
      if (body < "a") commits.add({ kind: "checkpoint", checkpoint: { after, atNs: 0, body }, requestedMs: 0 });
      else commits.add({ kind: "entries", entries: [{ atNs: ++after, body }], requestedMs: 0 });
    }
    commits.commit();
    commits.close();
  };
  const read = (): string => {
    const follower = new JournalFollower(path, database);
    return [follower.begin(), ...follower.read()].map((each) => each?.body).join("");
  };
  return { path, replica, write, read, rows: () => database.prepare("SELECT 1 FROM entries").all().length };
}

test.each([
  { state: "is behind", own: "ab", led: "abcd", replaces: false, read: "abcd", rows: 4 },
  { state: "lacks a checkpoint", own: "aKb", led: "aKbLc", replaces: false, read: "Lc", rows: 2 },
  { state: "lacks pruned entries", own: "a", led: "abKcLd", replaces: true, read: "Ld", rows: 1 },
  { state: "has diverged", own: "ax", led: "abc", replaces: true, read: "abc", rows: 3 },
  { state: "differs in its last entry", own: "ax", led: "ab", replaces: true, read: "ab", rows: 2 },
  { state: "is ahead", own: "abcK", led: "ab", replaces: true, read: "ab", rows: 2 },
])("a copy that $state becomes the leader's journal", ({ own, led, replaces, read, rows }) => {
  const [leader, copy] = [open(), open()];
  leader.write(led);
  copy.write(own);
  const changes = leader.replica.changesSince(copy.replica.position)!;
  copy.replica.apply(changes);
  expect([changes.replaces, copy.read(), copy.rows()]).toEqual([replaces, read, rows]);
  expect(leader.replica.changesSince(copy.replica.position)).toBeUndefined();
});

test("damaged changes leave the copy as it was", () => {
  const [leader, copy] = [open(), open()];
  leader.write("abc");
  copy.write("x");
  const changes = leader.replica.changesSince(copy.replica.position)!;
  changes.entries[2].body = "z";
  expect(() => copy.replica.apply(changes)).toThrow("entry 3 does not continue");
  expect(copy.read()).toBe("x");
});

test("a restatement replaces what came before", () => {
  const [leader, copy] = [open(), open()];
  leader.write("aKb");
  leader.write(["c\nd", "e"]);
  copy.replica.apply(leader.replica.changesSince(copy.replica.position)!);
  expect(copy.read()).toBe("c\nde");
});

test("a copy gets its leader's format and no higher one, and a host that cannot read it gets nothing", () => {
  const [leader, copy] = [open(), open()];
  const older = { ...copy.replica.position, formatMax: 15 };
  leader.write("a");
  const { format: _format, ...ofEarlierRelease } = leader.replica.changesSince(copy.replica.position)!;
  copy.replica.apply(ofEarlierRelease);
  expect(copy.replica.changesSince(older)).toMatchObject({ format: 3 });

  raiseFormat(leader.path);
  leader.write("b");
  copy.replica.apply(leader.replica.changesSince(copy.replica.position)!);
  for (const { replica } of [leader, copy]) expect(() => replica.changesSince(older)).toThrow("has format 16");
});
