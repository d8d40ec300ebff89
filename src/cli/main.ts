import { Command, CommanderError } from "commander";
import { ExitCode, UserError } from "../core/errors.ts";
import { withConsole } from "../backtest/agent-console.ts";
import { withStoreUrls } from "../store/s3/store-paths.ts";
import { READER_GONE } from "./shell/interrupt.ts";
import { HELP_ALL, useHelp } from "./help.ts";
import { createProgram, EXAMPLES } from "./program.ts";
import { styled } from "./shell/terminal.ts";
import { useProxy } from "../store/proxy.ts";
import { readProxySettings } from "../store/proxy-settings.ts";
import { warnOfRepeatedOptions } from "./shell/repeated-options.ts";

/** Runs one command line. @returns the exit code */
export async function main(args: readonly string[]): Promise<number> {
  prepareProcess();
  return runCommandLine(args);
}

/** What a process does once, however many commands it runs. */
export function prepareProcess(): void {
  process.stdout.on("error", endWithReader);
  // A closed stderr must not abort the command.
  process.stderr.on("error", () => undefined);
  followProxySettings();
}

/** Runs one command line in a prepared process. @returns the exit code */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  let exitCode: number = ExitCode.ok;
  const staging = args.some((arg) => arg.includes("s3://"))
    ? new (await import("./shell/staging.ts")).Staging()
    : undefined;
  const root = new Command()
    .configureOutput({ outputError: (text, write) => write(withoutPasswords(withExample(text, args), args)) })
    .hook("preAction", (_program, action) => staging?.prepare(action));
  const program = createProgram((code) => {
    exitCode = code;
  }, root);
  useHelp(program, { examples: EXAMPLES, isLong: args.includes(HELP_ALL) });
  // Commander knows one help option, for which it finds the command and waives what that requires.
  const words = args.map((arg) => (arg === HELP_ALL ? "--help" : arg));
  // A desk's or a watcher's command line is written by the command that owns it.
  if (process.env["TRADESWARM_OWNER"] === undefined)
    warnOfRepeatedOptions(program, (text) => void process.stderr.write(`warning: ${text}\n`));
  const fail = (error: unknown): void => {
    exitCode = report(error, args);
  };
  const run = (): Promise<unknown> => program.parseAsync(words, { from: "user" }).catch(fail);
  // What an agent logs must not end up in data.
  await (args.includes("--json") || args[0] === "export" ? withConsole("stderr", run) : run());
  // The journal of a run that failed is worth keeping, too.
  await staging?.finish().catch(fail);
  return exitCode;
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

/** @returns the exit code @throws the error if it is a bug */
function report(error: unknown, args: readonly string[]): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.ok : ExitCode.usage;
  if (!(error instanceof UserError)) throw error;
  const text = withoutPasswords(withStoreUrls(error.describe()), args);
  process.stderr.write(`${styled("red", "error", process.stderr)}: ${text}\n`);
  return error.exitCode;
}

/** Where an argument or an option's value is lacking or too much, adds the command's first example that has it right. */
function withExample(error: string, args: readonly string[]): string {
  if (!/missing required argument|argument missing|required option|too many arguments/.test(error)) return error;
  const option = /'(--[\w-]+)/.exec(error)?.[1] ?? "";
  const lines = Object.values(EXAMPLES).flatMap((examples) => examples.map(([line]) => `${line} `));
  const example = [args.slice(0, 2), args.slice(0, 1)]
    .flatMap((words) => lines.filter((line) => line.startsWith(`tradeswarm ${words.join(" ")} `)))
    .find((line) => line.includes(`${option} `));
  return example === undefined ? error : `${error}For example: ${example.trimEnd()}\n`;
}

/** An error may repeat an argument, such as a URL behind a misspelt option. */
function withoutPasswords(text: string, args: readonly string[]): string {
  return args
    .flatMap((arg) => /:\/\/(?:[^/:]*:|(?<=(?:nats|tls):\/\/))(.+@)/s.exec(arg)?.[1] ?? [])
    .reduce((rest, password) => rest.replaceAll(password, "[secret]@"), text);
}

/** A reader such as `head` closed the pipe: exit without an error. */
function endWithReader(error: NodeJS.ErrnoException): void {
  // The terminal is gone, and SIGHUP ends the command.
  if (error.code === "EIO" && process.stderr.isTTY) return;
  if (error.code !== "EPIPE") throw error;
  if (process.stdout.emit(READER_GONE)) return;
  process.exit(process.exitCode ?? ExitCode.ok);
}
