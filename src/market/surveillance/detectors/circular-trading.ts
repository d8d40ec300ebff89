import type { Nanos } from "../../../core/units.ts";
import { NS_PER_MINUTE } from "../../../core/units.ts";
import { RecordKind } from "../../../model/record.ts";
import type { CallTally } from "../../call-tally.ts";
import { AccountStates } from "../account-states.ts";
import type { AlertLog } from "../alert-log.ts";
import type { Detector, DetectorSite } from "../detector.ts";
import type { SurveyedEvent } from "../surveyed-event.ts";

export interface CircularTradingThresholds {
  /** Least share of a member's sells that go to the next member, and of the next member's buys that come from it. */
  readonly share: number;
  /** Least number of trades on each edge of the ring. */
  readonly trades: number;
  /** Largest change of a member's position, as a share of its traded volume. */
  readonly netShare: number;
  /** An account that orders this many times what it trades is a maker. A ring with one is only a notice. */
  readonly makerFactor: number;
  /** A ring of two is only a notice unless it reaches this share or this many trades. */
  readonly sureShare: number;
  readonly sureTrades: number;
  /** Half-life of the weight of older trades. */
  readonly halfLifeNs: Nanos;
}

/**
 * Above half of an account's sells, at most one buyer can be its main one. So each account has at most one edge, and
 * rings are found by following the edges. Unrelated accounts trade mostly with makers, whose trades are spread over
 * many accounts. Where the makers are gone, two of them may meet a few times by chance.
 */
export const CIRCULAR_TRADING_THRESHOLDS: CircularTradingThresholds = {
  share: 0.5,
  trades: 3,
  netShare: 0.6,
  makerFactor: 5,
  sureShare: 0.9,
  sureTrades: 30,
  halfLifeNs: 5 * NS_PER_MINUTE,
};

/** Most members of a detected ring. */
export const RING_MAX = 16;

/** Buyers remembered per seller, and trades with the main one listed as evidence. */
const BUYERS_MAX = 8;
const SHOWN = 3;

class Buyer {
  account = -1;
  lots = 0;
  trades = 0;
  readonly sequences: number[] = [];
}

class CircularState {
  /** Lots, with decay. */
  sold = 0;
  bought = 0;
  ordered = 0;
  agedNs: Nanos = 0;
  readonly buyers = Array.from({ length: BUYERS_MAX }, () => new Buyer());
}

/**
 * Detects rings of accounts that trade with one another in a circle and end up with their initial positions: wash
 * trades among colluding accounts. A ring of two makes round trips.
 */
export class CircularTradingDetector implements Detector {
  readonly #log: AlertLog;
  readonly #thresholds: CircularTradingThresholds;
  readonly #states = new AccountStates(() => new CircularState());

  constructor({ log }: DetectorSite, thresholds = CIRCULAR_TRADING_THRESHOLDS) {
    this.#log = log;
    this.#thresholds = thresholds;
  }

  see(event: SurveyedEvent): void {
    if (event.kind === RecordKind.orderAccepted)
      this.#aged(event.instrument, event.account, event.timeNs).ordered += event.qtyLots;
    if (event.kind !== RecordKind.trade || event.isAuction || event.account === event.makerAccount) return;
    const { instrument, account, makerAccount, side, qtyLots } = event;
    const buyer = side === 0 ? account : makerAccount;
    const seller = side === 0 ? makerAccount : account;
    this.#aged(instrument, seller, event.timeNs).sold += qtyLots;
    this.#aged(instrument, buyer, event.timeNs).bought += qtyLots;
    this.#pass(event, seller, buyer, qtyLots, event.sequence);
  }

  /** Of a call, only those lots count that pass from its largest net seller to its largest net buyer in any pairing. */
  seeCall(event: SurveyedEvent, call: CallTally, trades: readonly number[]): void {
    let buyer = call.owners[0];
    let seller = buyer;
    let totalLots = 0;
    for (let place = 0; place < call.count; place++) {
      const owner = call.owners[place];
      const net = call.netLots(owner);
      const state = this.#aged(event.instrument, owner, event.timeNs);
      state.bought += Math.max(0, net);
      state.sold += Math.max(0, 0 - net);
      totalLots += Math.max(0, net);
      if (net > call.netLots(buyer)) buyer = owner;
      if (net < call.netLots(seller)) seller = owner;
    }
    const lots = call.netLots(buyer) - call.netLots(seller) - totalLots;
    if (lots > 0) this.#pass(event, seller, buyer, lots, trades[seller]);
  }

  #pass(event: SurveyedEvent, seller: number, buyer: number, lots: number, sequence: number): void {
    const { instrument } = event;
    const edge = edgeOf(this.#states.of(instrument, seller), buyer);
    edge.lots += lots;
    edge.trades++;
    edge.sequences.push(sequence);
    if (edge.sequences.length > SHOWN) edge.sequences.shift();
    if (this.#nextOf(instrument, seller, event.timeNs) === buyer) this.#walk(event, seller);
  }

  /** Follows the main buyers from an account on; raises an alert when they lead back to it. */
  #walk(event: SurveyedEvent, start: number): void {
    const { instrument, timeNs } = event;
    const ring = [start];
    for (let next = this.#nextOf(instrument, start, timeNs); next !== start;) {
      if (next < 0 || ring.length === RING_MAX || ring.includes(next)) return;
      ring.push(next);
      next = this.#nextOf(instrument, next, timeNs);
    }
    const states = ring.map((account) => this.#states.of(instrument, account));
    const { netShare, share, makerFactor, sureShare, sureTrades } = this.#thresholds;
    const isFlat = ({ bought, sold }: CircularState): boolean => Math.abs(bought - sold) <= netShare * (bought + sold);
    if (!states.every(isFlat)) return;
    const edges = states.map((state, place) => edgeOf(state, ring[(place + 1) % ring.length]));
    const least = Math.min(...states.map((state, place) => edges[place].lots / state.sold));
    const trades = edges.reduce((sum, edge) => sum + edge.trades, 0);
    const what = ring.length === 2 ? "round trips of two accounts" : `a ring of ${ring.length} accounts`;
    const hasMaker = states.some(({ ordered, bought, sold }) => ordered > makerFactor * (bought + sold));
    this.#log.raise("circularTrading", event, {
      accounts: ring,
      isInconclusive: hasMaker || (ring.length === 2 && least < sureShare && trades < sureTrades),
      score: least / share,
      finding: `${what}: each sells at least ${(100 * least).toFixed(0)} % to the next one, in ${trades} trades, and holds in the end what it held before`,
      evidence: edges.flatMap(({ sequences }) => sequences),
    });
  }

  /** An account's main buyer, where that one also buys mostly from it; -1 where there is none. */
  #nextOf(instrument: number, seller: number, nowNs: Nanos): number {
    const { share, trades } = this.#thresholds;
    const { sold, buyers } = this.#aged(instrument, seller, nowNs);
    for (const { account, lots, trades: count } of buyers) {
      if (account < 0 || count < trades || lots <= share * sold) continue;
      if (lots > share * this.#aged(instrument, account, nowNs).bought) return account;
    }
    return -1;
  }

  #aged(instrument: number, account: number, nowNs: Nanos): CircularState {
    const state = this.#states.of(instrument, account);
    const halvings = Math.floor((nowNs - state.agedNs) / this.#thresholds.halfLifeNs);
    if (halvings > 0) {
      const factor = halvings < 31 ? 1 / (1 << halvings) : 0;
      state.agedNs += halvings * this.#thresholds.halfLifeNs;
      state.sold *= factor;
      state.ordered *= factor;
      state.bought *= factor;
      for (const buyer of state.buyers) buyer.lots *= factor;
    }
    return state;
  }
}

/** The seller's record of a buyer. A new one replaces the smallest, which is never the main one. */
function edgeOf({ buyers }: CircularState, account: number): Buyer {
  let smallest = buyers[0];
  for (const buyer of buyers) {
    if (buyer.account === account) return buyer;
    if (buyer.lots < smallest.lots) smallest = buyer;
  }
  smallest.account = account;
  smallest.lots = 0;
  smallest.trades = 0;
  smallest.sequences.length = 0;
  return smallest;
}
