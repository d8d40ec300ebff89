import { Connection } from "@platformatic/kafka";
import { ANSWER_MS_MAX, inTime } from "../broker-silence.ts";
import type { KafkaAddress, KafkaServer } from "./kafka-address.ts";
import { CLOSED } from "./kafka-problems.ts";

/** Only ends what `inTime` has missed. The client's own limits would blame a pause of this process on the broker. */
const CLIENT_TIMEOUT_MS = 300 * ANSWER_MS_MAX;

/** One connection to one broker, on which every answer has a deadline. It does not reconnect. */
export class KafkaConnection {
  readonly #connection: Connection;
  /** Why the socket broke. The requests that this ends are only told that it has closed. */
  #failure: Error | undefined;

  constructor({ hasTls, login }: KafkaAddress) {
    this.#connection = new Connection("tradeswarm", {
      connectTimeout: CLIENT_TIMEOUT_MS,
      requestTimeout: CLIENT_TIMEOUT_MS,
      ...(hasTls && { tls: {} }),
      ...(login !== undefined && { sasl: login }),
    });
    this.#connection.on("error", (error) => void (this.#failure ??= error));
  }

  connect({ host, port }: KafkaServer): Promise<void> {
    return this.ask(async (connection) => connection.connect(host, port));
  }

  async ask<Answer>(request: (connection: Connection) => Promise<Answer>): Promise<Answer> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      return await inTime(request(this.#connection));
    } catch (error) {
      throw this.#failure ?? error;
    }
  }

  /** Ends it at once, and with it every request. The client alone would wait until the broker has read all. */
  close(): void {
    this.#failure ??= new Error(CLOSED);
    this.#connection.close(() => undefined);
    // There is no socket before the first attempt to connect.
    (this.#connection.socket as Connection["socket"] | undefined)?.destroy();
  }
}
