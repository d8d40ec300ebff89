import { powerOfTen } from "../../core/decimal.ts";
import type { Market } from "../../agents/market.ts";
import { lotsOf, marketSavedAs, priceOf, qtyOf } from "../../agents/strategy/plain-numbers.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { Transfer } from "../../desk/model/entries/ensemble-entry.ts";
import type {
  SavedFill,
  SavedOrder,
  SavedQuestions,
  SavedStrategy,
  SavedStrategyEntry,
  SavedTrades,
} from "../../desk/model/entries/saved-strategy.ts";
import { TRADES_MAX } from "../../desk/model/entries/saved-strategy.ts";
import { type OrderPlan, isOfFlatten } from "../../desk/model/order-record.ts";
import { splitMergedFill } from "../../desk/model/split-fill.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { type KillOrigin, endsPurchases } from "../../desk/monitor/kill-sources.ts";
import { type SwitchEntry, isReleasedBy } from "../../desk/monitor/kill-switch.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { DeskOptions } from "../desk-options.ts";
import type { Lots } from "../../core/units.ts";
import { exitByExchange, exitReasonOf, plainFeeOf } from "./fill-details.ts";

/** Only an agent that has stopped being a strategy leaves this many unhandled. */
const FILLS_MAX = 10_000;

interface Kept extends Omit<SavedStrategy, "orders" | "fills"> {
  readonly orders: Map<number, SavedOrder>;
  readonly fills: SavedFill[];
}

/** What a desk's strategies have saved. The desk that trades follows its own entries here, just as its standby does. */
export class StrategyMemory implements DurableStage {
  readonly #options: DeskOptions;
  readonly #path: OrderPath;
  /** By the agent's name. */
  readonly #kept = new Map<string, Kept>();
  /** The engaged kills that end purchases. */
  #kills: (SwitchEntry & KillOrigin)[] = [];

  constructor(options: DeskOptions, path: OrderPath) {
    this.#options = options;
    this.#path = path;
  }

  of(agent: string): SavedStrategy | undefined {
    const kept = this.#kept.get(agent);
    return kept && savedOf(kept);
  }

  closeMsOf(agent: string): number | undefined {
    return this.#kept.get(agent)?.closeMs;
  }

  orderOf(agent: string, orderId: number): SavedOrder | undefined {
    return this.#kept.get(agent)?.orders.get(orderId);
  }

  ordersOf(agent: string): Iterable<SavedOrder> {
    return this.#kept.get(agent)?.orders.values() ?? [];
  }

  /** All that an order has filled, with the fills that its strategy has yet to hear of. */
  filledLotsOf(agent: string, order: SavedOrder): Lots {
    const market = marketSavedAs(order, this.#options.markets);
    const seenLots = market === undefined ? 0 : lotsOf(market, Number(order.terms["filledQty"] ?? 0));
    return seenLots + this.#unseenLots(agent, order);
  }

  #unseenLots(agent: string, order: SavedOrder): Lots {
    const market = marketSavedAs(order, this.#options.markets);
    if (market === undefined) return 0;
    let lots = 0;
    for (const { orderId, exit, qty } of this.#kept.get(agent)?.fills ?? [])
      if (orderId === order.id && exit === undefined) lots += lotsOf(market, qty);
    return lots;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind === "strategySaved") this.#apply(entry);
    else if (entry.kind === "fillBooked" && this.#kept.size > 0) this.#onFill(entry.fill);
    else if (entry.kind === "feeTakenInKind") this.#onLotsGone(entry.agent, entry.market);
    else if (entry.kind === "positionTransferred" && entry.cause === "dust")
      this.#onLotsGone(entry.seller, entry.market);
    else if (entry.kind === "positionTransferred" && entry.byExchange !== undefined) this.#onClosedByExchange(entry);
    else if (entry.kind === "killReleased" || entry.kind === "killEngaged") this.#onKill(entry);
    else if (entry.kind === "cancelWanted" && entry.isFinal === true) this.#onFinalCancel(entry.order);
  }

  *remembered(): IterableIterator<SavedStrategyEntry> {
    for (const [agent, kept] of this.#kept) yield { kind: "strategySaved", agent, endedOrders: [], ...savedOf(kept) };
  }

  #apply(entry: SavedStrategyEntry): void {
    const { agent, closeMs, lastOrderId, exits, seen } = entry;
    const { orders = new Map<number, SavedOrder>(), fills = [], state } = this.#kept.get(agent) ?? {};
    for (const order of entry.orders) {
      const { isKilled, isCanceled } = orders.get(order.id) ?? {};
      orders.set(order.id, { ...order, ...(isKilled && { isKilled }), ...(isCanceled && { isCanceled }) });
    }
    for (const id of entry.endedOrders) orders.delete(id);
    fills.push(...(entry.fills ?? []));
    // Fills are handled in order, so an earlier one is of a kind that agents are not told of.
    const isSeen = ({ tradeId, symbol, side, venue }: SavedFill): boolean =>
      tradeId === seen?.tradeId && symbol === seen.symbol && side === seen.side && venue === (seen.venue ?? venue);
    fills.splice(0, fills.findIndex(isSeen) + 1);
    const learned = entry.learned ?? this.#kept.get(agent)?.learned;
    const kept = { closeMs, state: entry.state ?? state, lastOrderId, exits, orders, fills };
    const trades = withTrades(this.#kept.get(agent)?.trades, entry.trades);
    const questions = withQuestions(this.#kept.get(agent)?.questions, entry.questions);
    this.#kept.set(agent, {
      ...kept,
      ...(learned !== undefined && { learned }),
      ...(trades && { trades }),
      ...(questions && { questions }),
    });
  }

  /** A fee in the coin, or dust, belongs to the fill before it. */
  #onLotsGone(agent: number, market: number): void {
    const { roster, markets } = this.#options;
    const { fills = [] } = this.#kept.get(roster.agents[agent]) ?? {};
    const at = fills.findLastIndex((fill) => marketSavedAs(fill, markets) === markets[market]);
    if (at >= 0 && fills[at].heldQty !== undefined) fills[at] = { ...fills[at], heldQty: this.#heldQty(agent, market) };
  }

  #heldQty(agent: number, market: number): number {
    return qtyOf(this.#options.markets[market], this.#path.portfolio.subAccounts[agent].positions[market].lots);
  }

  #onFinalCancel(number: number): void {
    const plan = this.#path.execution.orders.find(number)?.plan;
    const orders = plan && this.#kept.get(this.#options.roster.agents[plan.agent])?.orders;
    const order = plan?.label && orders?.get(plan.label.orderId);
    if (order !== undefined) orders?.set(order.id, { ...order, isCanceled: true });
  }

  /** While a kill is engaged it ends purchases by itself. Its release marks the orders, so that it revives none. */
  #onKill(entry: SwitchEntry): void {
    if (entry.kind === "killEngaged") {
      if (endsPurchases(entry)) this.#kills.push(entry);
      return;
    }
    const isReleased = (kill: SwitchEntry & KillOrigin): boolean =>
      kill.scope === entry.scope && kill.name === entry.name && isReleasedBy(entry, kill);
    if (this.#kills.some(isReleased)) this.#markOrders(entry);
    this.#kills = this.#kills.filter((kill) => !isReleased(kill));
  }

  #markOrders(kill: SwitchEntry): void {
    const { roster, markets } = this.#options;
    const { scopes } = this.#path.risk.desk;
    for (const [agent, { orders, trades }] of this.#kept) {
      // A strategy without trades was saved by an earlier version, whose state must stay as that has hashed it.
      if (trades === undefined) continue;
      for (const order of orders.values()) {
        const market = marketSavedAs(order, markets);
        const own = market === undefined ? [] : scopes.of(markets.indexOf(market), roster.agents.indexOf(agent));
        if (own.some(({ kind, name }) => kind === kill.scope && name === kill.name))
          orders.set(order.id, { ...order, isKilled: true });
      }
    }
  }

  #onFill(fill: VenueFill): void {
    const { roster, markets, listing } = this.#options;
    const plan = this.#path.execution.orders.of(fill.clientOrderId)?.plan;
    const { fills, trades, orders } = (plan && this.#kept.get(roster.agents[plan.agent])) ?? {};
    if (plan === undefined || fills === undefined || (plan.label ?? plan.part) === undefined) return;
    // A strategy sees a flatten in its holding and hears of no fill, so it has missed none.
    if (isOfFlatten(plan)) return;
    const market: Market = markets[fill.market];
    for (const [orderId, share] of this.#sharesOf(fill, plan))
      fills.push({
        venue: market.venue,
        symbol: market.symbol,
        orderId,
        tradeId: String(Number(fill.fillId)),
        side: SIDE_NAMES[fill.side],
        price: priceOf(market, fill.priceTicks),
        qty: qtyOf(market, share.qtyLots),
        fee: plainFeeOf(share, listing),
        liquidity: fill.liquidity,
        exit: exitReasonOf(fill, plan, orders?.has(orderId)),
        ...(trades && { atNs: fill.venueTimeNs, heldQty: this.#heldQty(plan.agent, fill.market) }),
      });
    if (fills.length > FILLS_MAX) fills.shift();
  }

  /** A fill by the ids of the orders that it is for. Only a merged stop has several. */
  *#sharesOf(
    fill: VenueFill,
    { agent, market, label, part }: OrderPlan,
  ): Generator<[orderId: number, share: VenueFill], void, undefined> {
    if (label === undefined || part?.merged === undefined) return yield [label?.orderId ?? 0, fill];
    const name = this.#options.roster.agents[agent];
    const leftLots = part.merged.map(({ orderId }) => {
      const order = this.orderOf(name, orderId);
      const leavesLots = lotsOf(this.#options.markets[market], Number(order?.terms["leavesQty"] ?? 0));
      return order === undefined ? 0 : leavesLots - this.#unseenLots(name, order);
    });
    for (const [place, share] of splitMergedFill(fill, leftLots)) {
      yield [part.merged[place].orderId, share];
    }
  }

  /** A restarted desk books a liquidation before its strategies listen, so it is kept like any fill that they have missed. */
  #onClosedByExchange(transfer: Transfer): void {
    const { roster, markets, listing } = this.#options;
    const agent = transfer.buyer === HOUSE ? transfer.seller : transfer.buyer;
    const { fills } = this.#kept.get(roster.agents[agent]) ?? {};
    if (fills === undefined) return;
    const market = markets[transfer.market];
    const feeUnits = (transfer.fees ?? []).reduce((sum, fee) => sum + (fee.feeQuoteUnits ?? fee.feeUnits), 0);
    const { decimals } = listing.assets.assets[listing.markets[transfer.market].listed.quoteAsset];
    fills.push({
      venue: market.venue,
      symbol: market.symbol,
      orderId: 0,
      tradeId: "0",
      side: agent === transfer.buyer ? "buy" : "sell",
      price: priceOf(market, transfer.priceTicks),
      qty: qtyOf(market, transfer.qtyLots),
      fee: feeUnits / powerOfTen(decimals),
      liquidity: "maker",
      exit: exitByExchange(transfer),
      heldQty: this.#heldQty(agent, transfer.market),
    });
    if (fills.length > FILLS_MAX) fills.shift();
  }
}

function savedOf(kept: Kept): SavedStrategy {
  return { ...kept, orders: [...kept.orders.values()], fills: [...kept.fills] };
}

function withTrades(known: SavedTrades | undefined, change: SavedTrades | undefined): SavedTrades | undefined {
  if (known === undefined || change === undefined) return change ?? known;
  if (change.closed.length === 0) return { open: change.open, closed: known.closed };
  const byMarket = Map.groupBy([...known.closed, ...change.closed], ({ venue, symbol }) => `${venue} ${symbol}`);
  return { open: change.open, closed: [...byMarket.values()].flatMap((closed) => closed.slice(-TRADES_MAX)) };
}

function withQuestions(
  known: SavedQuestions | undefined,
  change: SavedQuestions | undefined,
): SavedQuestions | undefined {
  if (known === undefined || change === undefined) return change ?? known;
  const open = known.asked.filter(({ number }) => !change.answered.includes(number));
  return { lastNumber: change.lastNumber, asked: [...open, ...change.asked], answered: [] };
}
