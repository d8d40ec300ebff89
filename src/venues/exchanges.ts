import { VIEM } from "../chain/packages.ts";
import { withOptionalPackages } from "../store/optional-package.ts";
import type { Exchange, ExchangeSpec } from "./connector.ts";

/** Finds the code for a venue's `exchange`. @throws {UserError} if there is none */
export async function openExchange(spec: ExchangeSpec): Promise<Exchange> {
  if (spec.exchange === "binance" || spec.exchange === "binance-spot" || spec.exchange === "binance-usdm") {
    const { openBinance } = await import("./binance/client/open-binance.ts");
    return openBinance(spec);
  }
  if (spec.wallet !== undefined) {
    const { openUniswap } = await withOptionalPackages(
      spec.exchange,
      [VIEM],
      () => import("./ethereum/open-uniswap.ts"),
    );
    return openUniswap(spec);
  }
  const { openCcxt } = await import("./ccxt/open-ccxt.ts");
  return openCcxt(spec);
}
