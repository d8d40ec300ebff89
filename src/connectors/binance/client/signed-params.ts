export type Query = Readonly<Record<string, string | number | undefined>>;

export interface RequestSigner {
  readonly apiKey: string;
  /** For how many milliseconds a request stays valid. */
  readonly recvWindow: number;
  readonly sign: (payload: string) => string;
}

/** Binance wants these as JSON integers. They are kept as text, since USD-M's pass 2^53. */
const ORDER_NUMBERS: ReadonlySet<string> = new Set(["orderId", "cancelOrderId"]);
const INTEGER = /^(?:0|[1-9]\d*)$/;

/** The `params` of a request of the WebSocket API, as JSON. Its signature covers them sorted by name and unescaped. */
export function signedParams(query: Query, { apiKey, recvWindow, sign }: RequestSigner, timestamp: number): string {
  const all: Query = { apiKey, recvWindow, timestamp, ...query };
  let payload = "";
  let json = "";
  for (const name of Object.keys(all).sort()) {
    const value = all[name];
    if (value === undefined) continue;
    const isOrderNumber = ORDER_NUMBERS.has(name) && INTEGER.test(`${value}`);
    payload += `${payload && "&"}${name}=${value}`;
    json += `"${name}":${isOrderNumber ? value : JSON.stringify(value)},`;
  }
  return `{${json}"signature":"${sign(payload)}"}`;
}
