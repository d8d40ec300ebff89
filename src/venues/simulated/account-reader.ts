import type { Nanos } from "../../core/units.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import type { AccountCharge, VenueAccount, VenueOrder } from "../../desk/model/venue-account.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import {
  AccountBalanceWord,
  AccountEndWord,
  AccountFillWord,
  AccountOrderWord,
  AccountPartWord,
  AccountPaymentWord,
  AccountPositionWord,
} from "../../model/account-query.ts";
import { RecordKind } from "../../model/record.ts";
import type { Side } from "../../model/side.ts";

interface Parts {
  /** The venue's number of the answer; 0 until its first record has come. */
  answer: number;
  /** Places of the records that have come. */
  readonly places: Set<number>;
  /** How many of them are fills. */
  fills: number;
  readonly orders: VenueOrder[];
  readonly positions: VenueAccount["positions"][number][];
  readonly balances: { readonly asset: number; readonly units: bigint }[];
  readonly charges: AccountCharge[];
  /** From the end record, which may arrive out of order: the record count and the snapshot's time. */
  end: { readonly records: number; readonly asOfNs: Nanos } | undefined;
}

/**
 * Assembles an account snapshot from its records. A missing record invalidates it, except that fills from earlier
 * answers may close gaps: fills are immutable, and too many to all pass a lossy line at once.
 */
export class AccountReader {
  readonly #venue: number;
  /** By the venue's own number of the instrument. */
  readonly #markets: readonly DeskMarket[];
  readonly #clientOrderId: (orderId: number) => string;
  #request = 0;
  #fillsSinceNs: Nanos = 0;
  #parts = noParts();
  /** Every fill that any answer has reported since the time that was asked for last. */
  readonly #fills = new Map<string, VenueFill>();

  constructor(venue: number, markets: readonly DeskMarket[], clientOrderId: (orderId: number) => string) {
    this.#venue = venue;
    this.#markets = markets;
    this.#clientOrderId = clientOrderId;
  }

  /** Starts a request; answers to earlier ones are ignored. */
  begin(request: number, fillsSinceNs: Nanos): void {
    this.#request = request;
    this.#fillsSinceNs = fillsSinceNs;
    this.#parts = noParts();
    for (const [key, { venueTimeNs }] of this.#fills) if (venueTimeNs < fillsSinceNs) this.#fills.delete(key);
  }

  /** @returns the account, with the last record of it that comes */
  read(words: Int32Array, doubles: Float64Array, at: number): VenueAccount | undefined {
    if (words[at + AccountPartWord.request] !== this.#request) return undefined;
    const answer = words[at + AccountPartWord.answer];
    if (this.#parts.answer === 0) this.#parts.answer = answer;
    if (this.#parts.answer !== answer) return undefined;
    if (words[at] === RecordKind.accountEnd) {
      const asOfNs = doubles[(at + AccountEndWord.asOfNs) >> 1];
      this.#parts.end = { records: words[at + AccountEndWord.records], asOfNs };
    } else {
      const place = words[at + AccountPartWord.place];
      if (!this.#parts.places.has(place)) this.#add(words, doubles, at);
      this.#parts.places.add(place);
    }
    return this.#whole();
  }

  /** The account, when no record of it is missing. */
  #whole(): VenueAccount | undefined {
    const { places, fills: reported, answer: _answer, end, ...parts } = this.#parts;
    if (end === undefined) return undefined;
    const records = places.size;
    if (records !== end.records && records - reported + this.#fills.size !== end.records) return undefined;
    this.#request = 0;
    this.#parts = noParts();
    const fills = [...this.#fills.values()];
    return { venue: this.#venue, asOfNs: end.asOfNs, fillsSinceNs: this.#fillsSinceNs, fills, ...parts };
  }

  #add(words: Int32Array, doubles: Float64Array, at: number): void {
    const { orders, positions, balances } = this.#parts;
    const market = this.#markets[words[at + AccountOrderWord.instrument]];
    switch (words[at]) {
      case RecordKind.accountOrder:
        orders.push({
          market: market.number,
          clientOrderId: this.#clientOrderId(words[at + AccountOrderWord.orderId]),
          side: words[at + AccountOrderWord.side] as Side,
          priceTicks: words[at + AccountOrderWord.priceTicks],
          qtyLots: words[at + AccountOrderWord.qtyLots],
          filledLots: words[at + AccountOrderWord.filledLots],
        });
        break;
      case RecordKind.accountFill: {
        this.#parts.fills++;
        const fillId = String(words[at + AccountFillWord.tradeId]);
        const clientOrderId = this.#clientOrderId(words[at + AccountFillWord.orderId]);
        this.#fills.set(`${clientOrderId} ${fillId}`, {
          market: market.number,
          fillId,
          clientOrderId,
          side: words[at + AccountFillWord.side] as Side,
          priceTicks: words[at + AccountFillWord.priceTicks],
          qtyLots: words[at + AccountFillWord.qtyLots],
          feeUnits: doubles[(at + AccountFillWord.feeUnits) >> 1],
          feeAsset: market.listed.quoteAsset,
          liquidity: words[at + AccountFillWord.isMaker] === 1 ? "maker" : "taker",
          venueTimeNs: doubles[(at + AccountFillWord.timeNs) >> 1],
        });
        break;
      }
      case RecordKind.accountPosition:
        positions.push({
          market: market.number,
          lots: words[at + AccountPositionWord.lots],
          markTicks: words[at + AccountPositionWord.markTicks],
        });
        break;
      case RecordKind.accountBalance:
        balances.push({
          asset: words[at + AccountBalanceWord.asset],
          units: BigInt(doubles[(at + AccountBalanceWord.units) >> 1]),
        });
        break;
      case RecordKind.accountPayment:
        this.#parts.charges.push({
          market: market.number,
          kind: words[at + AccountPaymentWord.isFunding] === 1 ? "funding" : "fee",
          units: BigInt(doubles[(at + AccountPaymentWord.units) >> 1]),
          atNs: doubles[(at + AccountPaymentWord.atNs) >> 1],
        });
        break;
      default:
    }
  }
}

function noParts(): Parts {
  return {
    answer: 0,
    places: new Set(),
    fills: 0,
    orders: [],
    positions: [],
    balances: [],
    charges: [],
    end: undefined,
  };
}
