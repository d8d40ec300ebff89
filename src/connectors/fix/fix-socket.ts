import { once } from "node:events";
import { connect, isIP } from "node:net";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";

import { messageOf } from "../../agents/guard/isolation.ts";
import type { SequenceStore } from "../../fix/sequence-store.ts";
import { FixSession } from "../../fix/session.ts";
import type { Admit } from "../../fix/session.ts";
import type { InitiatorTerms } from "../../fix/session-terms.ts";
import { tunnelTo } from "../../store/proxy.ts";
import { errorMessage } from "../../core/errors.ts";

const TICK_MS = 100;
const CONNECT_TIMEOUT_MS = 30_000;
const LINGER_MS = 5_000;
/** Above a resend of all messages that a store keeps. */
const UNSENT_BYTES_MAX = 64 * 1024 * 1024;

export interface FixAddress {
  readonly host: string;
  readonly port: number;
  /** The peer's certificate is always verified: against `ca` in PEM, or else against Node's authorities. */
  readonly tls?: { readonly ca?: string | undefined } | undefined;
}

/** @throws {Error} if it cannot connect, or the signal aborts first */
export async function dialFix({ host, port, tls }: FixAddress, signal?: AbortSignal): Promise<Socket> {
  const tunnel = await tunnelTo({ host, port, isSecure: tls !== undefined }, signal);
  if (tunnel !== undefined && tls === undefined) return tunnel;
  const socket =
    tls === undefined
      ? connect({ host, port })
      : connectTls({ host, port, socket: tunnel, ca: tls.ca, ...(isIP(host) === 0 && { servername: host }) });
  const timer = setTimeout(() => socket.destroy(new Error(`${host}:${port} does not answer`)), CONNECT_TIMEOUT_MS);
  try {
    await once(socket, tls === undefined ? "connect" : "secureConnect", { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** What stands between a socket and its session, such as a delay. Each direction must keep its order. */
export type Passage = Readonly<Record<"inward" | "outward", (deliver: () => void) => void>>;

const DIRECT: Passage = { inward: (deliver) => deliver(), outward: (deliver) => deliver() };

/** Runs a session on a connected socket. What one turn writes shares one flush of the store, and leaves after it. */
export function sessionOn(
  socket: Socket,
  role: InitiatorTerms | Admit,
  nowMs: () => number = Date.now,
  { inward, outward }: Passage = DIRECT,
): FixSession {
  let unsent = "";
  let sending = Promise.resolve();
  const cut = (reason: string): void => {
    socket.destroy();
    session.close(reason);
  };
  const send = async (store: SequenceStore): Promise<void> => {
    const bytes = unsent;
    unsent = "";
    await store.flush();
    if (socket.writableLength > UNSENT_BYTES_MAX) cut("the peer does not read");
    else outward(() => socket.writable && socket.write(bytes, "latin1"));
  };
  const write = (bytes: string, store: SequenceStore): void => {
    if (unsent === "")
      sending = sending
        .then(() => send(store))
        .catch((error: unknown) => cut(`the sequence numbers cannot be saved: ${messageOf(error)}`));
    if (unsent.length <= UNSENT_BYTES_MAX) unsent += bytes;
    else socket.destroy(new Error("too much waits to be sent"));
  };
  const close = (): void => {
    clearInterval(timer);
    void sending.then(() => outward(() => socket.end()));
    setTimeout(() => socket.destroy(), LINGER_MS).unref();
  };
  const session: FixSession = new FixSession({ nowMs, write, close }, role);
  // After a stall, what has arrived meanwhile is read before the peer is judged silent.
  const timer = setInterval(() => setImmediate(() => session.tick()), TICK_MS);
  socket
    .setNoDelay()
    .on("data", (data: Buffer) => inward(() => session.receive(data.toString("latin1"))))
    .on("error", (error) => inward(() => session.close(errorMessage(error))))
    .on("end", () => inward(() => session.close("the peer closed the connection")))
    .on("close", () => inward(() => session.close("the connection was closed")));
  return session;
}
