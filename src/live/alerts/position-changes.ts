import { HOUSE } from "../../desk/model/roster.ts";
import type { ExchangeClosing, VenueFill } from "../../desk/model/venue-fill.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { valueFill, valueFunding, watchFills } from "../../runs/events/desk-fills.ts";
import type { SessionFill } from "../../runs/performance/sources/session-fills.ts";
import { attributeFills } from "../../runs/performance/sources/session-fills.ts";
import type { Desk } from "../../trading/desk.ts";
import type { NewsMemory } from "./news-memory.ts";
import { isNoTrade } from "../../desk/model/entries/ensemble-entry.ts";
import type { FundingShare } from "../../desk/model/funding.ts";
import type { FundingPaid } from "../../runs/performance/trade-funding.ts";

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
}

interface BookedFill extends SessionFill {
  readonly market: number;
  /** What 1 of the quote asset is worth in the reporting asset, in which `fee` is. */
  readonly rate: number;
  readonly venueTimeNs: number;
  readonly byExchange: ExchangeClosing | undefined;
  /** An earlier start has reported it, and crashed before the journal had it. */
  readonly isKnown: boolean;
}

interface Basis {
  lots: number;
  price: number;
}

/**
 * Turns a desk's fills into entries and exits. The exits of a trade, and the funding that is listed after its last one,
 * add up to its profit in `trades.csv`.
 */
export class PositionChanges {
  readonly #desk: Desk;
  readonly #memory: NewsMemory;
  readonly #known: ReadonlySet<string>;
  /** The positions as they were before the fills that wait here. */
  readonly #bases = new Map<string, Basis>();
  readonly #fills: BookedFill[] = [];
  readonly #transfers: BookedFill[] = [];
  readonly #changes: PositionChange[] = [];
  readonly #lateFunding: FundingPaid[] = [];

  constructor(desk: Desk, memory: NewsMemory) {
    this.#desk = desk;
    this.#memory = memory;
    this.#known = new Set(memory.fills);
    for (const [agent, { name, positions }] of desk.path.portfolio.subAccounts.entries()) {
      for (const [market, { lots, average, listed }] of positions.entries()) {
        if (lots === 0) continue;
        const ticks = Math.abs(Number(average.costUnits) / lots / listed.tickLotUnits);
        const { tick, multiplier = 1 } = listed.instrument;
        const price = ticks * Number(tick.text);
        const key = this.#keyOf(name, market);
        this.#bases.set(key, { lots, price });
        // A crash may have come between a booking and its message, so the books know the costs best.
        const { heldCost } = desk.path.history.resultsOf(agent, market);
        if (heldCost === undefined) continue;
        const qty = lots * this.#lotOf(market);
        memory.entryFees[key] =
          ((heldCost - qty * price * multiplier) / Math.abs(qty)) * (memory.entryRates?.[key] ?? 1);
      }
    }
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
    const key = this.#keyOf(payment.agent, market);
    const id = `${key} funding ${atNs} ${party}`;
    if (agent === HOUSE) return;
    this.#memory.fills.push(id);
    this.#applyFills();
    const lots = Math.abs(this.#bases.get(key)?.lots ?? 0);
    const isOpen = lots > 0 && this.#desk.path.history.resultsOf(agent, market).at(atNs)?.closedNs === undefined;
    const { entryFees } = this.#memory;
    if (isOpen) entryFees[key] = (entryFees[key] ?? 0) + payment.amount / (lots * this.#lotOf(market));
    else if (!this.#known.has(id)) this.#lateFunding.push(payment);
  }

  #applyFills(): void {
    for (const fill of attributeFills(this.#fills.splice(0), this.#transfers.splice(0)))
      if (fill.agent !== this.#desk.roster.agents[HOUSE]) this.#apply(fill as BookedFill, this.#changes);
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
      price,
      rate: listed.quoteAsset === options.reportingAsset ? 1 : valued.price / price,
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

  #apply(fill: BookedFill, changes: PositionChange[]): void {
    const { agent, market, price, cause, pointValue = 1 } = fill;
    const { entryFees } = this.#memory;
    const key = this.#keyOf(agent, market);
    // A desk that has just started may have no exchange rate yet.
    const rate = fill.rate || (this.#memory.entryRates?.[key] ?? 0);
    const basis = this.#bases.get(key) ?? { lots: 0, price };
    this.#bases.set(key, basis);
    const lot = this.#lotOf(market);
    const sign = fill.side === "buy" ? 1 : -1;
    const isExit = basis.lots * sign < 0;
    const filledLots = Math.round(fill.qty / lot);
    if (cause === "split") {
      // The same cost and fees are now those of other lots.
      const factor = (basis.lots + sign * filledLots) / basis.lots;
      basis.lots += sign * filledLots;
      if (factor <= 0) return;
      basis.price /= factor;
      entryFees[key] = (entryFees[key] ?? 0) / factor;
      return;
    }
    const lots = isExit ? Math.min(filledLots, Math.abs(basis.lots)) : filledLots;
    const [qty, heldQty, fee] = [lots * lot, Math.abs(basis.lots) * lot, (fill.fee * lots) / filledLots];
    const entryFee = entryFees[key] ?? 0;
    const entryValue = basis.price * (this.#memory.entryRates?.[key] ?? rate);
    const profit = isExit ? (sign * (entryValue - price * rate) * pointValue - entryFee) * qty - fee : 0;
    basis.lots += sign * lots;

    let change = changes.findLast(({ first }) => first.agent === agent && first.market === market);
    // Lots that go as a fee or as dust belong to the fill before them.
    const isIncidental = cause === "fee" || cause === "dust";
    if (!isIncidental) {
      if (change?.isExit !== isExit || !isAlike(change.first, fill))
        changes.push((change = { first: fill, isExit, ...NOTHING_YET }));
      change.qty += qty;
      change.notional += qty * price;
      change.entryNotional += qty * basis.price;
      change.cost += qty * entryValue * pointValue;
    }
    if (change !== undefined) change.heldQty = basis.lots * lot;
    if (!isExit) {
      basis.price = (basis.price * heldQty + price * qty) / (heldQty + qty);
      entryFees[key] = (entryFee * heldQty + fee) / (heldQty + qty);
      const entryRate = (entryValue * heldQty + price * rate * qty) / (basis.price * (heldQty + qty));
      if (rate !== 1 || key in (this.#memory.entryRates ?? {})) (this.#memory.entryRates ??= {})[key] = entryRate;
    } else if (change?.isExit === true) change.profit += profit;
    else entryFees[key] = entryFee - profit / (heldQty - qty);
    if (basis.lots === 0)
      for (const kept of [entryFees, this.#memory.entryRates ?? {}]) Reflect.deleteProperty(kept, key);
    if (lots < filledLots) this.#apply({ ...fill, qty: (filledLots - lots) * lot, fee: fill.fee - fee }, changes);
  }

  #lotOf(market: number): number {
    return Number(this.#desk.options.listing.markets[market].listed.instrument.lot.text);
  }

  #keyOf(agent: string, market: number): string {
    const { markets, venues } = this.#desk.options.listing;
    return `${agent} ${venues[markets[market].venue]} ${markets[market].listed.instrument.symbol}`;
  }
}

function isAlike(a: BookedFill, b: BookedFill): boolean {
  return a.side === b.side && a.tag === b.tag && a.exit === b.exit && a.isKnown === b.isKnown;
}
