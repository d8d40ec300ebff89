import { parseInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { createAgent } from "../create-agent.ts";
import type { AgentGuard } from "../guard/agent-guard.ts";
import { AgentStopped, messageOf } from "../guard/isolation.ts";
import { check, isObject, oneOf } from "../guard/shape.ts";
import type { Market } from "../market.ts";
import type { AgentFactory, AgentHandlers, AgentSetup } from "../port.ts";
import { BAR_SETTINGS, type BarSettings, absentMarketText, watchedSymbols } from "./bar-settings.ts";
import { indicatorsInto } from "./indicators/declare-indicators.ts";
import type { DeclaredIndicator } from "./indicators/declared-indicator.ts";
import { bySymbol, Universe, type UniverseOptions } from "./universe.ts";
import type { Forecaster } from "../models/forecaster.ts";
import { USED_MODELS, type UsedModel } from "../models/with-models.ts";
import { ColumnIndicator } from "./indicators/sampled-series.ts";
import type { ColumnRequest } from "./own-column.ts";
import { respelt } from "../../core/symbol-spelling.ts";
import type { Rules } from "../../core/rules.ts";

/** Joins an agent and the `bars` that its file exports. An export of that name that is no object means something else. */
export function onBarsOf<Factory extends AgentFactory<never>>(create: Factory, bars: unknown): Factory {
  return isObject(bars) && bars.constructor === Object ? Object.assign(create, { bars }) : create;
}

export function barSettingsOf(create: AgentFactory<never>): BarSettings | undefined {
  return (create as { readonly bars?: BarSettings }).bars;
}

interface Making {
  readonly guard: AgentGuard;
  /** Names the file in errors. */
  readonly origin: string;
  readonly rules: Pick<Rules, "strategy-layer" | "series">;
  /** All markets of the run, if those are more than the setup's. */
  readonly readable?: readonly Market[];
}

/** One life of a user's agent behind its guard, with what it has declared about its bars. */
export class DeclaredAgent {
  readonly guard: AgentGuard;
  readonly handlers: AgentHandlers;
  readonly settings: BarSettings;
  /** It exports `bars`, or has `onBars`, indicators or forecasts. It is warmed up, and its state and orders are saved. */
  readonly isStrategy: boolean;
  readonly isOnBars: boolean;
  /** Nothing would call it unless other agents write to it. */
  isIdle = false;
  /** The markets whose bars it gets. */
  readonly markets: readonly Market[];
  readonly intervalMs: number | undefined;
  readonly models: UsedModel[] = [];
  readonly forecasters: Forecaster[] = [];
  readonly #indicators: DeclaredIndicator[] = [];
  readonly #watched: readonly Market[];
  readonly #reach: { readonly markets: readonly Market[]; readonly rules: Pick<Rules, "series"> };
  readonly #names: { readonly name: string; readonly origin: string };

  /** @throws {UserError} if it cannot be made */
  constructor(create: AgentFactory, given: AgentSetup, making: Making) {
    const { guard, origin, rules } = making;
    const written = rules["strategy-layer"] ? barSettingsOf(create) : undefined;
    const settings = written && speltAsListed(written, making.readable ?? given.markets);
    this.#names = { name: given.name, origin };
    const setup = settings === undefined ? given : this.#checked(() => setupFor(settings, given));
    const { readable = given.markets.filter(({ venue }) => venue === given.market.venue) } = making;
    this.#reach = { markets: readable, rules };
    this.#watched = this.#checked(() => watchedMarkets(settings, readable));
    guard.readOnly = { watched: this.#watched, readable: making.readable };
    const indicators = indicatorsInto(this.#indicators, { market: setup.market, ...this.#reach });
    this.guard = guard;
    const marketsOf = (handlers: AgentHandlers): readonly Market[] =>
      handlers.onBars === undefined
        ? [setup.market]
        : setup.markets.filter(({ venue }) => venue === given.market.venue);
    this.handlers = guard.create(() => {
      const handlers = createAgent(create, { ...setup, indicators, [USED_MODELS]: this.models } as AgentSetup, {
        origin,
      });
      this.isIdle = !("onStart" in handlers || "onBar" in handlers || "onBars" in handlers);
      this.#checked(() => this.#openForecasters(marketsOf(handlers)));
      return handlers;
    });
    Object.freeze(this.#indicators);
    const isPortfolio = this.handlers.onBars !== undefined;
    this.settings = settings ?? {};
    this.isStrategy = isPortfolio || settings !== undefined || this.#indicators.length + this.forecasters.length > 0;
    this.isOnBars = this.isStrategy || (this.handlers.onBar !== undefined && rules["strategy-layer"]);
    if (this.isStrategy && !rules["strategy-layer"])
      throw this.#error(
        "onBars and indicators need the rule strategy-layer, which legacyBars and --rules ccf46b9 turn off",
      );
    this.markets = marketsOf(this.handlers);
    this.intervalMs = parseInterval(settings?.interval ?? "");
    if (settings?.symbols !== undefined && this.handlers.onBar !== undefined && !isPortfolio)
      throw this.#error("bars.symbols: expected the handler onBars, found only onBar, which has one market");
    if (this.#watched.includes(given.market) && !isPortfolio)
      throw this.#error(
        `bars.watch: ${given.market.symbol} is this agent's own market; give it another symbol to trade`,
      );
  }

  /** The columns of the user's own data that it reads. */
  get columns(): ColumnRequest[] {
    return this.#indicators.flatMap((indicator) => (indicator instanceof ColumnIndicator ? indicator.request : []));
  }

  /** @throws {UserError} if its declarations do not fit bars of that length */
  universe(intervalMs: number, traitsOf?: UniverseOptions["traitsOf"]): Universe {
    const { markets } = this;
    const settings = this.isStrategy && this.#reach.rules.series ? this.settings : { ...this.settings, preload: 0 };
    return this.#checked(() => {
      for (const forecaster of this.forecasters) forecaster.fitTo(intervalMs);
      const learningBars = Math.max(0, ...this.forecasters.map(({ pastBars }) => pastBars));
      return new Universe({
        markets,
        watched: this.#watched,
        intervalMs,
        settings,
        indicators: this.#indicators,
        traitsOf,
        learningBars,
      });
    });
  }

  #openForecasters(markets: readonly Market[]): void {
    this.forecasters.push(...this.models.flatMap(({ forecaster }) => forecaster ?? []));
    for (const forecaster of this.forecasters)
      for (const market of markets)
        forecaster.open({
          market,
          indicators: indicatorsInto(this.#indicators, {
            market,
            ...this.#reach,
            rules: { series: this.#reach.rules.series && !forecaster.wasTrainedBeforeSeries },
          }),
        });
  }

  #checked<Result>(make: () => Result): Result {
    try {
      return make();
    } catch (error) {
      throw error instanceof AgentStopped ? error : this.#error(messageOf(error));
    }
  }

  #error(message: string): UserError {
    return new UserError(`${this.#names.name} cannot be made`, { problems: [{ path: this.#names.origin, message }] });
  }
}

/** The markets come in the order of `symbols`, or sorted, and so alike in every mode. */
export function setupFor(settings: BarSettings, setup: AgentSetup): AgentSetup {
  check("bars", BAR_SETTINGS, settings);
  const watched = watchedSymbols(settings);
  const both = settings.symbols?.find((symbol) => watched.includes(symbol));
  if (both !== undefined)
    throw new TypeError(
      `bars.watch: ${both} is in bars.symbols too; a traded market can be read without being watched`,
    );
  const listed = setup.markets
    .filter(({ venue, symbol }) => venue === setup.market.venue && !watched.includes(symbol))
    .sort(bySymbol);
  if (listed.length === 0)
    throw new TypeError(`bars.watch: it only watches ${watched.join(", ")}, and the run has no other market to trade`);
  const symbols = listed.map(({ symbol }) => symbol);
  const markets = Array.from(new Set(settings.symbols ?? symbols), (symbol) => {
    check("bars.symbols", oneOf(symbols), symbol);
    return listed[symbols.indexOf(symbol)];
  });
  const market = settings.symbols !== undefined || watched.includes(setup.market.symbol) ? markets[0] : setup.market;
  return { ...setup, markets, market, fundamental: undefined };
}

/** Writes `symbols` and `watch` as the run's markets are spelt. The settings have not been checked yet. */
export function speltAsListed(settings: BarSettings, markets: readonly Market[]): BarSettings {
  const { symbols = [], watch = [] } = settings;
  const areTexts = [symbols, watch].every(
    (list) => Array.isArray(list) && list.every((each) => typeof each === "string"),
  );
  if (!areTexts || symbols.length + watch.length === 0) return settings;
  const spelt = respelt(
    [...symbols, ...watch],
    markets.map(({ symbol }) => symbol),
  );
  return {
    ...settings,
    ...(symbols.length > 0 && { symbols: spelt.slice(0, symbols.length) }),
    ...(watch.length > 0 && { watch: spelt.slice(symbols.length) }),
  };
}

function watchedMarkets(settings: BarSettings | undefined, readable: readonly Market[]): Market[] {
  return watchedSymbols(settings).map((symbol) => {
    const market = readable.find((each) => each.symbol === symbol);
    if (market !== undefined) return market;
    const symbols = readable.map((each) => each.symbol);
    throw new TypeError(`bars.watch: ${absentMarketText(symbol, symbols)}`);
  });
}
