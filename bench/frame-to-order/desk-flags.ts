// Preloaded into `tradeswarm live`, which passes none of Node's flags on. It gives those of the query to the desk's
// supervisor, which hands them to the desk.
import childProcess from "node:child_process";
import { syncBuiltinESMExports } from "node:module";

const flags = new URL(import.meta.url).searchParams.getAll("flag");
const { spawn } = childProcess;
childProcess.spawn = ((program: string, args: readonly string[], options: object) =>
  spawn(program, args.includes("--terms") ? [...flags, ...args] : args, options)) as typeof spawn;
syncBuiltinESMExports();
