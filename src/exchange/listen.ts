import { once } from "node:events";
import type { Server } from "node:http";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Server as TcpServer } from "node:net";
import { errorMessage, UserError } from "../core/errors.ts";

export interface ListenOptions {
  readonly host?: string | undefined;
  readonly port: number;
  /** A certificate and its private key in one PEM text. */
  readonly tls?: string | undefined;
}

const CONNECTIONS_MAX = 4_096;

/** An HTTP server that listens, and has no handlers yet. @throws {UserError} */
export function listen(options: ListenOptions): Promise<{ server: Server; url: string }> {
  const { tls } = options;
  const limits = {
    headersTimeout: 10_000,
    requestTimeout: 10_000,
    connectionsCheckingInterval: 2_000,
    keepAliveTimeout: 120_000,
  };
  return tls === undefined
    ? bind("http", options, () => createServer(limits))
    : bind("https", options, () => createTlsServer({ ...limits, cert: tls, key: tls }));
}

/** Creates a server and makes it listen. @throws {UserError} */
export async function bind<Kind extends TcpServer>(
  scheme: string,
  { host = "127.0.0.1", port }: ListenOptions,
  create: () => Kind,
): Promise<{ server: Kind; url: string }> {
  const origin = `${scheme}://${host.includes(":") ? `[${host}]` : host}`;
  try {
    const server = create();
    server.maxConnections = CONNECTIONS_MAX;
    await once(server.listen(port, host), "listening");
    return { server, url: `${origin}:${(server.address() as AddressInfo).port}` };
  } catch (error) {
    throw new UserError(`cannot listen at ${origin}:${port}: ${errorMessage(error)}`);
  }
}
