import { WebSocket } from "ws";
import { z } from "zod";
import { FRAME_BYTES_MAX } from "../../feeds/frame-limits.ts";
import { ConnectorError } from "../../connector.ts";
import { parseAnswer } from "./answers.ts";
import { proxyAgent } from "../../../store/proxy.ts";
import { errorMessage } from "../../../core/errors.ts";

/** A quiet account sends nothing, so only pings tell a dead connection from an idle one. */
const PING_MS = 5_000;

export interface UserSocketOptions {
  /** May hold a listen key, so it is never shown. */
  readonly url: string;
  /** A request of the WebSocket API that must succeed first. */
  readonly subscription?: () => object;
  /** If it throws, the connection counts as lost. */
  readonly onEvent: (event: Readonly<Record<string, unknown>>) => void;
  readonly onLost: (reason: string) => void;
}

const frame = z.looseObject({
  status: z.number().optional(),
  error: z.object({ msg: z.string() }).optional(),
  event: z.looseObject({}).optional(),
});
const ENDINGS: ReadonlySet<unknown> = new Set(["serverShutdown", "eventStreamTerminated", "listenKeyExpired"]);

/** One connection to an account's user data stream. */
export class UserSocket {
  /** `onLost` is called only after this has resolved. */
  readonly ready: Promise<void>;
  readonly #socket: WebSocket;
  readonly #pings: NodeJS.Timeout;
  #onEnd: ((reason: string) => void) | undefined;

  constructor({ url, subscription, onEvent, onLost }: UserSocketOptions) {
    const socket = new WebSocket(url, { maxPayload: FRAME_BYTES_MAX, agent: proxyAgent(url) });
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.ready = promise;
    this.#socket = socket;
    this.#onEnd = (reason) => reject(new ConnectorError("unknown", `user data stream: ${reason}`));
    const onReady = (): void => {
      this.#onEnd &&= onLost;
      resolve();
    };
    let unanswered = 0;
    this.#pings = setInterval(() => {
      if (++unanswered > 2) this.end("no answer");
      else if (this.#onEnd === onLost) socket.ping();
    }, PING_MS);
    socket.on("pong", () => (unanswered = 0));
    socket.on("error", (error) => this.end(errorMessage(error)));
    socket.on("close", () => this.end("the connection was closed"));
    socket.on("open", () => (subscription === undefined ? onReady() : socket.send(JSON.stringify(subscription()))));
    socket.on("message", (data: Buffer) => {
      try {
        const message = frame.parse(parseAnswer(data.toString()));
        const event = message.event ?? message;
        if (message.status === 200) onReady();
        else if (message.error !== undefined) this.end(message.error.msg);
        else if (ENDINGS.has(event["e"])) this.end(String(event["e"]));
        else onEvent(event);
      } catch {
        this.end("an event could not be read");
      }
    });
  }

  end(reason: string): void {
    const onEnd = this.#onEnd;
    this.#onEnd = undefined;
    clearInterval(this.#pings);
    this.#socket.terminate();
    onEnd?.(reason);
  }
}
