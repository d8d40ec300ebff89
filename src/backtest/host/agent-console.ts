import { Console } from "node:console";
import { Writable } from "node:stream";

/** Redirects what an agent logs: stdout is for the result, and a rerun would repeat every line. */
export async function withConsole<Result>(
  target: "stderr" | "nowhere" | "unchanged",
  work: () => Result | Promise<Result>,
): Promise<Result> {
  if (target === "unchanged") return work();
  const original = globalThis.console;
  globalThis.console = new Console(
    target === "stderr" ? process.stderr : new Writable({ write: (_chunk, _encoding, done) => done() }),
  );
  try {
    return await work();
  } finally {
    globalThis.console = original;
  }
}
