import { ExitCode, UserError } from "../../core/errors.ts";
import { useProxy } from "../../store/proxy.ts";
import { readProxySettings } from "../../store/proxy-settings.ts";
import { READER_GONE } from "./interrupt.ts";
import { allowSlowHandshakes } from "../../store/handshake-time.ts";

/** What a process does once, however many commands it runs. */
export function prepareProcess(): void {
  process.stdout.on("error", endWithReader);
  // A closed stderr must not abort the command.
  process.stderr.on("error", () => undefined);
  allowSlowHandshakes();
  followProxySettings();
}

/** A setting that is meant for other programs, such as a SOCKS proxy, must not stop a backtest or a kill. */
function followProxySettings(): void {
  try {
    const settings = readProxySettings(process.env);
    if (settings !== undefined) useProxy(settings);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    process.stderr.write(`warning: no proxy is used. ${error.message}\n`);
  }
}

/** A reader such as `head` closed the pipe: exit without an error. */
function endWithReader(error: NodeJS.ErrnoException): void {
  // The terminal is gone, and SIGHUP ends the command.
  if (error.code === "EIO" && process.stderr.isTTY) return;
  if (error.code !== "EPIPE") throw error;
  if (process.stdout.emit(READER_GONE)) return;
  process.exit(process.exitCode ?? ExitCode.ok);
}
