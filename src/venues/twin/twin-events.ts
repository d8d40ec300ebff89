import type { RandomStream } from "../../core/random.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { Ladder, Level } from "./ladder.ts";
import { UNKNOWN_AGE, UNSEEN, ageOf } from "./ladder.ts";
import type { TableName, TwinModel } from "./model.ts";
import { EVENT_KINDS, EventKind, Feature, TABLE_NAMES } from "./model.ts";
import type { Situation } from "./situation.ts";
import { Table } from "./table.ts";
import type { TwinOrders } from "./twin-orders.ts";

/** A side keeps at least so many levels for large orders to walk through, and at most twice as many. */
export const RESERVE_LEVELS = 50;

/** Draws events and carries them out. `lab/twin/collect-draws.ts` takes recorded events apart in the same steps. */
export class TwinEvents {
  readonly tables: Readonly<Record<TableName, Table>>;
  readonly #orders: TwinOrders;
  readonly #situation: Situation;
  readonly #random: RandomStream;
  readonly #model: TwinModel;

  constructor(model: TwinModel, orders: TwinOrders, situation: Situation, random: RandomStream) {
    const tables = TABLE_NAMES.map((name) => [name, new Table(model.tables[name], situation.features, random)]);
    this.tables = Object.fromEntries(tables) as Record<TableName, Table>;
    this.#orders = orders;
    this.#situation = situation;
    this.#random = random;
    this.#model = model;
  }

  next(): void {
    const situation = this.#situation;
    situation.face(situation.lastSide);
    const outcome = this.tables.kind.choose(situation.possibleKinds());
    const kind = outcome % EVENT_KINDS;
    const side = outcome === kind ? situation.lastSide : 1 - situation.lastSide;
    if (outcome !== kind) situation.face(side);
    situation.features[Feature.kind] = kind;
    const ladder = this.#orders.ladders[side];
    if (kind >= EventKind.takeAll) situation.remember(side, kind, this.#take(ladder, kind));
    else if (kind >= EventKind.cancelLast) situation.remember(side, kind, this.#cancel(ladder, kind));
    else situation.remember(side, kind, this.add(ladder, this.#priceOf(ladder, kind)));
  }

  add(ladder: Ladder, priceTicks: Ticks): Lots {
    const situation = this.#situation;
    const { depthShare, nowNs } = situation;
    const lastLots = situation.lastLots / depthShare;
    situation.given(lastLots, (ladder.find(priceTicks)?.lots ?? 0) / depthShare);
    situation.features[Feature.rank] = ladder.rankOf(priceTicks);
    const lots = this.tables.addLots.amount(lastLots) * depthShare;
    this.#orders.add(ladder, priceTicks, lots, nowNs);
    return lots;
  }

  /** Keeps the reserve of levels. @param firstTicks where an empty side begins */
  restock(ladder: Ladder, firstTicks: Ticks): void {
    const { levels, sign } = ladder;
    ladder.keep(2 * RESERVE_LEVELS);
    for (let count = levels.length; count < RESERVE_LEVELS; count++) {
      this.#situation.given(0, Infinity);
      const last = levels.at(-1);
      const priceTicks = last === undefined ? firstTicks : last.priceTicks - sign * this.tables.revealTicks.amount();
      if (!this.#orders.add(ladder, priceTicks, this.levelLots())) return;
    }
  }

  /** The lots of a level that nobody has seen. */
  levelLots(): number {
    this.#situation.given(0, Infinity);
    return this.tables.revealLots.amount() * this.#situation.depthShare;
  }

  #priceOf(ladder: Ladder, kind: number): Ticks {
    const { bestTicks, spreadTicks } = this.#situation;
    const { side, sign } = ladder;
    if (kind === EventKind.join) return bestTicks[side];
    if (kind === EventKind.improve) {
      this.#situation.given(spreadTicks - 1);
      return bestTicks[side] + sign * this.tables.improveTicks.amount(spreadTicks - 1, spreadTicks - 1);
    }
    const slot = this.tables.slot.choose(ladder.slots());
    const rank = (slot + 1) >> 1;
    if (slot === 2 * rank) return ladder.levels[rank].priceTicks;
    const room = ladder.gapAt(rank) - 1;
    this.#situation.given(room, rank);
    return ladder.levels[rank].priceTicks + sign * this.tables.behindTicks.amount(room, room);
  }

  #cancel(ladder: Ladder, kind: number): Lots {
    const situation = this.#situation;
    const { nowNs, depthShare } = situation;
    if (kind === EventKind.cancelLast) return this.#remove(ladder, ladder.levels[0]);
    const isBehind = kind === EventKind.cancelBehind;
    const age = this.tables.cancelAge.choose(isBehind ? ladder.agesBehind(nowNs) : ladder.agesAt(0, nowNs));
    situation.given(0, age);
    const rank = isBehind ? this.tables.cancelLevel.choose(ladder.ranksWith(age, nowNs)) : 0;
    const level = ladder.levels[rank];
    situation.features[Feature.rank] = rank;
    const place = age === UNKNOWN_AGE ? -1 : this.#placeOf(level, age);
    let lots: Lots;
    if (place >= 0) lots = level.orders[place].lots;
    else {
      const room = level.unseenLots / depthShare;
      situation.given(room, level.orders[level.orders.length - 1].lots / depthShare);
      const drawn = this.tables.cancelLots.amount(isBehind || level.unseenLots < level.lots ? room : 0, room);
      lots = Math.max(1, Math.round(drawn * depthShare));
    }
    if (lots === level.lots) this.#remove(ladder, level);
    else if (place >= 0) ladder.cancel(level, place, lots);
    else ladder.trim(level, lots);
    return lots;
  }

  /** Chooses a size among a level's orders of one age, and then one of them. */
  #placeOf({ orders }: Level, age: number): number {
    if (orders.length === 1) return 0;
    const { nowNs } = this.#situation;
    const table = this.tables.cancelOrder;
    let sizes = 0;
    for (const order of orders) if (ageOf(order, nowNs) === age) sizes |= 1 << table.outcomeOf(order.lots);
    const size = table.choose(sizes);
    let chosen = 0;
    for (let place = 0, count = 0; place < orders.length; place++) {
      const fits = ageOf(orders[place], nowNs) === age && table.outcomeOf(orders[place].lots) === size;
      if (fits && this.#random.chance(1 / ++count)) chosen = place;
    }
    return chosen;
  }

  #remove(ladder: Ladder, level: Level): Lots {
    const { lots } = level;
    this.#reveal(ladder);
    ladder.trim(level);
    return lots;
  }

  /** A taker's appetite does not grow with what agents offer: at the end of a queue they must wait for the next one. */
  #take(ladder: Ladder, kind: number): Lots {
    const { priceTicks, lots: queue } = ladder.levels[0];
    this.#situation.given(queue);
    const isAll = kind === EventKind.takeAll && queue <= this.#model.takeLotsMax;
    const lots = isAll ? queue : this.tables.takeLots.amount(0, queue);
    if (isAll) this.#reveal(ladder);
    this.#orders.take(ladder, priceTicks, lots);
    if (isAll && this.#model.version > 1) this.#giveWay(ladder, priceTicks, queue);
    return lots;
  }

  /** Agents who absorb a tenth of an order that would have cleared a level save that level one time in ten. */
  #giveWay(ladder: Ladder, priceTicks: Ticks, takenLots: Lots): void {
    const rest = ladder.find(priceTicks);
    if (rest !== undefined && !this.#random.chance(rest.lots / takenLots)) ladder.trim(rest);
  }

  /** Decides what has become of the level that is about to come into view. */
  #reveal(ladder: Ladder): void {
    const situation = this.#situation;
    const { depthShare } = situation;
    const { levels, view, sign } = ladder;
    if (levels.length <= view) return;
    const { leftNs, lots: oldLots } = levels[view];
    const oldGap = leftNs === UNSEEN ? 0 : ladder.gapAt(view);
    situation.given(oldGap, situation.nowNs - leftNs);
    const gap = this.tables.revealTicks.amount(oldGap);
    const suggested = gap === oldGap ? oldLots / depthShare : 0;
    situation.given(suggested, situation.nowNs - leftNs);
    const lots = Math.max(1, Math.round(this.tables.revealLots.amount(suggested) * depthShare));
    const priceTicks = levels[view - 1].priceTicks - sign * gap;
    const missing = ladder.trimTo(view, priceTicks, lots);
    if (missing > 0) this.#orders.add(ladder, priceTicks, missing);
  }
}
