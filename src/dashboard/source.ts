import type { Command, ListedRun, RunResult, Update } from "../runs/dashboard/protocol.ts";
import type { Moment, RunStatus } from "../runs/dashboard/state.ts";
import type { Point } from "./playback/playback.ts";
import type { RunArchive } from "./run-archive.ts";
import type { ChartSource, TradeSource } from "../runs/dashboard/trades/trade-views.ts";

/** What a dashboard's server shows and controls: a simulation, a recorded run or a desk's process. */
export interface DashboardSource {
  /** Set for a desk, whose commands from before a restart stay in view. */
  readonly hasEarlierServers?: boolean;
  readonly status: Pick<
    RunStatus,
    "phase" | "folder" | "pace" | "can" | "hasTour" | "hasMadeUpPrices" | "showsStoredTrades" | "problems"
  >;
  /** The kernel's events so far. */
  readonly events: number;
  /** Undefined if the source has no journal to replay. */
  readonly archive?: RunArchive | undefined;
  readonly checkpoints?: readonly Moment[] | undefined;
  readonly trades?: TradeSource | undefined;
  readonly charts?: ChartSource | undefined;
  /** Only where no run was named. */
  readonly project?: ProjectRuns;
  /** Set if the run is in another process. */
  readonly memoryBytes?: number;
  /** Resolves once the archive is ready to seek to this point. */
  reach?(point: Point): Promise<void>;
  /** Undefined unless the run is over and has a summary. */
  result?(desk: string | null): Promise<RunResult | undefined>;
  update(status: RunStatus, after?: number): Update;
  /**
   * Checks a command that `status.can` allows, and changes nothing.
   * @throws {UserError} with the reason for refusing it
   */
  prepare?(command: ControlCommand): Action;
}

export type ControlCommand = Exclude<Command, { kind: "fork" }>;

/** All runs of a project. Each call throws a `UserError` for a folder that is not listed. */
export interface ProjectRuns {
  list(): Promise<ListedRun[]>;
  listed(folder: string | null): string;
  /** @returns the address of its dashboard */
  open(folder: string | null): Promise<string>;
}

export interface Action {
  /**
   * @param onProgress for a long action: gets the share that is done
   * @returns a detail for the acknowledgement, if any
   */
  perform(onProgress?: (share: number) => void): void | Promise<string>;
  /** Whether the run shows the effect. Without it, the command is acknowledged once it is performed. */
  readonly isDone?: () => boolean;
}
