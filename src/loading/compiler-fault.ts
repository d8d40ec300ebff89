// V8's Maglev compiler can make the objects of one literal share a fractional number, so that a later result overwrites an
// earlier one. It happens when a long loop is compiled while it runs, and depends on the timing of the compiler's thread.
import { setFlagsFromString } from "node:v8";

/** Turns the faulty optimisation off, for all threads. Each of the program's processes calls this before it computes. */
export function avoidCompilerFault(): void {
  // A changed flag voids the compile caches, so a sound Node is left alone.
  if (mayHaveCompilerFault(process.versions.node)) setFlagsFromString("--no-maglev-escape-analysis");
}

/** The fault is mended in Node 26.15. All versions before that count as faulty. */
export function mayHaveCompilerFault(nodeVersion: string): boolean {
  const [major, minor] = nodeVersion.split(".").map(Number);
  return major < 26 || (major === 26 && minor < 15);
}
