import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { OwnHandlers, OwnSetup } from "../../define-agent.ts";
import { INNER } from "../../guard/checked-strategy.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { RunningAgent } from "../../port.ts";
import type { Loaded, Progress, RemoteRequest } from "../remote/remote-protocol.ts";
import { RunningStrategy } from "../running-strategy.ts";
import { exitsOf, followRow, type SignalRow, stillMissed, type WeightRow } from "./follow-row.ts";
import { namesFunding } from "./frame-columns.ts";
import { checkTerms } from "./table-terms.ts";
import type { MadeTable } from "./table-source.ts";
import { TableWindows, type WindowPart } from "./table-windows.ts";
import { followerOf, type TableFollower } from "./whole-table.ts";

/** What rows have asked for while orders were off. It is saved, so that a second crash loses nothing. */
interface Missed {
  readonly missedExits?: number;
  readonly missedWeights?: WeightRow;
}

type Begin = (agent: RunningAgent, request: RemoteRequest) => void;

/**
 * Stands for a table in Python. A backtest has computed all of its rows beforehand. Any other host has it ask for the last
 * row of a window at each close.
 */
export class TableProxy {
  readonly #ownColumns: readonly string[] | undefined;
  readonly #made: MadeTable;
  readonly #market: Market;
  readonly #parameters: unknown;
  #follower: TableFollower | undefined;
  #windows: { readonly bars: TableWindows; readonly strategy: RunningStrategy } | undefined;
  /** Of the close that is being decided. */
  #unsentPages: WindowPart[][] = [];

  /**
   * @param ownColumns as a desk has listed them. A backtest is asked at the start, since it answers at once.
   * @throws {UserError} if its size or exits are wrong
   */
  constructor({ market, parameters }: OwnSetup<unknown>, made: MadeTable, ownColumns?: readonly string[]) {
    checkTerms(made.terms, market);
    this.#made = made;
    this.#ownColumns = ownColumns;
    this.#market = market;
    this.#parameters = parameters;
  }

  /** @param begin gets the first request of each handler that needs Python */
  handlers(loaded: Loaded, begin: Begin): OwnHandlers<Record<string, unknown>> {
    const hasWeights = loaded.handlers.includes("onBars");
    const onBars = (agent: RunningAgent, bars: readonly Bar[]): void => {
      if (this.#follower !== undefined) this.#follower.onClose(agent, bars);
      else if (this.#needsRow(agent, hasWeights)) begin(agent, this.#firstRequest(agent));
    };
    return {
      onStart: (agent) => this.#start(agent, hasWeights),
      ...(hasWeights ? { onBars } : { onBar: (agent, bar) => onBars(agent, [bar]) }),
    };
  }

  /** @returns the next request; undefined once the close is decided */
  proceed(agent: RunningAgent, { row, weights, plots = [], notice }: Progress): RemoteRequest | undefined {
    if (this.#unsentPages.length > 0) return this.#nextRequest();
    if (notice !== undefined) hostedOf(agent).host.port.notice(notice);
    for (const [name, value] of plots) agent.plot(name, value ?? NaN);
    if (row === undefined) this.#takeWeights(agent, weights);
    else this.#takeSignals(agent, row);
    return undefined;
  }

  #start(agent: RunningAgent, hasWeights: boolean): void {
    const hosted = hostedOf(agent);
    const { port } = hosted.host;
    if (port.table !== undefined) {
      this.#follower = followerOf(port.table, this.#made.terms, hosted);
      return;
    }
    const { strategy } = hosted;
    assert(strategy instanceof RunningStrategy, "a table is a strategy");
    const { universe } = strategy;
    const { words } = this.#made;
    if (namesFunding(words)) universe.readsFunding = "fundingPaid";
    let ownColumns = this.#ownColumns ?? [];
    if (this.#ownColumns === undefined) port.listColumns(words, (names) => void (ownColumns = names));
    const markets = hasWeights ? universe.markets : [this.#market];
    this.#windows = { strategy, bars: new TableWindows(universe, markets, port, { words, ownColumns }) };
  }

  /** Entries on missed rows are dropped, so those matter only to a strategy with something to close. */
  #needsRow(agent: RunningAgent, hasWeights: boolean): boolean {
    const mode = this.#windows?.strategy.mode;
    if (mode !== "catchUp") return mode === "live";
    return hasWeights || agent.position(this.#market) !== 0 || agent.orders.length > 0;
  }

  #firstRequest(agent: RunningAgent): RemoteRequest {
    this.#unsentPages = this.#windows?.bars.takePages((market) => agent.history(market)) ?? [];
    return this.#nextRequest();
  }

  #nextRequest(): RemoteRequest {
    return {
      kind: "window",
      parameters: this.#parameters,
      columns: this.#windows?.bars.columnNames,
      parts: this.#unsentPages.shift(),
      isWhole: this.#unsentPages.length === 0,
    };
  }

  #takeSignals(agent: RunningAgent, row: SignalRow): void {
    const before = (agent.state as Missed).missedExits ?? 0;
    const missedExits = stillMissed(before, row.flags);
    let left = 0;
    if (agent.isWarmingUp) left = missedExits | exitsOf(row.flags);
    else if (agent.orders.length > 0) left = missedExits;
    else followRow(agent, { market: this.#market, row, terms: this.#made.terms, missedExits });
    if (left !== before) agent.state = left === 0 ? {} : { missedExits: left };
  }

  #takeWeights(agent: RunningAgent, weights: WeightRow | undefined): void {
    const { missedWeights } = agent.state as Missed;
    const due = weights ?? missedWeights;
    if (due === undefined) return;
    if (agent.isWarmingUp) {
      agent.state = { missedWeights: due };
      return;
    }
    agent.target(due, { tolerance: this.#made.terms.tolerance });
    if (missedWeights !== undefined) agent.state = {};
  }
}

function hostedOf(agent: RunningAgent): HostedAgent {
  return (agent as RunningAgent & Record<typeof INNER, () => HostedAgent>)[INNER]();
}
