import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { RunningStrategy } from "../running-strategy.ts";
import type { Loaded, Made } from "./remote-protocol.ts";
import type { RemoteSeries } from "./remote-series.ts";
import type { TurnQueue } from "./turn-queue.ts";

/** What the strategies in one process share in a backtest. */
export interface SharedProcess {
  readonly turns: TurnQueue;
  /** Whether only one of them has started. Several take turns at each close, and may share a module's variables. */
  readonly isAlone: () => boolean;
}

/** What the turns of one strategy are packed from. */
export interface PackedParts extends SharedProcess {
  readonly agent: HostedAgent;
  readonly strategy: RunningStrategy;
  readonly loaded: Loaded;
  readonly made: Made;
  readonly places: ReadonlyMap<Market, number>;
  readonly series: RemoteSeries;
  /** Called for each turn that is packed from the present. @returns the state as JSON, if the other side lacks it */
  readonly onPacked: () => string | undefined;
}
