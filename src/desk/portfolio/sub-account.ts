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

  constructor(name: string, listed: readonly Listed[]) {
    this.name = name;
    this.positions = listed.map((each) => new Position(each));
  }
}
