import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { installCommand } from "../../store/installation.ts";
import { ANVIL, SOLC, VIEM } from "../packages.ts";
import { installContractPackages } from "./contract-packages.ts";

/** `dist` in an installed package. Node finds packages below it, and the user's own manifest stays as it is. */
const CODE_DIRECTORY = join(import.meta.dirname, "..", "..");

/**
 * Installs whatever a local chain with Uniswap still lacks. `announce` is called before each installation.
 * @throws {UserError} if npm fails
 */
export function installLocalChain(announce: (message: string) => void): void {
  installPackages([VIEM, ANVIL], announce);
  installContractPackages(announce);
}

/** Installs some of the chain's optional packages, unless they are there. */
export function installPackages(wanted: readonly string[], announce: (message: string) => void): void {
  // npm would remove those installed earlier unless they are named again.
  const packages = [VIEM, ANVIL, SOLC].filter((spec) => wanted.includes(spec) || isInstalled(spec));
  // In a checkout they are development dependencies.
  if (basename(CODE_DIRECTORY) === "dist" && !packages.every(isInstalled)) {
    const command = `npm install ${packages.join(" ")}`;
    announce(`installing ${packages.join(" and ")} into ${CODE_DIRECTORY}`);
    const npm = spawnSync(`${command} --no-save --no-audit --ignore-scripts --prefix .`, {
      cwd: CODE_DIRECTORY,
      shell: true,
      encoding: "utf8",
    });
    if (npm.status !== 0)
      throw new UserError(
        `npm failed in ${CODE_DIRECTORY}:\n${npm.stderr.trim()}\ninstall them yourself instead: ${installCommand(packages)}`,
      );
  }
}

/** Looks at the disk, because Node's resolver would remember a miss. */
function isInstalled(spec: string): boolean {
  const name = spec.slice(0, spec.lastIndexOf("@"));
  const folders = createRequire(import.meta.url).resolve.paths(name) ?? [];
  return folders.some((folder) => existsSync(join(folder, name, "package.json")));
}
