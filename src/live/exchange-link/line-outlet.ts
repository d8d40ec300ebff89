import type { LineRequest } from "../../connectors/remote/exchange-adapter.ts";

/** Hands a desk's requests to one line, in the order in which they were made. */
export class LineOutlet {
  readonly #request: (request: LineRequest) => void;
  readonly #isDirect: boolean;
  #deferred = 0;

  /** @param isDirect whether orders, moves and cancels leave in the midst of the desk's event */
  constructor(request: (request: LineRequest) => void, isDirect: boolean) {
    this.#request = request;
    this.#isDirect = isDirect;
  }

  /** Other requests wait for the end of the event, since they read the desk's books. So does whatever follows them. */
  send(request: LineRequest): void {
    const { kind } = request;
    if (this.#isDirect && this.#deferred === 0 && (kind === "submit" || kind === "replace" || kind === "cancel"))
      return this.#request(request);
    this.#deferred++;
    queueMicrotask(() => {
      this.#deferred--;
      this.#request(request);
    });
  }
}
