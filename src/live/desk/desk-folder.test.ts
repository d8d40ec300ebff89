import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, expect, test } from "vitest";

import { DeskFolder } from "./desk-folder.ts";
import { Heartbeat, readHeartbeat } from "./heartbeat.ts";

const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "desk-folder-")));
afterAll(() => rmSync(folder.path, { recursive: true }));

test("a write that the disk cuts short is an error, and keeps the old file", () => {
  const path = folder.file("kill.json");
  writeFileSync(path, "old");
  const script = `require(process.argv[1]).replaceFile(process.argv[2], "x".repeat(9000))`;
  const command = [process.execPath, "-e", script, join(import.meta.dirname, "desk-folder.ts"), path];
  const { stderr } = spawnSync("sh", ["-c", 'ulimit -f 4; exec "$@"', "sh", ...command], {
    encoding: "utf8",
    env: {},
  });
  expect(stderr).toContain("kill.json cannot be written");
  expect(readFileSync(path, "utf8")).toBe("old");
});

test.each([
  { what: "garbage", text: "x".repeat(1_000) },
  { what: "the last beat of a deleted journal", text: '{"pid":1,"life":9,"atMs":1,"state":"trading"}' },
])("a heartbeat replaces $what", ({ text }) => {
  writeFileSync(folder.file("heartbeat.json"), text);
  const heartbeat = new Heartbeat(folder, 1);
  heartbeat.write("trading");
  heartbeat.close();
  expect(readHeartbeat(folder)).toMatchObject({ pid: process.pid, life: 1 });
});

test("it can be made after the working directory was deleted", () => {
  const cwd = mkdtempSync(folder.file("deleted-"));
  const script = `const { DeskFolder } = require(process.argv[1]);
    fs.rmdirSync(process.cwd());
    new DeskFolder("desks/alpha").create();`;
  const args = ["-e", script, join(import.meta.dirname, "desk-folder.ts")];
  expect(spawnSync(process.execPath, args, { cwd, timeout: 60_000, killSignal: "SIGKILL" }).status).toBe(0);
});
