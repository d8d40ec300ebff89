import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import type { Stamped } from "../core/edition.ts";
import type { Scenario } from "../world/scenario/schema.ts";

/** Everything that a run is made of, so that it can be made again. */
export interface Manifest extends Pick<Stamped, "edition"> {
  readonly format: 1;
  /** As it was run: defaults filled in, the seed that was used. */
  readonly scenario: Scenario;
  /** The scenario's file, for people; a replay does not need it. */
  readonly scenarioFile: string;
  readonly startedAt: string;
  readonly versions: { readonly tradeswarm: string; readonly node: string; readonly v8: string };
  /** Commit of the program, with `+changes` where the checkout had any; empty outside a checkout. */
  readonly commit: string;
  /** Files that entered the run, with their SHA-256: agents' code and recordings. Packages are known by version alone. */
  readonly files: readonly ManifestFile[];
  /** The command that makes the run again. */
  readonly command: string;
  readonly forkedFrom?: { readonly run: string; readonly events: number } | undefined;
}

export interface ManifestFile {
  /** An agent's file, an import or a model of it, or recorded order flow. */
  readonly role: "agent" | "module" | "recording";
  /** As the scenario or the command line names it, and where it was found. */
  readonly name: string;
  readonly path: string;
  /** The same from the run's folder, with `/`. */
  readonly fromRun?: string | undefined;
  /** Its copy in the run's folder. Packages, files with keys and recordings have none. */
  readonly kept?: string | undefined;
  /** Set if it has no copy because a key is written into it. */
  readonly holdsKey?: boolean | undefined;
  readonly sha256: string;
}

/** Whether a value has the shape of a manifest. What is inside was checked when the run was made. */
export function isManifest(value: unknown): value is Manifest {
  if (!(value instanceof Object) || !("format" in value) || value.format !== 1) return false;
  const { scenario, files } = value as Partial<Manifest>;
  return scenario instanceof Object && Array.isArray(scenario.venues) && Array.isArray(files);
}

/** Versions of what runs here. */
export function currentVersions(): Manifest["versions"] {
  const text = readFileSync(new URL("../../package.json", import.meta.url), "utf8");
  const { version } = JSON.parse(text) as { version: string };
  return { tradeswarm: version, node: process.versions.node, v8: process.versions.v8 };
}

/** The commit of the checkout that the program runs from, or an empty text. */
export function currentCommit(): string {
  // In an installed package, git would report the commit of the surrounding project.
  if (!existsSync(new URL("../../.git", import.meta.url))) return "";
  try {
    // Lines that begin with # describe the branch; any other is a change.
    const status = execFileSync("git", ["status", "--porcelain=v2", "--branch", "--no-ahead-behind"], {
      cwd: new URL("../..", import.meta.url),
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    const commit = /^# branch\.oid (\w+)$/m.exec(status)?.[1];
    return commit === undefined ? "" : commit + (/^[^#\n]/m.test(status) ? "+changes" : "");
  } catch {
    return "";
  }
}

/** The name under which a run is recorded and shown. A fork has its original's scenario, but a name of its own. */
export function runNameOf({ scenario, forkedFrom }: Manifest): string {
  return forkedFrom === undefined ? scenario.name : `${scenario.name}-fork`;
}
