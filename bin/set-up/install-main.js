// Runs npm in a folder, one process at a time, unless an earlier one has installed all the files meanwhile.
//   node install-main.js FOLDER "NPM'S ARGUMENTS" FILE...
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";

import { exitFor, runNpm } from "./programs.js";
import { inTurn } from "./turn.js";

const [folder, words, ...files] = process.argv.slice(2);

await inTurn(join(folder, ".setting-up"), async (turn) => {
  if (turn.followsInterruption) rmSync(join(folder, "node_modules"), { recursive: true, force: true });
  if (files.every((file) => existsSync(file))) return;
  await runNpm(words, { cwd: folder, turn, failure: "the packages were not installed" });
}).catch(exitFor);
