import { createRequire } from "node:module";
import { extname } from "node:path";
import type * as Reading from "./stated-desk.ts";

/** Loads `readStatedDesk`. It brings the whole schema of scenarios, which a file without a `desk` does not need. */
export function deskReader(): typeof Reading.readStatedDesk {
  const reading = createRequire(import.meta.url)(`./stated-desk${extname(import.meta.url)}`) as typeof Reading;
  return reading.readStatedDesk;
}
