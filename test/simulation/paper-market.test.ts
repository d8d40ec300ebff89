import { describe, expect, test } from "vitest";

import { NS_PER_MINUTE, NS_PER_SECOND } from "../../src/core/units.ts";
import type { Actor } from "../../src/kernel/actor.ts";
import type { ExternalInput } from "../../src/kernel/external-input.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { systemClock } from "../../src/kernel/system-clock.ts";
import { VirtualDriver } from "../../src/kernel/virtual-driver.ts";
import type { OrderBook } from "../../src/market/order-book.ts";
import { Depth, SnapshotWord, SubscribeWord } from "../../src/model/market-data.ts";
import { RECORD_WORDS, RecordKind } from "../../src/model/record.ts";
import { Side } from "../../src/model/side.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { World } from "../../src/world/world.ts";

const MARKET = `
version: 1
name: elsewhere
duration: 5m
venues:
  - name: XSIM
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 100.00 }
`;

const ELSEWHERE = `${MARKET}
fundamentals:
  - { symbol: ACME, mean: 100.00, kappaPerNs: 1.67e-16, sigmaTicksPerSqrtNs: 4.0e-5 }
population:
  - { kind: noise, name: noise, count: 50, parameters: { ordersPerDay: 100, leadIn: 0s, day: 5m } }
  - { kind: value, name: value, count: 20, parameters: { meanInterval: 5s } }
`;

const HERE = `${MARKET}
live: { symbol: ACME, feed: binance-spot }
population:
  - { kind: noise, name: paper, count: 5, parameters: { ordersPerDay: 100, leadIn: 30s, day: 5m } }
`;

function worldOf(text: string): World {
  return new World(parseScenario(text, "market.yaml"), { journal: discardingJournal, factories: new Map() });
}

/** Records a market's levels and trades as external inputs for another run. */
class Listener implements Actor {
  readonly heard: ExternalInput[] = [];
  readonly #venue: number;

  constructor(venue: number) {
    this.#venue = venue;
  }

  onStart(context: Parameters<NonNullable<Actor["onStart"]>>[0]): void {
    for (const depth of [Depth.levels, Depth.trades]) {
      const message = context.compose();
      context.words[message << 4] = RecordKind.subscribe;
      context.words[(message << 4) + SubscribeWord.depth] = depth;
      context.send(this.#venue, message);
    }
  }

  onMessage({ nowNs }: { readonly nowNs: number }, words: Int32Array, at: number): void {
    const levels =
      words[at] === RecordKind.bookSnapshot ? words[at + SnapshotWord.bids] + words[at + SnapshotWord.asks] : 0;
    const length = RECORD_WORDS * (1 + Math.ceil(levels / 4));
    this.heard.push({ timeNs: nowNs, to: this.#venue, records: words.slice(at, at + length) });
  }
}

function levelsOf(book: OrderBook): string[] {
  return [Side.buy, Side.sell].flatMap((side) => {
    const levels: string[] = [];
    for (let price = book.bestPriceTicks(side); price !== 0; price = book.nextPriceTicks(side, price))
      levels.push(`${side} ${price} ${book.levelLots(side, price)}`);
    return levels;
  });
}

/** The external market, minute by minute, and the data received from it. */
function listen(): { readonly heard: readonly ExternalInput[]; readonly books: readonly string[][] } {
  const world = worldOf(ELSEWHERE);
  const listener = new Listener(world.kernel.find("XSIM"));
  world.kernel.add("listener", listener);
  const books = [1, 2, 3, 4].map((minute) => {
    world.kernel.run(minute * NS_PER_MINUTE);
    return levelsOf(world.venues[0].venue.books[0]);
  });
  return { heard: listener.heard, books };
}

describe("a book that a live market drives", () => {
  const { heard, books } = listen();

  test("is that market's book, level by level, where nobody else trades", async () => {
    const world = worldOf(HERE.replace(/population:[^]*/, ""));
    const driver = new VirtualDriver(world.kernel, { clock: systemClock, inputs: heard });
    for (const [index, book] of books.entries()) {
      await driver.run({ untilNs: (index + 1) * NS_PER_MINUTE });
      expect(levelsOf(world.venues[0].venue.books[0])).toEqual(book);
    }
    expect(books[3].length).toBeGreaterThan(5);
    expect(world.liveFlow?.counts).toMatchObject({ notFollowed: 0, refused: 0 });
    expect(world.liveFlow?.counts.trades).toBeGreaterThan(100);
  });

  test("fills orders from here, and no money appears", async () => {
    const world = worldOf(HERE);
    const driver = new VirtualDriver(world.kernel, { clock: systemClock, inputs: heard });
    await driver.run({ untilNs: 5 * NS_PER_MINUTE - NS_PER_SECOND });
    const traded = world.groups[0].accounts.filter((account) => world.ledger.balance(account, 0) !== 0);
    expect(traded.length).toBeGreaterThan(0);
    for (const asset of world.assets.assets.keys()) expect(world.ledger.total(asset)).toBe(0n);
  });
});
