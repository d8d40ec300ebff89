import { basename, dirname, join } from "node:path";

/** The folder that the Python wheel adds to site-packages. The engine is its subfolder `package`. */
export const WHEEL_FOLDER = "tradeswarm.engine";

export const PACKAGE_ROOT: string = join(import.meta.dirname, "..", "..");

/** Whether pip has installed the engine. Its user then has no npm project. */
export const IS_IN_WHEEL: boolean = basename(dirname(PACKAGE_ROOT)) === WHEEL_FOLDER;

/** The command that installs optional packages where the engine finds them. */
export function installCommand(packages: readonly string[]): string {
  // One folder up, npm leaves the engine's own dependencies alone, and an upgrade by pip keeps the packages.
  const place = IS_IN_WHEEL ? `--prefix "${dirname(PACKAGE_ROOT)}" ` : "";
  return `npm install ${place}${packages.join(" ")}`;
}
