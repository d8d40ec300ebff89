import { UserError } from "../../core/errors.ts";
import { AI_TRADER } from "./ai-trader-schema.ts";
import type { Path } from "./finding.ts";

/** How the keys of Anthropic and OpenAI look. */
const API_KEY = /(?<![\w-])sk-[\w-]{20,}/;

/** A field that holds an exchange's key. */
const EXCHANGE_KEY = /\b(?:api_?)?(?:keys?|secret|passphrase)["']?:\s*["']?[\w+/=-]{25,}/i;

/** A key anywhere in a scenario with an AI trader or an exchange would reach error messages or the manifest. @throws {UserError} */
export function refusePastedKey(text: string, file: string): void {
  const exchangeAt = /\bexchange: *(?:binance|okx|bybit|coinbase|kraken)/.test(text) ? text.search(EXCHANGE_KEY) : -1;
  const at = exchangeAt < 0 && text.includes(AI_TRADER) ? text.search(API_KEY) : exchangeAt;
  if (at < 0) return;
  const line = text.slice(0, at).split("\n").length;
  const column = at - text.lastIndexOf("\n", at);
  const message = `remove it, and set an environment variable instead, such as ${exchangeAt < 0 ? "ANTHROPIC" : "BINANCE"}_API_KEY`;
  throw new UserError(`${file} contains an API key`, { problems: [{ path: "", message, line, column }] });
}

/** Whether a wrong value at this path may be a key of any form, which no message may repeat. */
export function mayHoldKey(path: Path): boolean {
  if (path[0] === "venues") return path[2] === "keys" || path.at(-1) === "address";
  return path.at(-2) === "model" && (path.at(-1) === "keyVariable" || path.at(-1) === "baseUrl");
}
