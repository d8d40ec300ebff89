import { assert } from "../core/assert.ts";
import type { Problem } from "../core/errors.ts";
import { UserError } from "../core/errors.ts";
import type { Units } from "../core/units.ts";
import type { Instrument } from "./instrument.ts";

/**
 * An asset that accounts hold. Its smallest unit is fine enough for every listed instrument that trades or pays in
 * it.
 */
export interface Asset {
  readonly code: string;
  /** Decimals of its smallest unit. */
  readonly decimals: number;
}

/** An instrument of a run, with its assets' numbers and its values in the assets' common units. */
export interface Listed {
  readonly instrument: Instrument;
  /** Its number at its venue. */
  readonly index: number;
  readonly baseAsset: number;
  readonly quoteAsset: number;
  /** One tick times one lot, in units of the quote asset. */
  readonly tickLotUnits: Units;
  /** One lot, in units of the base asset. */
  readonly lotUnits: Units;
  /** Minimum notional of a priced order, in units of the quote asset. */
  readonly notionalUnitsMin: Units;
}

/** All assets of a run, in order of first use. */
export class AssetTable {
  readonly assets: readonly Asset[];
  readonly #byCode: ReadonlyMap<string, number>;

  constructor(instruments: readonly Instrument[]) {
    const decimals = new Map<string, number>();
    const need = (code: string, count: number): unknown => decimals.set(code, Math.max(count, decimals.get(code) ?? 0));
    for (const instrument of instruments) {
      need(instrument.base, instrument.baseDecimals);
      need(instrument.quote, instrument.quoteDecimals);
    }
    this.assets = [...decimals].map(([code, count]) => ({ code, decimals: count }));
    this.#byCode = new Map(this.assets.map(({ code }, index) => [code, index]));
  }

  /** The number of an asset; -1 if no instrument uses it. */
  indexOf(code: string): number {
    return this.#byCode.get(code) ?? -1;
  }

  /**
   * Lists one of the instruments for which the table was created.
   * @throws {UserError} when its amounts cannot be exact in the units that its assets' other instruments require
   */
  list(instrument: Instrument, index: number): Listed {
    const baseAsset = this.indexOf(instrument.base);
    const quoteAsset = this.indexOf(instrument.quote);
    assert(baseAsset >= 0 && quoteAsset >= 0, "an instrument is one of those given to the asset table");
    const problems: Problem[] = [];
    const inAsset = (units: Units, asset: number, decimals: number, path: string): Units => {
      const { code, decimals: finest } = this.assets[asset];
      assert(finest >= decimals, "an instrument is one of those given to the asset table");
      const scaled = BigInt(units) * 10n ** BigInt(finest - decimals);
      // A desk's books are bigint, and need only exact factors. Powers of ten are exact floats up to 10^22.
      const isExact = instrument.isExternal === true && (path === "minNotional" || BigInt(Number(scaled)) === scaled);
      if (scaled > BigInt(Number.MAX_SAFE_INTEGER) && !isExact) {
        const message = `it is ${scaled} of ${code}'s smallest unit, 10^-${finest}, which another instrument requires; expected at most 2^53`;
        problems.push({ path, message });
      }
      return Number(scaled);
    };
    const listed: Listed = {
      instrument,
      index,
      baseAsset,
      quoteAsset,
      tickLotUnits: inAsset(instrument.tickLotUnits, quoteAsset, instrument.quoteDecimals, "tick"),
      lotUnits: inAsset(instrument.lotUnits, baseAsset, instrument.baseDecimals, "lot"),
      notionalUnitsMin: inAsset(instrument.notionalUnitsMin, quoteAsset, instrument.quoteDecimals, "minNotional"),
    };
    if (problems.length > 0) throw new UserError(`instrument ${instrument.symbol} cannot be listed`, { problems });
    return listed;
  }
}
