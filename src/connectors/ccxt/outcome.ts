import { errorMessage } from "../../core/errors.ts";
import type { RequestOutcome } from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import type { Dialect, RawAnswer } from "./dialect.ts";

/** HTTP 404: the server does not offer this. */
export class MissingRoute extends ConnectorError {}

/** The only classes of ccxt that mean a definite refusal. It also uses the general ones for errors that it does not know. */
const REFUSALS = new Set([
  "InsufficientFunds",
  "InvalidOrder",
  "OrderNotFound",
  "OrderImmediatelyFillable",
  "OrderNotFillable",
  "BadSymbol",
  "AuthenticationError",
  "PermissionDenied",
  "AccountSuspended",
  "AccountNotEnabled",
]);

const REASONS: readonly (readonly [RegExp, string])[] = [
  [/insufficient/i, "insufficientFunds"],
  [/MAX_NUM_\w*ORDER|too many (?:open|stop) orders|orders limit exceeded|order count exceeds/i, "tooManyOrders"],
  [/ImmediatelyFillable|post.?only/i, "postOnlyWouldTrade"],
  [/NotFillable/, "fokNotFillable"],
  [/notional|order value|cost minimum/i, "minNotional"],
  [/^InvalidOrder.*(?:lot.size|quantity|qty)/i, "invalidQty"],
  [/^InvalidOrder.*price/i, "invalidPrice"],
];

/** Decides whether a request that ccxt reports as failed may have taken effect. In doubt it may. */
export function outcomeOf(error: Error, answer: RawAnswer | undefined, dialect: Dialect): RequestOutcome {
  if (answer === undefined || answer.status >= 500 || answer.status === 408 || answer.status === 409) return "unknown";
  if (answer.status === 429 || answer.status === 418 || dialect.banMs?.(answer) !== undefined) return "limited";
  if (/duplicat|not unique|already (?:exist|in use)|timed? ?out/i.test(`${error.name} ${answer.text}`))
    return "unknown";
  const byClass = error.name === "RateLimitExceeded" ? "limited" : REFUSALS.has(error.name) ? "refused" : "unknown";
  return dialect.outcome?.(answer) ?? byClass;
}

/** Whether an exchange has refused the key itself. ccxt also files a wrong clock and a closed market under these classes. */
export function isOfKey({ name }: Error, answer: RawAnswer | undefined): boolean {
  if (answer === undefined || answer.status >= 500 || /timestamp|nonce/i.test(answer.text)) return false;
  if (answer.status === 401 || name === "AuthenticationError") return true;
  return name === "PermissionDenied" && /key|\bIP\b|permission denied|scope/i.test(answer.text);
}

/** The reason code of a refusal that concerns the order. */
export function reasonOf({ name, message }: Error, { reasons = [] }: Dialect): string | undefined {
  return [...reasons, ...REASONS].find(([words]) => words.test(`${name} ${message}`))?.[1];
}

/** ccxt quotes addresses with their queries, which hold signatures and session tokens. */
export function messageOf(error: unknown): string {
  return errorMessage(error).replaceAll(/(:\/\/[^\s?]+)\?\S*/g, "$1");
}
