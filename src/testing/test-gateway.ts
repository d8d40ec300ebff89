import { hash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { fieldsOfLine } from "../connectors/databento/live/gateway-session.ts";
import {
  dbnHead,
  definitionRecord,
  type MadeUpContract,
  type MadeUpQuote,
  mappingRecord,
  messageRecord,
  quoteRecord,
} from "./made-up-dbn.ts";

export const GATEWAY_KEY = "db-madeUpKeyForTheTestsOnlyQ7xZ9";

type Fields = ReturnType<typeof fieldsOfLine>;

interface Session {
  readonly subscriptions: Fields[];
  /** Ids differ from one session to the next. */
  readonly firstId: number;
}

/** A stand-in for Databento's live gateway, for the length of a test. Like the real one, it sends no quote until one changes. */
export class TestGateway {
  /** Those that have started. */
  readonly sessions = new Map<Socket, Session>();
  /** All that clients have sent. */
  readonly lines: string[] = [];
  readonly schemas = new Set(["definition", "mbp-1", "mbp-10"]);
  readonly #contracts: readonly MadeUpContract[];
  readonly #sockets: Socket[] = [];
  readonly #server = createServer((socket) => this.#serve(socket));

  private constructor(contracts: readonly MadeUpContract[]) {
    this.#contracts = contracts;
  }

  static async start(contracts: readonly MadeUpContract[]): Promise<TestGateway> {
    const gateway = new TestGateway(contracts);
    await once(gateway.#server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => gateway.close());
    return gateway;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  publish(symbol: string, quote: MadeUpQuote): void {
    const index = this.#contracts.findIndex((each) => each.symbol === symbol);
    for (const [socket, { subscriptions, firstId }] of this.sessions)
      for (const { schema = "", symbols = "" } of subscriptions)
        if (schema.startsWith("mbp-") && symbols.split(",").includes(symbol))
          socket.write(quoteRecord(Number(schema.slice(4)), { timeMs: Date.now(), ...quote, id: firstId + index }));
  }

  close(): void {
    this.#server.close();
    this.cut();
  }

  cut(): void {
    this.sessions.clear();
    for (const socket of this.#sockets) socket.destroy();
  }

  #serve(socket: Socket): void {
    const session: Session = { subscriptions: [], firstId: 100 * this.#sockets.push(socket) };
    const cram = randomBytes(16).toString("hex");
    let isKnown = false;
    socket.on("error", () => {}).on("close", () => this.sessions.delete(socket));
    socket.write(`lsg_version=0.8.0\ncram=${cram}\n`);
    createInterface({ input: socket })
      .on("error", () => {})
      .on("line", (line) => {
        this.lines.push(line);
        const fields = fieldsOfLine(line);
        const { auth, dataset, encoding, heartbeat_interval_s: seconds = "30" } = fields;
        if (!isKnown) {
          const isRight = auth === `${hash("sha256", `${cram}|${GATEWAY_KEY}`)}-${GATEWAY_KEY.slice(-5)}`;
          isKnown = isRight && dataset === "GLBX.MDP3" && encoding === "dbn" && Number(seconds) >= 5;
          if (isKnown) socket.write(`success=1|session_id=${session.firstId}\n`);
          else socket.end(`success=0|error=Authentication failed for ${auth}.\n`);
          socket.setTimeout(1000 * Number(seconds));
        } else if ("start_session" in fields) this.#start(socket, session);
        else session.subscriptions.push(fields);
      });
  }

  #start(socket: Socket, session: Session): void {
    socket.write(dbnHead("mixed"));
    for (const { schema = "", symbols = "", stype_in: kind, start, snapshot } of session.subscriptions) {
      if (!this.schemas.has(schema) || kind !== "raw_symbol" || snapshot === "1")
        return void socket.end(messageRecord("error", 5, `Not authorized for ${schema} schema`));
      socket.write(messageRecord("system", 1, `Subscription request for ${schema} data succeeded`));
      for (const symbol of symbols.split(",")) {
        const index = this.#contracts.findIndex((each) => each.symbol === symbol);
        const id = session.firstId + index;
        socket.write(
          index < 0 ? messageRecord("error", 4, `Failed to resolve symbol ${symbol}`) : mappingRecord(symbol, id),
        );
        if (index >= 0 && schema === "definition" && start === "0")
          socket.write(definitionRecord({ ...this.#contracts[index], id }));
      }
      if (start !== undefined) socket.write(messageRecord("system", 3, `Finished ${schema} replay`));
    }
    socket.on("timeout", () => socket.write(messageRecord("system", 0, "Heartbeat")));
    this.sessions.set(socket, session);
  }
}
