import { VIEM } from "../chain/packages.ts";
import { withOptionalPackages } from "../store/optional-package.ts";
import type { Exchange, ExchangeSpec } from "./connector.ts";
import { assert } from "../core/assert.ts";
import { UserError } from "../core/errors.ts";
import { didYouMean } from "../core/suggestion.ts";
import { USUAL_EXCHANGES } from "./connector.ts";
import { orderLimitsOf } from "./fix/fix-profile.ts";
import { hasPlayMoney, isLocal } from "./local.ts";
import { bypassProxy } from "../store/proxy.ts";

/** Finds the code for a venue's `exchange`. @throws {UserError} if there is none */
export async function openExchange(spec: ExchangeSpec): Promise<Exchange> {
  assert(spec.brokerFile === undefined, "a user's file is opened by openAnyExchange");
  if (isLocal(spec) && spec.address === undefined)
    throw new UserError(
      `${spec.name}: the local exchange runs only beside a desk of live, or of paper without a simulated market`,
    );
  if (hasPlayMoney(spec)) bypassProxyFor(spec);
  if (isNativeBinance(spec)) {
    const { openBinance } = await import("./binance/client/open-binance.ts");
    if (spec.fix === undefined) return openBinance(spec);
    const [{ overFix }, { binanceProfile }] = await Promise.all([
      import("./fix/over-fix.ts"),
      import("./fix/binance-profile.ts"),
    ]);
    return overFix(openBinance(spec), binanceProfile(spec), spec);
  }
  if (spec.exchange === "coinbase-exchange") {
    const [{ overFix }, { openCoinbase }, { coinbaseProfile }] = await Promise.all([
      import("./fix/over-fix.ts"),
      import("./coinbase/open-coinbase.ts"),
      import("./coinbase/fix-profile.ts"),
    ]);
    const exchange = openCoinbase(spec);
    // Prices and paper accounts need no FIX gateway.
    return {
      ...exchange,
      orderLimits: () => orderLimitsOf({ ...coinbaseProfile(spec), ...spec.fix }),
      connector: (keys) => overFix(exchange, coinbaseProfile(spec), spec).connector(keys),
    };
  }
  if (spec.exchange === "databento" || spec.exchange === "databento-depth")
    return (await import("./databento/live/open-databento.ts")).openDatabento(spec);
  if (spec.exchange === "fix") {
    const { openBroker } = await import("./fix/broker/open-broker.ts");
    const { name, address, instruments, fix: { feed: exchange } = {} } = spec;
    // The broker's keys are not for another party.
    const data = exchange === undefined ? undefined : await openExchange({ name, exchange, address, instruments });
    return openBroker(spec, data);
  }
  if (spec.wallet !== undefined) {
    const { openUniswap } = await withOptionalPackages(
      spec.exchange,
      [VIEM],
      () => import("./ethereum/open-uniswap.ts"),
    );
    return openUniswap(spec);
  }
  if (spec.exchange.startsWith("uniswap"))
    throw new UserError(`${spec.name}: ${spec.exchange} needs a scenario, whose venue names a wallet`);
  const { openCcxt } = await import("./ccxt/open-ccxt.ts");
  return openCcxt(spec).catch((error: unknown) => {
    // Without ccxt, a slip of the pen would only be told to install it.
    const hint = didYouMean(spec.exchange, [...USUAL_EXCHANGES, "databento"]);
    if (!(error instanceof UserError) || hint === "" || !error.message.includes("install")) throw error;
    throw new UserError(`${spec.exchange} is not built in${hint} If not: ${error.message}`);
  });
}

/** Whether our own client of Binance serves a venue, and not ccxt's. The local exchange speaks the same protocols. */
export function isNativeBinance(spec: Pick<ExchangeSpec, "exchange">): boolean {
  return isLocal(spec) || ["binance", "binance-spot", "binance-usdm"].includes(spec.exchange);
}

function bypassProxyFor({ address, fix }: ExchangeSpec): void {
  if (address !== undefined) bypassProxy(address);
  if (fix?.port !== undefined) bypassProxy(`fix://${fix.host}:${fix.port}`);
}
