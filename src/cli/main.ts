import { CommanderError } from "commander";
import { ExitCode, UserError } from "../core/errors.ts";
import { createProgram } from "./program.ts";
import { styled } from "./terminal.ts";

/** Runs one command line. @returns the exit code */
export async function main(args: readonly string[]): Promise<number> {
  let exitCode: number = ExitCode.ok;
  process.stdout.on("error", endWithReader);
  // A closed stderr must not abort the command.
  process.stderr.on("error", () => undefined);
  const program = createProgram((code) => {
    exitCode = code;
  });
  try {
    await program.parseAsync([...args], { from: "user" });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.ok : ExitCode.usage;
    if (!(error instanceof UserError)) throw error;
    process.stderr.write(`${styled("red", "error", process.stderr)}: ${error.describe()}\n`);
    return error.exitCode;
  }
}

/** A reader such as `head` closed the pipe: exit without an error. */
function endWithReader(error: NodeJS.ErrnoException): void {
  // The terminal is gone, and SIGHUP ends the command.
  if (error.code === "EIO" && process.stderr.isTTY) return;
  if (error.code !== "EPIPE") throw error;
  // A desk first cancels its orders.
  if (process.argv[2] === "live" && process.emit("SIGHUP", "SIGHUP")) return;
  process.exit(process.exitCode ?? ExitCode.ok);
}
