import type { FastBook } from "../../market/fast-book.ts";
import { CommandWord } from "../../model/command.ts";
import type { Listed } from "../../model/listing.ts";
import { sideOf } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { Amount } from "./amount.ts";
import { amountOf, amountText, DECIMALS, larger, over, times } from "./amount.ts";
import { Tape } from "./tape.ts";

export type Product = "spot" | "usdm";
export type Listing = "trading" | "suspended" | "delisted";

const BANDS = {
  spot: { up: amountOf("5"), down: amountOf("0.2") },
  usdm: { up: amountOf("1.05"), down: amountOf("0.95") },
};

/** A book of the simulated venue as a Binance symbol. */
export class BrokerMarket {
  readonly product: Product;
  readonly symbol: string;
  readonly base: string;
  readonly quote: string;
  readonly listed: Listed;
  readonly book: FastBook;
  readonly tick: Amount;
  readonly lot: Amount;
  /** The value of a point. */
  readonly multiplier: Amount;
  readonly minNotional: Amount;
  readonly tape = new Tape();
  /** The number of the book's last change. */
  sequence = 0;
  /** The steps of new orders, which are multiples of the book's. */
  grid: Readonly<Record<"tick" | "lot", Amount>>;
  /** Bounds of an order's price, as factors of the average price on spot and of the mark price on USD-M. */
  band: Readonly<Record<"up" | "down", Amount>>;
  listing: Listing = "trading";
  /** On spot, what an account needs to trade here. Every account has only `SPOT`. */
  permission = "SPOT";
  /** The kernel time at which a suspension ends. */
  reopensNs = Infinity;
  readonly #tickLot: Amount;
  #average = { minute: -1, trades: 0, price: 0n };

  constructor(listed: Listed, book: FastBook, terms: { readonly product: Product; readonly minNotional: string }) {
    const { symbol, base, quote, tick, lot, multiplier = 1 } = listed.instrument;
    this.product = terms.product;
    this.symbol = symbol;
    this.base = base;
    this.quote = quote;
    this.listed = listed;
    this.book = book;
    this.tick = amountOf(tick.text);
    this.lot = amountOf(lot.text);
    this.grid = { tick: this.tick, lot: this.lot };
    this.band = BANDS[terms.product];
    this.multiplier = amountOf(multiplier.toFixed(DECIMALS));
    this.#tickLot = times(this.tick, this.size(1));
    const ofVenue = (BigInt(listed.notionalUnitsMin) * this.#tickLot) / BigInt(listed.tickLotUnits);
    this.minNotional = larger(amountOf(terms.minNotional), ofVenue);
  }

  get lastTicks(): number {
    return this.book.lastPriceTicks || this.listed.instrument.referencePriceTicks;
  }

  /** The best price that clients see; 0 for none. A suspended symbol keeps its orders, but shows no book. */
  shownTicks(side: Side): number {
    return this.listing === "trading" ? this.book.bestPriceTicks(side) : 0;
  }

  /** The last price where a side is empty. */
  get mid(): Amount {
    const [bid, ask] = [this.book.bestPriceTicks(Side.buy), this.book.bestPriceTicks(Side.sell)];
    return bid > 0 && ask > 0 ? this.price(bid + ask) / 2n : this.price(this.lastTicks);
  }

  /** Weighted by volume over the last five minutes. */
  averagePrice(now: number): Amount {
    const minute = now - (now % 60_000);
    const trades = this.book.tradeCount;
    if (this.#average.minute === minute && this.#average.trades === trades) return this.#average.price;
    const { quote, lots } = this.tape.candles.between(minute - 300_000, minute + 60_000);
    this.#average = { minute, trades, price: lots > 0 ? over(quote, this.size(lots)) : this.price(this.lastTicks) };
    return this.#average.price;
  }

  /** Rounds an order of the population, which knows only the book's grid. One of less than a step is then rejected. */
  fitToGrid(words: Int32Array, at: number): void {
    if (this.grid.tick === this.tick && this.grid.lot === this.lot) return;
    const step = Number(this.grid.tick / this.tick);
    const round = sideOf(words[at + CommandWord.flags]) === Side.buy ? Math.floor : Math.ceil;
    words[at + CommandWord.priceTicks] = round(words[at + CommandWord.priceTicks] / step) * step;
    words[at + CommandWord.qtyLots] -= words[at + CommandWord.qtyLots] % Number(this.grid.lot / this.lot);
  }

  /** The price of a side's level, counted from 1; 0 if the book is not that deep. */
  levelTicks(side: Side, level: number): number {
    let ticks: number = this.book.bestPriceTicks(side);
    for (let count = 1; count < level && ticks > 0; count++) ticks = this.book.nextPriceTicks(side, ticks);
    return ticks;
  }

  price(ticks: number): Amount {
    return BigInt(ticks) * this.tick;
  }

  qty(lots: number): Amount {
    return BigInt(lots) * this.lot;
  }

  /** What a price is multiplied by to give a notional. */
  size(lots: number): Amount {
    return times(this.qty(lots), this.multiplier);
  }

  notional(ticks: number, lots: number): Amount {
    return BigInt(ticks) * BigInt(lots) * this.#tickLot;
  }

  priceText(ticks: number): string {
    return amountText(this.price(ticks), this.product === "spot" ? DECIMALS : this.listed.instrument.tick.scale);
  }

  qtyText(lots: number): string {
    return amountText(this.qty(lots), this.product === "spot" ? DECIMALS : this.listed.instrument.lot.scale);
  }
}
