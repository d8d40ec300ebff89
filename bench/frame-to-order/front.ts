import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";
import { WebSocketServer } from "ws";

/** The quantity that marks the quote which a client must answer. */
export const SIGNAL_QTY = "7.777";
const BID = 59_970;
const LEVELS = 1_000;
const LEVELS_A_FRAME = 20;

/**
 * Stands before a local exchange, and plays the book of BTCUSDT itself. So one clock times a frame and its order, and the
 * exchange is idle between the two.
 */
export class Front implements Disposable {
  /** From each signal to the arrival of its order. */
  readonly reactionsMs: number[] = [];
  readonly #exchange: URL;
  readonly #server = createServer((asked, answer) => this.#onRequest(asked, answer));
  readonly #books = new WebSocketServer({ noServer: true });
  #updateId = 1;
  #frameId = 1;
  #isRaised = false;
  #signalMs: number | undefined;

  constructor(exchange: string) {
    this.#exchange = new URL(exchange);
    this.#server.keepAliveTimeout = 60_000;
    this.#server.on("upgrade", (asked, socket, head) => {
      if (asked.url?.startsWith("/public") === true) this.#books.handleUpgrade(asked, socket, head, () => undefined);
      else this.#passOn(asked, socket);
    });
  }

  /** @returns its address */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** `raise` improves the best bid, which is the signal; `lower` takes that back, and `stir` changes only a quantity. */
  quote(change: "raise" | "lower" | "stir"): void {
    if (change !== "stir") this.#isRaised = change === "raise";
    const u = ++this.#updateId;
    const b = this.#isRaised ? `${BID + 1}.0` : `${BID}.0`;
    const B = change === "raise" ? SIGNAL_QTY : `1.${u % 1_000}`;
    const text = frameText("bookTicker", { e: "bookTicker", u, b, B, a: "60030.0", A: "1" });
    if (change === "raise") this.#signalMs = performance.now();
    for (const client of this.#books.clients) client.send(text);
  }

  /** A frame of changed levels, for a moment at which the bid is not raised. */
  depth(): void {
    const pu = this.#frameId;
    const u = ++this.#updateId;
    this.#frameId = u;
    const { bids: b, asks: a } = bookOf(LEVELS_A_FRAME, `1.${u % 1_000}`);
    const text = frameText("depth@100ms", { e: "depthUpdate", U: pu + 1, u, pu, b, a });
    for (const client of this.#books.clients) client.send(text);
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }

  #onRequest(asked: IncomingMessage, answer: ServerResponse): void {
    const { method, url = "", headers } = asked;
    if (method === "POST" && url.startsWith("/fapi/v1/order") && this.#signalMs !== undefined) {
      this.reactionsMs.push(performance.now() - this.#signalMs);
      this.#signalMs = undefined;
    }
    if (url.startsWith("/fapi/v1/depth")) {
      answer.end(JSON.stringify({ lastUpdateId: this.#frameId, T: Date.now(), ...bookOf(LEVELS, "1") }));
      return;
    }
    const passed = request(this.#exchange, { method, path: url, headers }, (got) =>
      got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers)),
    );
    asked.pipe(passed.on("error", () => answer.destroy()));
  }

  #passOn({ url, headers }: IncomingMessage, near: Duplex): void {
    const far = connect({ host: this.#exchange.hostname, port: Number(this.#exchange.port), noDelay: true });
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    far.write(`GET ${url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    near.on("error", () => far.destroy()).pipe(far);
    far.on("error", () => near.destroy()).pipe(near);
  }
}

function frameText(stream: string, fields: object): string {
  return JSON.stringify({
    stream: `btcusdt@${stream}`,
    data: { s: "BTCUSDT", E: Date.now(), T: Date.now(), ...fields },
  });
}

function bookOf(levels: number, qty: string): Record<"bids" | "asks", string[][]> {
  const side = (best: number, step: number): string[][] =>
    Array.from({ length: levels }, (_, place) => [(best + place * step).toFixed(1), qty]);
  return { bids: side(BID, -0.1), asks: side(60_030, 0.1) };
}
