import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { WebSocket, WebSocketServer } from "ws";
import type { Condition } from "./player.ts";

const HOST = "127.0.0.1";
const API_PATH = /^\/ws-f?api\//;
const ORDER_METHOD = /place|modify/i;
const TOO_MANY = { code: -1003, msg: "Too many requests." };

const messageOf = (data: Buffer) => JSON.parse(String(data)) as { readonly id: unknown; readonly method: string };

/** The desk's own line to the local exchange, so that its troubles spare the market maker and the judge. */
export class FaultyLine {
  /** How many orders have had a 429. */
  refusals = 0;
  /** So many of the next orders never reach the exchange. */
  ordersToLose = 0;
  /** The ways that orders have taken. */
  readonly ways = new Set<"rest" | "socket">();
  #condition: Condition = "normal";
  readonly #port: number;
  /** With their paths. */
  readonly #sockets = new Map<Duplex, string>();
  #cutPaths: RegExp | undefined;
  readonly #server = createServer({ keepAliveTimeout: 600_000 }, (asked, answer) => this.#forward(asked, answer));
  readonly #apiSockets = new WebSocketServer({ noServer: true });

  constructor(exchangeUrl: string) {
    this.#port = Number(new URL(exchangeUrl).port);
    this.#server.on("upgrade", (asked, socket) => this.#join(asked, socket));
  }

  get url(): string {
    return `http://${HOST}:${(this.#server.address() as AddressInfo).port}`;
  }

  async open(): Promise<void> {
    await once(this.#server.listen(0, HOST), "listening");
  }

  setCondition(condition: Condition): void {
    this.#condition = condition;
    if (condition === "reconnect") for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** Cuts the streams of these paths, and refuses them until the next call. */
  cutStreams(paths: RegExp | undefined): void {
    this.#cutPaths = paths;
    for (const [socket, path] of this.#sockets) if (paths?.test(path) === true) socket.destroy();
  }

  close(): void {
    this.setCondition("reconnect");
    this.#server.close().closeAllConnections();
  }

  #fateOfOrder(way: "rest" | "socket"): Condition | "lost" {
    this.ways.add(way);
    if (this.ordersToLose > 0) {
      this.ordersToLose--;
      return "lost";
    }
    if (this.#condition === "429") this.refusals++;
    return this.#condition;
  }

  #forward(asked: IncomingMessage, answer: ServerResponse): void {
    const { url: path = "", method, headers } = asked;
    const isOrder = method === "POST" && /order/i.test(path.split("?")[0]);
    const fate = isOrder ? this.#fateOfOrder("rest") : "normal";
    if (fate === "lost") return void answer.destroy();
    if (fate === "429") return void answer.writeHead(429, { "retry-after": "2" }).end(JSON.stringify(TOO_MANY));
    const onward = request({ host: HOST, port: this.#port, path, method, headers, agent: false }, (got) => {
      if (fate === "lostAnswers") got.resume().on("end", () => answer.destroy());
      else got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers));
    });
    asked.pipe(onward.on("error", () => answer.destroy()));
  }

  #join(asked: IncomingMessage, near: Duplex): void {
    const { url = "", headers } = asked;
    if (this.#condition === "reconnect" || this.#cutPaths?.test(url) === true) return void near.destroy();
    near.on("close", () => this.#sockets.delete(near));
    this.#sockets.set(near, url);
    if (API_PATH.test(url)) return this.#joinApi(asked, near);
    const far = connect(this.#port, HOST);
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    far.write(`GET ${url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    const cut = (): void => {
      near.destroy();
      far.destroy();
    };
    near.on("error", cut).on("close", cut).pipe(far);
    far.on("error", cut).on("close", cut).pipe(near);
  }

  /** Binance's WebSocket API is passed on message by message, so that its orders meet the same troubles. */
  #joinApi(asked: IncomingMessage, wire: Duplex): void {
    const far = new WebSocket(`ws://${HOST}:${this.#port}${asked.url}`);
    const cut = (): void => {
      wire.destroy();
      far.terminate();
    };
    for (const end of [wire, far]) end.on("error", cut).on("close", cut);
    const unanswered = new Set<unknown>();
    const relay = (near: WebSocket): void => {
      near.on("error", cut).on("message", (data: Buffer) => {
        const { id, method } = messageOf(data);
        const fate = ORDER_METHOD.test(method) ? this.#fateOfOrder("socket") : "normal";
        if (fate === "lostAnswers") unanswered.add(id);
        const data429 = { serverTime: Date.now(), retryAfter: Date.now() + 2_000 };
        if (fate === "lost") cut();
        else if (fate === "429") near.send(JSON.stringify({ id, status: 429, error: { ...TOO_MANY, data: data429 } }));
        else far.send(String(data));
      });
      far.on("message", (data: Buffer) => {
        if (unanswered.has(messageOf(data).id)) cut();
        else near.send(String(data));
      });
    };
    far.on("open", () => this.#apiSockets.handleUpgrade(asked, wire, Buffer.alloc(0), relay));
  }
}
