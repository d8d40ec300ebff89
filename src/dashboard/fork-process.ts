import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { UserError } from "../core/errors.ts";
import { LineSplitter } from "../store/import/line-splitter.ts";

const LAUNCHER = fileURLToPath(new URL("../../bin/tradeswarm.js", import.meta.url));
const OUTPUT_BYTES_MAX = 1 << 28;
const LINE_BYTES_MAX = 1_000;
/** How a command that is on no terminal says how far it is. */
const PROGRESS_LINE = /^ +(\d+) % /;
/** The page has no option `--set`, so that heading is left out. */
const FAILURE = /^error: (?:--set: [^\n]*\n)?(.*)/ms;

/**
 * Runs `replay --fork`. One that misses the scenario's expectations exits with 1, but still has a result.
 * @param onProgress gets the share of the run's time that is done, every few seconds
 * @returns the fork's folder
 */
export async function runFork(
  args: readonly string[],
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: (share: number) => void },
): Promise<string> {
  const options = { signal, maxBuffer: OUTPUT_BYTES_MAX, env: { ...process.env, TRADESWARM_LOG: "text" } };
  const output = await new Promise<string>((resolve, reject) => {
    const { stderr } = execFile(
      process.execPath,
      [LAUNCHER, "replay", "--fork", "--json", ...args],
      options,
      (_, out, log) => {
        if (out === "") reject(new UserError(FAILURE.exec(log)?.[1].trim() ?? "the fork was stopped"));
        else resolve(out);
      },
    );
    // The fork's first part is run twice, since it is checked against the journal first.
    let percent = 0;
    const onLine = (line: string): void => {
      percent = Math.max(percent, Number(PROGRESS_LINE.exec(line)?.[1] ?? 0));
      onProgress(percent / 100);
    };
    const lines = new LineSplitter({ onLine, onOverlongLine: () => undefined }, { lineBytesMax: LINE_BYTES_MAX });
    stderr?.on("data", (text: string) => lines.push(Buffer.from(text)));
  });
  return (JSON.parse(output) as { run: string }).run;
}
