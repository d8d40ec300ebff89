import { once } from "node:events";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { UserError } from "../../core/errors.ts";
import type { DeskMetrics } from "./desk-metrics.ts";

/** A client that takes longer than this to ask, or to take the answer, is cut off. */
const REQUEST_MS_MAX = 10_000;
const CONNECTIONS_MAX = 32;

export interface MetricsAddress {
  readonly host: string;
  /** 0 for any that is free. */
  readonly port: number;
}

/** Serves `/metrics` to Prometheus, and `/healthz` and `/readyz` to probes. */
export class MetricsServer {
  readonly url: string;
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    const { address, port, family } = server.address() as AddressInfo;
    this.url = `http://${family === "IPv6" ? `[${address}]` : address}:${port}/metrics`;
  }

  /** @throws {UserError} where the address cannot be had */
  static async open(
    metrics: DeskMetrics,
    { host, port }: MetricsAddress,
    isReady = (): boolean => true,
  ): Promise<MetricsServer> {
    const server = createServer({ requestTimeout: REQUEST_MS_MAX }, (request, response) => {
      if (request.url === "/readyz" && !isReady()) response.writeHead(503).end("not ready\n");
      else if (request.url === "/readyz" || request.url === "/healthz") response.end("ok\n");
      else void answer(metrics, request, response);
    });
    server.maxConnections = CONNECTIONS_MAX;
    server.setTimeout(REQUEST_MS_MAX);
    server.listen(port, host);
    try {
      await once(server, "listening");
    } catch (error) {
      throw new UserError(`metrics cannot be served at ${host}:${port}: ${(error as Error).message}`);
    }
    return new MetricsServer(server);
  }

  async close(): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    if (this.#server.listening) await once(this.#server, "close");
  }
}

async function answer(metrics: DeskMetrics, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const path = request.url?.split("?")[0];
  if (path !== "/metrics" || (request.method !== "GET" && request.method !== "HEAD")) {
    response.writeHead(path === "/metrics" ? 405 : 404, { "content-type": "text/plain" }).end("see /metrics\n");
    return;
  }
  try {
    const text = await metrics.text();
    response.writeHead(200, { "content-type": metrics.contentType }).end(text);
  } catch (error) {
    response.writeHead(500, { "content-type": "text/plain" }).end(`${(error as Error).message}\n`);
  }
}
