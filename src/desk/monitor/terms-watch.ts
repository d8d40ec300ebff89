import { powerOfTen } from "../../core/decimal.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import type { Nanos, Units } from "../../core/units.ts";
import { marginOfLot } from "../model/instrument-terms.ts";
import type { DeskMarket } from "../model/listing.ts";
import { HOUSE } from "../model/roster.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { Position } from "../portfolio/position.ts";
import type { AlertCause } from "./alert-book.ts";
import { accountEquity } from "../risk/contract-margin.ts";

/** Long enough to span a weekend. */
export const NOTICE_NS: Nanos = 5 * NS_PER_DAY;

/** Warns of positions that expire, and marks those that a broker's account no longer covers. `WindowEnd` closes both. */
export class TermsWatch {
  readonly #path: OrderPath;
  readonly #raise: ((cause: AlertCause) => void) | undefined;
  readonly #isNeeded: boolean;

  constructor(path: OrderPath, raise?: (cause: AlertCause) => void) {
    this.#path = path;
    this.#raise = raise;
    this.#isNeeded = path.risk.desk.listing.markets.some(
      ({ terms }) => (terms?.maintenance ?? terms?.ends) !== undefined,
    );
  }

  tick(nowNs: Nanos): void {
    if (!this.#isNeeded) return;
    const { desk } = this.#path.risk;
    const { listing, marginCalls, rules, health, valuation } = desk;
    const held = listing.markets.filter((market) => this.#positionsIn(market).length > 0);
    for (const number of marginCalls) if (!held.includes(listing.markets[number])) marginCalls.delete(number);
    for (const market of held)
      if (market.terms !== undefined && market.terms.endsNs() - nowNs <= NOTICE_NS)
        this.#alert("expiryNear", market, `its positions are closed at ${market.terms.ends}`);
    // A broker counts its own account, whatever the budget is.
    const contracts = held.filter(
      ({ number, venue }) => rules[number]?.kind === "contract" && health[venue].isReconciled,
    );
    for (const markets of Map.groupBy(contracts, ({ venue, listed }) => `${venue} ${listed.quoteAsset}`).values()) {
      // Quotes from before an opening are no prices at which anything could be closed.
      if (markets.every(({ terms }) => nowNs < (terms?.sessionStartNs(nowNs) ?? -Infinity))) continue;
      const units = accountEquity(desk, markets[0]);
      if (units !== undefined) this.#callMargin(markets, valuation.worthOf(markets[0].listed.quoteAsset, units) ?? NaN);
    }
  }

  /** The worst losers go first, until the equity covers the rest. */
  #callMargin(held: readonly DeskMarket[], equity: Units): void {
    const { marginCalls, listing, valuation } = this.#path.risk.desk;
    if (!Number.isFinite(equity) || held.every(({ terms }) => terms?.maintenance === undefined)) return;
    const standings = held.filter(({ number }) => !marginCalls.has(number)).map((market) => this.#standingOf(market));
    let needed = standings.reduce((sum, { margin }) => sum + margin, 0);
    const { code, decimals } = listing.assets.assets[valuation.reportingAsset];
    const money = (units: Units): string => `${(units / powerOfTen(decimals)).toFixed(2)} ${code}`;
    for (const { market, margin } of standings.toSorted((a, b) => a.profit - b.profit)) {
      if (equity >= needed) return;
      marginCalls.add(market.number);
      this.#alert("marginCall", market, `equity of ${money(equity)} is below the margin of ${money(needed)}`);
      needed -= margin;
    }
  }

  #standingOf(market: DeskMarket): { market: DeskMarket; margin: Units; profit: Units } {
    const { references, valuation } = this.#path.risk.desk;
    const { bidTicks, askTicks, lastTicks = 0 } = references[market.number];
    const maintenance = market.terms?.maintenance ?? { rate: 0, lotUnits: 0 };
    const worthOf = (units: Units): Units => valuation.worthOf(market.listed.quoteAsset, units) ?? 0;
    let [margin, profit] = [0, 0];
    for (const position of this.#positionsIn(market)) {
      const ticks = (position.lots > 0 ? bidTicks : askTicks) || lastTicks;
      margin += worthOf(Math.abs(position.lots) * marginOfLot(maintenance, ticks * market.listed.tickLotUnits));
      if (ticks > 0) profit += worthOf(Number(position.unrealizedUnits("average", ticks)));
    }
    return { market, margin, profit };
  }

  #positionsIn({ number }: DeskMarket): Position[] {
    return this.#path.portfolio.subAccounts.flatMap(({ positions }, agent) =>
      agent === HOUSE || positions[number].lots === 0 ? [] : positions[number],
    );
  }

  #alert(name: "marginCall" | "expiryNear", market: DeskMarket, detail: string): void {
    const { listing, marginCalls } = this.#path.risk.desk;
    const subject = `${market.listed.instrument.symbol} at ${listing.venues[market.venue]}`;
    const isOver = (): boolean =>
      name === "marginCall" ? !marginCalls.has(market.number) : this.#positionsIn(market).length === 0;
    this.#raise?.({ name, subject, symbol: market.listed.instrument.symbol, detail, isOver });
  }
}
