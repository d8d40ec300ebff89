import { createHmac } from "node:crypto";
import type { ApiError } from "../../venues/broker/api-error.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Exchange } from "../../venues/broker/exchange.ts";
import { passphraseOf } from "../../connectors/local.ts";
import type { ApiKey, ApiKeys } from "../api-keys.ts";
import { Meter } from "../rate-limits.ts";
import { isSame } from "../signatures.ts";

export const UUID_V4 = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/;
const UUID_START = "00000000-0000-4000-8000-";

/** Coinbase's words for the broker's refusals. */
const WORDING = {
  "Insufficient funds": /insufficient balance/,
  "post only": /immediately match/,
  "price is too accurate": /PRICE_FILTER/,
  "size is too accurate": /LOT_SIZE/,
  "funds is too small": /NOTIONAL/,
  "Rate limit exceeded": /Too many/,
};

export function textOf({ message }: ApiError): string {
  return Object.entries(WORDING).find(([, pattern]) => pattern.test(message))?.[0] ?? message;
}

/** A client cannot ask for Coinbase's limits, so they are never made tighter than the documented ones. */
export function perSecond(limit: number, { limitFactor }: { readonly limitFactor: number }): Meter {
  return new Meter("REQUESTS", [limit, 1, "SECOND"], Math.max(1, limitFactor));
}

export function isoOf(timeMs: number): string {
  return new Date(timeMs).toISOString().replace("Z", "000Z");
}

export function productIdOf({ base, quote }: BrokerMarket): string {
  return `${base}-${quote}`;
}

export function findProduct({ spot }: Exchange, id: unknown): BrokerMarket | undefined {
  return spot.listedMarkets.find((market) => productIdOf(market) === id);
}

export function uuidOf(id: number): string {
  return UUID_START + id.toString(16).padStart(12, "0");
}

/** 0, which no order has, if the UUID is not ours. */
export function numberOf(uuid: string): number {
  return UUID_V4.test(uuid) && uuid.startsWith(UUID_START) ? Number.parseInt(uuid.slice(UUID_START.length), 16) : 0;
}

/** @throws {ApiError} */
export function keyOf(
  keys: ApiKeys,
  sent: Readonly<Record<"apiKey" | "passphrase" | "payload" | "signature", string>>,
): ApiKey {
  const key = keys.find(sent.apiKey);
  if (key?.secret === undefined) refuse(-2015, "Invalid API Key", 401);
  if (!isSame(sent.passphrase, passphraseOf(key.secret))) refuse(-2015, "Invalid Passphrase", 401);
  const signature = createHmac("sha256", Buffer.from(key.secret, "base64")).update(sent.payload).digest("base64");
  return isSame(sent.signature, signature) ? key : refuse(-1022, "invalid signature", 401);
}
