import { FastBook } from "../market/fast-book.ts";
import type { BookRules } from "../market/order-book.ts";
import { writeSubmit } from "../model/command.ts";
import { OrderType, TimeInForce, packFlags, sideOf } from "../model/order-flags.ts";
import type { SideName } from "../model/side.ts";
import { Side } from "../model/side.ts";

const MAKER = 2;
const TAKER = 3;
const AGENT = 4;

export interface MirroredBookOptions {
  readonly rules?: Partial<BookRules>;
  /** Commands of the flow that never reach the book, as where a venue finds no funds. */
  readonly refuses?: (words: Int32Array) => boolean;
}

/** A book that mirrors another market, and agents beside it. */
export class MirroredBook {
  /** Of the mirrored orders: those that rest, and those that took liquidity. */
  static readonly accounts = { maker: MAKER, taker: TAKER };
  readonly book: FastBook;
  /** Commands that the flow has sent. */
  commands = 0;
  readonly #refuses: (words: Int32Array) => boolean;
  #orderId = 0;

  constructor(options: MirroredBookOptions = {}) {
    this.#refuses = options.refuses ?? (() => false);
    this.book = new FastBook({
      instrument: 0,
      priceTicksMin: 1,
      priceTicksMax: 1_000_000,
      qtyLotsMin: 1,
      qtyLotsMax: 2 ** 31 - 1,
      tickLotUnits: 1,
      notionalUnitsMin: 0,
      bandMillionths: 0,
      referencePriceTicks: 0,
      ...options.rules,
    });
  }

  /** Where the flow sends its commands. */
  readonly execute = (words: Int32Array, doubles: Float64Array): void => {
    this.commands++;
    if (!this.#refuses(words)) this.#apply(words, doubles);
  };

  /** Lots that agents have traded, bought less sold. */
  get agentsLots(): number {
    return this.book.position(AGENT);
  }

  /** An agent's order, as in `buy 101 5`, `sell 99 3 IOC`. @returns its id */
  agent(text: string): number {
    const [side, price, qty, timeInForce] = text.split(" ");
    const flags = packFlags({
      side: Side[side as keyof typeof Side],
      orderType: OrderType.limit,
      timeInForce: timeInForce === "IOC" ? TimeInForce.IOC : TimeInForce.GTC,
    });
    const orderId = ++this.#orderId;
    const order = { instrument: 0, owner: AGENT, orderId, flags, priceTicks: Number(price), qtyLots: Number(qty) };
    this.#command((words, doubles) => writeSubmit(words, doubles, 0, order));
    return orderId;
  }

  /** An agent's stop order. */
  agentStop(side: SideName, order: { triggerTicks: number; qtyLots: number }): void {
    const flags = packFlags({ side: Side[side], orderType: OrderType.stop });
    const stop = { instrument: 0, owner: AGENT, orderId: ++this.#orderId, flags, priceTicks: 0, ...order };
    this.#command((words, doubles) => writeSubmit(words, doubles, 0, stop));
  }

  /** The queue of each level, best first, recorded orders as R and agents' as A: `["bid 99: R10 A2", "ask 101: R5"]`. */
  get queues(): string[] {
    const queues = new Map<string, string[]>();
    for (const { flags, priceTicks, owner, leavesLots } of this.book.orders()) {
      const level = `${sideOf(flags) === Side.buy ? "bid" : "ask"} ${priceTicks}`;
      const queue = queues.get(level) ?? [];
      queues.set(level, [...queue, `${owner === AGENT ? "A" : "R"}${leavesLots}`]);
    }
    return [...queues].map(([level, queue]) => `${level}: ${queue.join(" ")}`);
  }

  /** The total lots of a level's recorded orders. */
  recordedLots(side: Side, priceTicks: number): number {
    return this.book
      .orders()
      .filter((order) => order.owner === MAKER && order.priceTicks === priceTicks && sideOf(order.flags) === side)
      .reduce((sum, order) => sum + order.leavesLots, 0);
  }

  #command(write: (words: Int32Array, doubles: Float64Array) => void): void {
    const words = new Int32Array(16);
    const doubles = new Float64Array(words.buffer);
    write(words, doubles);
    this.#apply(words, doubles);
  }

  #apply(words: Int32Array, doubles: Float64Array): void {
    this.book.apply(words, doubles, 0, 0);
    this.book.reports.clear();
    this.book.deltas.clear();
  }
}
