import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";

// Builds dist/: the program as JavaScript, because Node strips no types under node_modules, its declarations, and the
// dashboard. npm runs this as `prepare`: for `npm pack`, for an install from git, and after `npm ci`.

const root = join(import.meta.dirname, "..");
const compiler = join(root, "node_modules", "typescript", "bin", "tsc");
/** With `--omit=dev` there is no compiler, and the checkout runs without one. */
const isInstalling = ["ci", "install"].includes(process.env["npm_command"] ?? "");
/** The first `npx tradeswarm` in a checkout links it into npm's cache, which runs `prepare` once more. */
const isLinking = process.env["npm_command"] === "exec" && process.env["npm_lifecycle_event"] === "prepare";

if (isLinking && existsSync(join(root, "dist", "web", "index.html"))) process.exit();

if (existsSync(compiler)) {
  rmSync(join(root, "dist"), { recursive: true, force: true });
  const args = [compiler, "-p", join(root, "tsconfig.build.json")];
  process.exitCode = spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 1;
  const { bundleProgram } = await import("./bundle-program.ts");
  await bundleProgram(root);
  // Under any other value that the shell may have, the dashboard is built for debugging, with this machine's paths in it.
  process.env["NODE_ENV"] = "production";
  const { build } = await import("vite");
  await build({ configFile: join(root, "vite.config.ts") });
} else if (!isInstalling) {
  process.stderr.write(`Cannot build the package: ${compiler} is missing. Run \`npm ci\` first.\n`);
  process.exitCode = 1;
}
