import { checkPolicy } from "../../chain/keys/policy.ts";
import type { Wallet } from "../../chain/wallet/wallet.ts";
import { errorMessage } from "../../core/errors.ts";
import type { PoolMarket } from "./pool-market.ts";

/** @returns undefined if the wallet's settings let a desk open a position in the market */
export function whyNoEntry(wallet: Wallet, market: PoolMarket): string | undefined {
  const { reservesExits, contracts } = wallet.settings;
  const [purchase, sale] = (["buy", "sell"] as const).map((side) => whyNoSwap(wallet, market, side));
  // An entry needs its way out too.
  if (reservesExits) return purchase ?? sale;
  return "v3Positions" in contracts ? undefined : purchase && sale;
}

function whyNoSwap({ settings, address }: Wallet, market: PoolMarket, side: "buy" | "sell"): string | undefined {
  const { policy, chainId, coin } = settings;
  const paid = side === "buy" ? market.quote : market.base;
  const unfunded = [coin, paid].find(({ symbol }) => (policy.perDay.get(symbol) ?? 0n) === 0n);
  if (unfunded !== undefined) return `perDay allows no ${unfunded.symbol}`;
  try {
    for (const call of market.sampleCalls(side, 1n, address)) checkPolicy(policy, address, { ...call, chainId });
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}
