import { shareGone } from "../../agents/population/moving-volatility.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { Profile, Style } from "./profile.ts";
import { Tally } from "./profile.ts";
import type { Reaction } from "./reactions.ts";
import { entryOf, Reactions } from "./reactions.ts";
import { groupNameOf } from "../../world/scenario/groups.ts";

export interface SeenFill {
  readonly agent: string;
  readonly timeNs: Nanos;
  readonly market: number;
  readonly symbol: string;
  /** Negative for a sale. */
  readonly lots: number;
  readonly asset: string;
  readonly notional: number;
  readonly isTaker: boolean;
}

export interface AgentBehaviour extends Profile {
  readonly style: Style;
  /** The groups that the agent's group follows. */
  readonly reactsTo: readonly string[];
}

export interface GroupBehaviour extends Profile {
  readonly name: string;
  /** How many of its agents that traded have each style. */
  readonly styles: Readonly<Partial<Record<Style, number>>>;
}

export interface BehaviourSummary {
  readonly groups: readonly GroupBehaviour[];
  readonly reactions: readonly Reaction[];
}

const FLOW_HALF_LIFE_NS = 10 * NS_PER_SECOND;
const PRICE_HALF_LIFE_NS = NS_PER_MINUTE;
/** Fills this close together belong to one decision. */
const TOGETHER_NS = 100 * NS_PER_MILLISECOND;

/** Recent takes: buys less sells, and both. */
interface Flow {
  net: number;
  gross: number;
  timeNs: Nanos;
}

interface Holding extends Flow {
  lots: number;
  meanEntryNs: Nanos;
}

interface Trader {
  readonly agent: string;
  readonly group: string;
  readonly tally: Tally;
  /** By symbol, over all venues. */
  readonly holdings: Map<string, Holding>;
  lastTake: SeenFill | undefined;
  hasChanged: boolean;
}

/** Measures how agents trade, from their fills alone. Memory grows with the agents that trade, not with their fills. */
export class Behaviour {
  readonly #traders = new Map<string, Trader>();
  readonly #changed: Trader[] = [];
  readonly #flows = new Map<string, Flow>();
  readonly #prices: ({ mid: number; average: number; timeNs: Nanos } | undefined)[] = [];
  readonly #reactions = new Reactions();

  onMid({ market, mid, timeNs }: { market: number; mid: number; timeNs: Nanos }): void {
    const price = (this.#prices[market] ??= { mid, average: mid, timeNs });
    price.average += shareGone(timeNs - price.timeNs, PRICE_HALF_LIFE_NS) * (price.mid - price.average);
    price.mid = mid;
    price.timeNs = timeNs;
  }

  onFill(fill: SeenFill): void {
    const { agent, symbol, timeNs } = fill;
    const trader = this.#traders.get(agent) ?? this.#addTrader(agent);
    const held = trader.holdings.get(symbol) ?? addHolding(trader, fill);
    const { sums } = trader.tally;
    const lots = Math.abs(fill.lots);
    const closed = held.lots * fill.lots < 0 ? Math.min(lots, Math.abs(held.lots)) : 0;
    sums.fills++;
    sums.lots += lots;
    sums.closedLots += closed;
    sums.closedLotNs += closed * (timeNs - held.meanEntryNs);
    held.lots += fill.lots;
    if (lots > closed) held.meanEntryNs += ((timeNs - held.meanEntryNs) * (lots - closed)) / Math.abs(held.lots);
    trader.tally.addTurnover(fill.asset, fill.notional);
    if (fill.isTaker) this.#onTake(trader, held, fill);
    if (!trader.hasChanged) this.#changed.push(trader);
    trader.hasChanged = true;
  }

  /** The agents that have traded since the last call. */
  takeChanged(): { agent: string; behaviour: AgentBehaviour }[] {
    return this.#changed.splice(0).map((trader) => {
      const { agent, group, tally } = trader;
      trader.hasChanged = false;
      const reactsTo = this.#reactions.of(group).map(({ leader }) => leader);
      return { agent, behaviour: { ...tally.profile, style: tally.style, reactsTo } };
    });
  }

  summary(): BehaviourSummary {
    const byGroup = new Map<string, { total: Tally; styles: Partial<Record<Style, number>> }>();
    for (const { group, tally } of this.#traders.values()) {
      const { total, styles } = entryOf(byGroup, group, () => ({ total: new Tally(), styles: {} }));
      total.add(tally);
      styles[tally.style] = (styles[tally.style] ?? 0) + 1;
    }
    const groups = Array.from(byGroup, ([name, { total, styles }]) => ({ name, ...total.profile, styles }));
    groups.sort((a, b) => (a.name < b.name ? -1 : 1));
    return { groups, reactions: groups.flatMap(({ name }) => this.#reactions.of(name)) };
  }

  #addTrader(agent: string): Trader {
    const group = groupNameOf(agent);
    const trader = { agent, group, tally: new Tally(), holdings: new Map(), lastTake: undefined, hasChanged: false };
    this.#traders.set(agent, trader);
    return trader;
  }

  #onTake(trader: Trader, own: Flow, fill: SeenFill): void {
    const { timeNs, symbol, market } = fill;
    const { sums } = trader.tally;
    const sign = Math.sign(fill.lots);
    const last = trader.lastTake;
    sums.takenLots += Math.abs(fill.lots);
    if (last !== undefined && timeNs - last.timeNs < TOGETHER_NS) {
      const isSameSide = Math.sign(last.lots) === sign;
      if (last.market === market && isSameSide) return;
      if (last.market !== market && !isSameSide) sums.hedges++;
    }
    trader.lastTake = fill;
    const all = entryOf(this.#flows, symbol, () => ({ net: 0, gross: 0, timeNs }));
    addTake(all, fill);
    addTake(own, fill);
    const price = this.#prices[market];
    sums.takes++;
    // The floor lets a lone old trade fade, instead of standing for the whole crowd.
    sums.crowding += (sign * (all.net - own.net)) / Math.max(1, all.gross - own.gross);
    sums.chasing += price === undefined ? 0 : sign * Math.sign(price.mid - price.average);
    this.#reactions.onTake(trader.group, fill);
  }
}

function addHolding({ holdings }: Trader, { symbol, timeNs }: SeenFill): Holding {
  const holding = { lots: 0, meanEntryNs: 0, net: 0, gross: 0, timeNs };
  holdings.set(symbol, holding);
  return holding;
}

function addTake(flow: Flow, { timeNs, lots }: SeenFill): void {
  const kept = 1 - shareGone(timeNs - flow.timeNs, FLOW_HALF_LIFE_NS);
  flow.net = flow.net * kept + Math.sign(lots);
  flow.gross = flow.gross * kept + 1;
  flow.timeNs = timeNs;
}
