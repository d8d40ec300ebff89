import { assert } from "../../core/assert.ts";
import type { Ingest } from "../../desk/ingest/ingest.ts";
import type { IngestPolicy } from "../../desk/ingest/ingest-policy.ts";
import type { WallDriver } from "../../kernel/wall-driver.ts";
import { LIVE_SOURCES } from "../../connectors/live-sources.ts";
import type { MarketFeed } from "../../connectors/feeds/live-source.ts";
import type { World } from "../../world/world.ts";
import { lostFeedRecord, marketRecords } from "./market-records.ts";
import { openProviders } from "./provider-feeds.ts";
import { ReorderBuffer } from "./reorder-buffer.ts";
import { FollowedMarket } from "./followed-market.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { RECORDED_CREDIT_UNITS } from "../../world/scenario/amounts.ts";
import { exchangesOf, liveBooksOf } from "../../world/scenario/exchange-venues.ts";
import { openExchange } from "../../connectors/exchanges.ts";

export interface LiveBook {
  readonly name: string;
  readonly feed: MarketFeed;
  readonly symbol: string;
  readonly venue?: string | undefined;
  /** The symbol at the source, if it differs. */
  readonly as?: string | undefined;
}

export interface LiveFeedOptions {
  /** The run whose scenario says which market it follows, and what runs it. */
  readonly world: World;
  readonly driver: WallDriver;
  /** Receives connection status messages for the operator. */
  readonly log: (text: string) => void;
  readonly policy?: IngestPolicy;
  /** The book and its source; those of the section `live` if left out. */
  readonly book?: LiveBook;
}

/**
 * Brings a market elsewhere into a run that goes by the clock: its messages pass the same ingest stage as a desk's, and
 * what is clean enters the run from outside, where the journal writes it down.
 */
export class LiveFeed {
  readonly ingest: Ingest;
  readonly #driver: WallDriver;
  readonly #venueActor: number;
  readonly #followed: FollowedMarket;
  readonly #buffer = new ReorderBuffer<readonly Int32Array[]>((messages) => {
    for (const records of messages) this.#hand(records);
  });
  /** Nothing more is handed over until everything begins anew. */
  #isFull = false;

  constructor({ world, driver, log, policy, book = sectionBook(world.scenario) }: LiveFeedOptions) {
    const market = world.markets.find(({ symbol, venue }) => symbol === book.symbol && venue === (book.venue ?? venue));
    assert(market !== undefined, "a live market drives one of the run's books");
    this.#driver = driver;
    this.#venueActor = market.venueActor;
    const valueMax =
      RECORDED_CREDIT_UNITS / liveBooksOf(world.scenario).length / world.listing(market).listed.tickLotUnits;
    this.#followed = new FollowedMarket({
      ...book,
      instrument: { ...market.instrument, symbol: book.as ?? book.symbol },
      driver,
      policy,
      log,
      onEvent: (event) => {
        if (
          event.kind === "bookSnapshot" &&
          event.bids.reduce((sum, bid) => sum + bid.priceTicks * bid.lots, 0) > valueMax
        )
          log(
            `${book.name}: the book is worth more than a paper market can count, so levels and fills will be missing: use a larger lot`,
          );
        this.#buffer.add(event, marketRecords(market.index, event));
      },
      onState: (state) => {
        this.#buffer.flush();
        if (state === "lost") this.#hand(lostFeedRecord(market.index));
      },
    });
    this.ingest = this.#followed.ingest;
  }

  /** Ends everything, and logs each provider's statistics. */
  end(): void {
    this.#buffer.flush();
    this.#followed.end();
  }

  /** What does not fit would leave a book that is wrong: it is begun anew then, when there is room again. */
  #hand(records: Int32Array): void {
    if (this.#isFull || this.#driver.hand(this.#venueActor, records) !== undefined) return;
    this.#isFull = true;
    this.#followed.restart(() => {
      this.#buffer.flush();
      this.#isFull = false;
    });
  }
}

/** The books of a scenario that follow a real market, with their sources. */
export async function openLiveBooks(scenario: Scenario): Promise<readonly LiveBook[]> {
  if (scenario.live !== undefined) return [sectionBook(scenario)];
  const books: LiveBook[] = [];
  for (const spec of exchangesOf(scenario)) {
    const feed = await openProviders(spec, (await openExchange(spec)).feed);
    for (const { symbol } of spec.instruments)
      books.push({ name: `${spec.exchange} ${symbol}`, feed, symbol, venue: spec.name });
  }
  return books;
}

function sectionBook({ live }: Scenario): LiveBook {
  assert(live !== undefined, "the scenario has a section live");
  const feed = LIVE_SOURCES[live.feed];
  return { ...live, name: live.feed, feed: { ...feed, providers: live.providers ?? feed.providers } };
}
