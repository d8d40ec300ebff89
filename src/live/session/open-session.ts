import { connect } from "node:net";
import type { Socket } from "node:net";
import type { Hello, Refusal } from "./handshake.ts";
import { answerSchema, HANDSHAKE_MS, PROTOCOL, readLine, writeLine } from "./handshake.ts";

/** Where a market listens. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** An admitted session; the socket is paused until the caller reads it. */
export interface OpenedSession {
  readonly socket: Socket;
  readonly market: string;
  /** What this process' clock (`performance.now`) showed at the market's kernel time 0. */
  readonly originMs: number;
  readonly used?: { readonly life: number; readonly orderId: number } | undefined;
}

export interface NoSession {
  /** `unreachable`: the market neither admitted nor refused the client. */
  readonly refusal: Refusal | "unreachable";
  readonly message: string;
}

/** Asks a market for a session. */
export async function openSession(
  address: Address,
  identity: Omit<Hello, "protocol">,
): Promise<OpenedSession | NoSession> {
  const place = `${address.host}:${address.port}`;
  const reached = await reach(address);
  if (typeof reached === "string") return { refusal: "unreachable", message: `${place}: ${reached}` };
  const requestedMs = performance.now();
  writeLine(reached, { protocol: PROTOCOL, ...identity });
  const answer = await readLine(reached, answerSchema);
  if (answer?.admitted === true) {
    // The answer was written about half of the way ago.
    const writtenMs = (requestedMs + performance.now()) / 2;
    return { socket: reached, market: answer.market, used: answer.used, originMs: writtenMs - answer.nowNs / 1e6 };
  }
  reached.destroy();
  if (answer === undefined) return { refusal: "unreachable", message: `${place} does not answer as a market does` };
  return { refusal: answer.refusal, message: answer.message };
}

/** @returns the socket, or why there is none */
function reach({ host, port }: Address): Promise<Socket | string> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const timeout = setTimeout(() => fail(new Error("nobody answers")), HANDSHAKE_MS);
    const fail = (error: Error): void => {
      clearTimeout(timeout);
      socket.destroy();
      resolve(error.message);
    };
    socket.once("error", fail);
    socket.once("connect", () => {
      clearTimeout(timeout);
      socket.off("error", fail);
      // The caller attaches its listener too late for an immediate error.
      socket.on("error", () => undefined);
      resolve(socket);
    });
  });
}
