import type { Exchange as Client } from "ccxt";
import { decimalOf, quotient } from "./amounts.ts";

/** Exchanges list their own tokens against this, if against little else. */
const BRIDGE = "USDT";

/** The last price of a token, from its own market or by way of USDT. @returns undefined if no market gives one */
export async function tokenPrice(
  client: Client,
  { token, quote }: Record<"token" | "quote", string>,
): Promise<string | undefined> {
  const last = async (base: string, counter: string): Promise<string | undefined> => {
    const symbol = [`${base}/${counter}`, `${base}/${counter}:${counter}`].find(
      (each) => client.markets?.[each] !== undefined && client.market(each).active !== false,
    );
    const price = symbol === undefined ? 0 : ((await client.fetchTicker(symbol)).last ?? 0);
    return price > 0 ? decimalOf(price) : undefined;
  };
  const inBridge = async (asset: string): Promise<string | undefined> => {
    if (asset === BRIDGE) return "1";
    const inverse = await last(BRIDGE, asset);
    return inverse === undefined ? last(asset, BRIDGE) : quotient("1", inverse);
  };
  const direct = await last(token, quote);
  if (direct !== undefined) return direct;
  const [ofToken, ofQuote] = [await inBridge(token), await inBridge(quote)];
  return ofToken === undefined || ofQuote === undefined ? undefined : quotient(ofToken, ofQuote);
}
