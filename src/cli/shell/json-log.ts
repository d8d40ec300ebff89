import { hostname } from "node:os";
import { Writable } from "node:stream";
import { stripVTControlCharacters } from "node:util";

/** `paper` puts the name of a process before its lines. */
const LEVELS = [
  [/^(?:[\w ]+: )?(?:error|critical|HALT):/, "error"],
  [/^(?:[\w ]+: )?warning:/, "warn"],
] as const;

export function logFormat(): string {
  return process.env["TRADESWARM_LOG"] ?? "text";
}

/** Makes a record of each write to a stream, so that the output of agents, libraries and Node is structured too. */
export function writeAsRecords(stream: Writable): void {
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const done = rest.find((arg) => typeof arg === "function") as (() => void) | undefined;
    return writeRecord(stream, Buffer.from(chunk).toString(), {}, done);
  };
}

/** Writes a line of another process's log to stderr as it is. @returns its message */
export function passOnLine(line: string): string {
  const message = logFormat() === "json" ? messageOf(line) : undefined;
  if (message === undefined) process.stderr.write(`${line}\n`);
  else Writable.prototype.write.call(process.stderr, `${line}\n`, "utf8");
  return message ?? line;
}

function messageOf(record: string): string | undefined {
  try {
    return (JSON.parse(record) as { message?: string }).message;
  } catch {
    // Node's own report of a crash is no record.
    return undefined;
  }
}

/** Writes one line of the structured log. */
export function writeRecord(stream: Writable, text: string, fields?: object, done?: () => void): boolean {
  return Writable.prototype.write.call(stream, recordText(text, fields), "utf8", done);
}

/** One line of the structured log; nothing for a blank text. */
export function recordText(text: string, fields?: object): string {
  const message = stripVTControlCharacters(text).trim();
  const level = LEVELS.find(([start]) => start.test(message))?.[1] ?? "info";
  const source = { command: process.argv[2], host: hostname(), pid: process.pid };
  const record = JSON.stringify({ time: new Date().toISOString(), level, message, ...source, ...fields });
  return message === "" ? "" : `${record}\n`;
}
