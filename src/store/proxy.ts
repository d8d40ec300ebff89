import { once } from "node:events";
import type * as Http from "node:http";
import type { Agent, IncomingMessage } from "node:http";
import { isIPv6, type Socket } from "node:net";
import { unescape } from "node:querystring";
import { proxyFor, type ProxySettings, type Target } from "./proxy-settings.ts";
import { errorMessage } from "../core/errors.ts";

const TUNNEL_MS_MAX = 30_000;

/** Undefined while the process uses no proxy. */
let current: ProxySettings | undefined;

/** Sends this process's requests and sockets through a proxy. @returns a function that ends this */
export function useProxy(settings: ProxySettings): () => void {
  const before = current;
  current = settings;
  // This covers `fetch` and the built-in WebSocket. Other sockets use `tunnelTo` or `proxyAgent`.
  const restore = process.getBuiltinModule("node:http").setGlobalProxyFromEnv({
    HTTP_PROXY: settings.plain?.href,
    HTTPS_PROXY: settings.secure.href,
    NO_PROXY: settings.direct.join(","),
  });
  return () => {
    restore();
    current = before;
  };
}

/** Exempts a server that we have started ourselves. Its port is drawn, so no NO_PROXY can name it. */
export function bypassProxy(address: string): void {
  if (current === undefined) return;
  const { host, hostname } = new URL(address);
  const { direct } = current;
  if (!direct.includes(host) && !direct.includes(hostname)) useProxy({ ...current, direct: [...direct, host] });
}

/** A TCP connection through the proxy; undefined if the target is reached directly. TLS is left to the caller. */
export function tunnelTo(target: Target, signal?: AbortSignal): Promise<Socket> | undefined {
  const proxy = current && proxyFor(current, target);
  return proxy && openTunnel(proxy, target, signal);
}

/** For a socket of the package `ws`; undefined if it goes directly. Node's own agents read NO_PROXY otherwise than `fetch`. */
export function proxyAgent(url: string): Agent | undefined {
  if (current === undefined) return undefined;
  const { hostname, port, protocol } = new URL(url);
  const isSecure = protocol === "wss:";
  const target = { host: hostname, port: Number(port || (isSecure ? 443 : 80)), isSecure };
  const proxy = proxyFor(current, target);
  if (proxy === undefined) return undefined;

  const agent: Agent = new (clientOf(isSecure).Agent)();
  const startTls = agent.createConnection.bind(agent);
  agent.createConnection = (options, onSocket) => {
    openTunnel(proxy, target)
      .then((socket) => (isSecure ? startTls(Object.assign({ socket }, options)) : socket))
      .then((socket) => onSocket?.(null, socket as Socket))
      .catch((error: unknown) => onSocket?.(error as Error, undefined as never));
    return undefined;
  };
  return agent;
}

async function openTunnel(proxy: URL, { host, port }: Target, signal?: AbortSignal): Promise<Socket> {
  const path = `${isIPv6(host) ? `[${host}]` : host}:${port}`;
  const login = Buffer.from(unescape(`${proxy.username}:${proxy.password}`)).toString("base64");
  const request = clientOf(proxy.protocol === "https:").request(proxy.origin, {
    method: "CONNECT",
    path,
    agent: false,
  });
  // Set afterwards, so that a proxy's certificate is checked against its own name.
  request.setHeader("host", path);
  if (proxy.username !== "") request.setHeader("proxy-authorization", `Basic ${login}`);
  const timer = setTimeout(() => request.destroy(new Error("no answer")), TUNNEL_MS_MAX);
  try {
    const answer = await once(request.end(), "connect", { signal });
    const [{ statusCode }, socket, head] = answer as [IncomingMessage, Socket, Buffer];
    if (statusCode !== 200) {
      socket.destroy();
      throw new Error(`HTTP ${statusCode}`);
    }
    if (head.length > 0) socket.unshift(head);
    return socket;
  } catch (error) {
    request.on("error", () => undefined).destroy();
    throw new Error(`the proxy ${proxy.host} does not connect to ${path}: ${errorMessage(error)}`, {
      cause: error,
    });
  } finally {
    clearTimeout(timer);
  }
}

/** Loaded on demand, since most commands need neither. */
function clientOf(isSecure: boolean): Pick<typeof Http, "Agent" | "request"> {
  return isSecure ? process.getBuiltinModule("node:https") : process.getBuiltinModule("node:http");
}
