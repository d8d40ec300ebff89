import { endpointsOf, verifyChain } from "../../chain/wallet/connect.ts";
import { bySymbol, readSettings, walletFolder } from "../../chain/wallet/settings.ts";
import type { Route } from "../../chain/uniswap/pool.ts";
import { findPools } from "../../chain/uniswap/read-pool.ts";
import { UserError } from "../../core/errors.ts";
import type { Exchange, ExchangeSpec } from "../connector.ts";
import { poolFeed } from "./pool-feed.ts";
import { PoolMarket } from "./pool-market.ts";
import { SwapConnector } from "./swap-connector.ts";

/** Uniswap on a wallet's chain, with one route per instrument. @throws {UserError} if the chain or a pool is not as expected */
export async function openUniswap({ name, exchange, wallet = "", instruments }: ExchangeSpec): Promise<Exchange> {
  const settings = readSettings(walletFolder(wallet));
  const [, version, fee] = exchange.split("-");
  const [factory, router] = [`${version}Factory`, `${version}Router`].map((contract) => {
    if (contract in settings.contracts) return settings.contracts[contract].address;
    throw new UserError(`${name}: ${exchange} needs contracts.${contract} in the settings of wallet ${wallet}`);
  });
  // The feed and the connector log what is wrong with single endpoints.
  const endpoints = endpointsOf(settings, () => undefined);
  await verifyChain(settings, endpoints);

  const markets: Record<string, PoolMarket> = {};
  for (const instrument of instruments) {
    const [base, quote] = [instrument.base, instrument.quote].map((symbol) => bySymbol(settings.policy.tokens, symbol));
    const { via = [] } = instrument;
    const tokens = [base, ...via.map(({ token }) => bySymbol(settings.policy.tokens, token)), quote].map(
      ({ address }) => address,
    );
    const fees = [...via.map((hop) => hop.fee ?? Number(fee)), Number(fee)];
    const route: Route = version === "v2" ? { version: 2, tokens } : { version: 3, tokens, fees };
    const keys = await endpoints.agreed(`the pool of ${instrument.symbol}`, (client) =>
      findPools(client, { v2Factory: factory, v3Factory: factory }, route),
    );
    markets[instrument.symbol] = new PoolMarket({ base, quote, route, keys, router, tick: instrument.tick ?? "0" });
  }
  return { feed: poolFeed(settings, markets), connector: () => new SwapConnector(settings, markets) };
}
