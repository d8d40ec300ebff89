import { spawnSync } from "node:child_process";
import { UserError } from "../../core/errors.ts";
import { LOAD_MS_MAX, pythonCommand } from "./python-process.ts";

/** By its path, since to import the rest of our package would take longer than the work. */
const SCRIPT = `import runpy
runpy.run_path(sys.path[0] + "/tradeswarm/strategy/packages.py")["print_packages"]()`;

/** What a strategy's files import, by name, as the Python that would run them finds it. @throws {UserError} */
export function pythonPackagesOf(files: readonly string[]): Record<string, string> {
  if (files.length === 0) return {};
  const { program, args, env } = pythonCommand(files[0], process.env, SCRIPT);
  const options = { env, input: JSON.stringify(files), encoding: "utf8", timeout: LOAD_MS_MAX } as const;
  const { status, stdout, stderr, error } = spawnSync(program, args, options);
  if (status !== 0)
    throw new UserError(
      `${program} cannot list the packages of ${files[0]}: ${stderr ? stderr.trim() : (error?.message ?? "it was killed")}`,
    );
  const found = JSON.parse(stdout.slice(stdout.lastIndexOf("\n"))) as Record<string, string>;
  return Object.fromEntries(Object.entries(found).map(([name, identity]) => [`${name} (Python)`, identity]));
}
