import { renameSync, writeFileSync } from "node:fs";
import { renameDurably } from "./durable-name.ts";

interface WriteOptions {
  /** The file's permissions, such as 0o600. */
  readonly mode?: number;
  /** Waits for the disk, so that the file also survives a power cut. */
  readonly isDurable?: boolean;
}

/** Writes `PATH.new` and renames it. A reader finds the old file or the new one, never a part. For one writer at a time. */
export function writeAtomically(path: string, content: string | Uint8Array, options: WriteOptions = {}): void {
  const draft = `${path}.new`;
  writeFileSync(draft, content, { mode: options.mode });
  if (options.isDurable === true) renameDurably(draft, path);
  else renameSync(draft, path);
}
