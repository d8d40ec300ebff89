import { TooLarge } from "../../../store/bounded-read.ts";
import { FRAME_BYTES_MAX, frameProblem, readBoundedBody } from "../../feeds/frame-limits.ts";

/** Under this name Node shares the dispatcher of `fetch` with the package undici, in the first version of its interface. */
const DISPATCHER = Symbol.for("undici.globalDispatcher.1");

interface Dispatcher {
  dispatch(
    options: Pick<PlainRequest, "origin" | "path" | "method" | "headers"> & { readonly idempotent: false },
    handler: {
      onConnect(abort: (error: Error) => void): void;
      onHeaders(status: number, namesAndValues: readonly Buffer[]): boolean;
      onData(chunk: Buffer): boolean;
      onComplete(): void;
      onError(error: Error): void;
    },
  ): unknown;
}

/** A request without a body. */
export interface PlainRequest {
  readonly method: string;
  readonly origin: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
}

export interface PlainAnswer {
  readonly status: number;
  readonly headers: Pick<Headers, "get">;
  readonly text: string;
}

/**
 * Sends requests, each once. Orders and cancels go straight to the dispatcher under `fetch`: they have its connections, proxy
 * and TLS without the cost of its streams and signals. A redirect fails, since it would take a key elsewhere and repeat an order.
 */
export class LeanRequests {
  readonly #closed = new AbortController();
  /** Each fails one request that is under way. */
  readonly #open = new Set<(error: Error) => void>();

  send(request: PlainRequest): Promise<PlainAnswer> {
    const dispatcher = Reflect.get(globalThis, DISPATCHER) as Dispatcher | undefined;
    // Only `fetch` unpacks the large answers of reads.
    const isLean = request.method !== "GET" && dispatcher !== undefined && !this.#closed.signal.aborted;
    return isLean ? this.#dispatch(dispatcher, request) : this.#fetch(request);
  }

  close(): void {
    this.#closed.abort();
    for (const fail of this.#open) fail(new Error("the connector was closed"));
  }

  async #fetch({ method, origin, path, headers, timeoutMs }: PlainRequest): Promise<PlainAnswer> {
    const signal = AbortSignal.any([this.#closed.signal, AbortSignal.timeout(timeoutMs)]);
    const response = await fetch(origin + path, { method, headers, redirect: "error", signal });
    return { status: response.status, headers: response.headers, text: await readBoundedBody(response) };
  }

  #dispatch(dispatcher: Dispatcher, { method, origin, path, headers, timeoutMs }: PlainRequest): Promise<PlainAnswer> {
    const { promise, resolve, reject } = Promise.withResolvers<PlainAnswer>();
    const chunks: Buffer[] = [];
    let bytes = 0;
    let head: Omit<PlainAnswer, "text"> | undefined;
    let abort: ((error: Error) => void) | undefined;
    const end = (): boolean => {
      clearTimeout(timer);
      return this.#open.delete(fail);
    };
    const fail = (error: Error): void => {
      if (end()) abort?.(error);
      reject(error);
    };
    const timer = setTimeout(() => fail(new Error(`timeout after ${timeoutMs / 1_000} s`)), timeoutMs).unref();
    this.#open.add(fail);
    dispatcher.dispatch(
      { method, origin, path, headers: { accept: "*/*", "user-agent": "node", ...headers }, idempotent: false },
      {
        onConnect: (abortRequest) => {
          abort = abortRequest;
          // It must not leave after its sender has given it up.
          if (!this.#open.has(fail)) abortRequest(new Error("given up"));
        },
        onHeaders: (status, namesAndValues) => {
          head = { status, headers: headersOf(namesAndValues) };
          if (status >= 300 && status < 400) fail(new Error("unexpected redirect"));
          return true;
        },
        onData: (chunk) => {
          bytes += chunk.length;
          if (bytes > FRAME_BYTES_MAX) fail(new TooLarge("the answer", FRAME_BYTES_MAX));
          else chunks.push(chunk);
          return true;
        },
        onComplete: () => {
          end();
          const text = Buffer.concat(chunks).toString();
          const problem = frameProblem(text);
          if (head === undefined || problem !== undefined) reject(new Error(problem));
          else resolve({ text, ...head });
        },
        onError: (error) => {
          end();
          reject(error);
        },
      },
    );
    return promise;
  }
}

function headersOf(namesAndValues: readonly Buffer[]): Pick<Headers, "get"> {
  const values = new Map<string, string>();
  for (let at = 0; at < namesAndValues.length; at += 2)
    values.set(String(namesAndValues[at]).toLowerCase(), String(namesAndValues[at + 1]));
  return { get: (name) => values.get(name.toLowerCase()) ?? null };
}
