import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { WebSocket } from "ws";
import type { KeyRequest } from "../exchange/api-keys.ts";
import type { ExchangeOptions } from "../exchange/exchange-server.ts";
import { ExchangeServer } from "../exchange/exchange-server.ts";
import { EXCHANGE_SCENARIO } from "../exchange/open-session.ts";
import { parseScenario } from "../world/scenario/parse.ts";

export interface TestExchangeOptions extends Pick<
  ExchangeOptions,
  "pace" | "limits" | "holds" | "tls" | "fixPort" | "fixDictionary" | "log"
> {
  /** `empty` leaves the population out, so that only the test's accounts trade. */
  readonly market?: "living" | "empty";
  /** Changes the text of the shipped scenario. */
  readonly edit?: (scenario: string) => string;
}

/** An ordinary account, which has no coins that could hide a mistake. */
export const ONLY_USDT = { USDT: "100000" };

export type Body = Record<string, unknown>;
type Fields = Readonly<Record<string, unknown>>;

/** `tradeswarm exchange` in this process, on a loopback port and in a temporary folder. */
export class TestExchange {
  server: ExchangeServer;
  readonly url: string;
  readonly wsUrl: string;
  readonly #options: ExchangeOptions;

  static async start({ market = "living", edit = String, ...rest }: TestExchangeOptions = {}): Promise<TestExchange> {
    const text = readFileSync(EXCHANGE_SCENARIO, "utf8").replace(/warmUp: \w+/, "warmUp: 20s");
    const scenario = parseScenario(edit(market === "empty" ? text.split("population:")[0] : text), EXCHANGE_SCENARIO);
    const options = {
      ...rest,
      scenario,
      file: EXCHANGE_SCENARIO,
      port: 0,
      runs: mkdtempSync(join(tmpdir(), "exchange-")),
    };
    return new TestExchange(await ExchangeServer.start(options), options);
  }

  private constructor(server: ExchangeServer, options: ExchangeOptions) {
    this.server = server;
    this.url = server.url;
    this.wsUrl = server.url.replace("http", "ws");
    this.#options = { ...options, port: Number(new URL(server.url).port), fixPort: server.fix?.port };
  }

  account(account = "default", key: Omit<KeyRequest, "account"> = {}): TestAccount {
    return new TestAccount(this.url, this.server.addAccount({ account, ...key }));
  }

  /** Takes the text of `--inject`, such as `unknown-executed on=order.place` or `skip-ids count=2 on=user`. */
  inject(fault: string): void {
    this.server.inject(fault);
  }

  /** Cuts all connections, and starts again from the journal on the same port. */
  async restart(): Promise<void> {
    this.server.abort();
    await this.server.stopped;
    // Clients in this process need two turns of the event loop to drop their dead connections.
    await setImmediate();
    await setImmediate();
    this.server = await ExchangeServer.start(this.#options);
  }

  async connect(path: string): Promise<TestSocket> {
    const socket = new TestSocket(this.wsUrl + path);
    await once(socket.webSocket, "open");
    return socket;
  }

  async close(): Promise<void> {
    this.server.stop();
    await this.server.stopped.finally(() => rmSync(this.#options.runs, { recursive: true }));
  }
}

/** A minimal client that signs with HMAC. */
export class TestAccount {
  readonly apiKey: string;
  readonly secret: string;
  readonly #url: string;

  constructor(url: string, { apiKey, secret = "" }: { readonly apiKey: string; readonly secret?: string | undefined }) {
    this.#url = url;
    this.apiKey = apiKey;
    this.secret = secret;
  }

  /** @param route such as `POST /api/v3/order` @returns the payload, or the error's `{code, msg}` */
  async call<Result = Body>(route: string, params: Fields = {}): Promise<Result> {
    return (await (await this.request(route, params)).json()) as Result;
  }

  request(route: string, params: Fields = {}): Promise<Response> {
    const [method, path] = route.split(" ");
    const query = new URLSearchParams(pairsOf({ timestamp: Date.now(), ...params })).toString();
    return fetch(`${this.#url}${path}?${query}&signature=${this.sign(query)}`, {
      method,
      headers: { "x-mbx-apikey": this.apiKey },
    });
  }

  /** Parameters for the WebSocket API. */
  signed(params: Fields = {}): Fields {
    const all = { apiKey: this.apiKey, timestamp: Date.now(), ...params };
    return {
      ...all,
      signature: this.sign(
        pairsOf(all)
          .map((pair) => pair.join("="))
          .sort()
          .join("&"),
      ),
    };
  }

  sign(payload: string): string {
    return createHmac("sha256", this.secret).update(payload).digest("hex");
  }
}

/** A WebSocket that keeps what it receives. */
export class TestSocket {
  readonly webSocket: WebSocket;
  readonly messages: Body[] = [];
  /** Resolves to the close code. */
  readonly closed: Promise<number>;
  #ids = 0;

  constructor(url: string) {
    this.webSocket = new WebSocket(url).on("message", (data: Buffer) =>
      this.messages.push(JSON.parse(data.toString()) as Body),
    );
    this.closed = new Promise((resolve) => this.webSocket.on("close", resolve));
  }

  call(method: string, params?: unknown): Promise<Body> {
    const id = ++this.#ids;
    this.webSocket.send(JSON.stringify({ id, method, params }));
    return this.find((message) => message["id"] === id);
  }

  /** Waits for a message, which may have arrived already. */
  async find(matches: (message: Body) => boolean): Promise<Body> {
    for (let index = 0; ; index++) {
      if (index === this.messages.length) await once(this.webSocket, "message");
      if (matches(this.messages[index])) return this.messages[index];
    }
  }
}

function pairsOf(fields: Fields): [string, string][] {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, String(value)]);
}
