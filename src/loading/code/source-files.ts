// Which of a user's files may be copied, and what they held when they were read.
import { hash } from "node:crypto";
import { realpathSync, statSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { hasSecret } from "../../store/keys/find-secrets.ts";

/** A file as it was at one moment. */
export interface SourceFile {
  /** Where the user has it. */
  readonly path: string;
  readonly content: Buffer;
}

export const SCRIPT_NAME = /\.[cm]?[jt]s$/;
const KEPT_NAME = /\.(?:[cm]?[jt]s|py|json|onnx)$/;
const ENV_NAME = /^\.env(?:\.|$)|\.env$/;
const YAML_NAME = /\.ya?ml$/i;
/** The innermost installed package on a path. */
const PACKAGE_FOLDER = /^.*[\\/](?:node_modules|site-packages|dist-packages)[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
/** `src` or `dist`. */
const PROGRAM_FOLDER = join(import.meta.dirname, "..", "..") + sep;

/** By path. A run is stored when it ends, and the user may have edited its files meanwhile. */
const lastRead = new Map<string, Buffer>();

/** Reads a file that enters a run, and remembers it for `contentOf`. @returns its SHA-256 */
export function hashSource(path: string): string {
  const content = boundedFile(path, BytesMax.state);
  lastRead.set(path, content);
  return hash("sha256", content);
}

/** What a file held when it had this hash. Undefined if that is lost. */
export function contentOf({ path, sha256 }: Record<"path" | "sha256", string>): Buffer | undefined {
  const matches = (): boolean => hash("sha256", lastRead.get(path) ?? "") === sha256;
  if (!matches() && isFile(path)) hashSource(path);
  return matches() ? lastRead.get(path) : undefined;
}

/** Whether a file is the user's own code or model. @param agents the files that the user has named */
export function isOwnCode({ path }: SourceFile, agents: readonly string[]): boolean {
  return agents.includes(path) || (KEPT_NAME.test(path) && isUsersFile(path, agents));
}

export function holdsKeys({ path, content }: SourceFile): boolean {
  if (ENV_NAME.test(basename(path))) return true;
  return !path.endsWith(".onnx") && hasSecret(content.toString("latin1"), { isYaml: YAML_NAME.test(path) });
}

/** False for a file of tradeswarm, and for one of a package that none of the agents is part of. */
export function isUsersFile(path: string, agents: readonly string[]): boolean {
  if (path.startsWith(PROGRAM_FOLDER)) return false;
  const installed = PACKAGE_FOLDER.exec(path)?.[0];
  return installed === undefined || agents.some((agent) => PACKAGE_FOLDER.exec(agent)?.[0] === installed);
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** A path without symbolic links, as far as it exists. Node knows a module by it. */
export function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
  }
}
