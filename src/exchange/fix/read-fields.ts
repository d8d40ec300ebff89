import type { FixMessage } from "../../fix/message.ts";
import { MessageFault } from "../../fix/tags.ts";
import { Tag } from "../../fix/trading-tags.ts";
import type { Values } from "../../venues/broker/params.ts";

export const SIDES = { 1: "BUY", 2: "SELL" } as const;
export const TIMES_IN_FORCE = { 1: "GTC", 3: "IOC", 4: "FOK" } as const;
const DECIMAL = /^-?(\d+(\.\d*)?|\.\d+)$/;

/** A field that has to be there once. Like the other readers, it throws a `MessageFault`. */
export function single(message: FixMessage, tag: number, pattern?: RegExp): string {
  const value = message.required(tag);
  if (message.fields.filter((field) => field[0] === tag).length > 1) throw new MessageFault("repeatedTag", tag);
  if (pattern?.test(value) === false) throw new MessageFault("wrongFormat", tag);
  return value;
}

export function choice<const Meaning>(
  message: FixMessage,
  tag: number,
  meanings: Readonly<Record<string, Meaning>>,
): Meaning {
  const value = single(message, tag);
  if (!Object.hasOwn(meanings, value)) throw new MessageFault("wrongValue", tag);
  return meanings[value];
}

export function optionalChoice<const Meaning>(
  message: FixMessage,
  tag: number,
  meanings: Readonly<Record<string, Meaning>>,
): Meaning | undefined {
  return message.get(tag) === undefined ? undefined : choice(message, tag, meanings);
}

/** FIX allows `.5` and `5.`, which the broker does not read. */
export function optionalDecimal(message: FixMessage, tag: number): string | undefined {
  if (message.get(tag) === undefined) return undefined;
  return single(message, tag, DECIMAL).replace(/^\./, "0.").replace(/\.$/, "");
}

/** The parameters that a new order has in each dialect. */
export function orderTermsOf(message: FixMessage, idPattern: RegExp): Values {
  return {
    newClientOrderId: single(message, Tag.clOrdId, idPattern),
    side: choice(message, Tag.side, SIDES),
    quantity: optionalDecimal(message, Tag.orderQty),
    price: optionalDecimal(message, Tag.price),
  };
}

/** The text that a Logon's signature covers. */
export function signedText(logon: FixMessage, tags: readonly number[]): string {
  return tags.map((tag) => logon.required(tag)).join("\u0001");
}
