import { spawn, spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { OLD_NODE } from "./old-node.ts";

const ROOT = join(import.meta.dirname, "..", "..");
const LAUNCHER = join("bin", "tradeswarm.js");

/** A stand-in for the command line: it prints what it receives and exits on request. */
const COMMAND_LINE = `
  export async function launch(args: readonly string[]): Promise<number> {
    console.log(JSON.stringify({ major: process.versions.node.split(".")[0], args }));
    if (args[0] === "exit") return Number(args[1]);
    if (args[0] === "bench") return 0;
    if (args[0] === "crash") process.kill(process.pid, "SIGKILL");
    let interrupts = 0;
    process.on("SIGINT", () => console.log("interrupts: " + ++interrupts));
    const alive = setTimeout(() => console.log("left behind"), 20_000);
    const ended = new Promise<void>((resolve) => process.once("SIGTERM", () => resolve()));
    console.log("ready");
    await ended;
    clearTimeout(alive);
    console.log("ended after " + interrupts);
    return 130;
  }
`;

const checkout = mkdtempSync(join(tmpdir(), "tradeswarm-launcher-"));

beforeAll(() => {
  cpSync(join(ROOT, "bin"), join(checkout, "bin"), { recursive: true });
  mkdirSync(join(checkout, "src", "cli"), { recursive: true });
  mkdirSync(join(checkout, "node_modules"));
  writeFileSync(join(checkout, "package.json"), `{ "type": "module" }`);
  writeFileSync(join(checkout, "old-node.js"), OLD_NODE);
  writeFileSync(join(checkout, "src", "cli", "launch.ts"), COMMAND_LINE);
  symlinkSync(join(ROOT, "node_modules", "node"), join(checkout, "node_modules", "node"), "dir");
});

afterAll(() => {
  rmSync(checkout, { recursive: true, force: true });
});

test("a checkout runs its bundle until a source changes, but never under a debugger or for the bench", () => {
  const edited = join(checkout, "src", "edited.ts");
  writeFileSync(edited, "");
  const { size, mtimeMs } = statSync(edited);
  mkdirSync(join(checkout, "dist", "cli"), { recursive: true });
  writeFileSync(join(checkout, "dist", "cli", "launch.js"), "export const launch = () => 42;");
  writeFileSync(join(checkout, "dist", "sources.json"), JSON.stringify([["edited.ts", size, mtimeMs]]));
  const exitWith = (variables: NodeJS.ProcessEnv, args = [LAUNCHER, "exit", "0"]) => {
    const env = { ...process.env, ...variables };
    return spawnSync(process.execPath, args, { cwd: checkout, env }).status;
  };
  const runsBundle = (...args: string[]) => exitWith({}, args) === 42;
  expect(runsBundle(LAUNCHER, "exit", "0")).toBe(true);
  expect(runsBundle("--inspect=127.0.0.1:0", LAUNCHER, "exit", "0")).toBe(false);
  expect(runsBundle(LAUNCHER, "bench")).toBe(false);
  utimesSync(edited, 1, 1);
  expect(runsBundle(LAUNCHER, "exit", "0")).toBe(false);
  const supervisedBy = (pid: number) => ({ TRADESWARM_CULPRITS: "[]", TRADESWARM_BUNDLE_CHECKED: String(pid) });
  expect(exitWith(supervisedBy(process.pid)), "a child takes its supervisor's word").toBe(42);
  expect(exitWith(supervisedBy(process.ppid)), "but not another process's").toBe(0);
  const vouchedFor = (folder: string) => ({ TRADESWARM_BUNDLE_CHECKED: join(realpathSync(folder), "src/") });
  expect(exitWith(vouchedFor(checkout)), "CI vouches for its own checkout").toBe(42);
  expect(exitWith(vouchedFor(".")), "but not for a copy").toBe(0);
  rmSync(edited);
  expect(runsBundle(LAUNCHER, "exit", "0")).toBe(false);
});

describe.each([
  ["a Node that is new enough", []],
  ["an older Node", ["--import", "./old-node.js"]],
])("the launcher under %s", (_name, nodeOptions) => {
  const options = { cwd: checkout, encoding: "utf8" } as const;

  test("passes the arguments and returns the exit code", () => {
    const args = [...nodeOptions, LAUNCHER, "exit", "3", "--name", "two words"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
    expect(stderr).toBe("");
    expect(JSON.parse(stdout)).toEqual({
      major: process.versions.node.split(".")[0],
      args: ["exit", "3", "--name", "two words"],
    });
    expect(status).toBe(3);
  });

  test("reports the signal that ended the command", () => {
    expect(spawnSync(process.execPath, [...nodeOptions, LAUNCHER, "crash"], options).signal).toBe("SIGKILL");
  });

  test("passes an interrupt on exactly once, and ends with the command's exit code", async () => {
    const launcher = spawn(process.execPath, [...nodeOptions, LAUNCHER, "wait"], {
      cwd: checkout,
      stdio: ["ignore", "pipe", "inherit"],
    });
    const exit = new Promise((resolve) => launcher.once("exit", resolve));
    const printed: string[] = [];
    for await (const line of createInterface(launcher.stdout)) {
      printed.push(line);
      if (line === "ready") launcher.kill("SIGINT");
      if (line.startsWith("interrupts")) launcher.kill("SIGTERM");
    }
    expect(printed.slice(1)).toEqual(["ready", "interrupts: 1", "ended after 1"]);
    expect(await exit).toBe(130);
  });

  test("takes the command with it when it is killed", async () => {
    const launcher = spawn(process.execPath, [...nodeOptions, LAUNCHER, "wait"], { cwd: checkout });
    const printed: string[] = [];
    for await (const line of createInterface(launcher.stdout)) {
      printed.push(line);
      if (line === "ready") launcher.kill("SIGKILL");
    }
    expect(printed.slice(1)).toEqual(["ready"]);
  });
});
