import { DEFAULT_INGEST_POLICY } from "../desk/ingest/ingest-policy.ts";
import { Ingest } from "../desk/ingest/ingest.ts";
import type { MarketEvent } from "../desk/model/market-event.ts";
import type { Reference } from "../desk/model/reference.ts";
import type { DeskDependencies } from "./desk-dependencies.ts";

export interface DeskIngestDependencies extends DeskDependencies {
  readonly references: readonly Reference[];
  /** Takes a clean event, which is valid during the call only. */
  readonly emit: (event: MarketEvent) => void;
  /** Whether a session with the market's venue is known to be down. */
  readonly isDown: (venue: number) => boolean;
}

/** The ingest of a desk in a run: each venue is its own and only provider, and messages travel over the run's network. */
export function openIngest(dependencies: DeskIngestDependencies): Ingest {
  const { options, references, observers, context, timers, venues } = dependencies;
  const { listing } = options;
  const ingest: Ingest = new Ingest({
    venues: venues.map(({ feed }, venue) => ({ rules: feed.rules, ageNsMax: options.ageNsMax[venue] })),
    // Nothing may be sent to a market that is halted, so the risk stage needs its status.
    markets: listing.markets.map(({ venue, number }) => ({
      venue,
      streams: ["quotes", "status"],
      reference: references[number],
    })),
    providers: listing.venues.map((name, venue) => ({ name, venue })),
    policy: DEFAULT_INGEST_POLICY,
    host: {
      get nowNs() {
        return context().nowNs;
      },
      get random() {
        return context().random("feed reconnects");
      },
      get isBehind() {
        return context().waiting > 0;
      },
      emit: (event) => dependencies.emit(event),
      connect: (venue) => {
        if (!dependencies.isDown(venue)) ingest.onUp(venue);
      },
      disconnect: () => undefined,
      subscribe: (venue, market, stream) => venues[venue].feed.subscribe(market, stream),
      requestSnapshot: (venue, market) => venues[venue].feed.requestSnapshot?.(market),
      requestTrades: (venue, market, first, last) => venues[venue].feed.requestTrades?.(market, first, last),
      after: (delayNs, run) => timers.after(delayNs, run),
      cancelTimer: (timer) => timers.cancel(timer),
      write: (entry) => void dependencies.write(entry),
      alarm: (alarm) => observers.onFeedAlarm(alarm),
      onFeedState: (market, isDegraded) => observers.onFeedState(market, isDegraded),
    },
  });
  return ingest;
}
