import type { Socket } from "node:net";
import { WebSocket } from "ws";
import { z } from "zod";
import { proxyAgent } from "../../../store/proxy.ts";
import { ConnectorError } from "../../connector.ts";
import { FRAME_BYTES_MAX, frameProblem } from "../../feeds/frame-limits.ts";
import { parseAnswer, publishedLimit } from "./answers.ts";
import { requestFrame } from "./request-frame.ts";
import { errorMessage } from "../../../core/errors.ts";

// Times are counted in looks, so that a pause of this process does not count against the exchange.
const LOOK_MS = 1_000;
const OPENING_LOOKS_MAX = 10;
/** Binance waits 10 s for its matching engine before it answers that the outcome is unknown. */
const ANSWER_LOOKS_MAX = 12;
/** After this long without a frame, a ping tells a dead connection from an idle one. */
const QUIET_LOOKS = 5;
const PONG_LOOKS_MAX = 4;

const frame = z.object({
  id: z.number().nullish(),
  status: z.number().optional(),
  result: z.unknown().optional(),
  error: z.looseObject({ code: z.number().optional(), msg: z.string().optional() }).optional(),
  // The order's answer must not be lost over a kind of limit that is new.
  rateLimits: z.array(publishedLimit.extend({ count: z.number() })).catch([]),
  event: z.object({ e: z.unknown() }).optional(),
});

/** An answer of the WebSocket API. Its status and body are those that REST would have given. */
export interface ApiAnswer {
  readonly status: number;
  readonly body: unknown;
  readonly rateLimits: z.infer<typeof frame>["rateLimits"];
}

interface Unanswered extends PromiseWithResolvers<ApiAnswer> {
  readonly method: string;
  readonly sentLook: number;
}

/** One connection to Binance's WebSocket API. It matches answers with requests, and repeats nothing. */
export class ApiConnection {
  /** Rejects with a `ConnectorError` if it cannot be opened. */
  readonly opened: Promise<void>;
  readonly #socket: WebSocket;
  readonly #looks: NodeJS.Timeout;
  /** By id, the oldest first. */
  readonly #unanswered = new Map<number, Unanswered>();
  readonly #opening = Promise.withResolvers<void>();
  /** Undefined once the connection takes no more requests. */
  #onRetired: ((reason: string) => void) | undefined;
  /** What `#socket` writes to. Without compression it writes each frame at once, so ours cannot land inside one. */
  #wire: Socket | undefined;
  #lastId = 0;
  #look = 0;
  #heardLook = 0;
  /** Of a ping after which nothing has been heard. */
  #pingLook: number | undefined;

  /** @param onRetired called once, when it takes no more requests */
  constructor(url: string, onRetired: (reason: string) => void) {
    const socket = new WebSocket(url, {
      maxPayload: FRAME_BYTES_MAX,
      perMessageDeflate: false,
      agent: proxyAgent(url),
    });
    this.opened = this.#opening.promise;
    this.#socket = socket;
    this.#onRetired = onRetired;
    this.#looks = setInterval(() => this.#check(), LOOK_MS);
    socket.on("upgrade", (response) => (this.#wire = response.socket));
    socket.on("open", () => {
      this.#hear();
      this.#opening.resolve();
    });
    socket.on("unexpected-response", (_request, { statusCode, headers }) => {
      const retryAfterMs = Number(headers["retry-after"]) * 1_000 || 0;
      this.#opening.reject(new ConnectorError("refused", `HTTP ${statusCode}`, { retryAfterMs }));
      this.end(`HTTP ${statusCode}`);
    });
    // `ws` answers pings by itself.
    socket.on("ping", () => this.#hear());
    socket.on("pong", () => this.#hear());
    socket.on("message", (data: Buffer) => this.#onFrame(data.toString()));
    socket.on("error", (error) => this.end(errorMessage(error)));
    socket.on("close", () => this.end("the connection was closed"));
  }

  /** Whether a request would be written. None may follow a closing frame. */
  get takesRequests(): boolean {
    return this.#onRetired !== undefined && this.#socket.readyState === WebSocket.OPEN;
  }

  get hasEnded(): boolean {
    return this.#onRetired === undefined && this.#unanswered.size === 0;
  }

  /**
   * Writes a request before it returns. Without an answer, its outcome is `unknown`.
   * @param params a JSON object
   */
  request(method: string, params: string): Promise<ApiAnswer> {
    const id = ++this.#lastId;
    const text = `{"id":${id},"method":"${method}","params":${params}}`;
    const bytes = requestFrame(text);
    if (bytes === undefined || this.#wire === undefined) this.#socket.send(text);
    else this.#wire.write(bytes);
    const unanswered = { ...Promise.withResolvers<ApiAnswer>(), method, sentLook: this.#look };
    this.#unanswered.set(id, unanswered);
    return unanswered.promise;
  }

  /** Takes no more requests, and ends once those under way have their answers. */
  retire(reason: string): void {
    const onRetired = this.#onRetired;
    this.#onRetired = undefined;
    if (this.#unanswered.size === 0) this.#cut(reason);
    onRetired?.(reason);
  }

  /** Ends at once. */
  end(reason: string): void {
    for (const id of this.#unanswered.keys()) this.#giveUp(id, reason);
    this.retire(reason);
  }

  #cut(reason: string): void {
    clearInterval(this.#looks);
    this.#socket.terminate();
    this.#opening.reject(new ConnectorError("refused", reason));
  }

  #giveUp(id: number, reason: string): void {
    const unanswered = this.#unanswered.get(id);
    this.#unanswered.delete(id);
    unanswered?.reject(new ConnectorError("unknown", `no answer to ${unanswered.method}: ${reason}`));
  }

  #hear(): void {
    this.#heardLook = this.#look;
    this.#pingLook = undefined;
  }

  #onFrame(text: string): void {
    this.#hear();
    const message = frameProblem(text) === undefined ? frame.safeParse(parseAnswer(text)).data : undefined;
    if (message?.event !== undefined) {
      // Binance promises no time between this notice and the end.
      if (message.event.e === "serverShutdown") this.retire("the server shuts down");
      return;
    }
    if (message?.status === undefined) return this.end("an answer could not be read");
    const { id, status, result, error, rateLimits } = message;
    // Such is the answer to a revoked key. Nothing says which request it concerns.
    if (typeof id !== "number") return this.end(`status ${status}, ${error?.code} ${error?.msg}`);
    this.#unanswered.get(id)?.resolve({ status, body: error ?? result, rateLimits });
    this.#unanswered.delete(id);
    if (this.#onRetired === undefined) this.retire("it was replaced");
  }

  #check(): void {
    const look = ++this.#look;
    if (this.#socket.readyState === WebSocket.CONNECTING) {
      if (look >= OPENING_LOOKS_MAX) this.end("no answer");
      return;
    }
    if (this.#pingLook !== undefined && look - this.#pingLook >= PONG_LOOKS_MAX)
      return this.end("the connection is silent");
    for (const [id, { sentLook }] of this.#unanswered) {
      if (look - sentLook <= ANSWER_LOOKS_MAX) break;
      this.#giveUp(id, `timeout after ${(ANSWER_LOOKS_MAX * LOOK_MS) / 1_000} s`);
      this.retire("a request got no answer");
    }
    const isDoubtful = this.#unanswered.size > 0 || look - this.#heardLook >= QUIET_LOOKS;
    if (!isDoubtful || this.#pingLook !== undefined) return;
    this.#pingLook = look;
    this.#socket.ping();
  }
}
