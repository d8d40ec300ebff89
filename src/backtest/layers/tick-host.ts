import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import type { AgentHandlers, FeedOptions } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import type { Lane } from "../host/bar-port.ts";
import type { BarCommand, BarHostOptions } from "../host/bar-host.ts";
import { BarHost } from "../host/bar-host.ts";
import { RecordedBookPort } from "../books/recorded-book-port.ts";
import type { TickEvents } from "../ticks/tick-events.ts";
import type { TickLane } from "../ticks/tick-lane.ts";

/** Hosts an agent that runs at every event. Data reaches it at once, and its commands take the whole round trip. */
export class TickHost extends BarHost {
  /** Whether the agent is handling the close of a bar, its mail or its start. */
  isAtClose = true;
  readonly #events: TickEvents;
  readonly #lanes: TickLane[];
  readonly #books: RecordedBookPort;
  #busyUntilNs = 0;

  constructor(handlers: AgentHandlers, first: TickLane, options: BarHostOptions, events: TickEvents) {
    super(handlers, first.lane, options);
    this.#events = events;
    this.#lanes = [first];
    this.#books = new RecordedBookPort(events, first.desk.ticker);
    this.port.books = this.#books;
  }

  /** When the next command arrives, or a timer or a feed is due. */
  get nextNs(): Nanos {
    let nextNs = Math.min(this.nextTimerNs, this.#books.nextNs);
    for (const lane of this.#lanes) nextNs = Math.min(nextNs, lane.nextNs);
    return nextNs;
  }

  /** Gives the agent a further market. */
  addTicks(ticks: TickLane): void {
    this.add(ticks.lane);
    this.#lanes.push(ticks);
  }

  wake(): void {
    this.isAtClose = false;
    this.deliverReports();
    for (const { feed, lane } of this.#lanes) feed.deliver(this.agent, lane.features);
    this.#books.deliver();
    this.fireTimers();
  }

  /** Hands a venue one command that has arrived. @returns false if there is none */
  arrive(ticks: TickLane, dayEndNs: Nanos): boolean {
    const command = ticks.takeArrival();
    if (command !== undefined) this.execute(ticks.desk, command, dayEndNs);
    return command !== undefined;
  }

  override onBar(bar: Bar, lane: Lane): void {
    this.isAtClose = true;
    // A close may change exits and bring orders, without any command.
    for (const { venue } of this.#lanes) venue.stir();
    super.onBar(bar, lane);
  }

  override subscribe(market: Market, options: FeedOptions): void {
    this.#events.laneOf(market).feed.subscribe(options, this.nowNs);
  }

  override unsubscribe(market: Market, options: FeedOptions): void {
    this.#events.laneOf(market).feed.unsubscribe(options);
  }

  override requestQuote(market: Market): void {
    this.#events.laneOf(market).feed.requestQuote(this.nowNs);
  }

  override spend(durationNs: Nanos = 0): void {
    this.#busyUntilNs = Math.max(this.#busyUntilNs, this.nowNs) + durationNs;
  }

  protected override send(market: Market, command: BarCommand): void {
    this.record(market, command);
    this.#events.laneOf(market).send(command, Math.max(this.#busyUntilNs, this.nowNs));
  }
}
