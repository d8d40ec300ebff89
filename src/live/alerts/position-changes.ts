import { assert } from "../../core/assert.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { ExchangeClosing, VenueFill } from "../../desk/model/venue-fill.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { valueFill, valueFunding, watchFills } from "../../results/events/desk-fills.ts";
import type { SessionFill } from "../../results/performance/sources/session-fills.ts";
import { asQuoted, attributeFills } from "../../results/performance/sources/session-fills.ts";
import { assetKeyOf } from "../../results/performance/hedged-trades.ts";
import { resumeTrade } from "../../desk/model/trade-record.ts";
import { type Position, RoundTrips } from "../../results/performance/round-trips.ts";
import type { RoundTrip } from "../../results/performance/track-record.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { NewsMemory } from "./news-memory.ts";
import { isNoTrade } from "../../desk/model/entries/ensemble-entry.ts";
import type { FundingShare } from "../../desk/model/funding.ts";
import type { FundingPaid } from "../../results/performance/trade-funding.ts";

/** Far more than a crash can take from the journal. */
const FILLS_REMEMBERED = 1_000;

const NOTHING_YET = { qty: 0, notional: 0, entryNotional: 0, profit: 0, cost: 0, heldQty: 0 } as const;

/** An entry or an exit: an agent's consecutive fills on one side of one market. Prices are in the quote asset. */
export interface PositionChange {
  readonly first: BookedFill;
  readonly isExit: boolean;
  qty: number;
  notional: number;
  /** Of an exit: the entry value of what it closed. */
  entryNotional: number;
  /** Of an exit, in the reporting asset: its profit after fees and funding, and what it closed had cost. */
  profit: number;
  cost: number;
  /** Afterwards; negative if short. */
  heldQty: number;
  /** Whether it is an exit from one leg of a hedged pair. */
  isOfPair?: boolean;
  /** Set if it has ended that pair: the profit of all legs. */
  pairProfit?: number;
}

interface BookedFill extends SessionFill {
  readonly market: number;
  readonly venueTimeNs: number;
  readonly byExchange: ExchangeClosing | undefined;
  /** An earlier start has reported it, and crashed before the journal had it. */
  readonly isKnown: boolean;
}

/**
 * Turns a desk's fills into entries and exits, by the same record of each trade as `trades.csv` has. The exits of a trade,
 * and the funding that is listed after its last one, add up to its profit there.
 */
export class PositionChanges {
  readonly #desk: Desk;
  readonly #memory: NewsMemory;
  readonly #known: ReadonlySet<string>;
  /** The trades as they were before the fills that wait here. */
  readonly #trips = new RoundTrips(() => undefined);
  /** Trades in a foreign currency whose entries' exchange rate has been lost. They take that of their next fill. */
  readonly #unrated = new WeakSet<Position>();
  readonly #fills: BookedFill[] = [];
  readonly #transfers: BookedFill[] = [];
  readonly #changes: PositionChange[] = [];
  readonly #lateFunding: FundingPaid[] = [];

  constructor(desk: Desk, memory: NewsMemory) {
    this.#desk = desk;
    this.#memory = memory;
    this.#known = new Set(memory.fills);
    for (const [agent, { positions }] of desk.path.portfolio.subAccounts.entries())
      for (const [market, { lots }] of positions.entries())
        if (lots !== 0 && agent !== HOUSE) this.#reopen(agent, market);
    watchFills(desk, (fill, agent, cause) => this.#add(fill, agent, cause));
  }

  /** What has happened since the last call. */
  take(): readonly PositionChange[] {
    this.#applyFills();
    this.#memory.fills.splice(0, this.#memory.fills.length - FILLS_REMEMBERED);
    return this.#changes.splice(0).filter(({ first }) => !first.isKnown);
  }

  /** The payments since the last call whose trades had already been closed. */
  takeLateFunding(): readonly FundingPaid[] {
    return this.#lateFunding.splice(0);
  }

  /** The funding of an open trade counts in its exits, as the fees of its entries do. */
  onFunding(share: FundingShare): void {
    const { agent, market, atNs, party } = share;
    const payment = valueFunding(this.#desk, share);
    const id = `${keyOf(payment)} funding ${atNs} ${party}`;
    if (agent === HOUSE) return;
    this.#memory.fills.push(id);
    this.#applyFills();
    const position = this.#trips.of(payment);
    const isOfOpenTrade = this.#desk.path.history.resultsOf(agent, market).at(atNs)?.closedNs === undefined;
    if (position !== undefined && isOfOpenTrade) position.funding += payment.amount;
    else if (!this.#known.has(id)) this.#lateFunding.push(payment);
  }

  /** Takes up a trade of an earlier start. A crash may have come between a booking and its message, so the books know it best. */
  #reopen(agent: number, market: number): void {
    const { portfolio, history } = this.#desk.path;
    const { name, positions } = portfolio.subAccounts[agent];
    const { lots, average, listed } = positions[market];
    const { symbol, tick, lot, multiplier = 1 } = listed.instrument;
    const where = { agent: name, instrument: symbol, venue: this.#desk.options.markets[market].venue };
    const price = Math.abs(Number(average.costUnits) / lots / listed.tickLotUnits) * Number(tick.text);
    const [qty, rate] = [lots * Number(lot.text), this.#memory.entryRates?.[keyOf(where)] ?? 1];
    const results = history.resultsOf(agent, market);
    const { heldCost = qty * price * multiplier } = results;
    const booked = results.trades.at(-1);
    // The books have a trade's funding in both assets, and only the reporting asset's sum knows the rates of its payments.
    const realised = booked?.record ? (booked.record.realised + booked.record.funding) * rate - booked.funding : 0;
    const side = lots > 0 ? "buy" : "sell";
    this.#trips.add({ ...where, timeMs: 0, side, price, qty: Math.abs(qty), fee: 0, pointValue: multiplier * rate });
    const position = this.#trips.of(where);
    assert(position !== undefined, "a fill opens a trade");
    resumeTrade(position, { heldCost: heldCost * rate, realised });
    if (this.#isForeign(market) && this.#memory.entryRates?.[keyOf(where)] === undefined) this.#unrated.add(position);
  }

  #applyFills(): void {
    for (const fill of attributeFills(this.#fills.splice(0), this.#transfers.splice(0)))
      if (fill.agent !== this.#desk.roster.agents[HOUSE]) this.#apply(this.#withRate(fill as BookedFill));
  }

  #add(fill: VenueFill, agent: number, cause: string | undefined): void {
    const { options, roster, acting, path } = this.#desk;
    const { market, clientOrderId, fillId, side, venueTimeNs } = fill;
    const { venue, listed } = options.listing.markets[market];
    const { symbol, tick } = listed.instrument;
    const valued = valueFill(this.#desk, fill);
    const price = fill.priceTicks * Number(tick.text);
    const timeMs = acting.nowNs / 1e6;
    const id = `${symbol} ${clientOrderId} ${fillId} ${side}`;
    if (cause === undefined) this.#memory.fills.push(id);
    // An internal fill has no id, and shares the fate of the fill that brought it about.
    const before = this.#fills.at(-1);
    const isKnown = cause === undefined ? this.#known.has(id) : before?.timeMs === timeMs && before.isKnown;
    const scopes = path.risk.desk.scopes.of(market, agent);
    const flatten = this.#desk.kill.engaged.find(({ grade, scope }) => grade === "flatten" && scopes.includes(scope));
    const isTransfer = isNoTrade(cause);
    (isTransfer ? this.#transfers : this.#fills).push({
      ...valued,
      tag: valued.tag ?? (flatten && `flatten by ${flatten.by}`),
      ...(!this.#isForeign(market) && { price }),
      quotedPrice: price,
      agent: roster.agents[agent],
      venue: options.listing.venues[venue],
      instrument: symbol,
      side: SIDE_NAMES[side],
      cause: isTransfer ? cause : undefined,
      timeMs,
      market,
      venueTimeNs,
      byExchange: fill.byExchange,
      isKnown,
    });
  }

  /** A desk that has just started may have no exchange rate yet. */
  #withRate(fill: BookedFill): BookedFill {
    const price = fill.price || fill.quotedPrice * (this.#memory.entryRates?.[keyOf(fill)] ?? 0);
    return asQuoted({ ...fill, price });
  }

  #apply(fill: BookedFill): void {
    const { agent, market, price, qty, fee, cause } = fill;
    const before = this.#trips.of(fill);
    if (cause === "split") return void this.#trips.splitBy(fill);
    const exited = before?.first.side === fill.side ? undefined : before;
    const { lot, multiplier = 1 } = this.#desk.options.markets[market].instrument;
    if (before !== undefined && this.#unrated.delete(before)) this.#rate(before, (fill.pointValue ?? 1) / multiplier);
    if (exited !== undefined && qty - exited.heldQty > Number(lot.text) / 2) {
      // A reversal is an exit and an entry.
      const { heldQty } = exited;
      this.#apply({ ...fill, qty: heldQty, fee: (fee * heldQty) / qty });
      return this.#apply({ ...fill, qty: qty - heldQty, fee: fee - (fee * heldQty) / qty });
    }

    let change = this.#changes.findLast(({ first }) => first.agent === agent && first.market === market);
    // Lots that go as a fee or as dust belong to the fill before them.
    if (cause !== "fee" && cause !== "dust") {
      const isExit = exited !== undefined;
      if (change?.isExit !== isExit || !isAlike(change.first, fill))
        this.#changes.push((change = { first: fill, isExit, ...NOTHING_YET }));
      change.qty += qty;
      change.notional += qty * price;
      change.entryNotional += exited === undefined ? 0 : (exited.heldNotional * qty) / exited.heldQty;
      change.cost += exited === undefined ? 0 : (exited.heldMoney * qty) / exited.heldQty;
    }
    if (exited !== undefined && change?.isExit === true) this.#exit(fill, exited, change);
    else this.#trips.add(fill, true);

    const after = this.#trips.of(fill);
    if (change !== undefined)
      change.heldQty = after === undefined ? 0 : after.heldQty * (after.first.side === "buy" ? 1 : -1);
    if (after === undefined) Reflect.deleteProperty(this.#memory.entryRates ?? {}, keyOf(fill));
    else if (this.#isForeign(market))
      (this.#memory.entryRates ??= {})[keyOf(fill)] = after.heldMoney / after.heldNotional / multiplier;
    return undefined;
  }

  #rate(position: Position, rate: number): void {
    position.heldMoney *= rate;
    position.fees *= rate;
    position.enteredMoney *= rate;
    position.realised *= rate;
  }

  #isForeign(market: number): boolean {
    const { listing, reportingAsset } = this.#desk.options;
    return listing.markets[market].listed.quoteAsset !== reportingAsset;
  }

  #exit(fill: BookedFill, position: Position, change: PositionChange): void {
    const before = position.realised;
    this.#trips.add(fill);
    change.profit += position.realised - before;
    this.#notePair(position, change);
  }

  /** The legs of a hedged pair are one trade, whose profit is known once the last of them is closed. */
  #notePair({ first, trip }: Position, change: PositionChange): void {
    const key = assetKeyOf(first);
    const others = this.#trips
      .allOf(first.agent)
      .filter((other) => other.first !== first && assetKeyOf(other.first) === key);
    const pairs = this.#memory.pairs ?? {};
    change.isOfPair = key in pairs || others.some((other) => other.first.side !== first.side);
    if (!change.isOfPair || trip === undefined) return;
    const { [key]: earlier = 0, ...rest } = pairs;
    this.#memory.pairs = others.length === 0 ? rest : { ...rest, [key]: earlier + trip.profit };
    if (others.length === 0) change.pairProfit = earlier + trip.profit;
  }
}

function keyOf({ agent, venue, instrument }: Pick<RoundTrip, "agent" | "venue" | "instrument">): string {
  return `${agent} ${venue} ${instrument}`;
}

function isAlike(a: BookedFill, b: BookedFill): boolean {
  return a.side === b.side && a.tag === b.tag && a.exit === b.exit && a.isKnown === b.isKnown;
}
