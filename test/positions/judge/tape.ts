import type { ExchangeFill } from "./evidence.ts";
import { demand, QTY_SLACK } from "./evidence.ts";

/** A trade that the user has asked for. Without `least` and `most`, exactly `qty` must trade. */
export interface Claim extends ExchangeFill {
  readonly why: string;
  readonly least?: number;
  readonly most?: number;
}

/** One market's fills during one step. Each wish must find its fills, and each fill its wish. */
export class Tape {
  /** Whether an order that had one attempt got less than it asked for. */
  hasShortfall = false;
  readonly #fills: readonly ExchangeFill[] | undefined;
  readonly #unclaimed: number[];

  /** @param fills left out for a rehearsal, in which every claim is met */
  constructor(fills?: readonly ExchangeFill[]) {
    this.#fills = fills;
    this.#unclaimed = fills?.map(({ qty }) => qty) ?? [];
  }

  get hasSeveralFills(): boolean {
    return this.#unclaimed.length > 1;
  }

  /** @returns what has traded for the claim, at its average price and the time of its first fill */
  take(claim: Claim): ExchangeFill {
    const fills = this.#fills;
    if (fills === undefined) return claim;
    const { side, why, least = claim.qty, most = claim.qty } = claim;
    let qty = 0;
    let notional = 0;
    let timeMs = Infinity;
    for (const [index, fill] of fills.entries()) {
      const left = this.#unclaimed[index];
      if (fill.side !== side || left === 0) continue;
      const fits = qty + left <= most + QTY_SLACK;
      if (!fits && qty >= most - QTY_SLACK) break;
      const taken = fits ? left : most - qty;
      this.#unclaimed[index] -= taken;
      qty += taken;
      notional += taken * fill.price;
      timeMs = Math.min(timeMs, fill.timeMs);
    }
    demand(qty >= least - QTY_SLACK, `${why} comes true`, { side, wanted: claim.qty, traded: qty });
    this.hasShortfall ||= least === 0 && qty < claim.qty - QTY_SLACK;
    return { side, qty, price: notional / qty, timeMs };
  }

  demandAllClaimed(): void {
    const surplus = this.#unclaimed.reduce((sum, qty) => sum + qty, 0);
    const fills = this.#fills?.map(({ side, qty, price }) => ({ side, qty, price }));
    demand(surplus === 0, "nothing trades unasked", { surplus, fills });
  }
}
