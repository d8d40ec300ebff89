import { UserError } from "../core/errors.ts";
import { readSecrets } from "../store/keys/secrets.ts";
import type { ExchangeKeys, ExchangeSpec } from "./connector.ts";
import { hasPlayMoney, LOCAL_KEYS, passphraseOf } from "./local.ts";

/** @throws {UserError} if they are not set */
export function readKeys(spec: ExchangeSpec): ExchangeKeys {
  if (hasPlayMoney(spec)) return { ...LOCAL_KEYS, passphrase: passphraseOf(LOCAL_KEYS.secret) };
  const prefix = keyPrefixOf(spec);
  const secrets = readSecrets([`${prefix}_API_KEY`, `${prefix}_API_SECRET`, `${prefix}_API_PASSPHRASE`]);
  const [key = "", secret, passphrase] = secrets;
  if (secret === undefined) throw new UserError(`${prefix}_API_SECRET is not set: put it where ${prefix}_API_KEY is`);
  if (!/^[!-~]+$/.test(key)) throw new UserError(`${prefix}_API_KEY: expected ASCII characters without spaces`);
  return { key, secret, passphrase };
}

/** The prefix of the names of an account's keys. */
export function keyPrefixOf({ keys, exchange, brokerFile, testnet }: ExchangeSpec): string {
  if (brokerFile !== undefined) return keys ?? exchange.replaceAll("-", "_").toUpperCase();
  return keys ?? `${exchange.split("-")[0].toUpperCase()}${testnet === true ? "_TESTNET" : ""}`;
}
