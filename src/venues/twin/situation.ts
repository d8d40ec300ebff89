import { exp } from "../../core/portable-math.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import type { Ladder } from "./ladder.ts";
import { EVENT_KINDS, EventKind, FEATURE_NAMES, Feature, binOf } from "./model.ts";

// Local copies: V8 folds constants of its own module into the code, but reads imported ones anew at each use.
const At = { ...Feature };
const Kind = { ...EventKind };

const WAIT_EDGES_NS = Float64Array.of(1, 1e5, 5e6, 2e8);
/** How long events are remembered, as in a Hawkes process with exponential kernels. */
const BURST_NS = 2e7;
const TRADES_NS = 1e9;
const ACTIVITY_NS = 1e10;
/** A count below this becomes 0, or the fit would spend its classes on the signs of what is long past. */
const FORGOTTEN = 0.01;

/** Events in one direction less those in the other, over two spans. */
class NetCount {
  ofBurst = 0;
  ofSecond = 0;

  add(sign: number): void {
    this.ofBurst += sign;
    this.ofSecond += sign;
  }

  fade(leftOfBurst: number, leftOfSecond: number): void {
    this.ofBurst *= leftOfBurst;
    this.ofSecond *= leftOfSecond;
    if (Math.abs(this.ofBurst) < FORGOTTEN) this.ofBurst = 0;
    if (Math.abs(this.ofSecond) < FORGOTTEN) this.ofSecond = 0;
  }
}

/** The state of the book and the memory of recent events, as features. Buying and selling mirror each other. */
export class Situation {
  readonly features = new Float64Array(FEATURE_NAMES.length);
  /** By side: the best price and its lots, as the flow sees them. */
  readonly bestTicks = new Float64Array(2);
  readonly bestLots = new Float64Array(2);
  /** In a dry book: the share of the usual lots, and the part of the spread that nobody enters. */
  depthShare = 1;
  shunnedTicks = 0;
  /** In a crash: how many times faster events come, and are forgotten. */
  pace = 1;
  lastSide = 0;
  lastLots: Lots = 0;
  nowNs: Nanos = 0;
  readonly #ladders: readonly Ladder[];
  readonly #dayNs: Nanos;
  #lastKind = 0;
  #earlierSide = 0;
  #earlierKind = 0;
  #buying = 0;
  #pull = 0;
  #valueAboveMid = 0;
  /** Buys less sales, and rises less falls of a best price. */
  readonly #netBuys = new NetCount();
  readonly #netRises = new NetCount();

  constructor(ladders: readonly Ladder[], dayNs: Nanos) {
    this.#ladders = ladders;
    this.#dayNs = dayNs;
  }

  get spreadTicks(): number {
    return Math.max(1, this.bestTicks[1] - this.bestTicks[0] - this.shunnedTicks);
  }

  get midTicks(): number {
    return (this.bestTicks[0] + this.bestTicks[1]) / 2;
  }

  /** @param shareLeft of the time by whose end the mid should have reached the value */
  aim(valueTicks: number, shareLeft: number): void {
    const ticks = valueTicks - this.midTicks;
    this.#valueAboveMid = ticks;
    this.#pull = (Math.sign(ticks) * Math.ceil(Math.abs(ticks) - 0.5)) / (shareLeft + 0.1);
  }

  advance(nowNs: Nanos): void {
    const { features } = this;
    const waitNs = (nowNs - this.nowNs) * this.pace;
    this.nowNs = nowNs;
    features[At.wait] = waitNs;
    if (waitNs === 0) return;
    const slowly = exp(-waitNs / ACTIVITY_NS);
    const leftOfBurst = exp(-waitNs / BURST_NS);
    const leftOfSecond = exp(-waitNs / TRADES_NS);
    features[At.time] = nowNs % this.#dayNs;
    features[At.burst] *= leftOfBurst;
    features[At.trades] *= leftOfSecond;
    features[At.activity] *= slowly;
    this.#buying *= slowly;
    this.#netBuys.fade(leftOfBurst, leftOfSecond);
    this.#netRises.fade(leftOfBurst, leftOfSecond);
  }

  remember(side: number, kind: number, lots: Lots): void {
    this.#earlierSide = this.lastSide;
    this.#earlierKind = this.#lastKind;
    this.lastSide = side;
    this.#lastKind = kind;
    this.lastLots = lots;
    this.features[At.burst]++;
    this.features[At.activity]++;
    const { sign } = this.#ladders[side];
    if (kind === Kind.improve) this.#netRises.add(sign);
    else if (kind === Kind.cancelLast || kind === Kind.takeAll) this.#netRises.add(-sign);
    if (kind < Kind.takeAll) return;
    this.features[At.trades]++;
    this.#buying -= sign;
    this.#netBuys.add(-sign);
  }

  /** Sets the features as one side sees them. Both sides must fill their view. */
  face(side: number): void {
    const { features, bestLots } = this;
    const { sign, levels, view } = this.#ladders[side];
    let largest = 1;
    for (let rank = 1; rank < view; rank++) {
      if (rank < 5) features[At.lots2 + rank - 1] = levels[rank].lots / this.depthShare;
      if (levels[rank].lots > levels[largest].lots) largest = rank;
    }
    features[At.largest] = largest;
    this.#describe(side, 0);
    this.#describe(1 - side, 1);
    features[At.spread] = this.spreadTicks;
    features[At.imbalance] = bestLots[side] / (bestLots[0] + bestLots[1]);
    features[At.last] = this.#lastKind + EVENT_KINDS * (side ^ this.lastSide);
    features[At.lastAndWait] = this.#lastKind + EVENT_KINDS * binOf(WAIT_EDGES_NS, features[At.wait]);
    features[At.beforeLast] = this.#earlierKind + EVENT_KINDS * (side ^ this.#earlierSide);
    features[At.buying] = sign * this.#buying;
    features[At.buyingBurst] = sign * this.#netBuys.ofBurst;
    features[At.buyingSecond] = sign * this.#netBuys.ofSecond;
    features[At.risingBurst] = sign * this.#netRises.ofBurst;
    features[At.risingSecond] = sign * this.#netRises.ofSecond;
    features[At.value] = sign * this.#valueAboveMid;
    features[At.pull] = sign * this.#pull;
  }

  /** Sets the two features whose meaning depends on the table. */
  given(room: number, detail = 0): void {
    this.features[At.room] = room;
    this.features[At.detail] = detail;
  }

  /** A bit for each outcome of the table `kind`. */
  possibleKinds(): number {
    return this.#kindsOf(this.lastSide) | (this.#kindsOf(1 - this.lastSide) << EVENT_KINDS);
  }

  #kindsOf(side: number): number {
    const { levels, view } = this.#ladders[side];
    const { orders, lots, unseenLots } = levels[0];
    let kinds = (1 << Kind.join) | (1 << Kind.takeAll);
    if (this.spreadTicks > 1) kinds |= 1 << Kind.improve;
    if (view > 1) kinds |= (1 << Kind.addBehind) | (1 << Kind.cancelBehind);
    if (orders.length === 1 || unseenLots === lots) kinds |= 1 << Kind.cancelLast;
    if (orders.length > 1 || unseenLots > 1) kinds |= 1 << Kind.cancelBest;
    if (lots > 1) kinds |= 1 << Kind.takePart;
    return kinds;
  }

  /** @param other 1 for the features of the other side, each of which follows its partner */
  #describe(side: number, other: number): void {
    const { features } = this;
    const ladder = this.#ladders[side];
    const { levels, view } = ladder;
    let behind = 0;
    for (let rank = 1; rank < view; rank++) behind += levels[rank].lots;
    features[At.queue + other] = this.bestLots[side] / this.depthShare;
    features[At.depth + other] = behind / this.depthShare;
    features[At.gap + other] = view > 1 ? ladder.gapAt(1) : 0;
    features[At.width + other] = Math.abs(levels[view - 1].priceTicks - levels[0].priceTicks);
    features[At.age + other] = this.nowNs - levels[0].addedNs;
  }
}
