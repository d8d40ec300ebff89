import { BINANCE_FEEDS } from "./binance/feeds.ts";
import type { LiveSource } from "./feeds/live-source.ts";

/** The feeds that a scenario's `live.feed` can name. */
export const LIVE_SOURCES = { ...BINANCE_FEEDS } satisfies Record<string, LiveSource>;
