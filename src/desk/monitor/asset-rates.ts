import type { Ticks } from "../../core/units.ts";
import type { DeskListing } from "../model/listing.ts";
import type { Reference } from "../model/reference.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { Valuation } from "../risk/valuation.ts";

/** A market in which an asset is traded against one that is nearer to the reporting asset. */
interface Way {
  readonly market: number;
  readonly nearer: number;
  readonly isBase: boolean;
}

/**
 * Converts assets to the reporting asset, by the mids along the shortest chain of markets. Where none of an asset's
 * markets has a mid that can be trusted, its last rate holds.
 */
export class AssetRates {
  readonly #listing: DeskListing;
  readonly #valuation: Valuation;
  /** By asset: units of the reporting asset for one of its units. */
  readonly #rates: Float64Array;
  /** Nearest to the reporting asset first, so that a rate is made from rates of the same round. */
  readonly #assets: readonly { readonly asset: number; readonly ways: readonly Way[] }[];

  constructor(listing: DeskListing, valuation: Valuation) {
    this.#listing = listing;
    this.#valuation = valuation;
    this.#rates = new Float64Array(listing.assets.assets.length);
    this.#rates[valuation.reportingAsset] = 1;
    this.#assets = waysTo(valuation.reportingAsset, listing);
  }

  /** @param references by market @param isInDoubt whether a market's price must not count */
  update(references: readonly Reference[], isInDoubt?: (market: number) => boolean): void {
    for (const { asset, ways } of this.#assets) {
      for (const way of ways) {
        if (isInDoubt?.(way.market) === true) continue;
        const reference = references[way.market];
        // A dead venue's price goes stale, so it is used only for lack of a better one.
        if (reference.isDegraded && this.#rates[asset] > 0) continue;
        if (this.#take(asset, this.#rateBy(way, midHalfTicks(reference)))) break;
      }
    }
  }

  /** Takes a price of a market for its rate where there is none yet. */
  learn(market: number, priceTicks: Ticks): void {
    for (const { asset, ways } of this.#assets) {
      const way = ways.find((candidate) => candidate.market === market);
      if (way !== undefined && this.#rates[asset] === 0) this.#take(asset, this.#rateBy(way, 2 * priceTicks));
    }
  }

  #take(asset: number, rate: number): boolean {
    if (!(rate > 0)) return false;
    this.#rates[asset] = rate;
    this.#valuation.setRate(asset, rate);
    return true;
  }

  /** 0 where it is not known. */
  #rateBy({ market, nearer, isBase }: Way, mid: number): number {
    if (mid === 0) return 0;
    const { tickLotUnits, lotUnits } = this.#listing.markets[market].listed;
    const quoteForBase = (mid * tickLotUnits) / 2 / lotUnits;
    return isBase ? this.#rates[nearer] * quoteForBase : this.#rates[nearer] / quoteForBase;
  }
}

function waysTo(reportingAsset: number, { markets }: DeskListing): { asset: number; ways: Way[] }[] {
  const steps = new Map([[reportingAsset, 0]]);
  const found = new Map<number, Way[]>();
  // Grows while it is walked: an asset's own markets lead on from it.
  const reached = [reportingAsset];
  for (const nearer of reached) {
    const next = (steps.get(nearer) ?? 0) + 1;
    for (const { number: market, listed } of markets) {
      const isBase = listed.quoteAsset === nearer;
      if (!isBase && listed.baseAsset !== nearer) continue;
      const asset = isBase ? listed.baseAsset : listed.quoteAsset;
      if (!steps.has(asset)) {
        steps.set(asset, next);
        reached.push(asset);
      }
      if (steps.get(asset) === next) found.set(asset, [...(found.get(asset) ?? []), { market, nearer, isBase }]);
    }
  }
  return reached.slice(1).map((asset) => ({ asset, ways: found.get(asset) ?? [] }));
}
