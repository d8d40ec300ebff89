import { setTimeout as sleep } from "node:timers/promises";
import type { Exchange as Client } from "ccxt";
import type { ExchangeKeys } from "../connector.ts";
import type { CcxtVenue } from "./ccxt-venue.ts";
import { messageOf } from "./outcome.ts";

type Socket = ReturnType<Client["client"]>;

/**
 * A ccxt client whose sockets end together at the first fault. Left alone, ccxt reconnects on the next call, and nobody
 * learns that frames were lost in between.
 */
export class SocketSession {
  readonly client: Client;
  /** Receives each frame after ccxt, and ends the session by returning a reason. */
  onFrame: (frame: object) => string | undefined = () => undefined;
  readonly #ended = new AbortController();
  readonly #sockets = new Set<Socket>();
  readonly #onLost: (reason: string) => void;

  constructor(venue: CcxtVenue, onLost: (reason: string) => void, keys?: ExchangeKeys) {
    const client = venue.client(this.#ended.signal, keys);
    const [socketTo, handle] = [client.client.bind(client), client.handleMessage.bind(client)];
    this.client = client;
    this.#onLost = onLost;
    client.client = (url) => this.#adopt(socketTo(url));
    client.handleMessage = (socket: Socket, frame: unknown) => {
      if (typeof frame === "string" && /^[[{]/.test(frame)) this.lose("a frame is not valid JSON");
      if (this.isOpen) handle(socket, frame);
      const fault = this.isOpen ? this.onFrame(typeof frame === "object" ? (frame ?? {}) : {}) : undefined;
      if (fault !== undefined) this.lose(fault);
    };
  }

  get isOpen(): boolean {
    return !this.#ended.signal.aborted;
  }

  /** Ends the session if the work fails. */
  depend(work: Promise<unknown> | undefined): void {
    work?.catch((error: unknown) => this.lose(messageOf(error)));
  }

  /** Repeats a step while the session lasts. */
  repeat(step: () => Promise<unknown>, pauseMs = 0): void {
    const loop = async (): Promise<void> => {
      while (this.isOpen) {
        await step();
        if (pauseMs > 0) await sleep(pauseMs, undefined, { signal: AbortSignal.any([this.#ended.signal]) });
      }
    };
    this.depend(loop());
  }

  lose(reason: string): void {
    if (!this.isOpen) return;
    this.close();
    this.#onLost(reason);
  }

  close(): void {
    this.#ended.abort();
    for (const socket of this.#sockets) {
      socket.reset(new Error("closed"));
      // A closing handshake would wait for a peer that may be gone.
      (socket.connection as { terminate(): void } | undefined)?.terminate();
    }
    this.#sockets.clear();
  }

  #adopt(socket: Socket): Socket {
    if (this.#sockets.has(socket)) return socket;
    this.#sockets.add(socket);
    const [reject, future, send, connect] = [
      socket.reject.bind(socket),
      socket.future.bind(socket),
      socket.send.bind(socket),
      socket.connect.bind(socket),
    ];
    // Every fault passes here, even while no call is waiting.
    socket.reject = (error: unknown, hash): unknown => {
      this.lose(messageOf(error));
      return reject(error, hash);
    };
    // ccxt drops some of its promises, and an unhandled rejection would end the process.
    const handled = <P extends Promise<unknown>>(promise: P): P => {
      this.depend(promise);
      return promise;
    };
    socket.future = (hash) => handled(future(hash) as Promise<unknown>);
    socket.send = (message: unknown) => handled(send(message));
    // A delayed connection could open after the session's end.
    socket.connect = () => connect(0);
    return socket;
  }
}
