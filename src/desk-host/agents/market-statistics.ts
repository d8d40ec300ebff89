import type { MarketStanding } from "../../agents/agent-account.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_HOUR, NS_PER_MINUTE } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import { MARK_AGE_NS_MAX, type MarketEvent } from "../../desk/model/market-event.ts";
import { Side } from "../../model/side.ts";

interface Minute {
  readonly fromNs: Nanos;
  longLots: number;
  shortLots: number;
}

/** What venues publish about their contracts: mark prices, funding rates, and the last hour's liquidations. */
export class MarketStatistics implements DeskObserver {
  readonly #nowNs: () => Nanos;
  readonly #startNs: Nanos;
  readonly #marks = new Map<number, { readonly markTicks: number; readonly seenNs: Nanos }>();
  readonly #funding = new Map<number, { readonly rate: number; readonly nextNs: Nanos }>();
  readonly #liquidated = new Map<number, Minute[]>();

  constructor(nowNs: () => Nanos) {
    this.#nowNs = nowNs;
    this.#startNs = nowNs();
  }

  onMarketEvent(event: MarketEvent): void {
    if (event.kind === "markPrice")
      this.#marks.set(event.market, { markTicks: event.markTicks, seenNs: this.#nowNs() });
    if (event.kind === "fundingRate") this.#funding.set(event.market, { rate: event.rate, nextNs: event.nextNs });
    if (event.kind !== "liquidation") return;
    const minutes = this.#lastHour(event.market);
    if (minutes.at(-1)?.fromNs !== this.#minuteNs) minutes.push({ fromNs: this.#minuteNs, longLots: 0, shortLots: 0 });
    minutes[minutes.length - 1][event.side === Side.sell ? "longLots" : "shortLots"] += event.qtyLots;
    this.#liquidated.set(event.market, minutes);
  }

  /** Liquidations are left out until there has been one, since not every venue publishes them. */
  of(market: number): Pick<MarketStanding, "markTicks" | "funding" | "liquidated"> {
    const known = { markTicks: this.#freshMarkOf(market), funding: this.#comingFundingOf(market) };
    if (!this.#liquidated.has(market)) return known;
    const sum = (side: "longLots" | "shortLots"): number =>
      this.#lastHour(market).reduce((lots, minute) => lots + minute[side], 0);
    const sinceNs = Math.max(this.#startNs, this.#minuteNs - NS_PER_HOUR);
    return { ...known, liquidated: { sinceNs, longLots: sum("longLots"), shortLots: sum("shortLots") } };
  }

  #freshMarkOf(market: number): number | undefined {
    const mark = this.#marks.get(market);
    return mark !== undefined && this.#nowNs() - mark.seenNs <= MARK_AGE_NS_MAX ? mark.markTicks : undefined;
  }

  /** A rate whose time has passed is no longer the next one. */
  #comingFundingOf(market: number): MarketStanding["funding"] {
    const funding = this.#funding.get(market);
    return funding !== undefined && funding.nextNs >= this.#nowNs() ? funding : undefined;
  }

  get #minuteNs(): Nanos {
    return Math.floor(this.#nowNs() / NS_PER_MINUTE) * NS_PER_MINUTE;
  }

  #lastHour(market: number): Minute[] {
    return this.#liquidated.get(market)?.filter(({ fromNs }) => fromNs >= this.#minuteNs - NS_PER_HOUR) ?? [];
  }
}
