// Connects tradeswarm to the tiny broker beside this file. For a real one, change the requests and the fields' names.
import { type BrokerFill, type BrokerOrder, defineBroker } from "tradeswarm/broker";

interface Order {
  readonly id: number;
  readonly ref: string;
  readonly side: "buy" | "sell";
  readonly shares: number;
  readonly limit: number;
  readonly done: number;
  readonly state: "working" | "filled" | "canceled";
}

interface Trade extends Pick<Order, "id" | "ref" | "side" | "shares"> {
  readonly order: number;
  readonly price: number;
  readonly commission: number;
  readonly at: string;
}

type Candle = Record<"t" | "o" | "h" | "l" | "c" | "v", number>;

export default defineBroker(({ address = "http://127.0.0.1:8150", secret }) => {
  const headers = { authorization: `Bearer ${secret("API_KEY")}` };
  const request = (path: string, init: RequestInit): Promise<Response> => fetch(address + path, { headers, ...init });

  /** Only "not found" is undefined. Any other failure must throw, or the desk would take an order for lost. */
  async function find<Body>(path: string, signal: AbortSignal, method = "GET"): Promise<Body | undefined> {
    const response = await request(path, { method, signal });
    if (response.status === 404) return undefined;
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
    return (await response.json()) as Body;
  }

  async function get<Body>(path: string, signal: AbortSignal): Promise<Body> {
    const body = await find<Body>(path, signal);
    if (body === undefined) throw new Error(`GET ${path}: not found`);
    return body;
  }

  return {
    async instrument(symbol, signal) {
      const share = await find<{ opens: string; closes: string }>(`/shares/${symbol}`, signal);
      if (share === undefined) return undefined;
      // A real share in New York has calendar: "weekdays", timeZone: "America/New_York", opens: "09:30", breakFrom: "16:00".
      const hours = { timeZone: "UTC", opens: share.opens, dayEnds: share.closes };
      return { currency: "USD", tick: "0.01", lot: "1", fees: { perOrder: 0.25 }, ...hours };
    },

    async quote(symbol, signal) {
      const { isOpen, bid, ask } = await get<{ isOpen: boolean; bid: number; ask: number }>(
        `/quotes/${symbol}`,
        signal,
      );
      return isOpen ? { bid, ask } : undefined;
    },

    async account(signal) {
      const account = await get<{ number: string; cash: number; shares: Record<string, number> }>("/account", signal);
      return { id: account.number, balances: { USD: account.cash, ...account.shares } };
    },

    async submit({ symbol, clientOrderId, side, qty, price }, signal) {
      const order = { symbol, ref: clientOrderId, side, shares: Number(qty), limit: Number(price) };
      const response = await request("/orders", { method: "POST", body: JSON.stringify(order), signal });
      // With this status the broker says that it has not taken the order. After any other failure it may have.
      if (response.status === 422) return { refused: await response.text() };
      if (!response.ok) throw new Error(`POST /orders: ${response.status} ${await response.text()}`);
      return undefined;
    },

    cancel: ({ orderId }, signal) => find(`/orders/${orderId}`, signal, "DELETE"),

    async order({ clientOrderId }, signal) {
      const order = await find<Order>(`/refs/${clientOrderId}`, signal);
      return order && orderOf(order);
    },

    openOrders: async (symbol, signal) => (await get<Order[]>(`/working/${symbol}`, signal)).map(orderOf),

    fills: async ({ symbol, sinceMs }, signal) =>
      (await get<Trade[]>(`/trades/${symbol}?since=${sinceMs}`, signal)).map(fillOf),

    // The last two methods are optional.
    async candles({ symbol, intervalMs, fromMs, toMs }, signal) {
      const rows = await get<Candle[]>(`/candles/${symbol}?step=${intervalMs}&from=${fromMs}&to=${toMs}`, signal);
      return rows.map(({ t, o, h, l, c, v }) => ({ openMs: t, open: o, high: h, low: l, close: c, volume: v }));
    },

    time: async (signal) => Date.parse((await get<{ now: string }>("/clock", signal)).now),
  };
});

function orderOf({ id, ref, side, shares, limit, done, state }: Order): BrokerOrder {
  const status = state === "working" ? "open" : state;
  return { orderId: id, clientOrderId: ref, side, qty: shares, price: limit, filledQty: done, status };
}

function fillOf({ id, order, ref, side, shares, price, commission, at }: Trade): BrokerFill {
  const ids = { fillId: id, orderId: order, clientOrderId: ref };
  return { ...ids, side, qty: shares, price, fee: commission, timeMs: Date.parse(at) };
}
