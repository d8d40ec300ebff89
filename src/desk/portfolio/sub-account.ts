import type { Listed } from "../../model/listing.ts";
import { Amounts } from "./amounts.ts";
import { Position } from "./position.ts";

/** The books of one user of the desk's venue accounts: a strategy, an agent, or the house, which owns the remainder. */
export class SubAccount {
  readonly name: string;
  /** By market. */
  readonly positions: readonly Position[];
  /** Fees net of rebates, by asset. */
  readonly fees = new Amounts();
  /** Net funding received, by asset. */
  readonly funding = new Amounts();
  /** Profit realized in markets that the desk no longer lists, by asset. */
  readonly delisted = new Amounts();
  /** By venue: `funding` and `delisted` less `fees`. Empty unless the desk divides its budget, or an agent has several venues. */
  readonly receivedAt: readonly Amounts[];

  constructor(name: string, listed: readonly Listed[], venues = 0) {
    this.receivedAt = Array.from({ length: venues }, () => new Amounts());
    this.name = name;
    this.positions = listed.map((each) => new Position(each));
  }

  /** The fees in a coin that its positions at a venue still include. Below 0, a fraction of a lot waits for the next fee. */
  feesInKind(venue: number, coin: number): bigint {
    const there = this.receivedAt.at(venue);
    const isAllFees = this.funding.of(coin) === 0n && this.delisted.of(coin) === 0n;
    return there !== undefined && isAllFees ? -there.of(coin) : this.fees.of(coin);
  }

  payFee(venue: number, asset: number, units: bigint): void {
    this.fees.add(asset, units);
    this.receivedAt.at(venue)?.add(asset, -units);
  }

  receiveFunding(venue: number, asset: number, units: bigint): void {
    this.funding.add(asset, units);
    this.receivedAt.at(venue)?.add(asset, units);
  }
}
