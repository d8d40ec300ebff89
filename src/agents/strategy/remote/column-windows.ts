// Handlers that read a table's columns, as those of a Freqtrade file do, get a table's window before each close.
import type { HostedAgent } from "../../hosted-agent.ts";
import type { RunningAgent } from "../../port.ts";
import { strategyOf } from "../tables/follow-weights.ts";
import { TableWindows } from "../tables/table-windows.ts";
import type { RemoteRequest } from "./remote-protocol.ts";

export interface ColumnReader {
  readonly parameters: unknown;
  /** See `MadeTable`. */
  readonly words: readonly string[];
  /** As a desk has listed them. */
  readonly ownColumns: readonly string[] | undefined;
}

export class ColumnWindows {
  readonly #agent: HostedAgent;
  readonly #parameters: unknown;
  readonly #windows: TableWindows;

  constructor(agent: HostedAgent, { parameters, ...reader }: ColumnReader) {
    this.#agent = agent;
    this.#parameters = parameters;
    this.#windows = new TableWindows(agent, strategyOf(agent).universe.markets, { ...reader, isForHandlers: true });
  }

  /** The requests that bring the other side's candles up to this close. None of them has it compute anything. */
  requests(agent: RunningAgent): RemoteRequest[] {
    const { markets } = strategyOf(this.#agent).universe;
    const histories = new Map(markets.map((market) => [market, agent.history(market)]));
    const shared = { kind: "window", parameters: this.#parameters, columns: this.#windows.columnNames } as const;
    return this.#windows.takePages(histories, Infinity).map((parts) => ({ ...shared, parts, isWhole: false }));
  }
}
