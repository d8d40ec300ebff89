import { relative } from "node:path";
import { ActorFailure } from "../../kernel/actor-failure.ts";
import { Divergence } from "../../runs/journal-verifier.ts";
import type { Manifest } from "../../loading/manifest.ts";
import type { RunDirectory } from "../../runs/run-directory.ts";
import { diverged } from "./proof-text.ts";
import { failed } from "../simulate/recorded-flight.ts";

/** What to throw for an error that a replay ended with: what it means, and what can be done. */
export function replayFailure(error: unknown, directory: RunDirectory, manifest: Manifest): unknown {
  // Not `runs/latest`, which will point elsewhere.
  const name = relative(process.cwd(), directory.path);
  if (error instanceof Divergence) return diverged(name, error, manifest);
  if (error instanceof ActorFailure) return failed(error, manifest.command, name);
  return error;
}
