import { UserError } from "../../core/errors.ts";
import { withStoreUrls } from "../../store/s3/store-paths.ts";
import { styled } from "./terminal.ts";

/** Prints why a command has failed. @returns the exit code @throws the error if it is a bug */
export function reportError(error: unknown, args: readonly string[]): number {
  if (!(error instanceof UserError)) throw error;
  const text = withoutPasswords(withStoreUrls(error.describe()), args);
  process.stderr.write(`${styled("red", "error", process.stderr)}: ${text}\n`);
  return error.exitCode;
}

/** An error may repeat an argument, such as a URL behind a misspelt option. */
export function withoutPasswords(text: string, args: readonly string[]): string {
  return args
    .flatMap((arg) => /:\/\/(?:[^/:]*:|(?<=(?:nats|tls):\/\/))(.+@)/s.exec(arg)?.[1] ?? [])
    .reduce((rest, password) => rest.replaceAll(password, "[secret]@"), text);
}
