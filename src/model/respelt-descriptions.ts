import { pairKey, spellingsIn } from "../core/symbol-spelling.ts";
import type { InstrumentDescription, InstrumentDescriptions } from "./instrument-description.ts";

/** Writes the keys of descriptions as a run's symbols are spelt, so that `BTC/USDT` describes `BTCUSDT`. */
export function respeltDescriptions(
  layers: readonly InstrumentDescriptions[],
  symbols: readonly string[],
): InstrumentDescriptions[] {
  const listedAs = spellingsIn(symbols);
  return layers.map((layer) => {
    const index = keysByPair(layer);
    const keys = [...new Set(symbols.map((symbol) => pairKey(symbol)))].flatMap((pair) => index.get(pair) ?? []);
    const keyOf = spellingsIn(keys);
    const renamed = new Map<string, string>();
    for (const key of keys) {
      const symbol = listedAs(key);
      if (symbol !== undefined && symbol !== key && keyOf(symbol) === key) renamed.set(key, symbol);
    }
    if (renamed.size === 0) return layer;
    const entries = Object.entries(layer).map(([key, fields]): [string, InstrumentDescription] => [
      renamed.get(key) ?? key,
      fields,
    ]);
    return Object.fromEntries(entries);
  });
}

/** Adds to the layers what they state under another spelling of one symbol, whose run is not known yet. */
export function describedAs(layers: readonly InstrumentDescriptions[], symbol: string): InstrumentDescriptions[] {
  return layers.flatMap((layer) => {
    const key = spellingsIn(keysByPair(layer).get(pairKey(symbol)) ?? [])(symbol);
    return key === undefined || key === symbol ? [layer] : [layer, { [symbol]: layer[key] }];
  });
}

const indexes = new WeakMap<InstrumentDescriptions, ReadonlyMap<string, readonly string[]>>();

function keysByPair(layer: InstrumentDescriptions): ReadonlyMap<string, readonly string[]> {
  const index = indexes.get(layer) ?? Map.groupBy(Object.keys(layer), (key) => pairKey(key));
  indexes.set(layer, index);
  return index;
}
