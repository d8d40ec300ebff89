import type { BalanceMovement, ExchangeFee, ExchangeFill, LiquidationCharge } from "../../connectors/connector.ts";
import { FINEST_DECIMALS, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import { MINUTE_MS } from "../../core/bar-interval.ts";
import { unitsText } from "../../core/units-text.ts";
import type { AccountCharge } from "../../desk/model/venue-account.ts";
import { shareOut } from "../../desk/portfolio/share-out.ts";
import type { AccountParts } from "./line-parts.ts";

/** A liquidation's fills and its charge are this close in time. A fill waits no longer for a charge. */
const NEAR_MS = 5_000;
/** The pauses before each read of the ledger. The first lets the other fills of a liquidation arrive. */
const PAUSES_MS = [250, 750, 1_500, 2_500];
/** Fills that are this close to each other are of one liquidation. */
const TOGETHER_MS = 1_000;

/**
 * Makes the charge for a liquidation a fee of its fills. The exchange shows it only in its ledger, so those fills wait
 * until it is there. Snapshots list the ledger's charges too, and the desk books what no fill of its own has taken. Both
 * name a charge by its market and time, under which the journal keeps the booked sum, so it counts once across a restart.
 */
export class LiquidationCharges {
  readonly #parts: AccountParts;
  /** By fill: its shares of charges, once they are settled. */
  readonly #shares = new Map<string, readonly ExchangeFee[]>();
  /** The ledger's rows that have gone into `#shares` or into a snapshot. No further fill takes them. */
  readonly #shared: LiquidationCharge[] = [];
  /** By fill. */
  readonly #waiting = new Map<string, ExchangeFill>();
  #search: Promise<void> | undefined;

  constructor(parts: AccountParts) {
    this.#parts = parts;
  }

  /** @returns the same fills, those of liquidations with their charges among their `otherFees` */
  async addTo<Fill extends ExchangeFill>(fills: readonly Fill[]): Promise<readonly Fill[]> {
    if (this.#parts.connector.liquidationCharges === undefined) return fills;
    const isUnsettled = (fill: Fill): boolean => fill.byExchange === "liquidation" && !this.#shares.has(keyOf(fill));
    while (fills.some(isUnsettled)) {
      for (const fill of fills.filter(isUnsettled)) this.#waiting.set(keyOf(fill), fill);
      await (this.#search ??= this.#settleWaiting().finally(() => (this.#search = undefined)));
    }
    return fills.map((fill) => {
      const shares = this.#shares.get(keyOf(fill)) ?? [];
      return shares.length === 0 ? fill : { ...fill, otherFees: [...(fill.otherFees ?? []), ...shares] };
    });
  }

  /** All charges since a time, summed by market and time. Those that a waiting fill may still take are left out. */
  async list(sinceMs: number): Promise<AccountCharge[]> {
    const { connector, terms } = this.#parts;
    // A connector may sum a charge from several rows, and get it wrong where the list begins among them.
    const rows = (await connector.liquidationCharges?.(Math.max(0, Math.floor(sinceMs) - MINUTE_MS))) ?? [];
    const charges = new Map<string, AccountCharge>();
    for (const row of rows) {
      const market = terms.markets.get(row.symbol);
      if (market === undefined || row.timeMs < sinceMs || row.asset !== market.listed.instrument.quote) continue;
      if ([...this.#waiting.values()].some((fill) => isNear(row, fill))) continue;
      if (!this.#isShared(row)) this.#shared.push(row);
      const { decimals } = terms.options.listing.assets.assets[market.listed.quoteAsset];
      const key = `${row.symbol} ${row.timeMs}`;
      const units = (charges.get(key)?.units ?? 0n) - nearestUnits(decimals, row.amount);
      charges.set(key, { market: market.number, kind: "liquidation", units, atNs: terms.nsOf(row.timeMs) });
    }
    return [...charges.values()];
  }

  /** Whether the desk hears of a row of the ledger as a liquidation's charge. */
  isCharge(row: BalanceMovement): boolean {
    return this.#shared.some((charge) => isSameRow(charge, row));
  }

  #isShared(row: LiquidationCharge): boolean {
    return this.#shared.some((old) => old.symbol === row.symbol && isSameRow(old, row));
  }

  async #settleWaiting(): Promise<void> {
    const { connector, pause } = this.#parts;
    let charges: readonly LiquidationCharge[] = [];
    for (const pauseMs of PAUSES_MS) {
      if (!(await pause(pauseMs))) throw new Error("the line has ended");
      const firstMs = Math.min(...Array.from(this.#waiting.values(), ({ timeMs }) => timeMs));
      const rows = (await connector.liquidationCharges?.(firstMs - NEAR_MS)) ?? [];
      charges = rows.filter((row) => !this.#isShared(row));
      const mayStillBeCharged = (fill: ExchangeFill): boolean =>
        connector.nowMs() - fill.timeMs < NEAR_MS && !charges.some((charge) => isNear(charge, fill));
      if (![...this.#waiting.values()].some(mayStillBeCharged)) break;
    }
    this.#share(charges, [...this.#waiting.values()]);
    this.#waiting.clear();
  }

  #share(charges: readonly LiquidationCharge[], fills: readonly ExchangeFill[]): void {
    const { assets } = this.#parts.terms.options.listing;
    const shares = new Map(fills.map((fill) => [fill, [] as ExchangeFee[]]));
    for (const charge of charges) {
      const payers = fillsChargedBy(charge, fills);
      const asset = assets.indexOf(charge.asset);
      if (payers.length === 0 || asset < 0) continue;
      const { decimals } = assets.assets[asset];
      const weights = payers.map(({ qty }) => nearestUnits(FINEST_DECIMALS, qty));
      const parts = shareOut(-nearestUnits(decimals, charge.amount), weights);
      for (const [place, payer] of payers.entries())
        shares
          .get(payer)
          ?.push({ fee: unitsText(parts[place], decimals), feeAsset: charge.asset, chargedMs: charge.timeMs });
      this.#shared.push(charge);
    }
    for (const [fill, fees] of shares) this.#shares.set(keyOf(fill), fees);
  }
}

/** The fills of the liquidation that is nearest to a charge, in an order that does not depend on how they arrived. */
function fillsChargedBy(charge: LiquidationCharge, fills: readonly ExchangeFill[]): ExchangeFill[] {
  const gapMs = ({ timeMs }: ExchangeFill): number => Math.abs(timeMs - charge.timeMs);
  const near = fills.filter((fill) => isNear(charge, fill));
  const nearestMs = Math.min(...near.map(gapMs));
  return near
    .filter((fill) => gapMs(fill) <= nearestMs + TOGETHER_MS)
    .toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

function isNear(charge: LiquidationCharge, fill: ExchangeFill): boolean {
  return charge.symbol === fill.symbol && Math.abs(charge.timeMs - fill.timeMs) <= NEAR_MS;
}

function isSameRow(one: BalanceMovement, other: BalanceMovement): boolean {
  return one.timeMs === other.timeMs && one.asset === other.asset && one.amount === other.amount;
}

function keyOf({ symbol, orderId, fillId }: ExchangeFill): string {
  return `${symbol} ${orderId} ${fillId}`;
}
