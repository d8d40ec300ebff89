import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import type { AgentHandlers, FeedOptions } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import type { Lane } from "../bar-port.ts";
import type { BarCommand, BarHostOptions } from "../bar-host.ts";
import { BarHost } from "../bar-host.ts";
import type { TickFeed } from "./tick-feed.ts";

export interface TickHostOptions extends BarHostOptions {
  readonly feed: TickFeed;
  readonly latencyNs: Nanos;
}

/** Hosts an agent that runs at every event. Data reaches it at once, and its commands take the whole round trip. */
export class TickHost extends BarHost {
  /** Whether the agent is handling the close of a bar, its mail or its start. */
  isAtClose = true;
  readonly #options: TickHostOptions;
  readonly #inFlight: { readonly dueNs: Nanos; readonly command: BarCommand }[] = [];
  #busyUntilNs = 0;

  constructor(handlers: AgentHandlers, lane: Lane, options: TickHostOptions) {
    super(handlers, lane, options);
    this.#options = options;
  }

  /** When the next command arrives, or a timer or a feed is due. */
  get nextNs(): Nanos {
    return Math.min(this.#inFlight.at(0)?.dueNs ?? Infinity, this.nextTimerNs, this.#options.feed.nextNs);
  }

  wake(): void {
    this.isAtClose = false;
    this.deliverReports();
    this.#options.feed.deliver(this.agent, this.port.lanes[0].features);
    this.fireTimers();
  }

  /** Hands the venue one command that has arrived. @returns false if there is none */
  arrive(dayEndNs: Nanos): boolean {
    const next = this.#inFlight.at(0);
    if (next === undefined || next.dueNs > this.nowNs) return false;
    this.#inFlight.shift();
    this.execute(this.port.lanes[0].desk, next.command, dayEndNs);
    return true;
  }

  override onBar(bar: Bar, lane: Lane): void {
    this.isAtClose = true;
    super.onBar(bar, lane);
  }

  override subscribe(_market: Market, options: FeedOptions): void {
    this.#options.feed.subscribe(options, this.nowNs);
  }

  override unsubscribe(_market: Market, options: FeedOptions): void {
    this.#options.feed.unsubscribe(options);
  }

  override requestQuote(): void {
    this.#options.feed.requestQuote(this.nowNs);
  }

  override spend(durationNs: Nanos = 0): void {
    this.#busyUntilNs = Math.max(this.#busyUntilNs, this.nowNs) + durationNs;
  }

  protected override send(_market: Market, command: BarCommand): void {
    this.#options.onCommand(command);
    this.#inFlight.push({ dueNs: Math.max(this.#busyUntilNs, this.nowNs) + this.#options.latencyNs, command });
  }
}
