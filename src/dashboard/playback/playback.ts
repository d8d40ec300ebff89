import type { Update } from "../../runs/dashboard/protocol.ts";
import type { Moment, RunStatus } from "../../runs/dashboard/state.ts";
import type { ChartSource, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import type { TrackRecord } from "../../runs/performance/track-record.ts";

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
    readonly trades?: TradeSource | undefined;
    readonly charts: ChartSource;
    update(status: RunStatus, after?: number): Update;
  };
  /** Of a backtest on bars, once its replay has ended with the stored result. */
  readonly record?: TrackRecord | undefined;
  /** What has turned out to be missing so far. */
  readonly problems: readonly string[];
  advance(to: Point, signal?: AbortSignal): Promise<void>;
}
