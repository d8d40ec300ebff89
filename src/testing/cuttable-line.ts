import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";

import type { Address } from "../live/session/open-session.ts";

/** Anything longer than a heartbeat is a message. */
const MESSAGE_BYTES_MIN = 8;

/** The kind of message that cuts the line. */
export type CutIn = "request" | "answer";

/** A line over loopback to a server, which can be cut in the middle of a message, fall silent, or be down. */
export class CuttableLine {
  /** Whether connection attempts are refused. */
  isDown = false;
  /** Whether it takes everything and delivers nothing, as when a cable is pulled. */
  isSilent = false;
  /** How long it rests after each chunk that it delivers. */
  pauseMs = 0;
  readonly #server: Server;
  readonly #target: Address;
  readonly #sockets = new Set<Socket>();
  #attempts = 0;
  #cutIn: CutIn | undefined;
  #onCut: () => void = () => undefined;

  private constructor(server: Server, target: Address) {
    this.#server = server;
    this.#target = target;
    server.on("connection", (client) => {
      this.#attempts++;
      if (this.isDown) client.destroy();
      else this.#join(client);
    });
  }

  static async open(target: Address): Promise<CuttableLine> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return new CuttableLine(server, target);
  }

  get address(): Address {
    const { address: host, port } = this.#server.address() as AddressInfo;
    return { host, port };
  }

  /** Waits for this many more connection attempts. */
  async attempts(count: number): Promise<void> {
    const wanted = this.#attempts + count;
    while (this.#attempts < wanted) await once(this.#server, "connection");
  }

  /** Cuts the line in the next message of that side: half of it arrives. */
  async cut(side: CutIn): Promise<void> {
    const isCut = new Promise<void>((resolve) => (this.#onCut = resolve));
    this.#cutIn = side;
    await isCut;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(client: Socket): void {
    const server = connect(this.#target);
    this.#pass(client, server, "request");
    this.#pass(server, client, "answer");
  }

  #pass(from: Socket, to: Socket, side: CutIn): void {
    this.#sockets.add(from);
    from.setNoDelay(true);
    from.on("error", () => undefined);
    from.on("close", () => {
      this.#sockets.delete(from);
      to.destroy();
    });
    from.on("data", (chunk: Buffer) => {
      if (this.isSilent) return;
      if (this.#cutIn !== side || chunk.length < MESSAGE_BYTES_MIN) {
        to.write(chunk);
        if (this.pauseMs > 0) {
          from.pause();
          setTimeout(() => from.resume(), this.pauseMs);
        }
        return;
      }
      this.#cutIn = undefined;
      // Bytes written before the cut are still sent.
      to.end(chunk.subarray(0, chunk.length >> 1));
      from.destroy();
      this.#onCut();
    });
  }
}
