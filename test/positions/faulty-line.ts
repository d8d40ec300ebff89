import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import type { Condition } from "./player.ts";

const HOST = "127.0.0.1";

/** The desk's own line to the local exchange, so that its troubles spare the market maker and the judge. */
export class FaultyLine {
  /** How many orders have had a 429. */
  refusals = 0;
  /** So many of the next orders never reach the exchange. */
  ordersToLose = 0;
  #condition: Condition = "normal";
  readonly #port: number;
  /** With their paths. */
  readonly #sockets = new Map<Duplex, string>();
  #cutPaths: RegExp | undefined;
  readonly #server = createServer({ keepAliveTimeout: 600_000 }, (asked, answer) => this.#forward(asked, answer));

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

  #forward(asked: IncomingMessage, answer: ServerResponse): void {
    const { url: path = "", method, headers } = asked;
    const isOrder = method === "POST" && /order/i.test(path.split("?")[0]);
    if (isOrder && this.ordersToLose > 0) {
      this.ordersToLose--;
      answer.destroy();
      return;
    }
    if (isOrder && this.#condition === "429") {
      this.refusals++;
      answer.writeHead(429, { "retry-after": "2" }).end('{"code":-1003,"msg":"Too many requests."}');
      return;
    }
    const onward = request({ host: HOST, port: this.#port, path, method, headers, agent: false }, (got) => {
      if (isOrder && this.#condition === "lostAnswers") got.resume().on("end", () => answer.destroy());
      else got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers));
    });
    asked.pipe(onward.on("error", () => answer.destroy()));
  }

  #join({ url = "", headers }: IncomingMessage, near: Duplex): void {
    if (this.#condition === "reconnect" || this.#cutPaths?.test(url) === true) return void near.destroy();
    const far = connect(this.#port, HOST);
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    far.write(`GET ${url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    const cut = (): void => {
      near.destroy();
      far.destroy();
      this.#sockets.delete(near);
    };
    near.on("error", cut).on("close", cut).pipe(far);
    far.on("error", cut).on("close", cut).pipe(near);
    this.#sockets.set(near, url);
  }
}
