import type { LocalChainSpec } from "./local-chain-schema.ts";
import type { Scenario } from "./schema.ts";

export type InstrumentSpec = Scenario["venues"][number]["instruments"][number];

export interface PoolRoute {
  readonly kind: "pool" | "route" | "shares";
  /** From the base asset to the quote asset. A pool has only one name, such as `V3 pool of USDC and WETH at 5 bp`. */
  readonly names: readonly string[];
}

/** The pools in which an instrument of a local chain trades. */
export function poolRouteOf(
  { symbol, base, quote, via = [], sharesOf }: InstrumentSpec,
  { pools }: LocalChainSpec,
): PoolRoute {
  const { uniswap, feeBps } = pools[symbol];
  const tokens = [sharesOf ?? base, ...via.map(({ token }) => token), quote];
  const names = tokens.slice(1).map((to, hop) => {
    const pair = tokens[hop] < to ? [tokens[hop], to] : [to, tokens[hop]];
    return `${uniswap.toUpperCase()} pool of ${pair.join(" and ")} at ${(via.at(hop)?.fee ?? 100 * feeBps) / 100} bp`;
  });
  return { kind: sharesOf !== undefined ? "shares" : via.length > 0 ? "route" : "pool", names };
}
