import type { KeyRefusal } from "../../desk/model/venue-health.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import type { LineMessage } from "../../connectors/remote/exchange-adapter.ts";

/** Tells the desk when the exchange refuses its key, and when it takes it again. */
export class KeyWatch {
  readonly #tell: (message: LineMessage) => void;
  readonly #explain: (error: unknown) => string;
  #refused: KeyRefusal["of"] | undefined;

  constructor(tell: (message: LineMessage) => void, explain: (error: unknown) => string) {
    this.#tell = tell;
    this.#explain = explain;
  }

  /** Call it with every failure of a read of the account, an order or a cancel. */
  onFailure(of: KeyRefusal["of"], error: unknown): void {
    if (!(error instanceof ConnectorError)) return;
    // An exchange that judges an order has taken the key.
    if (!error.isOfKey && error.reason !== undefined) this.onSuccess(of);
    if (!error.isOfKey || this.#refused === of || this.#refused === "account") return;
    this.#refused = of;
    this.#tell({ kind: "keyJudged", refusal: { of, words: this.#explain(error) } });
  }

  /** A key that may read but not trade stays refused until an order or a cancel passes. */
  onSuccess(of: KeyRefusal["of"]): void {
    if (this.#refused !== of) return;
    this.#refused = undefined;
    this.#tell({ kind: "keyJudged" });
  }
}
