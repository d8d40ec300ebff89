import { resolve } from "node:path";
import { brokerNameOf, isBrokerFile, whyNoBrokerFile } from "../../model/broker-name.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { publicFilters } from "../../live/exchange-link/listed-scenario.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { isLocal, localPriceOf } from "../../connectors/local.ts";
import { descriptionOf, type InstrumentDescriptions } from "../../model/instrument-description.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { withLastListings } from "../../live/exchange-link/last-listings.ts";
import { reachOf } from "./fix-address.ts";
import { joinedPair } from "../../core/symbol-spelling.ts";

/** An exchange as a command line names it. */
export type NamedExchange = Pick<ExchangeSpec, "exchange" | "brokerFile" | "testnet" | "address">;

const OFFLINE_HINT = "Without a network, rehearse with --exchange local";

/** `btc/usdt` is BTCUSDT. Other exchanges than Binance have hyphens in their own names. */
export function symbolAt(exchange: string, typed: string): string {
  return pairAt(exchange, typed.trim().toUpperCase()).replaceAll(joinsPairs(exchange) ? /[-/]/g : /\//g, "");
}

/** A pair in a spelling that an exchange knows. One that it knows already stays, since a desk keeps its positions under it. */
export function pairAt(exchange: string, symbol: string): string {
  const isKnown = !joinsPairs(exchange) && !/[/:]|_.+_/.test(symbol);
  return isKnown ? symbol : joinedPair(symbol);
}

function joinsPairs(exchange: string): boolean {
  return /^(?:binance|local(?:-usdm)?$)/.test(exchange);
}

/** The exchange that an option names, which may be a user's file. @throws {UserError} if that file will not do */
export function exchangeNamed(typed: string): Pick<NamedExchange, "exchange" | "brokerFile"> {
  const whyNoFile = whyNoBrokerFile(typed);
  if (whyNoFile !== undefined) throw new UserError(`--exchange: ${whyNoFile}, found ${typed}`);
  return isBrokerFile(typed) ? { exchange: brokerNameOf(typed), brokerFile: resolve(typed) } : { exchange: typed };
}

export function specOf(
  { exchange, brokerFile, testnet, address }: NamedExchange,
  symbols: readonly string[],
  layers?: readonly InstrumentDescriptions[],
): ExchangeSpec {
  return {
    name: "--exchange",
    exchange,
    brokerFile,
    testnet,
    ...reachOf({ exchange, address }),
    instruments: symbols.map((symbol) => ({
      symbol,
      base: "",
      quote: "",
      described: layers && descriptionOf(layers, symbol),
    })),
  };
}

interface EarlierStart {
  /** The answer, if the desk has had all of these symbols. */
  readonly known?: string[] | undefined;
  readonly folder?: DeskFolder | undefined;
}

/**
 * The symbols' quote assets. It needs no key.
 * @throws {UserError} if the exchange or a symbol is unknown, or nobody answers
 */
export async function quotesAt(
  named: NamedExchange,
  symbols: readonly string[],
  layers?: readonly InstrumentDescriptions[],
  { known, folder }: EarlierStart = {},
): Promise<string[]> {
  if (isLocal(named)) {
    if ((named.address ?? named.testnet) !== undefined)
      throw new UserError("--address and --testnet do not apply to the local exchange");
    for (const symbol of symbols) localPriceOf(symbol);
    return ["USDT"];
  }
  // The desk itself finds out whether the exchange answers, which takes ten seconds if it hangs.
  if (known !== undefined) return known;
  try {
    const filters = await publicFilters(withLastListings(specOf(named, symbols, layers), folder));
    return [...new Set(filters.map(({ quote }) => quote))];
  } catch (error) {
    throw named.brokerFile === undefined ? withOfflineHint(error) : error;
  }
}

export function withOfflineHint(error: unknown): unknown {
  if (!(error instanceof UserError) || error.exitCode !== ExitCode.failed) return error;
  return new UserError(`${error.message}\n${OFFLINE_HINT}`, error);
}
