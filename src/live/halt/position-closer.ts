import { setTimeout as sleep } from "node:timers/promises";
import { formatOnGrid } from "../../core/decimal.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { MarketRules } from "../../desk/model/market-rules.ts";
import { closableUnder, hasReduceOnly, onStep } from "../../desk/model/market-rules.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import { splitOf, splitText } from "../../desk/model/share-split.ts";
import type { OutgoingOrder } from "../../desk/model/venue-port.ts";
import type { Listed } from "../../model/listing.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { cancelUntilClear, persistently } from "../exchange-link/cancel-at-exchange.ts";
import type { ExchangeAccess } from "../exchange-link/exchange-access.ts";
import { ExchangeMarket } from "../exchange-link/exchange-market.ts";
import { PriceBands } from "../exchange-link/price-bands.ts";
import type { TallyParts } from "./position-tally.ts";
import { PositionTally } from "./position-tally.ts";
import { type Cover, putStopsBack } from "./put-stops-back.ts";
import { sendOnce, UnknownFate } from "./send-once.ts";

/** How far beyond the market's price it trades, if the exchange's band allows that. */
const SLIPPAGE = 0.05;
/** It gives up after so many orders in a row that did not trade. */
const MISSES_MAX = 5;
const PRICE_MS = 10_000;
const PAUSE_MS = 250;
const COVER_TEXTS: Readonly<Record<Cover, string>> = {
  none: "It has NO STOP at the exchange",
  part: "A part of it has NO STOP at the exchange",
  all: "Its stop is back at the exchange",
};

export interface ClosedPosition {
  readonly venue: string;
  readonly symbol: string;
  /** In the base asset; negative for a short position. */
  readonly closed: string;
  /** Without a problem, this is too little for the exchange to take. */
  readonly left: string;
  readonly problem?: string | undefined;
}

export interface CloserOptions {
  /** Whether the user has canceled the stops on purpose, with `--all-orders`. */
  readonly keepsStopsOff?: boolean | undefined;
  /** Called before the stop is canceled or an order is sent, and after each fill that leaves lots to close. */
  readonly onProgress?: ((position: ClosedPosition) => void) | undefined;
}

type CloserParts = TallyParts & ExchangeAccess;

/** Closes what a desk holds in one market, in its absence. */
export class PositionCloser {
  readonly #parts: CloserParts;
  readonly #market: number;
  readonly #listed: Listed;
  readonly #symbol: string;
  readonly #tally: PositionTally;
  readonly #options: CloserOptions;
  #signal: AbortSignal | undefined;
  #feed: ExchangeMarket | undefined;
  #closedLots = 0;
  #leftLots: Lots;
  #keptLots: Lots = 0;
  #isUnprotected = false;

  constructor(parts: CloserParts, market: number, options: CloserOptions = {}) {
    this.#parts = parts;
    this.#options = options;
    this.#market = market;
    this.#listed = parts.journal.portfolio.listing.markets[market].listed;
    this.#symbol = this.#listed.instrument.symbol;
    const { positions, subAccounts } = parts.journal.portfolio;
    this.#leftLots = positions[market].lots - subAccounts[HOUSE].positions[market].lots;
    this.#tally = new PositionTally(parts, market);
  }

  get leftLots(): Lots {
    return this.#leftLots;
  }

  /** Whether it could trade now, or has nothing left to close. `close` must follow. */
  async isReady(): Promise<boolean> {
    try {
      await this.#look();
      return true;
    } catch {
      // `close` meets the same problem, and reports it.
      return false;
    }
  }

  /** @param keptLots they stay, because they offset a position that cannot be closed */
  async close(keptLots: Lots = 0, signal?: AbortSignal): Promise<ClosedPosition> {
    this.#keptLots = keptLots;
    this.#signal = signal;
    const problem = await this.#close().then(
      () => undefined,
      (error: unknown) => this.#giveUp(error),
    );
    this.#feed?.end();
    return { ...this.#position, problem };
  }

  get #position(): ClosedPosition {
    const [closed, left] = [this.#closedLots, this.#leftLots].map((lots) =>
      formatOnGrid(lots, this.#listed.instrument.lot),
    );
    return { venue: this.#parts.spec.name, symbol: this.#symbol, closed, left };
  }

  /** @returns the problem, and how what is left is protected if the desk's own stop is gone */
  async #giveUp(error: unknown): Promise<string> {
    const problem = this.#parts.explain(error);
    const cover = this.#isUnprotected ? await this.#protect(error) : this.#earlierCover;
    return cover === undefined ? problem : `${problem}. ${COVER_TEXTS[cover]}`;
  }

  async #protect(error: unknown): Promise<Cover> {
    const rules = this.#rules;
    // After an order of unknown fate, a stop might be for lots that are gone, and sell the owner's.
    if (rules === undefined || error instanceof UnknownFate || this.#options.keepsStopsOff === true) return "none";
    return putStopsBack(this.#parts, this.#tally, rules).catch((): Cover => "none");
  }

  /** What an earlier flatten has left in place of the desk's stops. */
  get #earlierCover(): Cover | undefined {
    const { lotsPutBack } = this.#tally;
    const rules = this.#rules;
    if (lotsPutBack === undefined || rules === undefined || this.#leftLots === 0) return undefined;
    if (lotsPutBack === 0) return "none";
    return lotsPutBack >= onStep(rules, Math.abs(this.#leftLots)) ? "all" : "part";
  }

  #checkNotInterrupted(): void {
    if (this.#signal?.aborted === true) throw new Error("the flatten was interrupted");
  }

  get #rules(): MarketRules | undefined {
    return this.#parts.terms.rules.find(({ market }) => market === this.#market);
  }

  /** Reads what is left. @throws {Error} if that cannot be traded */
  async #look(): Promise<MarketRules> {
    const { terms } = this.#parts;
    const rules = this.#rules;
    if (rules === undefined) throw new Error("the exchange does not list it");
    this.#leftLots = await persistently(() => this.#tally.heldLots());
    if (this.#leftLots === 0) return rules;
    if (rules.maySplit === true) await this.#checkNoSplit();
    const haltedAs = terms.filtersOf(this.#symbol)?.haltedAs;
    if (haltedAs !== undefined) throw new Error(`trading is halted (${haltedAs})`);
    await this.#bestTicks();
    return rules;
  }

  /** The journal counts old shares, so closing those would leave some behind, or sell the owner's. @throws {Error} */
  async #checkNoSplit(): Promise<void> {
    const { unexplained } = this.#tally;
    const lastTicks = this.#parts.journal.lastPrices.get(this.#market);
    if (unexplained === undefined || lastTicks === undefined) return;
    const ratio = splitOf(unexplained, lastTicks / (await this.#bestTicks()));
    if (ratio !== undefined)
      throw new Error(`it seems to have had ${splitText(ratio)}: start the desk, which books that and closes it`);
  }

  get #lotsToClose(): Lots {
    const keptLots = Math.max(0, Math.sign(this.#leftLots) * this.#keptLots);
    return Math.max(0, Math.abs(this.#leftLots) - keptLots);
  }

  async #close(): Promise<void> {
    const rules = await this.#look();
    if (this.#lotsToClose > 0) {
      this.#checkNotInterrupted();
      this.#options.onProgress?.(this.#position);
      // The stop stays until there is a price to trade at. It must then go first, and may fill meanwhile,
      // unless reduce-only keeps it from closing more than the desk holds.
      if (!hasReduceOnly(rules) || this.#tally.hasOthers) {
        await this.#cancelStops();
        this.#leftLots = await persistently(() => this.#tally.heldLots());
      }
      await this.#trade(rules);
    }
    if (this.#leftLots * this.#keptLots > 0)
      throw new Error("it is a leg of a hedged pair, and stays while the other leg cannot be closed");
    if (!this.#isUnprotected) await this.#cancelStops();
  }

  async #cancelStops(): Promise<void> {
    const { connector, terms } = this.#parts;
    const { resting } = await cancelUntilClear(
      connector,
      [this.#symbol],
      (order) => terms.isOurs(order) || terms.isOfFlatten(order),
    );
    if (resting > 0) throw new Error("its stop cannot be canceled");
    this.#isUnprotected = true;
  }

  async #trade(rules: MarketRules): Promise<void> {
    const { connector, terms, explain } = this.#parts;
    const market = this.#market;
    const bands = new PriceBands(this.#parts, (_market, side) => this.#feed?.bestTicks(side) ?? 0, this.#parts.spec);
    let problem = `nobody takes it within ${100 * SLIPPAGE}% and the exchange's band`;
    let priceTicks = await this.#bestTicks();
    for (let misses = 0; this.#lotsToClose > 0; await sleep(misses * PAUSE_MS)) {
      const sign = Math.sign(this.#leftLots);
      const { tickLotUnits } = this.#listed;
      const bestTicks = await this.#bestTicks();
      // The other side of the book follows a market that runs away, but not a hole that these orders have left.
      const facingTicks = this.#feed?.bestTicks(sign > 0 ? Side.sell : Side.buy) || priceTicks;
      if (sign * (priceTicks - facingTicks) > 0) priceTicks = facingTicks;
      const worstTicks = Math.round(priceTicks * (1 - sign * SLIPPAGE));
      const qtyLots = closableUnder(rules, this.#lotsToClose, bestTicks * tickLotUnits);
      if (qtyLots === 0) return;
      if (misses === MISSES_MAX) throw new Error(problem);
      this.#checkNotInterrupted();
      // An exchange values a small order at its limit.
      const leastTicks = rules.exemptsReduceOnly ? 1 : Math.ceil(rules.notionalUnitsMin / qtyLots / tickLotUnits);
      const order: OutgoingOrder = {
        market,
        clientOrderId: "",
        side: sign > 0 ? Side.sell : Side.buy,
        qtyLots,
        limitTicks: Math.max(worstTicks, leastTicks),
        isAtMarket: true,
        timeInForce: TimeInForce.IOC,
        postOnly: false,
        cancelsOwn: true,
        reducesAccount: true,
      };
      bands.doubt(market);
      const request = terms.requestOf({ ...order, limitTicks: await bands.limitOf(order) });
      if (typeof request === "string") throw new Error(`the order would be refused as ${request}`);
      const outcome = await sendOnce(connector, { ...request, clientOrderId: this.#tally.nextId });
      if (!(outcome instanceof Error)) this.#tally.orders++;
      const filledLots = outcome instanceof Error ? 0 : terms.orderOf(outcome).filledLots;
      this.#closedLots += sign * filledLots;
      this.#leftLots -= sign * filledLots;
      misses = filledLots > 0 ? 0 : misses + 1;
      if (filledLots > 0 && this.#lotsToClose > 0) this.#options.onProgress?.(this.#position);
      if (!(outcome instanceof Error)) continue;
      problem = explain(outcome);
      // The stop or the owner may have been faster.
      const heldLots = await persistently(() => this.#tally.heldLots());
      this.#leftLots = sign * Math.max(0, Math.min(sign * heldLots, sign * this.#leftLots));
    }
  }

  async #bestTicks(): Promise<Ticks> {
    const { connector, terms, feed, tell } = this.#parts;
    const driver = {
      get clockNs() {
        return Math.round(performance.now() * NS_PER_MILLISECOND);
      },
      isFallingBehind: false,
    };
    this.#feed ??= new ExchangeMarket({
      name: this.#symbol,
      market: this.#market,
      feed,
      instrument: this.#listed.instrument,
      grids: terms.gridsOf(this.#symbol),
      driver,
      tell,
      tap: (event, levels) => connector.onMarketEvent?.(event, { instrument: this.#listed.instrument, levels }),
      onDoubt: () => undefined,
      log: () => undefined,
      unixMs: () => connector.nowMs(),
    });
    for (const untilMs = performance.now() + PRICE_MS; performance.now() < untilMs; await sleep(PAUSE_MS)) {
      const ticks = this.#feed.bestTicks(this.#leftLots > 0 ? Side.buy : Side.sell);
      if (ticks > 0) return ticks;
    }
    throw new Error("the exchange shows no price to trade at");
  }
}
