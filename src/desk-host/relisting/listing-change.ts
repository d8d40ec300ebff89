import type { DecimalGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import type { AssetUnits } from "../../desk/model/entries/portfolio-entry.ts";
import type { DeskListing, DeskMarket } from "../../desk/model/listing.ts";

/** A market's number in a new listing, and how many new ticks and lots an old one is. */
export interface MovedMarket {
  readonly number: number;
  readonly ticks: number;
  readonly lots: number;
}

/** Converts markets, assets and amounts from one listing of the same venues to another. */
export class ListingChange {
  readonly from: DeskListing;
  readonly to: DeskListing;
  /** By old number; undefined for a market that is gone. */
  readonly markets: readonly (MovedMarket | undefined)[];

  /** @throws {UserError} if a new grid does not divide the old one */
  constructor({ from, to }: Readonly<Record<"from" | "to", DeskListing>>) {
    this.from = from;
    this.to = to;
    this.markets = from.markets.map((old) => {
      const { symbol } = old.listed.instrument;
      const now = to.markets.find(({ venue, listed }) => venue === old.venue && listed.instrument.symbol === symbol);
      return now && moved(old, now);
    });
  }

  /** Whether a market was added or removed. */
  get hasOtherMarkets(): boolean {
    return this.markets.includes(undefined) || this.markets.length !== this.to.markets.length;
  }

  /** An asset's new number; -1 if it is gone. */
  asset(asset: number): number {
    return this.to.assets.indexOf(this.from.assets.assets[asset].code);
  }

  /** An amount of an asset that stays. Its unit gets coarser when its finest market goes, which drops less than a unit. */
  units(asset: number, units: bigint): bigint {
    const [before, after] = [this.from.assets.assets[asset], this.to.assets.assets[this.asset(asset)]];
    return (units * 10n ** BigInt(after.decimals)) / 10n ** BigInt(before.decimals);
  }

  money(asset: number, units: number): number {
    return Number.isFinite(units) ? Number(this.units(asset, BigInt(Math.round(units)))) : units;
  }

  /** Leaves out assets that are gone. */
  amounts(amounts: AssetUnits): AssetUnits {
    return amounts
      .filter(([asset]) => this.asset(asset) >= 0)
      .map(([asset, units]) => [this.asset(asset), this.units(asset, units)]);
  }

  quoteOf(market: number): number {
    return this.from.markets[market].listed.quoteAsset;
  }

  /**
   * Converts something that belongs to one market, at any depth. It goes by the fields' names, which end in their
   * unit, so a new field of an order needs no line here.
   * @returns nothing if the market is gone
   */
  within<Value extends object>(market: number, value: Value): Value[] {
    const now = this.markets[market];
    if (now === undefined) return [];
    const convert = (found: unknown, name: string): unknown => {
      if (Array.isArray(found)) return found.map((each) => convert(each, name));
      if (found instanceof Object)
        return Object.fromEntries(Object.entries(found).map(([key, each]) => [key, convert(each, key)]));
      if (typeof found === "bigint") return this.units(this.quoteOf(market), found);
      if (typeof found !== "number") return found;
      if (name === "market") return now.number;
      if (name.endsWith("TickLots")) return found * now.ticks * now.lots;
      if (name.endsWith("Ticks")) return found * now.ticks;
      return name === "lots" || name.endsWith("Lots") ? found * now.lots : found;
    };
    return [convert(value, "") as Value];
  }
}

function moved(
  { listed: { instrument: old } }: DeskMarket,
  { number, listed: { instrument: now } }: DeskMarket,
): MovedMarket {
  if (old.base !== now.base || old.quote !== now.quote)
    throw new UserError(
      `${old.symbol}: expected ${old.base}/${old.quote} as in the journal, found ${now.base}/${now.quote}`,
    );
  const [ticks, lots] = (["tick", "lot"] as const).map((grid) => {
    const [whole, part] = [widened(old[grid], now[grid]), widened(now[grid], old[grid])];
    if (whole % part === 0n) return Number(whole / part);
    throw new UserError(
      `${old.symbol}: expected a ${grid} that divides the journal's ${old[grid].text}, found ${now[grid].text}`,
    );
  });
  return { number, ticks, lots };
}

function widened({ stepUnits }: DecimalGrid, { scale }: DecimalGrid): bigint {
  return BigInt(stepUnits) * 10n ** BigInt(scale);
}
