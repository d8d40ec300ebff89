import type { Finding } from "./finding.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import type { Scenario } from "./schema.ts";
import { checkProviders, ownFeedOf } from "./data-providers.ts";
import { DECIMAL, TICKER } from "./fields.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { SwapTerms } from "../../desk/model/swap-terms.ts";
import { kindOfName } from "../../model/venue-kind.ts";

const WITH_ORDER_WAYS = ["binance", "binance-spot", "binance-usdm", "local", "local-usdm"];
const EXIT_SLIPPAGE_BPS = 300;
/** The slowest among the chains that a wallet knows. */
const ETHEREUM_BLOCK_NS = 12 * NS_PER_SECOND;

/** The venues that are real exchanges. */
export function exchangesOf({ venues }: Scenario): ExchangeSpec[] {
  return venues.flatMap(
    ({ name, exchange, brokerFile, testnet, address, keys, wallet, fix, orders, providers, instruments }) =>
      exchange === undefined
        ? []
        : [
            {
              name,
              exchange,
              ...(brokerFile !== undefined && { brokerFile }),
              testnet,
              address,
              keys,
              wallet,
              ...(fix && { fix }),
              ...(orders && { orders }),
              ...(providers && { providers }),
              instruments: instruments.map(({ symbol, base, quote, tick, lot, via, sharesOf, described }) => ({
                symbol,
                base,
                quote,
                ...(described && { described }),
                ...((fix ?? wallet) !== undefined && { tick, lot }),
                ...(via && { via }),
                ...(sharesOf !== undefined && { sharesOf }),
              })),
            },
          ],
  );
}

/** The users' own files among its exchanges. */
export function brokerFilesOf({ venues }: Scenario): string[] {
  return venues.flatMap(({ brokerFile }) => brokerFile ?? []);
}

/** @param why the market is simulated @throws {UserError} if it would have to follow a user's broker */
export function checkFollowable(scenario: Scenario, why: string): void {
  const venue = scenario.venues.find(({ brokerFile }) => brokerFile !== undefined);
  if (venue !== undefined)
    throw new UserError(
      `${why}, so the market would be simulated. That cannot follow ${venue.name}, since a broker's file shows no trades`,
    );
}

/** Whether an exchange only swaps coins for money, and so lends neither. A broker's or a data vendor's markets may be either. */
export function isSpotExchange(exchange: string): boolean {
  return kindOfName(exchange) === "spot";
}

/** @returns undefined if the venue has an order book whose levels can be followed */
export function whyNoBookAt({
  name,
  exchange,
  wallet,
  localChain,
  fix,
  providers = [{}],
}: Scenario["venues"][number]): string | undefined {
  if (wallet !== undefined || localChain !== undefined) return `${name} has pools, and a pool has no order book`;
  if (providers.some(({ feed = ownFeedOf({ exchange, fix }) }) => feed === "databento"))
    return "databento sends only the best prices: use databento-depth";
  return undefined;
}

/** @returns undefined unless the venue's instruments are pools */
export function swapTermsOf(venue: Scenario["venues"][number]): SwapTerms | undefined {
  const { exchange, wallet, localChain, exitSlippageBps = EXIT_SLIPPAGE_BPS } = venue;
  if (wallet === undefined && localChain === undefined) return undefined;
  return {
    exitSlippageMillionths: Math.round(100 * exitSlippageBps),
    blockNs: localChain?.blockTime ?? ETHEREUM_BLOCK_NS,
    // On paper a venue keeps its wallet, and loses its exchange.
    hasWallet: wallet !== undefined,
    mayReorganise: exchange !== undefined,
  };
}

/** The books that follow a real market in paper trading. */
export function liveBooksOf(scenario: Scenario): { readonly symbol: string; readonly venue?: string | undefined }[] {
  if (scenario.live !== undefined) return [scenario.live];
  return exchangesOf(scenario).flatMap(({ name, instruments }) =>
    instruments.map(({ symbol }) => ({ symbol, venue: name })),
  );
}

/** The scenario of a desk that trades at simulated venues in place of the exchanges. */
export function withoutExchanges(scenario: Scenario): Scenario {
  return {
    ...scenario,
    venues: scenario.venues.map(({ exchange: _exchange, brokerFile: _file, providers: _providers, ...venue }) => venue),
  };
}

/** The fields of an instrument that an exchange tells. */
const LISTED = [
  ["base", TICKER],
  ["quote", TICKER],
  ["tick", DECIMAL],
  ["lot", DECIMAL],
] as const;

export function lacksListings({ venues }: Scenario): boolean {
  return venues.some(({ instruments }) => instruments.some((each) => LISTED.some(([field]) => each[field] === "")));
}

/** Fields that are left out where no exchange can tell them. */
export function checkLeftOut({ venues }: Scenario): Finding[] {
  return venues.flatMap(({ exchange, wallet, instruments }, venue) =>
    (exchange !== undefined && wallet === undefined ? [] : instruments).flatMap((instrument, index) =>
      LISTED.filter(([field]) => instrument[field] === "").map(([field, expected]) => ({
        path: ["venues", venue, "instruments", index, field],
        message: `missing; ${expected}`,
      })),
    ),
  );
}

export function checkExchanges(scenario: Scenario): Finding[] {
  const findings = scenario.venues.flatMap((venue, index): Finding[] =>
    venue.exchange === undefined
      ? (["testnet", "address", "keys", "uncheckedKey"] as const)
          .filter((field) => venue[field] !== undefined)
          .map((field) => ({ path: ["venues", index, field], message: "applies only to a venue with an exchange" }))
      : (["live", "recorded"] as const)
          .filter((section) => scenario[section] !== undefined)
          .map((section) => ({
            path: [section],
            message: `expected one source of market data: leave out ${section}, or the exchange of ${venue.name}`,
          })),
  );
  return [
    ...findings,
    ...checkWallets(scenario),
    ...checkHops(scenario),
    ...checkFix(scenario),
    ...checkOrderWays(scenario),
    ...checkOwnBrokers(scenario),
    ...checkProviders(scenario.venues),
  ];
}

/** What no user's broker can do. Beside other exchanges, a desk's fields hold at those. */
function checkOwnBrokers({ venues, desks }: Scenario): Finding[] {
  if (venues.some(({ brokerFile }) => brokerFile === undefined)) return [];
  return desks.flatMap(({ stops, deadManSwitch = "never" }, desk): Finding[] => {
    const at = (field: string, message: string): Finding[] => [{ path: ["desks", desk, field], message }];
    return [
      ...(stops === "exchange" ? at("stops", "expected desk, since no stop can rest at a broker's file") : []),
      ...(deadManSwitch === "never" ? [] : at("deadManSwitch", "a broker's file has no dead-man switch")),
    ];
  });
}

function checkOrderWays({ venues }: Scenario): Finding[] {
  return venues.flatMap((venue, index) => {
    const message = venue.orders && whyNoOrderWays(venue);
    return message === undefined ? [] : [{ path: ["venues", index, "orders"], message }];
  });
}

/** Why `orders` means nothing at a venue; undefined if it chooses between two ways there. */
export function whyNoOrderWays({
  exchange = "",
  fix,
}: {
  readonly exchange?: string | undefined;
  readonly fix?: unknown;
}): string | undefined {
  if (!WITH_ORDER_WAYS.includes(exchange))
    return "applies only to binance, binance-usdm and the local exchange, where orders can go by a WebSocket or by REST";
  return fix === undefined ? undefined : "does not apply beside fix, by which this venue's orders go";
}

function checkFix({ venues }: Scenario): Finding[] {
  return venues.flatMap(({ exchange = "", fix, instruments }, venue): Finding[] => {
    const at = (message: string, ...path: string[]): Finding => ({ path: ["venues", venue, "fix", ...path], message });
    if (fix === undefined) return [];
    if (!["fix", "binance", "binance-spot", "coinbase-exchange"].includes(exchange))
      return [at("applies only to the exchanges fix, binance and coinbase-exchange")];
    return [
      ...(["asks", "stops", "cash", "marketData", "feed"] as const)
        .filter((field) => exchange !== "fix" && fix[field] !== undefined)
        .map((field) => at("applies only to a broker, whose exchange is fix", field)),
      ...Object.keys(fix.symbols ?? {})
        .filter((name) => instruments.every(({ symbol }) => symbol !== name))
        .map((name) => at("expected one of the venue's instruments", "symbols", name)),
    ];
  });
}

function checkHops({ venues }: Scenario): Finding[] {
  return venues.flatMap(({ exchange = "", localChain, instruments }, venue) =>
    instruments.flatMap(({ symbol, base, quote, via, sharesOf }, index): Finding[] => {
      const path = ["venues", venue, "instruments", index, sharesOf === undefined ? "via" : "sharesOf"];
      const at = (message: string): Finding[] => [{ path, message }];
      const between = sharesOf === undefined ? via?.map(({ token }) => token) : [sharesOf];
      if (between === undefined) return [];
      if (!exchange.startsWith("uniswap") && localChain === undefined)
        return at("applies only to a Uniswap exchange or a local chain");
      const isV2 = exchange === "uniswap-v2" || localChain?.pools[symbol]?.uniswap === "v2";
      if (sharesOf !== undefined && (!isV2 || via !== undefined)) return at("applies only to V2, and not with via");
      if (isV2 && via?.some(({ fee }) => fee !== undefined) === true) return at("a fee applies only to V3");
      const tokens = [base, ...between, quote];
      return new Set(tokens).size === tokens.length ? [] : at(`expected each token once, found ${tokens.join(", ")}`);
    }),
  );
}

function checkWallets({ venues }: Scenario): Finding[] {
  return venues.flatMap((venue, index): Finding[] => {
    const { exchange = "", wallet } = venue;
    const at = (field: string, message: string): Finding[] => [{ path: ["venues", index, field], message }];
    if (venue.exitSlippageBps !== undefined && swapTermsOf(venue) === undefined)
      return at("exitSlippageBps", "applies only to a Uniswap exchange or a local chain");
    if (!exchange.startsWith("uniswap"))
      return wallet === undefined ? [] : at("wallet", "applies only to a Uniswap exchange");
    if (!/^uniswap-(v2|v3-\d{1,6})$/.test(exchange))
      return at(
        "exchange",
        `expected uniswap-v2, or V3 with its fee in millionths such as uniswap-v3-500, found ${exchange}`,
      );
    if (wallet === undefined) return at("exchange", "needs a wallet, such as wallet: local");
    if (venues.findIndex((other) => other.wallet === wallet) < index)
      return at("wallet", "is used by another venue, so its funds would count twice");
    return (["testnet", "address", "keys", "uncheckedKey"] as const).flatMap((field) =>
      venue[field] === undefined ? [] : at(field, "does not apply: the wallet names the chain and the key"),
    );
  });
}
