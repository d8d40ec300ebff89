import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { autocorrelations } from "../realism/moments.ts";
import type { Blocks } from "./blocks.ts";
import { blockAt } from "./blocks.ts";
import type { EventTape } from "./event-tape.ts";
import { midOf, playTape } from "./event-tape.ts";

export const HORIZONS_S = [1, 10, 60] as const;
/** A markout counts as right within this share of the spread. */
export const MARKOUT_TOLERANCE = 0.1;
export const CORRELATION_TOLERANCE = 0.13;

/** A market in a few numbers. Spread, depth and mid are means over time. */
export interface Figures {
  readonly seconds: number;
  readonly midTicks: number;
  readonly spreadTicks: number;
  /** At the best price of one side. */
  readonly depthLots: number;
  /** At the other levels in view. */
  readonly behindLots: number;
  readonly eventsPerSecond: number;
  readonly tradesPerSecond: number;
  readonly lotsPerSecond: number;
  /** Root mean square of the mid's move in ticks, for those of `HORIZONS_S` that fit into a block. */
  readonly moveTicks: readonly number[];
  /** What a resting order has gained `markoutSeconds` after it traded, for each lot. Adverse selection makes it negative. */
  readonly markoutTicks: number;
  /** The correlation of each taker's side with that of the next. */
  readonly sideCorrelation: number;
}

/** `sign` is 1 where the resting order bought. */
interface Trade {
  readonly timeNs: Nanos;
  readonly sign: number;
  readonly priceTicks: Ticks;
  readonly lots: Lots;
}

/** Ten seconds, or less in short blocks: a markout never looks into the other half. */
export function markoutSeconds({ lengthNs }: Blocks): number {
  return Math.max(1, Math.min(10, Math.floor(lengthNs / NS_PER_SECOND / 4)));
}

export function figuresOf(tape: EventTape, blocks: Blocks): Figures {
  const sums = { ns: 0, mid: 0, spread: 0, depth: 0, behind: 0, events: 0, lots: 0 };
  const mids: number[] = [];
  const trades: Trade[] = [];
  let lastNs = 0;
  playTape(tape, ({ timeNs, what, side, priceTicks, lots }, _kind, ladders) => {
    const mid = midOf(ladders);
    while (mids.length * NS_PER_SECOND < timeNs) mids.push(mid);
    const ns = Math.min(timeNs - lastNs, timeNs % blocks.lengthNs);
    lastNs = timeNs;
    if (blockAt(blocks, timeNs) < 0) return;
    const [bid, ask] = [ladders[0].levels[0], ladders[1].levels[0]];
    sums.ns += ns;
    sums.mid += ns * mid;
    sums.spread += ns * (ask.priceTicks - bid.priceTicks);
    sums.depth += (ns * (bid.lots + ask.lots)) / 2;
    for (const { levels, view } of ladders)
      for (let rank = 1; rank < view; rank++) sums.behind += (ns * levels[rank].lots) / 2;
    sums.events++;
    if (what !== "take") return;
    trades.push({ timeNs, sign: ladders[side].sign, priceTicks, lots });
    sums.lots += lots;
  });
  const seconds = (blocks.numbers.size * blocks.lengthNs) / NS_PER_SECOND;
  const horizons = HORIZONS_S.filter((horizon) => 1.25 * horizon * NS_PER_SECOND < blocks.lengthNs);
  return {
    seconds,
    midTicks: sums.mid / sums.ns,
    spreadTicks: sums.spread / sums.ns,
    depthLots: sums.depth / sums.ns,
    behindLots: sums.behind / sums.ns,
    eventsPerSecond: sums.events / seconds,
    tradesPerSecond: trades.length / seconds,
    lotsPerSecond: sums.lots / seconds,
    moveTicks: horizons.map((horizon) => moveOver(horizon, mids, blocks)),
    markoutTicks: markoutOf(trades, mids, blocks),
    sideCorrelation: sideCorrelationOf(trades),
  };
}

/** @param mids at each whole second */
function markoutOf(trades: readonly Trade[], mids: readonly number[], blocks: Blocks): number {
  let gain = 0;
  let volume = 0;
  for (const { timeNs, sign, priceTicks, lots } of trades) {
    const later = Math.round(timeNs / NS_PER_SECOND) + markoutSeconds(blocks);
    if (later >= mids.length || blockAt(blocks, later * NS_PER_SECOND) !== blockAt(blocks, timeNs)) continue;
    gain += sign * lots * (mids[later] - priceTicks);
    volume += lots;
  }
  return gain / volume;
}

/** An order that trades at several prices in one instant is one taker. */
function sideCorrelationOf(trades: readonly Trade[]): number {
  const takers = trades.filter(
    ({ timeNs, sign }, at) => at === 0 || timeNs !== trades[at - 1].timeNs || sign !== trades[at - 1].sign,
  );
  const signs = takers.map(({ sign }) => sign);
  const [overAll] = autocorrelations(signs, [1]);
  // There is one pair fewer than there are takers.
  return (overAll * signs.length) / (signs.length - 1);
}

function moveOver(seconds: number, mids: readonly number[], blocks: Blocks): number {
  let [squares, count] = [0, 0];
  for (let from = 0; from + seconds < mids.length; from++) {
    const block = blockAt(blocks, from * NS_PER_SECOND);
    if (block < 0 || block !== blockAt(blocks, (from + seconds) * NS_PER_SECOND)) continue;
    squares += (mids[from + seconds] - mids[from]) ** 2;
    count++;
  }
  return Math.sqrt(squares / Math.max(1, count));
}
