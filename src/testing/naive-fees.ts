import type { FeeSchedule } from "../market/fees.ts";
import { VOLUME_SLICES } from "../market/traded-volume.ts";

interface NaiveTrade {
  readonly owners: readonly number[];
  readonly notional: bigint;
  readonly atNs: number;
}

export interface CallFill {
  readonly owner: number;
  readonly orderId: number;
  readonly isBuy: boolean;
  readonly notional: bigint;
}

/** Fees as docs/reference/accounts.md describes them: keeps every trade, adds up anew each time, and counts in bigints. */
export class NaiveFees {
  readonly #areOne: (owner: number, other: number) => boolean;
  readonly #trades: NaiveTrade[] = [];

  /** @param areOne whether two owners are the same party */
  constructor(areOne: (owner: number, other: number) => boolean) {
    this.#areOne = areOne;
  }

  /** What taker and maker pay for a trade, which then counts as theirs. */
  price(
    fees: FeeSchedule,
    trade: {
      readonly taker: number;
      readonly maker: number;
      readonly notional: bigint;
      readonly atNs: number;
    },
  ): { readonly taker: bigint; readonly maker: bigint } {
    const { taker, maker, notional, atNs } = trade;
    const wash = this.#areOne(taker, maker) ? (fees.washMillionths ?? 0) : 0;
    const takerTier = this.#tierOf(fees, taker, atNs);
    const makerTier = this.#tierOf(fees, maker, atNs);
    const priced = {
      taker: feeOf(fees, notional, takerTier.takerMillionths + wash),
      maker: feeOf(fees, notional, makerTier.makerMillionths + wash),
    };
    if (!this.#areOne(taker, maker) && priced.taker + priced.maker > 0n)
      this.#trades.push({ owners: [taker, maker], notional, atNs });
    return priced;
  }

  /** What each fill of one call pays. */
  priceCall(fees: FeeSchedule, fills: readonly CallFill[], atNs: number): bigint[] {
    const wash = BigInt(fees.washMillionths ?? 0);
    const rates = fills.map(({ owner }) => Math.max(0, this.#tierOf(fees, owner, atNs).makerMillionths));
    const traded = (owner: number, isBuy: boolean, among = fills): bigint =>
      sumOf(among.filter((fill) => fill.isBuy === isBuy && this.#areOne(fill.owner, owner)));
    return fills.map(({ owner, orderId, isBuy, notional }, place) => {
      const before = fills.slice(0, place);
      const [bought, sold] = [traded(owner, true), traded(owner, false)];
      const both = smaller(bought, sold);
      const net = bought + sold - 2n * both;
      if (!before.some((fill) => this.#areOne(fill.owner, owner)) && feeOf(fees, net, rates[place]) > 0n)
        this.#trades.push({ owners: [owner], notional: net, atNs });
      const filled = sumOf(before.filter((fill) => fill.owner === owner && fill.orderId === orderId));
      const toSurcharge = both - smaller(both, traded(owner, isBuy, before) - filled);
      const feeUpTo = (units: bigint): bigint => {
        const [own, extra] = [units * BigInt(rates[place]), smaller(units, toSurcharge) * wash];
        const [fee, least] = [own / 1_000_000n + extra / 1_000_000n, BigInt(fees.minimumUnits ?? 0)];
        return own + extra === 0n ? 0n : smaller(units, fee > least ? fee : least);
      };
      return feeUpTo(filled + notional) - feeUpTo(filled);
    });
  }

  #tierOf(fees: FeeSchedule, owner: number, nowNs: number): { takerMillionths: number; makerMillionths: number } {
    const { tiers = [], volumeWindowNs } = fees;
    if (tiers.length === 0) return fees;
    const sliceOf = (timeNs: number): number =>
      volumeWindowNs === undefined ? 0 : Math.floor(timeNs / (volumeWindowNs / VOLUME_SLICES));
    let volume = 0n;
    for (const { owners, notional, atNs } of this.#trades) {
      if (sliceOf(nowNs) - sliceOf(atNs) >= VOLUME_SLICES) continue;
      for (const side of owners) if (this.#areOne(side, owner)) volume += notional;
    }
    return tiers.findLast(({ volumeUnits }) => BigInt(volumeUnits) <= volume) ?? fees;
  }
}

/** The most that an order's fees can come to when it fills lot by lot. */
export function worstFee(fees: FeeSchedule, notional: bigint, lots: bigint): bigint {
  const rates = [fees, ...(fees.tiers ?? [])].flatMap((tier) => [tier.makerMillionths, tier.takerMillionths]);
  const rate = Math.max(...rates) + (fees.washMillionths ?? 0);
  const bound = lots * BigInt(fees.minimumUnits ?? 0) + (notional * BigInt(rate)) / 1_000_000n;
  return bound < notional ? bound : notional;
}

/** Bigints divide towards 0, as fees and rebates are rounded. */
function feeOf({ minimumUnits = 0 }: FeeSchedule, notional: bigint, millionths: number): bigint {
  const fee = (notional * BigInt(millionths)) / 1_000_000n;
  if (millionths <= 0) return fee;
  const least = BigInt(minimumUnits);
  const charged = fee > least ? fee : least;
  return charged < notional ? charged : notional;
}

function sumOf(fills: readonly CallFill[]): bigint {
  return fills.reduce((sum, { notional }) => sum + notional, 0n);
}

function smaller(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}
