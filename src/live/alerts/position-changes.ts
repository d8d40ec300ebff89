import { HOUSE } from "../../desk/model/roster.ts";
import type { ExchangeClosing, VenueFill } from "../../desk/model/venue-fill.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { valueFill, watchFills } from "../../runs/events/desk-fills.ts";
import type { SessionFill } from "../../runs/performance/sources/session-fills.ts";
import { attributeFills } from "../../runs/performance/sources/session-fills.ts";
import type { Desk } from "../../trading/desk.ts";
import type { NewsMemory } from "./news-memory.ts";
import { isNoTrade } from "../../desk/model/entries/ensemble-entry.ts";

/** Far more than a crash can take from the journal. */
const FILLS_REMEMBERED = 1_000;

/** An entry or an exit: an agent's consecutive fills on one side of one market. Money is in the quote asset. */
export interface PositionChange {
  readonly first: BookedFill;
  readonly isExit: boolean;
  qty: number;
  notional: number;
  /** Of an exit: the entry value of what it closed, and its profit after the fees of both. */
  entryNotional: number;
  profit: number;
  /** Afterwards; negative if short. */
  heldQty: number;
}

interface BookedFill extends SessionFill {
  readonly market: number;
  readonly venueTimeNs: number;
  readonly byExchange: ExchangeClosing | undefined;
  /** An earlier start has reported it, and crashed before the journal had it. */
  readonly isKnown: boolean;
}

interface Basis {
  lots: number;
  price: number;
}

/** Turns a desk's fills into entries and exits. The exits of a trade add up to its profit in `trades.csv`. */
export class PositionChanges {
  readonly #desk: Desk;
  readonly #memory: NewsMemory;
  readonly #known: ReadonlySet<string>;
  /** The positions as they were before the fills that wait here. */
  readonly #bases = new Map<string, Basis>();
  readonly #fills: BookedFill[] = [];
  readonly #transfers: BookedFill[] = [];

  constructor(desk: Desk, memory: NewsMemory) {
    this.#desk = desk;
    this.#memory = memory;
    this.#known = new Set(memory.fills);
    for (const { name, positions } of desk.path.portfolio.subAccounts) {
      for (const [market, { lots, average, listed }] of positions.entries()) {
        if (lots === 0) continue;
        const ticks = Math.abs(Number(average.costUnits) / lots / listed.tickLotUnits);
        this.#bases.set(this.#keyOf(name, market), { lots, price: ticks * Number(listed.instrument.tick.text) });
      }
    }
    watchFills(desk, (fill, agent, cause) => this.#add(fill, agent, cause));
  }

  /** What has happened since the last call. */
  take(): readonly PositionChange[] {
    const changes: PositionChange[] = [];
    for (const fill of attributeFills(this.#fills.splice(0), this.#transfers.splice(0)))
      if (fill.agent !== this.#desk.roster.agents[HOUSE]) this.#apply(fill as BookedFill, changes);
    this.#memory.fills.splice(0, this.#memory.fills.length - FILLS_REMEMBERED);
    return changes.filter(({ first }) => !first.isKnown);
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
      fee: valued.price > 0 ? (valued.fee * price) / valued.price : 0,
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
    const { agent, market, price, cause } = fill;
    const { entryFees } = this.#memory;
    const key = this.#keyOf(agent, market);
    const basis = this.#bases.get(key) ?? { lots: 0, price };
    this.#bases.set(key, basis);
    const lot = Number(this.#desk.options.listing.markets[market].listed.instrument.lot.text);
    const sign = fill.side === "buy" ? 1 : -1;
    const isExit = basis.lots * sign < 0;
    const filledLots = Math.round(fill.qty / lot);
    const lots = isExit ? Math.min(filledLots, Math.abs(basis.lots)) : filledLots;
    const [qty, heldQty, fee] = [lots * lot, Math.abs(basis.lots) * lot, (fill.fee * lots) / filledLots];
    const entryFee = entryFees[key] ?? 0;
    const profit = isExit ? (sign * (basis.price - price) * (fill.pointValue ?? 1) - entryFee) * qty - fee : 0;
    basis.lots += sign * lots;

    let change = changes.findLast(({ first }) => first.agent === agent && first.market === market);
    // Lots that go as a fee or as dust belong to the fill before them.
    const isIncidental = cause === "fee" || cause === "dust";
    if (!isIncidental) {
      if (change?.isExit !== isExit || !isAlike(change.first, fill))
        changes.push((change = { first: fill, isExit, qty: 0, notional: 0, entryNotional: 0, profit: 0, heldQty: 0 }));
      change.qty += qty;
      change.notional += qty * price;
      change.entryNotional += qty * basis.price;
    }
    if (change !== undefined) change.heldQty = basis.lots * lot;
    if (!isExit) {
      basis.price = (basis.price * heldQty + price * qty) / (heldQty + qty);
      entryFees[key] = (entryFee * heldQty + fee) / (heldQty + qty);
    } else if (change?.isExit === true) change.profit += profit;
    else entryFees[key] = entryFee - profit / (heldQty - qty);
    if (basis.lots === 0) Reflect.deleteProperty(entryFees, key);
    if (lots < filledLots) this.#apply({ ...fill, qty: (filledLots - lots) * lot, fee: fill.fee - fee }, changes);
  }

  #keyOf(agent: string, market: number): string {
    const { markets, venues } = this.#desk.options.listing;
    return `${agent} ${venues[markets[market].venue]} ${markets[market].listed.instrument.symbol}`;
  }
}

function isAlike(a: BookedFill, b: BookedFill): boolean {
  return a.side === b.side && a.tag === b.tag && a.exit === b.exit && a.isKnown === b.isKnown;
}
