import { spawn } from "node:child_process";
import type { Delivery } from "./post-webhook.ts";

/** Runs a program with JSON on its standard input. It has succeeded when it ends with 0, in time. */
export function runProgram(
  [program, ...args]: readonly string[],
  input: string,
  signal: AbortSignal,
): Promise<Delivery> {
  return new Promise((resolve) => {
    const child = spawn(program, args, { stdio: ["pipe", "ignore", "ignore"], signal, killSignal: "SIGKILL" });
    // Without such a program there will be none at the next attempt; one that took too long may be faster then.
    child.on("error", ({ name }) => resolve({ isDelivered: false, mayTryAgain: name === "AbortError" }));
    child.on("close", (code) =>
      resolve(code === 0 ? { isDelivered: true } : { isDelivered: false, mayTryAgain: true }),
    );
    // A program need not read what it is given.
    child.stdin.on("error", () => {});
    child.stdin.end(`${input}\n`);
  });
}
