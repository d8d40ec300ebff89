// A round trip to another process costs far more than a bar, and so does JSON. So a backtest packs each call of `onBar`
// or `onBars`, a turn, into numbers, and sends all turns that it knows at once. The other side answers them without
// waiting. The engine still plays each of them, and takes the next answer in place of asking.
// The numbers are read by python/src/tradeswarm/strategy/turns.py.
import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { Adjustment } from "../adjustment.ts";
import type { SeriesValues } from "../indicators/series-values.ts";
import type { PlainHolding } from "../plain-holding.ts";
import type { RemoteRequest } from "./remote-protocol.ts";

const NEXT: RemoteRequest = { kind: "next" };
/** Stands for the count of new values, while a series is not ready. */
const NOT_READY = -1;

/** A turn begins with these. Its bars, its holdings and its series follow. */
export interface TurnHead {
  readonly instance: number;
  readonly isWarmingUp: boolean;
  readonly hasOrders: boolean;
  readonly equity: number;
  readonly cash: number;
  readonly barCount: number;
  /** Whether it has the holding of each bar's market. */
  readonly hasHoldings: boolean;
}

/** The parts of a turn that are rare, or no numbers. Markets go by their places. */
interface TurnNote {
  state?: string;
  restedUntilMs?: number;
  tags?: Record<number, string>;
  adjustments?: Record<number, Adjustment>;
}

/** The turns of the strategies in one process, in the order in which the engine will play them. */
export class TurnQueue {
  #numbers = new Float64Array(1_024);
  #length = 0;
  /** Where each turn begins among the numbers. */
  readonly #starts: number[] = [];
  readonly #notes: (TurnNote | undefined)[] = [];
  /** How many turns the engine has taken, and how many the other side plays without waiting. */
  #taken = 0;
  #sent = 0;

  /** Whether the other side goes on to a further turn by itself. */
  get isAhead(): boolean {
    return this.#sent > this.#taken;
  }

  /** @param state as JSON, if the other side does not have it */
  begin(head: TurnHead, state?: string): void {
    if (this.#taken === this.#starts.length) this.clear();
    this.#starts.push(this.#length);
    this.#notes.push(state === undefined ? undefined : { state });
    this.#add(head.instance);
    this.#add(Number(head.isWarmingUp));
    this.#add(Number(head.hasOrders));
    this.#add(head.equity);
    this.#add(head.cash);
    this.#add(head.barCount);
    this.#add(Number(head.hasHoldings));
  }

  /** @param revision that of the market's history, with this bar */
  addBar(place: number, bar: Bar, revision: number): void {
    this.#add(place);
    this.#add(bar.openMs);
    this.#add(bar.closeMs);
    this.#add(bar.open);
    this.#add(bar.high);
    this.#add(bar.low);
    this.#add(bar.close);
    this.#add(bar.volume);
    this.#add(bar.fundingRate ?? NaN);
    this.#add(bar.fundingPaid ?? NaN);
    this.#add(revision);
    if (bar.adjustment !== undefined) (this.#note.adjustments ??= {})[place] = bar.adjustment;
  }

  addHolding(place: number, holding: PlainHolding): void {
    this.#add(holding.qty);
    this.#add(holding.entryPrice);
    this.#add(holding.value);
    this.#add(holding.stopPrice ?? NaN);
    this.#add(holding.profitPrice ?? NaN);
    this.#add(holding.stopQty);
    this.#add(holding.entryMs ?? NaN);
    this.#add(holding.barsHeld);
    this.#add(holding.entries);
    this.#add(holding.bestPrice ?? NaN);
    this.#add(holding.gain);
    if (holding.tag !== undefined) (this.#note.tags ??= {})[place] = holding.tag;
  }

  /** @param closeMs the last close that the other side has let the engine pass over */
  addRest(closeMs: number): void {
    this.#note.restedUntilMs = closeMs;
  }

  addSeries(series: readonly SeriesValues[]): void {
    forEachNumberOf(series, this.#add);
  }

  /** @param row what `forEachNumberOf` has given */
  addSeriesRow(row: readonly number[]): void {
    for (let at = 0; at < row.length; at++) this.#add(row[at]);
  }

  /** @returns the request that begins the next turn. It is valid until another turn is added. */
  take(): RemoteRequest {
    const turn = this.#taken++;
    assert(turn < this.#starts.length, "a turn is added before it is taken");
    if (turn < this.#sent) return NEXT;
    this.#sent = this.#starts.length;
    const numbers = this.#numbers.subarray(this.#starts[turn], this.#length);
    return { kind: "turns", numbers, notes: this.#notes.slice(turn) };
  }

  /** The other side stops after the present turn, and gets the later ones anew. */
  pause(): void {
    this.#sent = this.#taken;
  }

  /** The other side stops after the present turn, and the later ones are void. */
  clear(): void {
    this.#length = 0;
    this.#starts.length = 0;
    this.#notes.length = 0;
    this.#taken = 0;
    this.#sent = 0;
  }

  get #note(): TurnNote {
    return (this.#notes[this.#notes.length - 1] ??= {});
  }

  /** A desk's events are JSON, where an infinity becomes NaN and -0 becomes 0. A strategy must see the same here. */
  readonly #add = (value: number): void => {
    if (this.#length === this.#numbers.length) this.#grow();
    this.#numbers[this.#length++] = Number.isFinite(value) ? value + 0 : NaN;
  };

  #grow(): void {
    const numbers = new Float64Array(2 * this.#numbers.length);
    numbers.set(this.#numbers);
    this.#numbers = numbers;
  }
}

/** Of each series: how many values this close has added, its lines, and its lines before. */
export function forEachNumberOf(series: readonly SeriesValues[], take: (value: number) => void): void {
  for (let at = 0; at < series.length; at++) {
    const values = series[at];
    take(values.isReady ? values.newRows : NOT_READY);
    for (let back = 0; back < 2; back++)
      for (let line = 0; line < values.lines.length; line++) take(values.read(line, back));
  }
}
