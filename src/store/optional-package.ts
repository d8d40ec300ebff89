import { UserError } from "../core/errors.ts";
import { installCommand } from "./installation.ts";

/**
 * Loads code that depends on optional packages, and asks for them by name if one is missing.
 *
 * @param purpose what needs them, as the subject of a sentence: "trading on okx"
 * @param packages as `npm install` takes them, with or without a version
 * @param load a dynamic import of a package, or of a module of ours that imports them
 * @throws {UserError} if one of the packages is not installed
 */
export async function withOptionalPackages<T>(
  purpose: string,
  packages: readonly string[],
  load: () => Promise<T>,
): Promise<T> {
  try {
    return await load();
  } catch (error) {
    const missing = packages.map((spec) => spec.replace(/(?!^)@.*/, "")).find((name) => isMissing(name, error));
    if (missing === undefined) throw error;
    throw new UserError(`${purpose} needs the package ${missing}, which is not installed: ${installCommand(packages)}`);
  }
}

function isMissing(name: string, error: unknown): boolean {
  const specifier = error instanceof Error ? /^Cannot find (?:package|module) '(.+?)'/.exec(error.message)?.[1] : "";
  return `${specifier}/`.startsWith(`${name}/`);
}
