import { basename } from "node:path";
import { bundleOf } from "../../core/contract-size.ts";

/** A contract as its name tells it, whichever exchange has spelt it. */
interface Contract {
  readonly base: string;
  /** Empty where the name has none, as at Hyperliquid. */
  readonly quote: string;
}

const QUOTES = "FDUSD|BUSD|USDT|USDC|USD|EUR";
const PAIR = new RegExp(`^(.+?)(${QUOTES}|(?<=...)(?:BTC|ETH))M?$`);
/** As ccxt and Freqtrade spell a market, which is no folder with a file. */
const PAIR_WITH_SLASH = /^[A-Z\d]+\/[A-Z]+(?::[A-Z]+)?$/;
/** Before the pair: the exchange, as TradingView and Coin Metrics write it, or Kraken's kind of contract. */
const PREFIX = /^(?:[A-Z]+:(?=.{6})|(?:BINANCE|BYBIT|OKE?X|DERIBIT|BITMEX|BITGET|KRAKEN)-|P[FI]_)/;
/** As in BINANCEFTS_PERP_BTC_USDT. */
const OF_COINAPI = /^[A-Z]+_PERP_(?=[A-Z\d]+_USD)/;
/** After it: the asset that settles it, or a word for a perpetual. */
const SUFFIX = /(?::[A-Z]+|(?<=USD[TC])_USD[TC]|[-_. ]*(?:PERPETUAL|PERP|SWAP|UMCBL|FUTURES?)(?:[-_. ].*)?|\.P)$/;
const MAJOR_COINS = new Set("BTC ETH SOL XRP BNB DOGE ADA AVAX LTC BCH TRX".split(" "));
const WORD_OF_FILES =
  /^(?:FUNDING|RATES?|FUNDINGRATES?|DATA|ALL|PERPS?|SPOT|BARS|OHLCV?|PRICES?|TEST|BINANCE|BYBIT|OKX|GATE|LINEAR|FUTURES)$/;

/** How well a name in a table of rates fits a market. */
export const Fit = { none: 0, otherQuote: 1, sameCoin: 2, samePair: 3 } as const;

export function fitOf(name: string, symbol: string): number {
  if (coinOf(name) !== coinOf(symbol)) return Fit.none;
  const [one, other] = [name, symbol].map((each) => contractOf(each));
  if (one.quote !== other.quote && one.quote !== "" && other.quote !== "") return Fit.otherQuote;
  return one.base === other.base && one.quote === other.quote ? Fit.samePair : Fit.sameCoin;
}

/** BTC for BTCUSDT, BTC-USDT-SWAP and PF_XBTUSD. The rate of 1000PEPE is that of PEPE. */
export function coinOf(name: string): string {
  return bundleOf(contractOf(name).base).coin;
}

/** Whether a name can only be that of a market, unlike the `prices` of a file that names none. */
export function isMarketName(name: string): boolean {
  const { base, quote } = contractOf(name);
  return quote === "" ? MAJOR_COINS.has(base) : /^[A-Z\d]{1,15}$/.test(base) && !WORD_OF_FILES.test(base);
}

/** Whether a name in capitals may be that of a coin or a share. */
export function mayBeTicker(name: string): boolean {
  return /^[A-Z\d]{2,10}$/.test(name) && !WORD_OF_FILES.test(name);
}

/** The market that a symbol or a file's name clearly names, as in binance_ETHUSDT_funding.csv, ETH-USDT-SWAP.json or eth.csv. */
export function marketInName(path: string): string | undefined {
  const words = (PAIR_WITH_SLASH.test(path) ? path : basename(path)).split(/[^A-Za-z\d]+/);
  const isQuote = (word = ""): boolean => new RegExp(`^(?:${QUOTES})$`, "i").test(word);
  // In "my_rates_usdt", the word before the quote is no coin.
  const isCoin = (word: string): boolean => word === word.toUpperCase() || isMarketName(word);
  const names = words.map((word, at) => (isQuote(words[at + 1]) && isCoin(word) ? word + words[at + 1] : word));
  return names.find((name) => !isQuote(name) && isMarketName(name))?.toUpperCase();
}

function contractOf(name: string): Contract {
  // Hyperliquid writes kPEPE for 1000PEPE.
  const capitals = name
    .normalize()
    .replace(/^k(?=[A-Z]{3})/, "1000")
    .toUpperCase()
    .replace(OF_COINAPI, "");
  const letters = capitals
    .replace(SUFFIX, "")
    .replace(PREFIX, "")
    .replace(SUFFIX, "")
    .replaceAll(/[-_/ ]/g, "");
  const [, base = letters, quote = ""] = PAIR.exec(letters) ?? [];
  return { base: base === "XBT" ? "BTC" : base, quote };
}
