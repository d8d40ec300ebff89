import { UserError } from "../../core/errors.ts";
import { AI_TRADER } from "./ai-trader-schema.ts";
import type { Path } from "./finding.ts";

/** How the keys of Anthropic and OpenAI look. */
const API_KEY = /(?<![\w-])sk-[\w-]{20,}/;

/** A key anywhere in an AI trader's scenario would reach error messages or the manifest. @throws {UserError} */
export function refusePastedKey(text: string, file: string): void {
  const at = text.includes(AI_TRADER) ? text.search(API_KEY) : -1;
  if (at < 0) return;
  const line = text.slice(0, at).split("\n").length;
  const column = at - text.lastIndexOf("\n", at);
  const message = "remove it, and set an environment variable instead, such as ANTHROPIC_API_KEY";
  throw new UserError(`${file} contains an API key`, { problems: [{ path: "", message, line, column }] });
}

/** Whether a wrong value at this path may be a key of any form, which no message may repeat. */
export function mayHoldKey(path: Path): boolean {
  return path.at(-2) === "model" && (path.at(-1) === "keyVariable" || path.at(-1) === "baseUrl");
}
