import { UserError } from "../../core/errors.ts";
import type { ChartQuery, ChartSource, StrategyChart } from "../../runs/dashboard/trades/trade-views.ts";

const PATIENCE_MS = 5_000;

export interface ChartQuestion {
  readonly id: number;
  readonly query: ChartQuery;
}

export interface ChartAnswer {
  readonly id: number;
  readonly chart: StrategyChart | undefined;
}

/** Asks a desk's process for the charts of its strategies, so that it sends only those that somebody looks at. */
export class DeskCharts implements ChartSource {
  readonly #send: (question: ChartQuestion) => void;
  readonly #waiting = new Map<number, (chart: StrategyChart | undefined) => void>();
  #asked = 0;

  constructor(send: (question: ChartQuestion) => void) {
    this.#send = send;
  }

  /** @throws {UserError} if the desk does not answer */
  chart(query: ChartQuery): Promise<StrategyChart | undefined> {
    const id = this.#asked++;
    const { promise, resolve, reject } = Promise.withResolvers<StrategyChart | undefined>();
    const timer = setTimeout(() => reject(new UserError("the desk does not answer")), PATIENCE_MS).unref();
    this.#waiting.set(id, resolve);
    this.#send({ id, query });
    return promise.finally(() => {
      clearTimeout(timer);
      this.#waiting.delete(id);
    });
  }

  receive({ id, chart }: ChartAnswer): void {
    this.#waiting.get(id)?.(chart);
  }
}
