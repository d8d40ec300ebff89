import type { AgentDesk } from "../../agents/agent-desk.ts";
import type { Market } from "../../agents/market.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeatureDeclaration } from "../../desk/signal/features/feature-spec.ts";
import { FeatureStore } from "../../desk/signal/features/feature-store.ts";
import type { TickBar } from "../bars/bar-order.ts";
import type { Quote, Trade } from "../../agents/port.ts";
import { Side } from "../../model/side.ts";
import { FEATURE_KINDS } from "../../desk/signal/features/feature-kinds.ts";

const OF_THE_BOOK: readonly FeatureDeclaration["kind"][] = ["spread", "microprice", "imbalance", "orderFlow"];

/** `agent.desk` in a backtest, which passes on notes, but no signals. */
export function deskOf(
  markets: readonly Market[],
  featuresOf: (market: Market) => BarFeatures,
  { onDeclared, onSignalsRead }: Readonly<Record<"onDeclared" | "onSignalsRead", () => void>>,
): AgentDesk {
  return {
    declareFeature: (declaration) => {
      for (const market of markets) featuresOf(market).declareFeature(declaration);
      onDeclared();
    },
    feature: (market, name) => featuresOf(market).feature(name),
    publish: () => undefined,
    follow: onSignalsRead,
    signals: () => {
      onSignalsRead();
      return [];
    },
  };
}

/** What a backtest has for features besides prices. */
interface Supplies {
  readonly hasBook: boolean;
  /** The last rate paid. */
  readonly fundingAt: ((nowNs: Nanos) => number | undefined) | undefined;
  readonly notice: (text: string) => void;
}

/** One market's features, other than those that follow the agent's bars. They see a row as four quotes and one trade. */
export class BarFeatures {
  /** Until a feature is declared, bars need not be added. */
  isUsed = false;
  /** Made on first use, because most strategies declare no feature and a portfolio has one for each market. */
  #made: FeatureStore | undefined;
  readonly #delayBars: number;
  readonly #supplies: Supplies;
  /** The features' values at the last closes. The agent sees the oldest. */
  readonly #values: number[][] = [];

  constructor(delayBars: number, supplies: Supplies) {
    this.#supplies = supplies;
    this.#delayBars = delayBars;
  }

  get #store(): FeatureStore {
    this.#made ??= new FeatureStore(1);
    return this.#made;
  }

  onClose(nowNs: Nanos): void {
    const store = this.#store;
    if (this.#values.length > this.#delayBars) this.#values.shift();
    this.#values.push(
      store.specs.map(({ kind }, place) =>
        kind === "fundingRate" ? (this.#supplies.fundingAt?.(nowNs) ?? NaN) : store.valueAt(0, place, nowNs),
      ),
    );
  }

  add({ openNs, open, high, low, close }: TickBar, qtyLots: number): void {
    const store = this.#store;
    for (const ticks of [open, high, low, close]) {
      store.onMarketEvent(
        {
          kind: "quote",
          market: 0,
          sequence: 0,
          eventNs: openNs,
          receiveNs: openNs,
          bidTicks: ticks,
          askTicks: ticks,
          bidLots: 1,
          askLots: 1,
        },
        openNs,
      );
    }
    store.onMarketEvent(
      {
        kind: "trade",
        market: 0,
        sequence: 0,
        eventNs: openNs,
        receiveNs: openNs,
        tradeId: "",
        priceTicks: close,
        qtyLots,
        aggressor: undefined,
      },
      openNs,
    );
  }

  /** Takes real trades and quotes in place of bars. */
  addTicks(nowNs: Nanos, trades: readonly Trade[], quote: Quote | undefined): void {
    const store = this.#store;
    if (store.specs.length === 0) return;
    const head = { market: 0, sequence: 0, eventNs: nowNs, receiveNs: nowNs };
    for (const { side, priceTicks, qtyLots } of trades) {
      const aggressor = side === "none" ? undefined : Side[side];
      store.onMarketEvent({ kind: "trade", ...head, tradeId: "", priceTicks, qtyLots, aggressor }, nowNs);
    }
    if (quote !== undefined) store.onMarketEvent({ kind: "quote", ...quote, ...head }, nowNs);
    this.onClose(nowNs);
  }

  declareFeature(declaration: FeatureDeclaration): void {
    this.#store.declare(declaration);
    this.isUsed = true;
    const lack = lackOf(declaration.kind, this.#supplies);
    if (lack !== undefined) this.#supplies.notice(`the feature ${declaration.name} (${declaration.kind}) ${lack}`);
  }

  feature(name: string): number | undefined {
    const place = this.#store.find(name);
    if (place === undefined)
      throw new TypeError(`desk.feature: ${name} is not declared; call desk.declareFeature first`);
    const value = this.#values.at(0)?.at(place);
    return Number.isNaN(value) ? undefined : value;
  }
}

function lackOf(kind: FeatureDeclaration["kind"], { hasBook, fundingAt }: Supplies): string | undefined {
  if (kind === "fundingRate") return fundingAt === undefined ? "has no value without --funding" : undefined;
  if (FEATURE_KINDS[kind].reads === "statistics")
    return "has no value in a backtest, which lacks the exchange's statistics";
  return !hasBook && OF_THE_BOOK.includes(kind) ? "means nothing here, because the data has no order book" : undefined;
}
