import { shellQuoted } from "../../core/shell-quote.ts";
import { withStoreUrls } from "../../store/s3/store-paths.ts";

/** An argument as a shell wants it. */
export function shellWord(given: string): string {
  return shellQuoted(withStoreUrls(given));
}

/** The command for a report. It leaves out the job queue, which changes no result and may contain a password. */
export function commandLine(args: readonly string[]): string {
  const isQueueUrl = (at: number): boolean => args[at - 1] === "--queue" && args.at(at)?.includes(":") === true;
  const kept = args.filter((arg, at) => !isQueueUrl(at) && !isQueueUrl(at + 1) && !/^--queue=.*:/s.test(arg));
  return ["tradeswarm", ...kept].map(shellWord).join(" ");
}
