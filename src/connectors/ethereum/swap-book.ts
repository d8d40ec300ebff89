import type { DatabaseSync } from "node:sqlite";
import { openDatabase } from "../../chain/database.ts";
import type { RangePosition } from "../../chain/uniswap/range-order.ts";
import { exactJson, parseExactJson } from "../../core/exact-json.ts";
import type { ExchangeFill, ExchangeOrder, ExchangeOrderRequest } from "../connector.ts";

/** An order that was sent as a swap, or as a deposit into a `range`. Its client order id is also the id of its transactions. */
export interface Swap {
  readonly order: ExchangeOrderRequest;
  readonly range?: RangePosition;
  readonly repeat?: Repeat | undefined;
  readonly status: ExchangeOrder["status"];
  readonly isFinal: boolean;
  /** Undefined until the swap is mined, and after a reversal. */
  readonly fill?: ExchangeFill | undefined;
  /** How much more of the quote asset it cost than the fill says. */
  readonly excess: string;
  /** How much more of the base asset it brought than the fill says. `value` is in the quote asset. */
  readonly surplus?: { readonly asset: string; readonly qty: string; readonly value: string };
  /** Gas that the fill does not show, which is all of it if the swap failed. `value` is in the quote asset. */
  readonly gas?: { readonly ether: string; readonly value: string } | undefined;
}

/** A sale that draws on the allowance of failed exits, and has none of its own. */
export interface Repeat {
  /** Their ids. */
  readonly of: readonly string[];
  /** The order's quantity, or as much of it as the allowance covers. */
  readonly qty: string;
}

const TABLES = `
  CREATE TABLE IF NOT EXISTS swaps (id TEXT PRIMARY KEY, is_final INTEGER NOT NULL, filled_ms INTEGER, body TEXT NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS cancels (id TEXT PRIMARY KEY) STRICT;
  CREATE INDEX IF NOT EXISTS by_finality ON swaps (is_final);
  CREATE INDEX IF NOT EXISTS by_time ON swaps (filled_ms)`;

/** The order history that an exchange would keep. A fill is stored before it is reported. */
export class SwapBook {
  readonly #database: DatabaseSync;

  constructor(path: string) {
    this.#database = openDatabase(path, TABLES);
  }

  find(id: string): Swap | undefined {
    return this.#select("id = ?", id).at(0);
  }

  all(): Swap[] {
    return this.#select("true");
  }

  unsettled(): Swap[] {
    return this.#select("is_final = ?", 0);
  }

  filledSince(timeMs: number): Swap[] {
    return this.#select("filled_ms >= ?", timeMs);
  }

  save(swap: Swap): void {
    this.#database
      .prepare("REPLACE INTO swaps VALUES (?, ?, ?, ?)")
      .run(swap.order.clientOrderId, Number(swap.isFinal), swap.fill?.timeMs ?? null, exactJson(swap));
  }

  /** Kept apart from the order, which another process may be saving. */
  requestCancel(id: string): void {
    this.#database.prepare("INSERT OR IGNORE INTO cancels VALUES (?)").run(id);
  }

  isCanceling(id: string): boolean {
    return this.#database.prepare("SELECT id FROM cancels WHERE id = ?").get(id) !== undefined;
  }

  remove(id: string): void {
    this.#database.prepare("DELETE FROM swaps WHERE id = ?").run(id);
  }

  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }

  #select(condition: string, ...values: (string | number)[]): Swap[] {
    return this.#database
      .prepare(`SELECT body FROM swaps WHERE ${condition}`)
      .all(...values)
      .map(({ body }) => parseExactJson(body as string) as Swap);
  }
}

export function sentQtyOf({ order, repeat }: Swap): string {
  return repeat?.qty ?? order.qty;
}

export function orderOf({ order, status, fill }: Swap): ExchangeOrder {
  const { symbol, clientOrderId, side, price, qty } = order;
  const filledQty = fill?.qty ?? "0";
  const hasReverted = status === "expired" && fill === undefined && order.owner !== undefined;
  const reason = hasReverted ? "swapReverted" : undefined;
  return { symbol, orderId: clientOrderId, clientOrderId, side, price, qty, filledQty, status, reason };
}
