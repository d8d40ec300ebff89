import type { Ticks, Units } from "../../core/units.ts";
import type { DeskMarket } from "../model/listing.ts";

/**
 * Values positions in the asset in which the desk reports. Nothing is rounded: a lot may be worth less than that asset's
 * smallest unit, and a thousand lots would be counted a thousand times too dear, those of a hedge as well.
 */
export class Valuation {
  readonly reportingAsset: number;
  /** By asset: units of the reporting asset for one of its units; 0 where no rate is known. */
  readonly #rates: Float64Array;

  constructor(reportingAsset: number, assets: number) {
    this.reportingAsset = reportingAsset;
    this.#rates = new Float64Array(assets);
    this.#rates[reportingAsset] = 1;
  }

  setRate(asset: number, rate: number): void {
    if (asset !== this.reportingAsset) this.#rates[asset] = rate;
  }

  /** @returns Infinity without a rate, so that the amount passes no limit */
  unitsOf(asset: number, units: Units): Units {
    const rate = this.#rates[asset];
    return units === 0 ? 0 : units * (rate > 0 ? rate : Infinity);
  }

  /** An amount's value to the nearest unit, for holdings rather than risk. Undefined without a rate. */
  worthOf(asset: number, units: Units): Units | undefined {
    const rate = this.#rates[asset];
    return rate > 0 || units === 0 ? Math.round(units * rate) : undefined;
  }

  unitsOfLot({ listed }: DeskMarket, priceTicks: Ticks): Units {
    return this.unitsOf(listed.quoteAsset, priceTicks * listed.tickLotUnits);
  }
}
