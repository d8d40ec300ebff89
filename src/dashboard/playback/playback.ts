import type { Update } from "../../runs/dashboard/protocol.ts";
import type { Moment, RunStatus } from "../../runs/dashboard/state.ts";
import type { ChartSource, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";

/** A run's folder, and where its recording and agents are if they have moved. */
export interface RunLocation {
  readonly folder: string;
  readonly data?: string | undefined;
  readonly agents?: string | undefined;
}

/** The last event within both bounds, either of which may be Infinity. */
export interface Point {
  readonly event: number;
  readonly timeNs: number;
}

export const END: Point = { event: Infinity, timeNs: Infinity };

/** A recorded run that is being repeated. It only goes forward. */
export interface Playback {
  readonly clock: { readonly events: number; readonly nowNs: number };
  readonly feed: {
    readonly checkpoints?: readonly Moment[];
    /** A backtest has stored these two. */
    readonly trades?: TradeSource | undefined;
    readonly charts?: ChartSource | undefined;
    update(status: RunStatus, after?: number): Update;
  };
  /** What has turned out to be missing so far. */
  readonly problems: readonly string[];
  advance(to: Point, signal?: AbortSignal): Promise<void>;
}
