/** BTC/USDT, BTC-USDT or BTC_USDT, perhaps with the asset that settles it. The quote's length keeps BRK-B and ES_H4 out. */
const PARTED_PAIR = /^([A-Z\d]+)[-_/]([A-Z]{3,5})(?:[:_]([A-Z]{3,5}))?$/;
/** Binance's BTCUSD_PERP and FTX's BTC-PERP are names of their own. */
const NO_ASSET = new Set(["PERP", "SWAP"]);
/** As in BTCUSDT_perp, BTC-USDT-SWAP or BTCUSDT.P. */
const PERPETUAL_MARK = /(?<=USD[TC])(?:[-_.]?(?:perp(?:etual)?|swap)|\.P)$/i;

interface Spelling {
  /** In capitals, without the marks of a pair. */
  readonly letters: string;
  /** Whether it names the asset that settles it, as ccxt and Freqtrade do for perpetuals. */
  readonly isSettled: boolean;
}

/** A pair as Binance writes it: BTCUSDT for `btc_usdt` and `BTC/USDT:USDT`. Any other symbol stays as it is. */
export function joinedPair(symbol: string): string {
  const { letters } = spellingOf(symbol);
  const isPair = letters !== symbol.normalize().toUpperCase() && !letters.includes(":");
  return isPair ? letters : symbol;
}

/** Whether a symbol is spelt as a perpetual's: with a mark, or with the asset that settles it. */
export function namesPerpetual(symbol: string): boolean {
  return PERPETUAL_MARK.test(symbol) || spellingOf(symbol).isSettled;
}

export function withoutPerpetualMark(symbol: string): string {
  return symbol.replace(PERPETUAL_MARK, "");
}

/** Equal for all spellings of a pair, be it the spot market or the perpetual. */
export function pairKey(symbol: string): string {
  return spellingOf(symbol).letters;
}

/** Like `pairKey`, but it tells `BTC/USDT:USDT` from `BTC/USDT`. */
export function spellingKey(symbol: string): string {
  const { letters, isSettled } = spellingOf(symbol);
  return isSettled ? `${letters}:` : letters;
}

/**
 * Finds symbols in a list however they are spelt. The same spelling wins, and then the same kind of market: `BTCUSDT` is
 * `BTC_USDT_USDT` only where no `BTC_USDT` is listed.
 * @returns a lookup that gives the list's spelling, or undefined if none or several fit
 */
export function spellingsIn(listed: Iterable<string>): (symbol: string) => string | undefined {
  const exact = new Set(listed);
  const byPair = Map.groupBy(exact, (symbol) => pairKey(symbol));
  return (symbol) => {
    if (exact.has(symbol)) return symbol;
    const ofPair = byPair.get(pairKey(symbol)) ?? [];
    const ofKind = ofPair.filter((each) => spellingKey(each) === spellingKey(symbol));
    const fitting = ofKind.length > 0 ? ofKind : ofPair;
    return fitting.length === 1 ? fitting[0] : undefined;
  };
}

/** Writes each symbol as the list does. One that the list lacks, or that would take another's market, stays as it is. */
export function respelt(symbols: readonly string[], listed: Iterable<string>): string[] {
  const listedAs = spellingsIn(listed);
  const rivals = Map.groupBy(symbols, (symbol) => listedAs(symbol));
  return symbols.map((symbol) => {
    const found = listedAs(symbol);
    const isClosest = found !== undefined && spellingsIn(rivals.get(found) ?? [])(found) === symbol;
    return isClosest ? found : symbol;
  });
}

function spellingOf(symbol: string): Spelling {
  const capitals = symbol.normalize().toUpperCase();
  const pair = PARTED_PAIR.exec(capitals);
  if (pair === null || NO_ASSET.has(pair[2])) return { letters: capitals, isSettled: false };
  const [, base, quote] = pair;
  const settlement = pair.at(3);
  // An inverse contract is settled in its base, and is not the pair's market.
  if (settlement !== undefined && settlement !== quote)
    return { letters: `${base}${quote}:${settlement}`, isSettled: false };
  return { letters: base + quote, isSettled: settlement !== undefined };
}
