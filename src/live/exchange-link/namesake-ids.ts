import { TAG_CHARS } from "./exchange-terms.ts";

/** An id at an exchange is the desk's name, the journal's tag, the order's number and its attempt, with nothing between. */
const EXCHANGE_ID = /^[a-z0-9]{10,18}$/;
const DESK_NAME = /^[a-z]{2,6}$/;
const NAME_LENGTHS = [6, 5, 4, 3, 2];
const CHECK_FLIGHT_ID = /^check[0-9a-f]{8}\d{1,2}$/;

/** One way to take an id apart. */
export interface IdReading {
  readonly desk: string;
  readonly tag: string;
  readonly number: number;
}

/**
 * All ways to read an id as some desk's, the longest name first. There may be several, because a tag may begin with
 * letters: `dipsa1b2c310` is order 1 of `dips`, or order 109 of `dip`.
 */
export function readingsOf(clientOrderId: string): IdReading[] {
  if (!EXCHANGE_ID.test(clientOrderId) || CHECK_FLIGHT_ID.test(clientOrderId)) return [];
  return NAME_LENGTHS.flatMap((length) => {
    const desk = clientOrderId.slice(0, length);
    const digits = clientOrderId.slice(length + TAG_CHARS, -1);
    if (!DESK_NAME.test(desk) || digits === "" || digits.startsWith("0")) return [];
    return { desk, tag: clientOrderId.slice(length, length + TAG_CHARS), number: Number.parseInt(digits, 36) };
  });
}

/** Every journal begins with order 1. So if the exchange knows this id, the reading is right. */
export function firstIdOf({ desk, tag }: IdReading): string {
  return `${desk}${tag}10`;
}
