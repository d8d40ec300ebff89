// Loaded with --import, it shows a process another boot id: the query of this module's address.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const { readFileSync } = fs;
const bootId = new URL(import.meta.url).search.slice(1);

Object.assign(fs, {
  readFileSync: (...parts: Parameters<typeof readFileSync>) =>
    parts[0] === "/proc/sys/kernel/random/boot_id" ? `${bootId}\n` : readFileSync(...parts),
});
syncBuiltinESMExports();
