import { endpointsOf, verifyChain } from "../../chain/wallet/connect.ts";
import { bySymbol, readSettings, walletFolder } from "../../chain/wallet/settings.ts";
import type { Address, Route } from "../../chain/uniswap/pool.ts";
import { findPools } from "../../chain/uniswap/read-pool.ts";
import { identifyRouter } from "../../chain/uniswap/routers.ts";
import { UserError } from "../../core/errors.ts";
import type { Exchange, ExchangeSpec } from "../connector.ts";
import { EtherPrices } from "./ether-prices.ts";
import { PoolCandles } from "./pool-candles.ts";
import { poolFeed } from "./pool-feed.ts";
import { PoolMarket } from "./pool-market.ts";
import { SwapConnector } from "./swap-connector.ts";

type Instrument = ExchangeSpec["instruments"][number];

/** Uniswap on a wallet's chain, with one route per instrument. @throws {UserError} if the chain or a pool is not as expected */
export async function openUniswap({
  name,
  exchange,
  wallet = "",
  instruments,
  maySend,
}: ExchangeSpec): Promise<Exchange> {
  const settings = readSettings(walletFolder(wallet));
  const [, version, fee] = exchange.split("-");
  const addressOf = (contract: string): Address => {
    if (contract in settings.contracts) return settings.contracts[contract].address;
    throw new UserError(`${name}: ${exchange} needs contracts.${contract} in the settings of wallet ${wallet}`);
  };
  const [factory, router] = [`${version}Factory`, `${version}Router`].map(addressOf);
  // The feed and the connector log what is wrong with single endpoints.
  const endpoints = endpointsOf(settings, () => undefined);
  await verifyChain(settings, endpoints);
  const found = await endpoints.agreed("the router", (client) => identifyRouter(client, router));
  const kinds = version === "v2" ? ["UniswapV2Router02"] : ["SwapRouter", "SwapRouter02"];
  const place = `${name}: contracts.${version}Router of wallet ${wallet}`;
  let problem: string | undefined;
  if (found === undefined || !kinds.includes(found.kind))
    problem = `${place}: expected ${kinds.join(" or ")}, found ${found?.kind ?? "another contract"} at ${router}`;
  else if (found.factory !== factory)
    problem = `${place}: expected a router of the factory ${factory}, found one of ${found.factory}`;
  const common = { coin: settings.coin, isRouter02: found?.kind === "SwapRouter02" };

  const marketOf = async (instrument: Instrument): Promise<PoolMarket> => {
    const { via = [], sharesOf, tick = "0", lot = "0" } = instrument;
    const [base, quote] = [sharesOf ?? instrument.base, instrument.quote].map((symbol) =>
      bySymbol(settings.policy.tokens, symbol),
    );
    const tokens = [base, ...via.map(({ token }) => bySymbol(settings.policy.tokens, token)), quote].map(
      ({ address }) => address,
    );
    const fees = [...via.map((hop) => hop.fee ?? Number(fee)), Number(fee)];
    const route: Route = version === "v2" ? { version: 2, tokens } : { version: 3, tokens, fees };
    const keys = await endpoints.agreed(`the pool of ${instrument.symbol}`, (client) =>
      findPools(client, { v2Factory: factory, v3Factory: factory }, route),
    );
    if (sharesOf === undefined) return new PoolMarket({ ...common, base, quote, route, keys, router, tick, lot });
    const { symbol, address } = bySymbol(settings.policy.tokens, instrument.base);
    if (address !== keys[0].address)
      throw new UserError(
        `${name}: ${symbol}: expected the pool of ${sharesOf} and ${quote.symbol}, ${keys[0].address}, found ${address}`,
      );
    // A pool starts with the geometric mean of its amounts in shares. These decimals give them the same price as in a run.
    const shares = { symbol, address, decimals: (base.decimals + quote.decimals) >> 1 };
    const direct: Route = { version: 2, tokens: [address, quote.address] };
    return new PoolMarket({
      ...common,
      base: shares,
      quote,
      route: direct,
      keys,
      router: addressOf("shareRouter"),
      tick,
      lot,
    });
  };
  const markets: Record<string, PoolMarket> = {};
  for (const instrument of instruments) markets[instrument.symbol] = await marketOf(instrument);

  const etherMarkets: Record<string, PoolMarket> = {};
  const wrapped = `W${settings.coin.symbol}`;
  for (const quote of new Set(instruments.map((instrument) => instrument.quote))) {
    if (quote === wrapped) continue;
    const listed = instruments.find((each) => each.base === wrapped && each.quote === quote);
    try {
      etherMarkets[quote] = listed
        ? markets[listed.symbol]
        : await marketOf({ symbol: `${wrapped}/${quote}`, base: wrapped, quote });
    } catch (error) {
      problem = `${name}: gas cannot be valued in ${quote}, so list an instrument from ${wrapped} to it: ${(error as Error).message}`;
    }
  }
  const candles = new PoolCandles(endpointsOf({ ...settings, isBackground: true }, () => undefined));
  return {
    feed: poolFeed(settings, markets),
    candles: (symbol, span, onCut) => candles.read(markets[symbol], span, onCut),
    connector: () => {
      // Only now, because a paper market pays no gas and calls no router.
      if (problem !== undefined) throw new UserError(problem);
      return new SwapConnector({ ...settings, maySend }, markets, new EtherPrices(wrapped, etherMarkets));
    },
  };
}
