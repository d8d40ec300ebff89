import { once } from "node:events";
import type { Server, TLSSocket } from "node:tls";
import { connect, createServer } from "node:tls";
import { z } from "zod";
import { UserError } from "../../../core/errors.ts";
import { boundedLines, BytesMax } from "../../../store/bounded-read.ts";
import type { Address } from "../../session/open-session.ts";

/** The only cipher needs the shared key on both sides. TLS 1.3 would let a server offer a certificate instead. */
const TLS = { ciphers: "ECDHE-PSK-CHACHA20-POLY1305", minVersion: "TLSv1.2", maxVersion: "TLSv1.2" } as const;
const CONNECTIONS_MAX = 64;

export interface LinkOptions {
  /** The shared key, in hex. */
  readonly key: string;
  /** The link closes after this much silence. */
  readonly silenceMs: number;
}

/** Lines of JSON between the two hosts of a desk, encrypted and authenticated by a shared key. */
export class PairLink {
  readonly #socket: TLSSocket;
  readonly #lines: AsyncIterator<string, void>;

  private constructor(socket: TLSSocket, silenceMs: number) {
    this.#socket = socket;
    this.#lines = boundedLines(socket, BytesMax.state, "the other host");
    socket.setNoDelay(true).setTimeout(silenceMs);
    socket.on("timeout", () => {
      const { bytesRead } = socket;
      // This process may have been the slow one: read what has arrived first.
      setImmediate(() => {
        if (socket.bytesRead === bytesRead) socket.destroy(new Error(`no answer for ${socket.timeout} ms`));
      });
    });
    // `receive` reports it.
    socket.on("error", () => undefined);
  }

  /** Looks the name up anew each time. A failure shows at the first `receive`. */
  static connect(address: Address, { key, silenceMs }: LinkOptions): PairLink {
    const socket = connect({
      ...address,
      ...TLS,
      pskCallback: () => ({ psk: Buffer.from(key, "hex"), identity: "tradeswarm" }),
      checkServerIdentity: () => undefined,
    });
    return new PairLink(socket, silenceMs);
  }

  /** @throws {UserError} if the address cannot be used */
  static async listen(
    address: Address,
    { key, silenceMs }: LinkOptions,
    onLink: (link: PairLink) => void,
  ): Promise<Server> {
    const server = createServer({ ...TLS, handshakeTimeout: silenceMs, pskCallback: () => Buffer.from(key, "hex") });
    server.maxConnections = CONNECTIONS_MAX;
    server.on("secureConnection", (socket) => onLink(new PairLink(socket, silenceMs)));
    server.on("tlsClientError", (_, socket) => socket.destroy());
    await once(server.listen(address), "listening").catch((error: unknown) => {
      throw new UserError(`cannot listen at ${address.host}:${address.port}: ${(error as Error).message}`);
    });
    return server;
  }

  set silenceMs(ms: number) {
    this.#socket.setTimeout(ms);
  }

  send(message: object): void {
    this.#socket.write(`${JSON.stringify(message)}\n`);
  }

  /** @throws {Error} if the link fails, or the message is of another shape */
  async receive<Message>(schema: z.ZodType<Message>): Promise<Message> {
    const line = await this.#lines.next().catch((error: unknown) => {
      const { code = "", message } = error as NodeJS.ErrnoException;
      throw new Error(
        code.startsWith("ERR_SSL") ? "it is not this desk, or has another TRADESWARM_PAIR_SECRET" : message || code,
      );
    });
    if (line.done === true) throw new Error("the connection was closed");
    const parsed = schema.safeParse(JSON.parse(line.value));
    if (!parsed.success) throw new Error(`unexpected message: ${z.prettifyError(parsed.error)}`);
    return parsed.data;
  }

  /** Closes once what was sent has left. */
  end(): void {
    this.#socket.destroySoon();
  }

  close(): void {
    this.#socket.destroy();
  }
}
