// What a venue's name says about its markets.

/** What an exchange trades, as `--exchange` and scenarios name it. A broker's or a data vendor's markets may be either. */
export function kindOfName(exchange: string): "spot" | "contract" | undefined {
  if (/-(?:usdm|perp)$/.test(exchange)) return "contract";
  return /^(?:fix$|databento)/.test(exchange) ? undefined : "spot";
}

/**
 * Users label their data more freely than exchanges are named, as in `--data perp=FILE` or `--data cme-futures=FILE`.
 * A venue with any other label may still have contracts, which its funding or margin then shows.
 */
export function isNamedForContracts(label: string): boolean {
  return /(?:^|-)(?:usdm|perp|futures)$/.test(label);
}
