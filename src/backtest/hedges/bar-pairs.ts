import type { Market } from "../../agents/market.ts";
import type { HedgeRule } from "../../agents/strategy/hedge-rules.ts";
import { assert } from "../../core/assert.ts";
import { wakeUp } from "../portfolio/dozing.ts";
import type { Holding } from "../portfolio/holding.ts";
import type { VenueAccounts } from "../portfolio/venue-accounts.ts";
import { BarPair } from "./bar-pair.ts";
import { playPairRow, type TurnListener } from "./pair-row.ts";

/** The hedged pairs of a portfolio. */
export class BarPairs {
  #all: readonly BarPair[] = [];
  readonly #holdings: readonly Holding[];
  readonly #account: VenueAccounts;

  constructor(holdings: readonly Holding[], account: VenueAccounts) {
    this.#holdings = holdings;
    this.#account = account;
    for (const { hedges } of new Set(holdings.map(({ sleeve }) => sleeve.host.port))) {
      hedges.onChanged = (lead, rule) => this.#onRule(lead, rule);
      for (const rule of hedges.rules()) this.#onRule(rule.lead, rule);
    }
  }

  /** Rows are about to open. Neither leg may fill more than the other's volume allows, so a pair waits while one has no candle. */
  onOpening(openMs: number): void {
    for (const pair of this.#all) {
      const { lead, hedge, lotSizes, canTrade } = pair;
      if (lead.cursor.openMs !== openMs && hedge.cursor.openMs !== openMs) continue;
      const leadLots = fillableLots(lead, openMs);
      const hedgeLots = fillableLots(hedge, openMs);
      canTrade.lead = leadLots > 0;
      canTrade.hedge = hedgeLots > 0;
      if (canTrade.lead && canTrade.hedge) pair.comparePrices();
      lead.loop.lotsMax = Math.floor((hedgeLots * lotSizes.hedge) / lotSizes.lead);
      hedge.loop.lotsMax = Math.floor((leadLots * lotSizes.lead) / lotSizes.hedge);
      const isInUse = lead.account.lots !== 0 || lead.lane.hasOrders;
      const settledMs = Math.min(settledMsOf(lead), settledMsOf(hedge));
      if (openMs === settledMs) lead.sleeve.desk.note("hedgeDelisted");
      if (canTrade.lead !== canTrade.hedge && isInUse && openMs < settledMs)
        (canTrade.lead ? lead : hedge).sleeve.desk.note("hedgeWaits");
    }
  }

  /** Trades through the rows that close at this time. */
  playRows(closeMs: number, listener: TurnListener): void {
    for (const pair of this.#all)
      if (pair.lead.closeMs === closeMs && pair.canTrade.lead && pair.canTrade.hedge)
        playPairRow(pair, this.#account, listener);
  }

  /** After trading in a row that all markets go through together. A liquidation may have cut the legs of any pair. */
  followInRow({ closeMs }: Holding): void {
    for (const pair of this.#all) if (pair.lead.closeMs === closeMs) pair.follow();
  }

  /** After trading at an opening. */
  followAtOpening(openMs: number): void {
    for (const pair of this.#all)
      if (pair.lead.cursor.openMs === openMs || pair.hedge.cursor.openMs === openMs) pair.follow();
  }

  /** After orders for a close, or a margin call at one. The fills belong to the row that has ended. */
  followAtClose(): void {
    for (const pair of this.#all) {
      const { lead, hedge } = pair;
      if (lead.ticker.isInRow || hedge.ticker.isInRow) continue;
      const leadMs = lead.loop.closingMs;
      const hedgeMs = hedge.loop.closingMs;
      lead.loop.closingMs = lead.ticker.closedMs - 1;
      hedge.loop.closingMs = hedge.ticker.closedMs - 1;
      pair.follow();
      lead.loop.closingMs = leadMs;
      hedge.loop.closingMs = hedgeMs;
    }
  }

  #onRule(market: Market, rule: HedgeRule | undefined): void {
    const lead = holdingOf(this.#holdings, market);
    const known = this.#all.find((pair) => pair.lead === lead);
    if (known !== undefined && rule !== undefined) known.setTerms(rule.terms);
    else if (known !== undefined) this.#end(known);
    else if (rule !== undefined)
      this.#begin(new BarPair({ lead, hedge: holdingOf(this.#holdings, rule.hedge) }, rule.terms, this.#account));
  }

  #begin(pair: BarPair): void {
    this.#all = [...this.#all, pair];
    for (const holding of [pair.lead, pair.hedge]) {
      wakeUp(holding);
      holding.wakeUp = undefined;
      holding.pair = pair;
    }
  }

  #end(pair: BarPair): void {
    this.#all = this.#all.filter((other) => other !== pair);
    pair.end();
    for (const holding of [pair.lead, pair.hedge]) {
      holding.pair = undefined;
      holding.loop.lotsMax = Infinity;
    }
  }
}

export function holdingOf(holdings: readonly Holding[], market: Market): Holding {
  const holding = holdings.find(({ sleeve }) => sleeve.desk.market === market);
  assert(holding !== undefined, "an agent hedges only markets that it trades");
  return holding;
}

function settledMsOf({ sleeve }: Holding): number {
  return sleeve.terms.bars.settledMs ?? Infinity;
}

function fillableLots({ cursor, loop }: Holding, openMs: number): number {
  return cursor.openMs === openMs ? loop.ownLotsIn(cursor) : 0;
}
