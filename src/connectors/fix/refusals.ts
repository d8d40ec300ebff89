import type { FixMessage } from "../../fix/message.ts";
import { ConnectorError } from "../connector.ts";
import { Tag } from "../../fix/trading-tags.ts";
import type { FixProfile } from "./fix-profile.ts";

const DUPLICATE_ORDER = "6";
const LIMITED_MS = 1_000;
/** The standard's codes tell too little, so the text decides. */
const REASONS = Object.entries({
  insufficientFunds: /insufficient|margin|credit/i,
  postOnlyWouldTrade: /post.?only|immediately match/i,
  stopWouldTrigger: /trigger|stop price/i,
  reduceOnlyWouldIncrease: /reduce.?only/i,
  fokNotFillable: /FOK/,
  minNotional: /notional/i,
  priceBand: /band|price can't be/i,
  invalidQty: /quantity/i,
  invalidPrice: /price/i,
});

/** What a Reject, a BusinessMessageReject, a rejected order or a rejected cancel means. */
export function refusalOf(message: FixMessage, profile: FixProfile): ConnectorError {
  const own = profile.refusalOf?.(message);
  if (own !== undefined) return own;
  const tag = message.get(Tag.refTagId);
  const text = `${message.get(Tag.text) ?? "no reason given"}${tag === undefined ? "" : ` (tag ${tag})`}`;
  if (message.get(Tag.ordRejReason) === DUPLICATE_ORDER || /duplicate/i.test(text))
    return new ConnectorError("unknown", text);
  if (/rate limit|throttl|too (many|much) (new|request|message)/i.test(text))
    return new ConnectorError("limited", text, { retryAfterMs: LIMITED_MS });
  return new ConnectorError("refused", text, { reason: REASONS.find(([, words]) => words.test(text))?.[0] });
}
