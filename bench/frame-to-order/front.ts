import { once } from "node:events";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";
import { WebSocket, WebSocketServer } from "ws";
import { readRestRequest, readSocketRequest, Stopwatch } from "./stopwatch.ts";

/** Each client answers a new best bid with an order so far below it. */
export const ORDER_DISTANCE = 70;
const BID = 59_970;
const ASK = 60_030;
const LEVELS = 1_000;
const LEVELS_A_FRAME = 20;

export type Product = "usdm" | "spot";

/**
 * Stands before a local exchange, and plays the book of BTCUSDT itself. So one clock times a frame and its order, and the
 * exchange is idle between the two. The clock leaves out this server's own work: it runs from the write of a finished
 * frame to the read that brings the request.
 */
export class Front implements Disposable {
  readonly stopwatch: Stopwatch = new Stopwatch();
  readonly #exchange: URL;
  readonly #product: Product;
  readonly #server = createServer({ keepAliveTimeout: 60_000 }, (asked, answer) => this.#onRequest(asked, answer));
  readonly #sockets = new WebSocketServer({ noServer: true });
  readonly #feeds = new Set<Duplex>();
  readonly #readMs = new WeakMap<Duplex, number>();
  /** The exchange's answer to the last request on the order socket. */
  #answer: PromiseWithResolvers<void> | undefined;
  #updateId = 1;
  #frameId = 1;
  #bid = BID;

  constructor(exchange: string, product: Product) {
    this.#exchange = new URL(exchange);
    this.#product = product;
    this.#server.on("connection", (socket) => {
      socket.on("error", () => undefined).prependListener("data", () => this.#readMs.set(socket, performance.now()));
    });
    this.#server.on("upgrade", (asked, socket, head) => {
      const { url = "" } = asked;
      if (/^\/(?:public|stream)|bookTicker/.test(url)) this.#openFeed(asked, socket, head);
      else if (/^\/ws-f?api/.test(url)) this.#openOrderSocket(asked, socket, head);
      else this.#passOn(asked, socket);
    });
  }

  /** @returns its address */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Moves the best bid, which a client must answer. */
  signal(): void {
    this.#bid = this.#bid === BID ? BID + 1 : BID;
    const frame = this.#quoteFrame();
    this.stopwatch.onSignal(this.#bid - ORDER_DISTANCE, performance.now());
    this.#send(frame);
  }

  /** A quote that changes only a quantity. */
  stir(): void {
    this.#send(this.#quoteFrame());
  }

  depth(): void {
    const pu = this.#frameId;
    const u = ++this.#updateId;
    this.#frameId = u;
    const { bids: b, asks: a } = this.#book(LEVELS_A_FRAME, qtyOf(u));
    if (this.#bid === BID) b.unshift([`${BID + 1}.0`, "0"]);
    const ofProduct = this.#product === "usdm" && { T: Date.now(), pu };
    this.#send(frameOf("depth@100ms", { e: "depthUpdate", E: Date.now(), U: pu + 1, u, ...ofProduct, b, a }));
  }

  /** Waits until the exchange has answered the last order, and the client has read all that was sent to it. */
  async awaitRest(): Promise<void> {
    await this.#answer?.promise;
    for (const client of this.#sockets.clients) {
      client.ping();
      await once(client, "pong");
    }
  }

  [Symbol.dispose](): void {
    for (const client of this.#sockets.clients) client.terminate();
    this.#server.close().closeAllConnections();
  }

  #quoteFrame(): Buffer {
    const u = ++this.#updateId;
    const ofProduct = this.#product === "usdm" && { e: "bookTicker", E: Date.now(), T: Date.now() };
    return frameOf("bookTicker", { ...ofProduct, u, b: `${this.#bid}.0`, B: qtyOf(u), a: `${ASK}.0`, A: "1.000" });
  }

  #book(levels: number, qty: string): Record<"bids" | "asks", string[][]> {
    const side = (best: number, step: number): string[][] =>
      Array.from({ length: levels }, (_, place) => [(best + place * step).toFixed(1), qty]);
    const raised = this.#bid === BID ? [] : [[`${this.#bid}.0`, qty]];
    return { bids: [...raised, ...side(BID, -0.1)], asks: side(ASK, 0.1) };
  }

  #send(frame: Buffer): void {
    for (const socket of this.#feeds) socket.write(frame);
  }

  #onRequest(asked: IncomingMessage, answer: ServerResponse): void {
    const { method = "", url = "", headers, socket } = asked;
    this.stopwatch.onRequest(readRestRequest(method, url), this.#readMs.get(socket) ?? NaN);
    if (/^\/\w+\/v\d\/depth/.test(url)) {
      const ofProduct = this.#product === "usdm" && { E: Date.now(), T: Date.now() };
      answer.end(JSON.stringify({ lastUpdateId: this.#frameId, ...ofProduct, ...this.#book(LEVELS, "1") }));
      return;
    }
    const passed = request(this.#exchange, { method, path: url, headers }, (got) =>
      got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers)),
    );
    passed.on("error", () => answer.destroy());
    if (Number(headers["content-length"] ?? 0) > 0 || "transfer-encoding" in headers) asked.pipe(passed);
    else passed.end();
  }

  #openFeed(asked: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#sockets.handleUpgrade(asked, socket, head, (client) => {
      this.#feeds.add(socket);
      client.on("close", () => this.#feeds.delete(socket)).on("error", () => undefined);
      client.on("message", (data: Buffer) => {
        const { id } = JSON.parse(data.toString()) as { id: unknown };
        client.send(JSON.stringify({ result: null, id }));
      });
    });
  }

  #openOrderSocket(asked: IncomingMessage, socket: Duplex, head: Buffer): void {
    const far = new WebSocket(`ws://${this.#exchange.host}${asked.url}`).on("error", () => socket.destroy());
    far.once("open", () =>
      this.#sockets.handleUpgrade(asked, socket, head, (near) => {
        far.on("close", () => near.terminate());
        far.on("message", (data: Buffer) => {
          near.send(data.toString());
          this.#answer?.resolve();
        });
        near.on("close", () => far.terminate()).on("error", () => undefined);
        near.on("message", (data: Buffer) => {
          this.stopwatch.onRequest(readSocketRequest(data.toString()), this.#readMs.get(socket) ?? NaN);
          this.#answer = Promise.withResolvers();
          far.send(data.toString());
        });
      }),
    );
  }

  #passOn({ url, headers }: IncomingMessage, near: Duplex): void {
    const far = connect({ host: this.#exchange.hostname, port: Number(this.#exchange.port), noDelay: true });
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    far.write(`GET ${url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    near.on("error", () => far.destroy()).pipe(far);
    far.on("error", () => near.destroy()).pipe(near);
  }
}

function qtyOf(updateId: number): string {
  return (1 + (updateId % 1_000) / 1_000).toFixed(3);
}

/** A whole WebSocket frame of text, shorter than 64 KiB. */
function frameOf(stream: string, fields: object): Buffer {
  const text = Buffer.from(JSON.stringify({ stream: `btcusdt@${stream}`, data: { s: "BTCUSDT", ...fields } }));
  const length = text.length < 126 ? [text.length] : [126, text.length >> 8, text.length & 255];
  return Buffer.concat([Buffer.from([0x81, ...length]), text]);
}
