#!/usr/bin/env node
// The launcher is plain JavaScript for any Node from 18 on, because it finds a newer Node for the program.
import nodeModule from "node:module";
import { privateFolder } from "./private-folder.js";

// To import one of Node's modules would load all that its getters lead to.
const require = nodeModule.createRequire(import.meta.url);
/** @type {typeof import("node:fs")} */
const { existsSync, readFileSync, statSync } = require("node:fs");
/** @type {typeof import("node:url")} */
const { fileURLToPath } = require("node:url");

const NODE_MAJOR_MIN = 26;
const EXIT_USAGE = 2;
const LINGER_MS = 2_000;
const LOOK_MS = 100;

const isOldNode = Number.parseInt(process.versions.node) < NODE_MAJOR_MIN;
const node = isOldNode || isUnfinishedCheckout() ? await setUp() : process.execPath;
if (isOldNode) runUnder(node);
else await runHere();

/** @returns {Promise<string>} a Node that can run the program */
async function setUp() {
  const { exitFor } = await import("./set-up/programs.js");
  if (isUnfinishedCheckout()) await (await import("./set-up/checkout.js")).setUpCheckout().catch(exitFor);
  return (await import("./set-up/node.js")).findNode().catch(exitFor);
}

/** Packages that are merely out of date are left to `npm start` and `npm test`: a `kill` must not wait for npm. */
function isUnfinishedCheckout() {
  /** @param {string} path */
  const has = (path) => existsSync(new URL(`../${path}`, import.meta.url));
  return has("package-lock.json") && (!has("node_modules/.package-lock.json") || has(".setting-up"));
}

async function runHere() {
  const launcherEnv = dieWithLauncher();
  // It spares compiling packages, and stripping the types of a strategy. Node's own folder for it could be another user's.
  const cache = privateFolder("tradeswarm-cache");
  if (cache !== undefined) nodeModule.enableCompileCache(cache);
  const entry = new URL(runsSources() ? "../src/cli/launch.ts" : "../dist/cli/launch.js", import.meta.url);
  /** @type {{ launch(args: readonly string[], launcherEnv: NodeJS.ProcessEnv): Promise<number> }} */
  const cli = await import(entry.href);
  process.exitCode = await cli.launch(process.argv.slice(2), launcherEnv);
  // A timer or a socket that an agent has left open must not keep the process alive.
  if (
    process.exitCode !== 0 ||
    /^(?:run|replay|backtest|sweep|worker|parity|serve|paper|live|policy|chain)$/.test(process.argv[2])
  )
    setTimeout(() => process.stdout.write("", () => process.exit()), LINGER_MS).unref();
}

/**
 * A launcher under an older Node cannot pass SIGKILL on, and a desk would trade on as an orphan.
 * @returns {NodeJS.ProcessEnv} what this process needs for the same, should it start afresh
 */
function dieWithLauncher() {
  const launcher = process.env["TRADESWARM_LAUNCHER"];
  if (launcher === undefined) return {};
  delete process.env["TRADESWARM_LAUNCHER"];
  setInterval(() => {
    if (process.ppid !== Number(launcher)) process.kill(process.pid, "SIGKILL");
  }, LOOK_MS).unref();
  return { TRADESWARM_LAUNCHER: launcher };
}

/**
 * The bundle starts faster, and is all that the published package has. A checkout runs its sources once they differ
 * from it, under a debugger, and for the commands that import them anyway.
 */
function runsSources() {
  const src = fileURLToPath(new URL("../src/", import.meta.url));
  if (!existsSync(`${src}cli/launch.ts`)) return false;
  if (/^(?:bench|soak)$/.test(process.argv[2]) || process.getBuiltinModule("node:inspector").url()) return true;
  // Looking at every source is not free. A supervisor has done so for its child, and CI never edits the folder that it names.
  const checked = process.env["TRADESWARM_BUNDLE_CHECKED"];
  const isSupervised = process.env["TRADESWARM_CULPRITS"] !== undefined;
  if (checked === src || (isSupervised && checked === String(process.ppid))) return false;
  if (differsFromBundle(src)) return true;
  process.env["TRADESWARM_BUNDLE_CHECKED"] = String(process.pid);
  return false;
}

/** @param {string} src the folder of the sources */
function differsFromBundle(src) {
  try {
    /** @type {[path: string, size: number, mtimeMs: number][]} */
    const bundled = JSON.parse(readFileSync(new URL("../dist/sources.json", import.meta.url), "utf8"));
    return bundled.some(([path, size, mtimeMs]) => {
      const stats = statSync(src + path);
      return stats.size !== size || stats.mtimeMs !== mtimeMs;
    });
  } catch {
    return true;
  }
}

/** @param {string} executable */
function runUnder(executable) {
  /** @type {typeof import("node:child_process")} */
  const { spawn } = require("node:child_process");
  const launcher = fileURLToPath(import.meta.url);
  const env = { ...process.env, TRADESWARM_LAUNCHER: String(process.pid) };
  const child = spawn(executable, [launcher, ...process.argv.slice(2)], { stdio: "inherit", env });
  // On a terminal, Ctrl-C reaches every process of the foreground group, the child too: passing it on would make it
  // two, and a second Ctrl-C means "stop at once". Without a terminal it was sent to this process alone.
  const onTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY;
  const handlers = {
    SIGINT: () => onTerminal || child.kill("SIGINT"),
    SIGTERM: () => child.kill("SIGTERM"),
    SIGHUP: () => onTerminal || child.kill("SIGHUP"),
  };
  for (const [signal, handler] of Object.entries(handlers)) process.on(signal, handler);

  child.on("error", (error) => {
    process.stderr.write(`tradeswarm: cannot start ${executable}: ${error.message}\n`);
    process.exit(EXIT_USAGE);
  });
  child.on("exit", (code, signal) => {
    if (signal === null) process.exit(code ?? 1);
    // A child that a signal ended is reported as that to the shell, and not as an exit code of our own.
    for (const [name, handler] of Object.entries(handlers)) process.off(name, handler);
    process.kill(process.pid, signal);
  });
}
