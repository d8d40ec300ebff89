// Turns an agent's files into what a desk keeps of them and back, and compares versions.
import { hash } from "node:crypto";
import { basename, dirname, isAbsolute, relative, resolve, sep } from "node:path";
import { UserError } from "../../core/errors.ts";
import { holdsKeys, isFile, isOwnCode, SCRIPT_NAME, type SourceFile } from "../../loading/code/source-files.ts";
import { modulesOf } from "../../loading/inputs/agent-modules.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { KeptAgent } from "./code-record.ts";

/** In base64 they must fit a file of the desk, and a message to its other host. */
const CODE_BYTES_MAX = BytesMax.state / 2;

export interface TakenAgent {
  readonly files: KeptAgent["files"];
  /** The imports that are left out because they hold keys. */
  readonly withKeys: readonly string[];
}

/** Reads an agent's file and its local imports as they are now. */
export function takeAgent(agent: string): TakenAgent {
  const sources = modulesOf(agent).map((path) => ({ path, content: boundedFile(path, BytesMax.state) }));
  // The desk's folder is private, so it keeps a script with a key. A key in JSON can be replaced without a new start.
  const kept = sources.filter((file) => isOwnCode(file, [agent]) && (file.path === agent || !isKeyFile(file)));
  return {
    files: kept.map(({ path, content }) => ({
      path: relative(dirname(agent), path).replaceAll(sep, "/"),
      base64: content.toString("base64"),
    })),
    withKeys: sources.filter((file) => !kept.includes(file) && isKeyFile(file)).map(({ path }) => path),
  };
}

function isKeyFile(file: SourceFile): boolean {
  return !SCRIPT_NAME.test(file.path) && !file.path.endsWith(".py") && holdsKeys(file);
}

/** @throws {UserError} if a desk cannot keep so much */
export function checkSize(agents: readonly KeptAgent[]): void {
  const bytes = agents.flatMap(({ files }) => files).reduce((sum, { base64 }) => sum + 0.75 * base64.length, 0);
  if (bytes <= CODE_BYTES_MAX) return;
  throw new UserError(
    `${agents.at(-1)?.name}: a desk keeps at most ${CODE_BYTES_MAX / 2 ** 20} MiB of code and models, found ${Math.ceil(bytes / 2 ** 20)}`,
  );
}

/** @param folder what the agents' names are relative to */
export function sourcesOfAgents(agents: readonly KeptAgent[], folder: string): SourceFile[] {
  const contents = new Map<string, Buffer>();
  for (const { name, files } of agents) {
    const agent = resolve(folder, name);
    for (const [at, { path, base64 }] of files.entries())
      contents.set(at === 0 ? agent : resolve(dirname(agent), path), Buffer.from(base64, "base64"));
  }
  return Array.from(contents, ([path, content]) => ({ path, content }));
}

/**
 * An agent with an absolute path may have moved, or lie elsewhere on another host. It is then known by its file's name.
 * @param others the scenario's other agents, for which it must not be mistaken
 */
export function findAgent(
  agents: readonly KeptAgent[],
  name: string,
  others: readonly string[] = [],
): KeptAgent | undefined {
  const same = agents.find((agent) => agent.name === name);
  if (same !== undefined || !isAbsolute(name)) return same;
  const moved = agents.filter(
    (agent) => isAbsolute(agent.name) && basename(agent.name) === basename(name) && !others.includes(agent.name),
  );
  return moved.length === 1 ? moved[0] : undefined;
}

/** The names of the files that are new, or other than before. */
export function changedFiles(before: readonly KeptAgent[], after: readonly KeptAgent[]): string[] {
  const changed = after.flatMap(({ name, files }) => {
    const earlier = new Map(findAgent(before, name)?.files.map(({ path, base64 }) => [path, base64]));
    return files.filter(({ path, base64 }) => earlier.get(path) !== base64).map(({ path }) => path);
  });
  return [...new Set(changed)];
}

export function isAsOnDisk({ path, content }: SourceFile): boolean {
  try {
    return isFile(path) && boundedFile(path, content.length).equals(content);
  } catch {
    return false;
  }
}

export function versionOf(agents: readonly KeptAgent[]): string {
  return hash("sha256", JSON.stringify(agents.map(({ files }) => files)));
}
