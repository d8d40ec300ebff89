import { namesText } from "../../../core/names-text.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import type { Bar } from "../../bar.ts";
import type { OwnHandlers, OwnSetup } from "../../define-agent.ts";
import { INNER } from "../../guard/checked-strategy.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { RunningAgent } from "../../port.ts";
import type { Loaded, Progress, RemoteRequest } from "../remote/remote-protocol.ts";
import { unixMsOf } from "../strategy-port.ts";
import { dueRowsOf } from "./due-rows.ts";
import { exitsOf, followRow, type SignalRow, stillMissed } from "./follow-row.ts";
import { followWeights, opensMsOf, strategyOf, type WeightRow, withoutKilled } from "./follow-weights.ts";
import { checkTerms } from "./table-terms.ts";
import type { MadeTable } from "./table-source.ts";
import { TableWindows, type WindowPart } from "./table-windows.ts";
import { followerOf, type TableFollower } from "./whole-table.ts";
import { placeInPairList } from "../config-parameter.ts";

/** How often weights that wait look for a kill. After a restart, the markets' hours are known only once the past has been loaded. */
const LOOK_MS = 1_000;

/** What rows have asked for while orders were off, or a market was closed. It is saved, so that a second crash loses nothing. */
interface Missed {
  readonly missedExits?: number;
  readonly missedWeights?: WeightRow;
  /** Set if only these symbols are still to be moved to those weights, at their next openings. */
  readonly waitingSymbols?: readonly string[];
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
  #windows: TableWindows | undefined;
  /** Of the close that is being decided. */
  #unsentPages: WindowPart[][] = [];
  /** The rows up to this time were decided at earlier closes. */
  #decidedMs = -Infinity;
  #openingTimer: number | undefined;
  /** When the first of the markets that wait opens. */
  #opensMs = -Infinity;

  /**
   * @param ownColumns as a desk has listed them. A backtest is asked at the start, since it answers at once.
   * @throws {UserError} if its size or exits are wrong
   */
  constructor(setup: OwnSetup<unknown>, made: MadeTable, ownColumns?: readonly string[]) {
    const { market, parameters } = setup;
    checkTerms(made.terms, market);
    this.#made = made;
    for (const symbol of made.reads ?? []) followIfPresent(setup, symbol);
    this.#ownColumns = ownColumns;
    this.#market = market;
    this.#parameters = parameters;
  }

  /** @param begin gets the first request of each handler that needs Python */
  handlers(loaded: Loaded, begin: Begin): OwnHandlers<Record<string, unknown>> {
    const hasWeights = loaded.handlers.includes("onBars");
    const onBars = (agent: RunningAgent, bars: readonly Bar[]): void => {
      if (this.#follower !== undefined) this.#follower.onClose(agent, bars);
      else if (this.#needsRow(agent, hasWeights) && this.#takePages(agent, hasWeights))
        begin(agent, this.#nextRequest());
    };
    return {
      onStart: (agent) => this.#start(agent, hasWeights),
      ...(hasWeights
        ? { onBars, onTimer: (agent) => this.#onOpening(agent) }
        : { onBar: (agent, bar) => onBars(agent, [bar]) }),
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
    strategyOf(hosted).isTable = true;
    strategyOf(hosted).place = placeInPairList(this.#parameters, this.#market.symbol);
    if (port.table !== undefined) {
      this.#follower = followerOf(port.table, this.#made.terms, hosted);
      return;
    }
    const { universe } = strategyOf(hosted);
    const markets = hasWeights ? universe.markets : [this.#market, ...universe.watched];
    this.#windows = new TableWindows(hosted, markets, { words: this.#made.words, ownColumns: this.#ownColumns });
    if ((agent.state as Missed).waitingSymbols !== undefined) this.#wakeIn(agent, LOOK_MS);
  }

  /** Entries on missed rows are dropped, so those matter only to a strategy with something to close. */
  #needsRow(agent: RunningAgent, hasWeights: boolean): boolean {
    const { mode } = strategyOf(hostedOf(agent));
    if (mode !== "catchUp") return mode === "live";
    return hasWeights || agent.position(this.#market) !== 0 || agent.orders.length > 0;
  }

  /** @returns false if this close completes no row, since another market's bar of that row is still open */
  #takePages(agent: RunningAgent, hasWeights: boolean): boolean {
    const hosted = hostedOf(agent);
    const { universe } = strategyOf(hosted);
    const markets = hasWeights ? universe.markets : [this.#market, ...universe.watched];
    const histories = new Map(markets.map((market) => [market, agent.history(market)]));
    const due = hasWeights ? dueRowsOf(hosted, histories) : { afterMs: -Infinity, lastMs: Infinity };
    if (due === undefined) return false;
    this.#decidedMs = due.afterMs;
    this.#unsentPages = this.#windows?.takePages(histories, due.lastMs) ?? [];
    return true;
  }

  #nextRequest(): RemoteRequest {
    return {
      kind: "window",
      parameters: this.#parameters,
      columns: this.#windows?.columnNames,
      ...(this.#decidedMs > -Infinity && { decidedMs: this.#decidedMs }),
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
    const { missedWeights, waitingSymbols } = agent.state as Missed;
    const due = weights ?? (waitingSymbols === undefined ? missedWeights : undefined);
    if (due === undefined) return;
    if (agent.isWarmingUp) agent.state = { missedWeights: due };
    else this.#trade(agent, due, undefined);
  }

  #onOpening(agent: RunningAgent): void {
    const { missedWeights, waitingSymbols } = agent.state as Missed;
    this.#openingTimer = undefined;
    if (missedWeights === undefined || waitingSymbols === undefined) return;
    const hosted = hostedOf(agent);
    const left = withoutKilled(hosted, { weights: missedWeights, symbols: waitingSymbols });
    if (left.length < waitingSymbols.length)
      agent.state = left.length === 0 ? {} : { missedWeights, waitingSymbols: left };
    if (left.length === 0) return;
    const waitMs = agent.isWarmingUp ? LOOK_MS : this.#opensMs - unixMsOf(hosted.host);
    if (waitMs > 0) this.#wakeIn(agent, waitMs);
    else this.#trade(agent, missedWeights, left);
  }

  #trade(agent: RunningAgent, weights: WeightRow, symbols: readonly string[] | undefined): void {
    const hosted = hostedOf(agent);
    const waitingSymbols = followWeights(hosted, { weights, symbols, tolerance: this.#made.terms.tolerance });
    if (waitingSymbols.length === 0) {
      if ((agent.state as Missed).missedWeights !== undefined) agent.state = {};
      return;
    }
    agent.state = { missedWeights: weights, waitingSymbols };
    const { universe } = strategyOf(hosted);
    const waiting = universe.markets.filter((market) => waitingSymbols.includes(universe.nameOf(market)));
    const nowMs = unixMsOf(hosted.host);
    this.#opensMs = Math.min(...waiting.map((market) => opensMsOf(hosted, market)).filter((ms) => ms > nowMs));
    if (symbols === undefined)
      hosted.host.port.notice(`the weights of ${namesText(waitingSymbols)} wait for an opening`);
    this.#wakeIn(agent, this.#opensMs - nowMs);
  }

  #wakeIn(agent: RunningAgent, delayMs: number): void {
    if (this.#openingTimer !== undefined) agent.cancelTimer(this.#openingTimer);
    this.#openingTimer = agent.setTimer(Math.min(delayMs, LOOK_MS) * NS_PER_MILLISECOND);
  }
}

/** An indicator brings another market's bars to a copy. A file may name pairs that it never reads, so Python tells of a lack. */
function followIfPresent({ indicators }: OwnSetup<unknown>, symbol: string): void {
  try {
    indicators.price({ market: symbol });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
}

function hostedOf(agent: RunningAgent): HostedAgent {
  return (agent as RunningAgent & Record<typeof INNER, () => HostedAgent>)[INNER]();
}
