import { assert } from "../../../core/assert.ts";
import { UserError } from "../../../core/errors.ts";
import type { Bar } from "../../bar.ts";
import type { OwnHandlers, OwnSetup } from "../../define-agent.ts";
import { AgentStopped, DeskFailure, messageOf } from "../../guard/isolation.ts";
import type { Market } from "../../market.ts";
import type { Fill, OrderEvent, RunningAgent } from "../../port.ts";
import { barRow, finite, holdingRow, modelCalls, remoteCalls } from "./remote-calls.ts";
import type { Call, Loaded, Made, Progress, RemoteRequest } from "./remote-protocol.ts";
import { LaterValue } from "../indicators/sampled-series.ts";
import { RemoteSeries } from "./remote-series.ts";
import { RemoteTalk } from "./remote-talk.ts";
import { type ColumnReader, ColumnWindows } from "./column-windows.ts";
import { PackedCloses } from "./packed-closes.ts";
import type { SharedProcess } from "./packed-parts.ts";
import { spansVenues } from "../../find-markets.ts";
import { fullName } from "../../market-name.ts";
import { INNER } from "../../guard/checked-strategy.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import { RunningStrategy } from "../running-strategy.ts";
import { bookRow, stateLadder } from "./remote-books.ts";
import type { Texts } from "../indicators/series-types.ts";

/** Stands for a strategy in another process: it describes each event, and makes the calls that come back. */
export class StrategyProxy {
  /** The version of a saved state that the strategy must convert at its start. */
  migratesFrom: number | undefined;
  /** Set in a backtest, whose closes travel as packed turns. */
  shared: SharedProcess | undefined;
  readonly #instance: number;
  readonly #made: Made;
  readonly #places: ReadonlyMap<Market, number>;
  /** As the other side names a market. */
  readonly #nameOf: (market: Market) => string;
  readonly #calls: ReturnType<typeof remoteCalls>;
  readonly #series: RemoteSeries;
  readonly #talk: RemoteTalk;
  readonly #market: Market;
  /** Each bar gives a series a new `previous`, so the one that was sent tells whether the other side is up to date. */
  readonly #sent: object[] = [];
  readonly #computed = new LaterValue();
  #begin: ((request: RemoteRequest) => void) | undefined;
  /** The markets whose books and holdings go with each event. Undefined without `books`. */
  #followed: Pick<RunningStrategy["universe"], "markets" | "watched"> | undefined;
  #closes: PackedCloses | undefined;
  /** Set if its handlers read a table's columns. */
  readonly #reader: ColumnReader | undefined;
  /** Set unless a backtest has handed over all candles for those. */
  #windows: ColumnWindows | undefined;
  /** The rest of such a window, and then the close that it comes before. */
  #unsent: RemoteRequest[] = [];
  /** As the other side has it. */
  #state = "{}";
  #wasWarmingUp = false;
  /** Set if it may rest while the host would deny all that it could order. */
  #isStopped: (() => boolean) | undefined;
  /** See `Progress`. */
  #restsUntilMs = -Infinity;
  /** The last close that the other side has not been told of. */
  #restedUntilMs: number | undefined;

  /** @param ownColumns as a desk has listed them for the strategy's `words` */
  constructor(setup: OwnSetup<unknown>, { handlers }: Loaded, made: Made, ownColumns?: readonly string[]) {
    const { market: own, markets, indicators, models, parameters } = setup;
    this.#reader = made.words && { words: made.words, ownColumns, parameters };
    this.#instance = made.instance;
    this.#made = made;
    this.#places = new Map(markets.map((market, at) => [market, at]));
    this.#nameOf = spansVenues(markets) ? fullName : ({ symbol }) => symbol;
    this.#series = new RemoteSeries(indicators, (at, bar) => {
      this.#begin?.({ kind: "series", instance: this.#instance, at, bar: barRow(bar, this.#places) });
      return this.#computed;
    });
    this.#market = own;
    this.#talk = new RemoteTalk(handlers, this.#places);
    const texts: Texts[] = [];
    this.#calls = {
      ...remoteCalls(markets, this.#places),
      ...modelCalls(models),
      ...this.#talk.calls(),
      texts: (_, at: number, count, options) => texts[at].last(count, options),
      series: (_, name, question, term) => this.#series.ask(name, question, term).map((value) => finite(value)),
    };
    for (const { name, given, options, place } of made.indicators) {
      try {
        if (name === "texts") texts.push(indicators.texts(given[0] as string, options));
        else this.#series.declare(name, [...given, options]);
      } catch (error) {
        throw new UserError(`${place}: ${messageOf(error)}`);
      }
    }
  }

  /** @param begin gets the first request of each handler */
  handlers(
    loaded: Loaded,
    begin: (agent: RunningAgent, request: RemoteRequest) => void,
  ): OwnHandlers<Record<string, unknown>> {
    const { handlers } = loaded;
    const onBars = (agent: RunningAgent, bars: readonly Bar[]): void => {
      if (bars[0].closeMs <= this.#restsUntilMs || this.#isStopped?.() === true) {
        this.#restedUntilMs = bars[0].closeMs;
        return this.#closes?.passOver(bars);
      }
      if (this.#closes !== undefined) return begin(agent, this.#closes.request(bars, this.#endRest()));
      const rows = bars.map((bar) => barRow(bar, this.#places));
      const pages = agent.isWarmingUp ? [] : (this.#windows?.requests(agent) ?? []);
      const [first, ...later] = [...pages, this.#event(agent, "bars", rows, bars)];
      this.#unsent = later;
      return begin(agent, first);
    };
    const onReport = (agent: RunningAgent, report: Fill | OrderEvent): void => {
      const market = this.#places.get(report.market);
      // An order from before a restart may be in a market that the strategy has given up since.
      if (market === undefined) return;
      const fields = Object.entries({ ...report, market }).filter(([, value]) => !Number.isNaN(value));
      begin(agent, this.#event(agent, "status" in report ? "order" : "fill", Object.fromEntries(fields), [report]));
    };
    const about = [{ market: this.#market }];
    return {
      ...this.#talk.handlers((agent, name, event) =>
        begin(agent, { ...this.#event(agent, name, event, about), nowNs: agent.nowNs }),
      ),
      onStart: (agent) => {
        this.#talk.onStart(agent);
        this.#begin = (request) => begin(agent, request);
        const inner = (agent as RunningAgent & Record<typeof INNER, () => HostedAgent>)[INNER]();
        if (inner.strategy instanceof RunningStrategy) this.#follow(inner, inner.strategy, loaded);
        const start = { migratesFrom: this.migratesFrom, lines: this.#series.all.map(({ lines }) => lines) };
        begin(agent, this.#event(agent, "start", start, []));
      },
      ...(handlers.includes("onBar") && { onBar: (agent, bar) => onBars(agent, [bar]) }),
      ...(handlers.includes("onBars") && { onBars }),
      ...(handlers.includes("onBook") && { onBook: (agent) => begin(agent, this.#event(agent, "book", null, [])) }),
      ...(handlers.includes("onFill") && { onFill: onReport }),
      ...(handlers.includes("onOrder") && { onOrder: onReport }),
      ...(handlers.includes("onAnswer") && {
        onAnswer: (agent, advice) => begin(agent, this.#event(agent, "answer", advice, [])),
      }),
    };
  }

  #follow(agent: HostedAgent, strategy: RunningStrategy, loaded: Loaded): void {
    const { shared } = this;
    if (loaded.bars.books !== undefined) {
      this.#followed = strategy.universe;
    } else if (this.#reader !== undefined && agent.host.port.hasAllCandles !== true) {
      this.#windows = new ColumnWindows(agent, this.#reader);
    } else if (shared !== undefined) {
      const own = { made: this.#made, places: this.#places, series: this.#series };
      const onPacked = (): string | undefined => this.#onPacked(strategy);
      if (this.#reader !== undefined)
        this.#isStopped = () => !shared.turns.isAhead && agent.host.port.isStopped?.() === true;
      this.#closes = new PackedCloses({ ...shared, agent, strategy, loaded, onPacked, ...own });
    }
  }

  /** @returns the state, if the other side lacks it */
  #onPacked(strategy: RunningStrategy): string | undefined {
    // The other side's series move on without `#sent` knowing.
    if (this.#sent.length > 0) this.#sent.length = 0;
    // In a backtest only the end of the warm-up changes the state on this side.
    const state = this.#wasWarmingUp ? this.#changedState(strategy.state.value as RunningAgent["state"]) : undefined;
    this.#wasWarmingUp = strategy.isWarmingUp;
    return state;
  }

  /** @returns the next request; undefined once the handler has returned */
  proceed(agent: RunningAgent, progress: Progress): RemoteRequest | undefined {
    if (this.#unsent.length > 0) return this.#unsent.shift();
    const { call, commands, computed, state, stateProblem, plots = [], crossings = [], ladders } = progress;
    // Asking again also gives the warning about a level that moves.
    for (const [name, question, term, found] of crossings)
      assert(this.#series.ask(name, question, term)[0] === Number(found), "both sides find the same crossings");
    if (ladders !== undefined) for (const ladder of ladders) stateLadder(agent, ladder);
    for (const [name, ...given] of commands ?? []) this.#calls[name](agent, ...given);
    if (commands !== undefined || progress.restsUntilMs !== undefined) this.#closes?.endTurns();
    if (call !== undefined) {
      const result = this.#call(agent, call);
      return this.#closes?.afterCall(call[0]) === true ? { ...result, endsTurns: true } : result;
    }
    this.#restsUntilMs = progress.restsUntilMs ?? -Infinity;
    if (computed !== undefined) this.#computed.value = computed;
    for (const [name, value] of plots) agent.plot(name, value ?? NaN);
    // The end of the warm-up undoes this stand-in, and a commit refuses it by that name.
    if (stateProblem !== undefined) agent.state = { [stateProblem.replaceAll(/^state\.|: expected.*/g, "")]: NaN };
    else if (state === undefined) return undefined;
    else agent.state = JSON.parse(state) as RunningAgent["state"];
    this.#state = stateProblem ?? JSON.stringify(agent.state);
    return undefined;
  }

  #call(agent: RunningAgent, [name, ...given]: Call): RemoteRequest {
    try {
      return { kind: "result", value: this.#calls[name](agent, ...given) };
    } catch (error) {
      if (error instanceof AgentStopped || error instanceof DeskFailure) throw error;
      // It is raised over there, so that the traceback shows the call.
      return { kind: "result", refusal: messageOf(error) };
    }
  }

  /** What most handlers read comes along, which saves them a round trip for each. */
  #event(agent: RunningAgent, name: string, event: unknown, about: readonly Pick<Bar, "market">[]): RemoteRequest {
    assert(this.shared?.turns.isAhead !== true, "no event comes between turns that were sent together");
    const state = this.#changedState(agent.state);
    this.#wasWarmingUp = agent.isWarmingUp;
    const held = this.#followed?.markets ?? about.map(({ market }) => market);
    return {
      kind: "event",
      instance: this.#instance,
      name,
      event,
      isWarmingUp: agent.isWarmingUp,
      equity: finite(agent.equity),
      cash: finite(agent.cash),
      hasOrders: agent.orders.length > 0,
      holdings: Object.fromEntries(held.map((market) => [this.#nameOf(market), holdingRow(agent, market)])),
      indicators: this.#changedIndicators(),
      state,
      restedUntilMs: this.#endRest(),
      ...this.#books(agent),
    };
  }

  /** @returns the last close that was passed over, if any was */
  #endRest(): number | undefined {
    const restedUntilMs = this.#restedUntilMs;
    this.#restedUntilMs = undefined;
    return restedUntilMs;
  }

  /** @returns it as JSON, unless the other side has that */
  #changedState(state: RunningAgent["state"]): string | undefined {
    const text = JSON.stringify(state);
    // JSON would make the stand-in's NaN look like a saved null.
    if (text === this.#state || Object.values({ ...state }).some(Number.isNaN)) return undefined;
    this.#state = text;
    return text;
  }

  #books(agent: RunningAgent): { books: object; mayQuote: boolean } | undefined {
    if (this.#followed === undefined) return undefined;
    const { markets, watched } = this.#followed;
    const followed = [...markets, ...watched];
    const books = followed.map((market) => agent.book(market));
    // The bare symbol of a market that is watched elsewhere may be that of a traded one.
    const names = followed.map((market) =>
      market.venue === markets[0].venue ? this.#nameOf(market) : fullName(market),
    );
    return {
      books: Object.fromEntries(books.map((book, at) => [names[at], bookRow(book)])),
      mayQuote: !agent.isWarmingUp && books.every(({ mid }) => !Number.isNaN(mid)),
    };
  }

  #changedIndicators(): unknown[] {
    const rows: unknown[] = [];
    for (const [at, { view, lines }] of this.#series.all.entries()) {
      if (!view.isReady || this.#sent[at] === view.previous) continue;
      this.#sent[at] = view.previous;
      rows.push([at, lines.map((line) => finite(view[line])), lines.map((line) => finite(view.previous[line]))]);
    }
    return rows;
  }
}
