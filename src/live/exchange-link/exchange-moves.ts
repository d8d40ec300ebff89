import { outgoingOf } from "../../desk/execution/outgoing-order.ts";
import type { FoundTerms, VenueRefusal } from "../../desk/model/venue-port.ts";
import type { ExchangeOrder, OrderReference } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import type { LineMove } from "../../connectors/remote/exchange-adapter.ts";
import { remember } from "./exchange-fills.ts";
import type { LineParts } from "./line-parts.ts";

interface MoveParts extends LineParts {
  readonly referenceTo: (market: number, clientOrderId: string) => OrderReference;
  /** Tells the desk of an order that an answer shows. */
  readonly onAnswer: (answer: ExchangeOrder) => Promise<void>;
}

/** Sends a desk's moves of quotes, each once. The desk settles one whose answer is lost by the terms that a query finds. */
export class ExchangeMoves {
  /** By the desk's id: the latest move that is unanswered. None of them rejects. */
  readonly inFlight = new Map<string, Promise<void>>();
  readonly #parts: MoveParts;
  /** By the desk's id: when a move last ended with an unknown outcome. */
  readonly #lostMs = new Map<string, number>();
  readonly #startMs = performance.now();

  constructor(parts: MoveParts) {
    this.#parts = parts;
  }

  send(move: LineMove): void {
    const { clientOrderId } = move;
    const sent: Promise<void> = this.#send(move)
      .catch((error: unknown) => this.#onFailure(move, error))
      .finally(() => {
        if (this.inFlight.get(clientOrderId) === sent) this.inFlight.delete(clientOrderId);
      });
    this.inFlight.set(clientOrderId, sent);
  }

  /** @param refusal undefined makes the desk ask what has become of the order */
  refuse({ clientOrderId, revision }: LineMove, refusal: VenueRefusal | undefined): void {
    this.#parts.tell({ kind: "replaceRejected", clientOrderId, revision, refusal });
  }

  /** See `FoundTerms.mayChange`. */
  mayChange(clientOrderId: string): boolean {
    // A move of the previous epoch left before this line began.
    const leftMs = this.#lostMs.get(clientOrderId) ?? this.#startMs;
    return this.inFlight.has(clientOrderId) || performance.now() - leftMs <= this.#parts.connector.arrivalMs;
  }

  /** Undefined in a market where nothing is moved. */
  termsOf(order: ExchangeOrder, mayChange: boolean): FoundTerms | undefined {
    const { terms } = this.#parts;
    if (terms.filtersOf(order.symbol)?.moves === undefined) return undefined;
    const { priceTicks, qtyLots } = terms.orderOf(order);
    return { limitTicks: priceTicks, qtyLots, mayChange };
  }

  async #send(move: LineMove): Promise<void> {
    const { connector, terms, books, key, tell, referenceTo, onAnswer } = this.#parts;
    const { market, clientOrderId, revision, limitTicks, qtyLots } = move;
    const order = books.orderOf(clientOrderId);
    if (order === undefined) return this.refuse(move, undefined);
    const request = terms.requestOf({ ...outgoingOf(order), limitTicks, qtyLots });
    if (typeof request === "string") return this.refuse(move, ordinary(request));
    if (connector.move === undefined) return this.refuse(move, ordinary("invalidFlags"));
    const answer = await connector.move(referenceTo(market, clientOrderId), request);
    key.onSuccess("orders");
    if (answer.status === "open" || answer.status === "filled")
      tell({ kind: "replaced", clientOrderId, revision, reason: "lostPriority" });
    await onAnswer(answer);
  }

  /** A refusal is told at once, since the quote waits at a stale price for its cancel. Its successor meets any new rule. */
  #onFailure(move: LineMove, error: unknown): void {
    const { key, report } = this.#parts;
    key.onFailure("orders", error);
    if (!(error instanceof ConnectorError) || error.outcome === "unknown") {
      report("a move's outcome is unknown, and is being asked for", error);
      remember(this.#lostMs, move.clientOrderId, performance.now());
      return this.refuse(move, undefined);
    }
    const { outcome, reason = outcome === "limited" ? "rateLimited" : "refusedByExchange" } = error;
    // A fill or a cancel that has come first is an ordinary race.
    if (reason !== "unknownOrder") report("a move was refused", error);
    this.refuse(move, ordinary(reason));
  }
}

function ordinary(reason: string): VenueRefusal {
  return { reason, isRetryable: false, isOrdinary: true };
}
