import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { printable } from "../../core/printable.ts";
import type { Connector, ExchangeFill } from "../../connectors/connector.ts";
import { FINEST_DECIMALS, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import { FLATTEN } from "./exchange-terms.ts";
import { askEach, openOrdersIn } from "./many-symbols.ts";
import { firstIdOf, type IdReading, readingsOf } from "./namesake-ids.ts";

/** Each span is read only if the shorter ones do not reach back to the position's beginning. Exchanges list three months. */
const SPANS_MS = [HOUR_MS, 5 * DAY_MS, 85 * DAY_MS];
/** Where fills do not name their orders, each order takes a request. Only a position's latest orders are looked at. */
const ORDERS_MAX = 100;

/** What shows that another desk trades a contract. */
export interface OtherDesk {
  readonly symbol: string;
  /** Undefined if its ids can be read in several ways. */
  readonly name: string | undefined;
  /** It completes a sentence that begins with the desk. */
  readonly sign: string;
  /** Known if it runs on this machine. */
  readonly folder?: string;
}

export interface DeskSearch {
  readonly connector: Connector;
  readonly contracts: readonly string[];
  readonly desk: string;
  /** That of the desk's journal; undefined for a new one. */
  readonly tag: string | undefined;
  /** Whether a position is exactly the desk's own, so that its past need not be read. */
  readonly isOwnPosition: (symbol: string, qty: string) => boolean;
  /** Wraps each request, to wait for room in the rate limit. */
  readonly ask: <Answer>(request: () => Promise<Answer>) => Promise<Answer>;
}

/** An order's id with what it has traded: negative for a sale. */
interface Traded {
  readonly clientOrderId: string;
  readonly units: bigint;
}

/**
 * Finds the desks that have an open order in one of the contracts, or a part of its position. Orders by hand do not count.
 * Nor do those under the desk's own name, which `Namesakes` looks for. It only reads.
 */
export async function otherDesksAtExchange(search: DeskSearch): Promise<OtherDesk[]> {
  const { connector, contracts, isOwnPosition, ask } = search;
  const senders = new Senders(search);
  const found = new Map<string, OtherDesk>();
  for (const { symbol, clientOrderId, isStop } of await openOrdersIn(connector, contracts, ask)) {
    const sender = found.has(symbol) ? undefined : await senders.otherDeskOf(symbol, clientOrderId);
    const sign = `has ${isStop === true ? "a stop" : "an open order"} there (${printable(clientOrderId)})`;
    if (sender !== undefined) found.set(symbol, { symbol, name: sender.name, sign });
  }
  const { positions = [] } = await ask(() => connector.holdings());
  for (const { symbol, qty } of positions) {
    if (!contracts.includes(symbol) || found.has(symbol) || Number(qty) === 0 || isOwnPosition(symbol, qty)) continue;
    const holder = await holderAmong(await ordersBehind(search, symbol, qty), symbol, senders);
    if (holder !== undefined) found.set(symbol, holder);
  }
  return [...found.values()];
}

/** A desk whose orders do not add up to nothing. One that has bought and sold again beside a position by hand holds none. */
async function holderAmong(
  orders: readonly Traded[],
  symbol: string,
  senders: Senders,
): Promise<OtherDesk | undefined> {
  for (const { clientOrderId } of orders) {
    const sender = await senders.otherDeskOf(symbol, clientOrderId);
    if (sender === undefined) continue;
    const isSenders = (order: Traded): boolean =>
      sender.prefixes.some((prefix) => order.clientOrderId.startsWith(prefix));
    if (orders.filter(isSenders).reduce((sum, { units }) => sum + units, 0n) !== 0n)
      return { symbol, name: sender.name, sign: `holds a position there (order ${printable(clientOrderId)})` };
  }
  return undefined;
}

/** The orders that have traded since the account was last flat in a contract, the latest first. */
async function ordersBehind({ connector, ask }: DeskSearch, symbol: string, qty: string): Promise<Traded[]> {
  let byOrder = new Map<string, ExchangeFill[]>();
  for (const spanMs of SPANS_MS) {
    const fills = await ask(() => connector.fills(symbol, { sinceMs: Math.floor(connector.nowMs()) - spanMs }));
    const latestFirst = fills.toSorted((a, b) => a.timeMs - b.timeMs).toReversed();
    let held = nearestUnits(FINEST_DECIMALS, qty);
    const opening = latestFirst.findIndex((fill) => (held -= unitsOf(fill)) === 0n);
    byOrder = Map.groupBy(opening < 0 ? latestFirst : latestFirst.slice(0, opening + 1), ({ orderId }) => orderId);
    if (opening >= 0 || byOrder.size >= ORDERS_MAX) break;
  }
  return askEach([...byOrder].slice(0, ORDERS_MAX), async ([orderId, fills]) => ({
    clientOrderId:
      fills[0].clientOrderId ?? (await ask(() => connector.order({ symbol, orderId })))?.clientOrderId ?? "",
    units: fills.reduce((sum, fill) => sum + unitsOf(fill), 0n),
  }));
}

function unitsOf({ side, qty }: ExchangeFill): bigint {
  return (side === "buy" ? 1n : -1n) * nearestUnits(FINEST_DECIMALS, qty);
}

interface Sender {
  readonly name: string | undefined;
  /** How the ids of its orders may begin, and those of a flatten without it. */
  readonly prefixes: readonly string[];
}

/** Tells which desk has sent an order. */
class Senders {
  readonly #search: DeskSearch;
  /** By symbol and id. */
  readonly #exists = new Map<string, boolean>();

  constructor(search: DeskSearch) {
    this.#search = search;
  }

  async otherDeskOf(symbol: string, clientOrderId: string): Promise<Sender | undefined> {
    const { desk, tag } = this.#search;
    const readings = readingsOf(clientOrderId);
    if (readings.some((reading) => reading.desk === desk && reading.tag === tag)) return undefined;
    for (const reading of readings) {
      if (await this.#hasFirstOrder(symbol, reading)) return reading.desk === desk ? undefined : senderOf([reading]);
    }
    // The first order may be forgotten, or of another symbol. Nearly all of a desk's ids end with attempt 0.
    const isOfDesk = readings.length > 0 && clientOrderId.endsWith("0");
    return isOfDesk && readings.every((reading) => reading.desk !== desk) ? senderOf(readings) : undefined;
  }

  async #hasFirstOrder(symbol: string, reading: IdReading): Promise<boolean> {
    const { connector, ask } = this.#search;
    const clientOrderId = firstIdOf(reading);
    const key = `${symbol} ${clientOrderId}`;
    if (!this.#exists.has(key)) {
      // Some venues fail at an order that they never had.
      const order = await ask(() => connector.order({ symbol, clientOrderId })).catch(() => undefined);
      this.#exists.set(key, order !== undefined);
    }
    return this.#exists.get(key) === true;
  }
}

function senderOf(readings: readonly IdReading[]): Sender {
  return {
    name: readings.length === 1 ? readings[0].desk : undefined,
    prefixes: readings.flatMap(({ desk, tag }) => [desk + tag, FLATTEN + tag]),
  };
}
