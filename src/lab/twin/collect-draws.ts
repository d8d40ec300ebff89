import { RandomStream } from "../../core/random.ts";
import { NS_PER_DAY, NS_PER_MINUTE } from "../../core/units.ts";
import type { Ladder } from "../../venues/twin/ladder.ts";
import { UNKNOWN_AGE, UNSEEN, ageOf, laddersOf } from "../../venues/twin/ladder.ts";
import type { FeatureName, TableName } from "../../venues/twin/model.ts";
import { EVENT_KINDS, EventKind, Feature, TABLE_NAMES, binOf } from "../../venues/twin/model.ts";
import { Situation } from "../../venues/twin/situation.ts";
import type { Halves } from "./blocks.ts";
import { blockAt } from "./blocks.ts";
import { Draws } from "./draws.ts";
import type { Change, EventTape } from "./event-tape.ts";
import { midOf, playTape } from "./event-tape.ts";

const BOOK = ["spread", "queue", "otherQueue", "depth", "otherDepth", "gap", "otherGap", "age", "otherAge"] as const;
const RECENT = ["lastAndWait", "beforeLast", "burst", "activity", "trades"] as const;
const DIRECTION = ["buyingBurst", "buyingSecond", "risingBurst", "risingSecond"] as const;
const LEVELS = ["lots2", "lots3", "lots4", "lots5", "largest"] as const;

const DEPENDS_ON: Record<TableName, readonly FeatureName[]> = {
  wait: [...RECENT, ...DIRECTION, "wait", "spread", "imbalance", "age", "pull", "time"],
  kind: [...RECENT, ...DIRECTION, ...BOOK, "wait", "imbalance", "width", "otherWidth", "buying", "pull", "time"],
  move: ["time"],
  improveTicks: [...DIRECTION, "room", "last", "wait", "gap", "pull", "time"],
  slot: [...LEVELS, "last", "wait", "gap", "width", "spread", "depth", "pull"],
  behindTicks: ["room", "detail", "last", "wait"],
  addLots: ["kind", "rank", "depth", "room", "detail", "last", "wait", "time"],
  cancelAge: ["kind", "last", "wait", "burst", "activity"],
  cancelLevel: [...LEVELS, "detail", "last", "wait", "gap", "width", "pull"],
  cancelOrder: ["kind", "detail", "queue"],
  cancelLots: ["rank", "room", "detail", "last", "wait", "pull"],
  takeLots: ["room", "last", "wait", "pull"],
  revealTicks: ["room", "detail", "kind", "width", "pull", "time"],
  revealLots: ["depth", "room", "detail", "time"],
};

const PERIOD_NS = 30 * NS_PER_MINUTE;

type Tables = Readonly<Record<TableName, Draws>>;

/**
 * Takes the fitted blocks' events apart into the draws by which `TwinEvents` would have made them. The value is where the
 * mid stands up to `moveNs` later, and never beyond the block: the judged ones stay unseen.
 */
export function collectDraws(tape: EventTape, { fitted, hasPattern }: Halves, moveNs: number): Tables {
  const ladders = laddersOf(tape.levels);
  const situation = new Situation(ladders, NS_PER_DAY);
  const random = RandomStream.named(1, "twin", "fit");
  const drawsOf = (name: TableName): Draws =>
    new Draws(
      DEPENDS_ON[name].filter((feature) => hasPattern || feature !== "time"),
      situation.features,
      random,
    );
  const tables = Object.fromEntries(TABLE_NAMES.map((name) => [name, drawsOf(name)])) as Tables;
  const midAt = midsOf(tape);
  const isFitted = (fromNs: number, toNs: number): boolean =>
    blockAt(fitted, fromNs) >= 0 && blockAt(fitted, fromNs) === blockAt(fitted, toNs);
  const aim = (): boolean => {
    const share = random.uniform();
    const toNs = situation.nowNs + share * moveNs;
    if (!isFitted(situation.nowNs, toNs)) return false;
    situation.aim(midAt(toNs), share);
    situation.face(situation.lastSide);
    return true;
  };
  for (let fromNs = 0; fromNs < tape.endNs; fromNs += moveNs / 16) {
    situation.features[Feature.time] = periodAt(fromNs % NS_PER_DAY, fitted.lengthNs);
    if (isFitted(fromNs, fromNs + moveNs)) tables.move.add({ value: Math.abs(midAt(fromNs + moveNs) - midAt(fromNs)) });
  }
  const visit = (event: Change, kind: number, _book: unknown, index: number): void => {
    const { side, timeNs, lots } = event;
    for (const each of ladders) {
      situation.bestTicks[each.side] = each.levels[0].priceTicks;
      situation.bestLots[each.side] = each.levels[0].lots;
    }
    if (isFitted(situation.nowNs, timeNs) && aim()) tables.wait.add({ value: timeNs - situation.nowNs });
    situation.advance(timeNs);
    situation.features[Feature.time] = periodAt(timeNs % NS_PER_DAY, fitted.lengthNs);
    if (aim()) {
      tables.kind.add({ value: kind + EVENT_KINDS * (side ^ situation.lastSide), possible: situation.possibleKinds() });
      situation.face(side);
      situation.features[Feature.kind] = kind;
      situation.features[Feature.rank] = ladders[side].rankOf(event.priceTicks);
      const parts = { tables, situation, ladder: ladders[side] };
      if (event.what === "add") collectAdd(event, kind, parts);
      else if (event.what === "take") collectTake(event, parts);
      else if (kind !== EventKind.cancelLast) collectCancel(event, parts);
      if (event.what !== "add" && lots === ladders[side].find(event.priceTicks)?.lots)
        collectReveal(tape, index, parts);
    }
    situation.remember(side, kind, lots);
  };
  playTape(tape, visit, ladders);
  return tables;
}

/** The mid after all events up to a time. */
function midsOf(tape: EventTape): (timeNs: number) => number {
  const times: number[] = [];
  const mids: number[] = [];
  playTape(tape, ({ timeNs }, _kind, book) => {
    times.push(timeNs);
    mids.push(midOf(book));
  });
  return (timeNs) => mids[Math.min(mids.length - 1, binOf(times, timeNs))];
}

/** The start of a time's half hour. The first block stands apart, because an opening is unlike the rest of the day. */
function periodAt(timeNs: number, blockNs: number): number {
  const periodNs = 2 * blockNs * Math.round(PERIOD_NS / (2 * blockNs));
  return timeNs < blockNs ? 0 : Math.max(blockNs, timeNs - (timeNs % periodNs));
}

interface Parts {
  readonly tables: Tables;
  readonly situation: Situation;
  readonly ladder: Ladder;
}

function collectAdd({ priceTicks, lots }: Change, kind: number, { tables, situation, ladder }: Parts): void {
  const rank = ladder.rankOf(priceTicks);
  const ahead = Math.abs(priceTicks - ladder.levels[rank].priceTicks);
  if (kind === EventKind.addBehind) tables.slot.add({ value: 2 * rank - Math.sign(ahead), possible: ladder.slots() });
  if (ahead > 0) {
    const room = (rank === 0 ? situation.spreadTicks : ladder.gapAt(rank)) - 1;
    situation.given(room, rank);
    tables[rank === 0 ? "improveTicks" : "behindTicks"].add({ value: ahead, suggested: room, below: room });
  }
  situation.given(situation.lastLots, ladder.find(priceTicks)?.lots);
  tables.addLots.add({ value: lots, suggested: situation.lastLots });
}

function collectTake({ lots }: Change, { tables, situation, ladder }: Parts): void {
  situation.given(ladder.levels[0].lots);
  tables.takeLots.add({ value: lots, below: ladder.levels[0].lots });
}

function collectCancel({ priceTicks, lots, id, timeNs }: Change, { tables, situation, ladder }: Parts): void {
  const rank = ladder.rankOf(priceTicks);
  const { orders, unseenLots, lots: levelLots } = ladder.levels[rank];
  const order = orders.find((each) => each.id === id);
  const age = order === undefined ? UNKNOWN_AGE : ageOf(order, timeNs);
  tables.cancelAge.add({ value: age, possible: rank > 0 ? ladder.agesBehind(timeNs) : ladder.agesAt(0, timeNs) });
  situation.given(0, age);
  if (rank > 0) tables.cancelLevel.add({ value: rank, possible: ladder.ranksWith(age, timeNs) });
  if (order !== undefined && age !== UNKNOWN_AGE) {
    const among = orders.filter((each) => ageOf(each, timeNs) === age).map((each) => each.lots);
    if (among.length > 1) tables.cancelOrder.add({ value: order.lots, among });
    return;
  }
  situation.given(unseenLots, orders[orders.length - 1].lots);
  const suggested = rank > 0 || unseenLots < levelLots ? unseenLots : 0;
  tables.cancelLots.add({ value: lots, suggested, below: unseenLots });
}

function collectReveal({ changes }: EventTape, index: number, { tables, situation, ladder }: Parts): void {
  const { levels, view, side, sign } = ladder;
  let shown: Change | undefined;
  for (let next = index + 1; changes.at(next)?.what === "show"; next++)
    if (changes[next].side === side && changes[next].id === view - 1) shown = changes[next];
  const gap = sign * (levels[view - 1].priceTicks - (shown?.priceTicks ?? 0));
  if (shown === undefined || shown.lots === 0 || gap < 1) return;
  const { leftNs = UNSEEN, lots = 0 } = levels.at(view) ?? {};
  const oldGap = leftNs === UNSEEN ? 0 : ladder.gapAt(view);
  situation.given(oldGap, situation.nowNs - leftNs);
  tables.revealTicks.add({ value: gap, suggested: oldGap });
  const suggested = gap === oldGap ? lots : 0;
  situation.given(suggested, situation.nowNs - leftNs);
  tables.revealLots.add({ value: shown.lots, suggested });
}
