import type { Nanos } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { Listed } from "../../model/listing.ts";
import { AssetTable } from "../../model/listing.ts";
import type { InstrumentTerms } from "./instrument-terms.ts";
import type { SwapTerms } from "./swap-terms.ts";

/** An instrument at a venue, as the desk names it. */
export interface DeskMarket {
  /** Its number among the desk's markets, from 0. */
  readonly number: number;
  /** Its venue's number among the desk's venues, from 0. */
  readonly venue: number;
  /** The instrument, with its values in units that are common to all of the desk's markets. */
  readonly listed: Listed;
  /** Of an instrument that the scenario describes. */
  readonly terms?: InstrumentTerms | undefined;
  /** Its venue's highest fee rate, if known. */
  readonly feeMillionthsMax?: number | undefined;
  /** Set if it is a pool. */
  readonly swaps?: SwapTerms | undefined;
}

export interface DeskVenue {
  readonly name: string;
  /** The instruments that the desk may trade there, in the order of the venue's own numbers. */
  readonly instruments: readonly Instrument[];
  /** How long a cancel takes by the venue's design, such as the wait for a block. */
  readonly cancelNs?: Nanos | undefined;
  readonly feeMillionthsMax?: number | undefined;
  /** Set if its instruments are pools. */
  readonly swaps?: SwapTerms | undefined;
  readonly termsOf?: (listed: Listed) => InstrumentTerms | undefined;
}

/** A desk's markets and assets. All venues count an asset in the same unit. */
export class DeskListing {
  readonly venues: readonly string[];
  /** By venue. */
  readonly cancelNs: readonly Nanos[];
  readonly markets: readonly DeskMarket[];
  readonly assets: AssetTable;

  /** @throws {UserError} when amounts of two instruments cannot be counted in one unit */
  constructor(venues: readonly DeskVenue[]) {
    this.venues = venues.map(({ name }) => name);
    this.cancelNs = venues.map(({ cancelNs = 0 }) => cancelNs);
    this.assets = new AssetTable(venues.flatMap(({ instruments }) => instruments));
    const markets: DeskMarket[] = [];
    for (const [venue, { instruments, termsOf, feeMillionthsMax, swaps }] of venues.entries()) {
      for (const [index, instrument] of instruments.entries()) {
        const listed = this.assets.list(instrument, index);
        markets.push({ number: markets.length, venue, listed, terms: termsOf?.(listed), feeMillionthsMax, swaps });
      }
    }
    this.markets = markets;
  }
}
