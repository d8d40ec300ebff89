import { HOUR_MS } from "../../../core/bar-interval.ts";
import { errorMessage } from "../../../core/errors.ts";
import { ConnectorError } from "../../connector.ts";
import { ApiConnection } from "./api-connection.ts";

/** Binance ends a connection after 24 hours. */
const RENEWAL_MS = 23 * HOUR_MS;
// Pauses double, which allows 13 attempts in five minutes. Binance allows an address 300, for all of its sockets.
const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 60_000;

export interface OrderSocketOptions {
  readonly url: string;
  /** Counts an attempt against the rate limits. @throws {ConnectorError} if they are used up */
  readonly countAttempt: () => void;
  /** A request that must succeed on a new connection before it gets orders. */
  readonly probe: (connection: ApiConnection) => Promise<unknown>;
  readonly onNotice: (text: string) => void;
}

/** Keeps a connection to Binance's WebSocket API ready for orders. */
export class OrderSocket {
  /** Undefined while orders must go by REST. */
  connection: ApiConnection | undefined;
  /** Why there is no connection. */
  problem = "it is still being opened";
  /** Resolves once the first attempt has ended. It never rejects. */
  readonly started: Promise<void>;
  readonly #options: OrderSocketOptions;
  /** Those that may still be open: the present one, retired ones that await answers, and one that is being tried. */
  #recent: readonly ApiConnection[] = [];
  /** Starts the next attempt. Undefined while one is under way. */
  #timer: NodeJS.Timeout | undefined;
  #pauseMs = PAUSE_MS_MIN;
  #upMs = 0;
  #hasWarned = false;
  #isClosed = false;

  constructor(options: OrderSocketOptions) {
    this.#options = options;
    this.started = this.#attempt();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    for (const connection of this.#recent) connection.end("the connector was closed");
  }

  async #attempt(): Promise<void> {
    const { url, countAttempt, probe } = this.#options;
    this.#timer = undefined;
    let next: ApiConnection | undefined;
    try {
      countAttempt();
      const connection = new ApiConnection(url, (reason) => {
        if (this.connection === connection) this.#onLost(reason);
      });
      next = connection;
      this.#recent = [...this.#recent.filter(({ hasEnded }) => !hasEnded), connection];
      await connection.opened;
      await probe(connection);
      if (!connection.takesRequests) throw new Error("the connection was closed");
      this.#adopt(connection);
    } catch (error) {
      next?.end("it is not used");
      this.#onFailure(error);
    }
  }

  #adopt(connection: ApiConnection): void {
    const previous = this.connection;
    this.connection = connection;
    this.#upMs = performance.now();
    previous?.retire("it was replaced");
    this.#attemptIn(RENEWAL_MS);
    if (this.#hasWarned) this.#options.onNotice("orders go by the WebSocket API again");
    this.#hasWarned = false;
  }

  #onLost(reason: string): void {
    this.connection = undefined;
    this.problem = reason;
    // One that ends soon after it has opened must not be opened again and again.
    if (performance.now() - this.#upMs > PAUSE_MS_MAX) this.#pauseMs = PAUSE_MS_MIN;
    if (this.#timer !== undefined) this.#attemptAfterPause(0);
  }

  #onFailure(error: unknown): void {
    if (this.#isClosed) return;
    this.problem = errorMessage(error);
    this.#attemptAfterPause(error instanceof ConnectorError ? error.retryAfterMs : 0);
    // After a failed renewal, the old connection goes on.
    if (this.connection !== undefined || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#options.onNotice(`orders go by REST until the WebSocket API can be opened: ${this.problem}`);
  }

  #attemptAfterPause(askedMs: number): void {
    this.#attemptIn(Math.min(Math.max(this.#pauseMs, askedMs), RENEWAL_MS));
    this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS_MAX);
  }

  #attemptIn(ms: number): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.#attempt(), ms);
  }
}
