/** A request that puts an order at a price. */
export interface PricedRequest {
  /** How it came, such as `REST POST order` or `WebSocket order.modify`. */
  readonly way: string;
  readonly price: number;
}

export interface Reaction {
  readonly ms: number;
  readonly way: string;
}

/** Times signals until the request with their price arrives. A cancel, or a late answer to an earlier signal, does not count. */
export class Stopwatch {
  readonly reactions: Reaction[] = [];
  #open: { readonly price: number; readonly atMs: number } | undefined;

  /** When the signal was given that is not answered yet. */
  get openSinceMs(): number | undefined {
    return this.#open?.atMs;
  }

  onSignal(price: number, atMs: number): void {
    this.#open = { price, atMs };
  }

  /** Counts the open signal with the time that it has waited. A desk may deny an order, as on data that it finds stale. */
  giveUp(nowMs: number): void {
    if (this.#open !== undefined) this.reactions.push({ ms: nowMs - this.#open.atMs, way: "no answer" });
    this.#open = undefined;
  }

  onRequest(request: PricedRequest | undefined, readMs: number): void {
    const open = this.#open;
    if (open === undefined || request?.price !== open.price || readMs < open.atMs) return;
    this.reactions.push({ ms: readMs - open.atMs, way: request.way });
    this.#open = undefined;
  }
}

const REST_ORDER = /^\/(?:fapi\/v1|api\/v3)\/(order|order\/cancelReplace|batchOrders)\?(.*)/;
const SOCKET_ORDER = /(?:^|\/)(order\.(?:place|modify|cancelReplace))$/;

/** @returns undefined for any other request to Binance's REST API */
export function readRestRequest(method: string, url: string): PricedRequest | undefined {
  const [, path, query] = REST_ORDER.exec(url) ?? [];
  if (query === undefined || (method !== "POST" && method !== "PUT")) return undefined;
  const params = new URLSearchParams(query);
  const batch = JSON.parse(params.get("batchOrders") ?? "[]") as { price?: string }[];
  return { way: `REST ${method} ${path}`, price: Number(params.get("price") ?? batch.at(0)?.price) };
}

/** @returns undefined for any other request to Binance's WebSocket API */
export function readSocketRequest(text: string): PricedRequest | undefined {
  const { method, params } = JSON.parse(text) as { method: string; params?: { price?: string } };
  const name = SOCKET_ORDER.exec(method)?.[1];
  return name === undefined ? undefined : { way: `WebSocket ${name}`, price: Number(params?.price) };
}

export interface Figures {
  readonly samples: number;
  readonly p25: number;
  readonly median: number;
  /** Of 100 samples or fewer, this is the slowest. */
  readonly p99: number;
  /** With their counts, if there are several. */
  readonly ways: string;
}

export function figuresOf(reactions: readonly Reaction[]): Figures {
  const sorted = Float64Array.from(reactions, ({ ms }) => ms).sort();
  const [p25, median, p99] = [0.25, 0.5, 0.99].map((share) => sorted[Math.floor(share * sorted.length)]);
  const byWay = [...Map.groupBy(reactions, ({ way }) => way)];
  const ways = byWay.map(([way, { length }]) => (byWay.length === 1 ? way : `${way}: ${length}`)).join(", ");
  return { samples: sorted.length, p25, median, p99, ways };
}
