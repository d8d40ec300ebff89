import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";

import { afterEach, beforeEach, expect, test } from "vitest";

import { openJournalDatabase } from "./journal-database.ts";
import { leaderOf, takeLeadership } from "./leadership.ts";

/** Leads, begins to write, and never comes to an end with it. */
const HUNG_LEADER = `
  const { openJournalDatabase } = await import(process.argv[1] + "/journal-database.ts");
  const { leaderOf, takeLeadership } = await import(process.argv[1] + "/leadership.ts");
  const database = openJournalDatabase(process.argv[2], "alpha");
  takeLeadership(database, leaderOf(database));
  database.exec("BEGIN IMMEDIATE");
  process.stdout.write("locked");
  setInterval(() => undefined, 1_000);
`;

let folder = "";
let database: DatabaseSync;
let leader: ChildProcess;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "desk-leader-"));
  const path = join(folder, "journal.db");
  const args = ["--input-type=module", "--eval", HUNG_LEADER, import.meta.dirname, path];
  leader = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  if (leader.stdout !== null) await once(leader.stdout, "data");
  database = openJournalDatabase(path, "alpha");
});
afterEach(() => {
  leader.kill("SIGKILL");
  database.close();
  rmSync(folder, { recursive: true });
});

test("a leader that lost its lease but holds the lock is killed and replaced", async () => {
  leader.kill("SIGSTOP");
  const before = leaderOf(database);
  expect(before).toMatchObject({ term: 1, process: leader.pid });
  const ended = once(leader, "exit");
  expect(takeLeadership(database, before)).toBeUndefined();
  expect(await ended).toEqual([null, "SIGKILL"]);
  expect(takeLeadership(database, before)).toBe(2);
});

test.each([
  { what: "has the leader's number now", change: { started: "1" } },
  { what: "has that number on another machine", change: { host: "elsewhere" } },
])("a process that $what is left alone", async ({ change }) => {
  expect(takeLeadership(database, { ...leaderOf(database), ...change })).toBeUndefined();
  const ended = once(leader, "exit");
  leader.kill("SIGTERM");
  expect(await ended).toEqual([null, "SIGTERM"]);
});
