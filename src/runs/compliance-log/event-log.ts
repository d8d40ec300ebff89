import { assert } from "../../core/assert.ts";
import { formatTimeOfDay } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import type { Listed } from "../../model/listing.ts";
import type { World } from "../../world/world.ts";
import { columnPlace } from "../../results/events/columns.ts";
import { eventsOf } from "../../results/events/event-stream.ts";
import type { RunEvent } from "../../results/events/run-event.ts";
import type { LogFilter } from "./log-filter.ts";
import type { LogWriter } from "./log-row.ts";
import { LogRow } from "./log-row.ts";
import type { StoredEvent } from "./stored-rows.ts";

const TIME_DIGITS = 9;
const SEQUENCE = columnPlace("sequence");
const TIME = columnPlace("time");
const BASIS = columnPlace("basis");

/** Listens to a run's event stream, numbers its events, and writes those that pass a filter as rows. */
export class EventLog {
  /** Rows of the unfiltered log so far, and rows written. */
  rowsInAll = 0;
  rows = 0;
  /** What the writer threw, kept so that it is not blamed on the actor whose event it was. */
  failure: unknown = undefined;
  readonly #writer: LogWriter;
  readonly #filter: LogFilter;
  readonly #basis: "replay" | undefined;
  readonly #startNs: Nanos;
  /** By market. */
  readonly #listed: readonly Listed[];
  readonly #row = new LogRow();
  /** The time of the last row, which many share, as text. */
  #time = { ns: -1, text: "" };

  /** @param basis marks the rows of the replay, in a log that goes on with stored ones */
  constructor(world: World, filter: LogFilter, writer: LogWriter, basis?: "replay") {
    assert(world.kernel.events === 0, "a log begins with the run");
    this.#writer = writer;
    this.#filter = filter;
    this.#basis = basis;
    this.#startNs = world.scenario.start;
    this.#listed = world.markets.map((market) => world.listing(market).listed);
    const listener = (event: RunEvent): void => {
      if (filter.passesEvent(event))
        this.#write(event, event.market === undefined ? undefined : this.#listed[event.market]);
    };
    eventsOf(world).subscribe(listener, {
      sources: ["venue", "delivery", "desk"],
      filter: (header) => {
        this.rowsInAll++;
        return filter.passesHeader(header);
      },
    });
  }

  /** Adds a row after those of the replay. It passes the filter if one of the places where it may have happened does. */
  addStored({ timeNs, kind, fields, listed, places }: StoredEvent): void {
    this.rowsInAll++;
    const event = { ...fields, timeNs, source: "venue", kind } as RunEvent;
    const isWanted = (places.length === 0 ? [{}] : places).some((place) =>
      this.#filter.passesHeader({ ...event, ...place }),
    );
    if (isWanted && this.#filter.passesEvent(event)) this.#write(event, listed);
  }

  #write(event: RunEvent, listed: Listed | undefined): void {
    const row = this.#row;
    row.clear();
    row.listed = listed;
    if (this.#time.ns !== event.timeNs)
      this.#time = { ns: event.timeNs, text: formatTimeOfDay(this.#startNs + event.timeNs, TIME_DIGITS) };
    row.set(SEQUENCE, this.rowsInAll - 1);
    row.set(TIME, this.#time.text);
    row.set(BASIS, this.#basis);
    for (const name in event) row.set(columnPlace(name), event[name as keyof RunEvent] as number | string | undefined);
    this.rows++;
    try {
      this.#writer.write(row);
    } catch (error) {
      this.failure = error;
      throw error;
    }
  }
}
