import { basename } from "node:path";
import { printable } from "../../core/printable.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import type { DeskContact } from "../desk/venue-contact.ts";
import { keyPrefixOf } from "../../connectors/exchange-keys.ts";
import { hasPlayMoney } from "../../connectors/local.ts";

/** Says on which exchange and with whose money a command acts. */
export function exchangeText(spec: ExchangeSpec, account = ""): string {
  const { name, exchange, brokerFile, testnet, address, wallet } = spec;
  if (wallet !== undefined)
    return `${name}: ${exchange}, with the funds of wallet ${wallet}${account === "" ? "" : ` (${account})`}`;
  const host = spec.fix?.host ?? (address === undefined ? "" : new URL(address).hostname);
  const place = exchange === "fix" ? `${host}:${spec.fix?.port}` : address;
  const where = `${brokerFile === undefined ? exchange : basename(brokerFile)}${testnet === true ? " testnet" : ""}${place === undefined ? "" : ` at ${place}`}`;
  if (spec.paper !== undefined) return `${name}: ${where}, for prices only: no orders are sent`;
  if (hasPlayMoney(spec)) return `${name}: ${where}, with play money`;
  const money = testnet === true ? "test money" : address === undefined ? "REAL MONEY" : "money";
  const key = brokerFile === undefined ? ` (key ${keyPrefixOf(spec)}_API_KEY)` : "";
  return `${name}: ${where}, with the ${money} of ${account === "" ? "the account" : `account ${printable(account)}`}${key}`;
}

/** Announces the real exchanges of a desk, if it has any. */
export function announceExchanges(contact: DeskContact | undefined): void {
  if (contact === undefined || !("exchanges" in contact)) return;
  for (const spec of contact.exchanges)
    process.stderr.write(
      `${contact.desk} is ${spec.paper === undefined ? "LIVE" : "on paper"} at ${exchangeText(spec)}\n`,
    );
}
