import type { Exchange as Client } from "ccxt";
import { UserError } from "../../core/errors.ts";
import { TICK_SIZE } from "./listing.ts";

/** Exchanges of ccxt that give no market data here, by their names in a scenario. */
export const UNSUPPORTED: ReadonlyMap<string, string> = new Map([
  ["alpaca", "it lists its markets only for a key, and market data is read without one"],
  ["coinspot", "it shows its books only for a key, and market data is read without one"],
  ["mudrex-perp", "ccxt has no order books there"],
  ["binancecoinm-perp", "its contracts are inverse; binance-usdm has the linear ones"],
]);

/** Methods that ccxt offers, but only with a key or for another kind of market. A feed polls instead, or does without. */
export const UNUSABLE_METHODS: ReadonlyMap<string, readonly string[]> = new Map([
  ["luno", ["watchOrderBook", "watchTrades"]],
  ["coinbaseexchange", ["watchOrderBook"]],
  ["bitrue", ["watchTrades"]],
  ["bigone-perp", ["fetchTrades"]],
]);

const NEEDED = ["createOrder", "cancelOrder", "fetchOrder", "fetchOpenOrders", "fetchMyTrades", "fetchBalance"];
const KEY_PARTS = new Set(["apiKey", "secret", "password"]);

/** Why no account can be traded at an exchange whose positions are not read, if so. This is known before anybody makes a key. */
export function paperOnlyError(client: Client, kind: "spot" | "swap"): UserError | undefined {
  const { id, has, precisionMode, requiredCredentials } = client;
  if (kind === "swap")
    return new UserError(
      `perpetuals of ${id} can be traded on paper only: live trading has binance-usdm, okx-perp and bybit-perp`,
    );
  const others = Object.entries(requiredCredentials).flatMap(([name, isRequired]) =>
    isRequired && !KEY_PARTS.has(name) ? [name] : [],
  );
  if (others.length > 0) return paperOnly(`${id} signs with ${others.join(" and ")}, not with an API key alone`);
  if (precisionMode !== TICK_SIZE) return paperOnly(`${id} has no fixed ticks`);
  const missing = NEEDED.filter((method) => (has[method] ?? false) === false);
  return missing.length > 0 ? paperOnly(`ccxt lacks ${missing.join(", ")} for ${id}`) : undefined;
}

function paperOnly(reason: string): UserError {
  return new UserError(`${reason}: only paper trading is possible`);
}
