import { prepareProcess } from "../shell/prepare-process.ts";
import { reportError } from "../shell/report-error.ts";
import { keepDesks, type Keeping } from "./keep-desks.ts";

/** `paper` or `live` after its fresh start, without the program's commands. @returns the exit code */
export function runKeeper(keeping: Keeping, args: readonly string[]): Promise<number> {
  prepareProcess();
  return keepDesks(keeping).catch((error: unknown) => reportError(error, args));
}
