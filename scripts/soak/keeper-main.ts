// Runs Node with this process's arguments until it ends or the standard input closes, and then clears away its processes
// and temporary files. The input also closes when the soak is killed, which the soak itself could not react to.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { killProcessTree } from "./process-tree.ts";

// The name is short because tests make sockets below it, whose paths may have about 100 bytes.
const folder = mkdtempSync(join(tmpdir(), "soak"));
// Node keeps compiled code in the temporary folder by default, where each file would begin without any.
const cache = enableCompileCache().directory;
const child = spawn(process.execPath, process.argv.slice(2), {
  env: { NODE_COMPILE_CACHE: cache, ...process.env, TMPDIR: folder },
  stdio: ["ignore", "inherit", "inherit"],
  detached: true,
});
const exit = once(child, "exit");

await Promise.race([exit, once(process.stdin.resume(), "close"), once(process, "SIGTERM")]);
killProcessTree(Number(child.pid));
await exit;
rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
process.exit(child.exitCode ?? 1);
