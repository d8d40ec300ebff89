import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { installCommand } from "../../store/installation.ts";
import { ANVIL, SOLC, VIEM } from "../packages.ts";
import { installContractPackages } from "./contract-packages.ts";
import { installInTurn, isUnderWay } from "./install-in-turn.ts";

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
  if (basename(CODE_DIRECTORY) !== "dist") return;
  if (packages.every(isInstalled) && !isUnderWay(CODE_DIRECTORY)) return;
  announce(`installing ${packages.join(" and ")} into ${CODE_DIRECTORY}`);
  const complaint = installInTurn({
    folder: CODE_DIRECTORY,
    npmWords: `install ${packages.join(" ")} --no-save --ignore-scripts --prefix .`,
    files: packages.map((spec) => join(nameOf(spec), "package.json")),
  });
  if (complaint !== undefined)
    throw new UserError(
      `npm failed in ${CODE_DIRECTORY}:\n${complaint}\ninstall them yourself instead: ${installCommand(packages)}`,
    );
}

function nameOf(spec: string): string {
  return spec.slice(0, spec.lastIndexOf("@"));
}

/** Looks at the disk, because Node's resolver would remember a miss. */
function isInstalled(spec: string): boolean {
  const name = nameOf(spec);
  const folders = createRequire(import.meta.url).resolve.paths(name) ?? [];
  return folders.some((folder) => existsSync(join(folder, name, "package.json")));
}
