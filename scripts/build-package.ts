import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";

// Builds dist/: the program as JavaScript, because Node strips no types under node_modules, its declarations, and the
// dashboard. `--no-declarations` saves two thirds of the time.

const root = join(import.meta.dirname, "..");
const compiler = join(root, "node_modules", "typescript", "bin", "tsc");

if (existsSync(compiler)) {
  rmSync(join(root, "dist"), { recursive: true, force: true });
  if (!process.argv.includes("--no-declarations")) {
    const args = [compiler, "-p", join(root, "tsconfig.build.json")];
    process.exitCode = spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 1;
  }
  const { bundleProgram } = await import("./bundle/bundle-program.ts");
  await bundleProgram(root);
  // Under any other value that the shell may have, the dashboard is built for debugging, with this machine's paths in it.
  process.env["NODE_ENV"] = "production";
  const { build } = await import("vite");
  await build({ configFile: join(root, "vite.config.ts") });
} else {
  process.stderr.write(`Cannot build the package: ${compiler} is missing. Run \`npm ci\` first.\n`);
  process.exitCode = 1;
}
