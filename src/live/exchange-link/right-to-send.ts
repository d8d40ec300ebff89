import type { LineHost } from "../desk/desk-venues.ts";

/**
 * Whether this process may still speak for its desk. A halt from outside and a new owner both change the fence's file, so
 * one look at that file serves for both, and for all checks on one order's way out.
 */
export class RightToSend {
  readonly #host: Pick<LineHost, "mayTrade" | "maySend">;
  readonly #isFenced: () => boolean;
  /** Whether the folder's owner has been read since the watch on the fence began. */
  #ownsFolder = false;
  #isInRequest = false;
  #hasJustPassed = false;

  constructor(host: Pick<LineHost, "mayTrade" | "maySend">, isFenced: () => boolean) {
    this.#host = host;
    this.#isFenced = isFenced;
  }

  /** Runs the part of a request that waits for nothing. */
  during<Request>(send: (request: Request) => void, request: Request): void {
    this.#isInRequest = true;
    try {
      send(request);
    } finally {
      this.#isInRequest = false;
      this.#hasJustPassed = false;
    }
  }

  /** Ask before an order or a move. */
  mayTrade(order: "entry" | "exit"): boolean {
    const isAllowed = this.#host.mayTrade(order) && !this.#isFenced();
    this.#hasJustPassed = isAllowed && this.#isInRequest;
    return isAllowed;
  }

  /** Ask right before anything is sent. A desk that is only fenced may still cancel. */
  maySend(): boolean {
    if (this.#ownsFolder && this.#host.mayTrade("entry") && (this.#hasJustPassed || !this.#isFenced())) return true;
    this.#ownsFolder = this.#host.maySend();
    return this.#ownsFolder;
  }
}
