import { randomBytes } from "node:crypto";
import { createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { UserError } from "../../core/errors.ts";
import type { Outside } from "../../kernel/outside.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { WallDriver } from "../../kernel/wall-driver.ts";
import { EVERY_INSTRUMENT, writeOwnerCommand } from "../../model/command.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import type { DeskSession } from "../../world/desk/desk-accounts.ts";
import type { World } from "../../world/world.ts";
import type { Answer, Hello } from "../session/handshake.ts";
import { helloSchema, isKey, keyOf, PROTOCOL, readLine, writeLine } from "../session/handshake.ts";
import type { Address } from "../session/open-session.ts";
import { RecordChannel } from "../session/record-channel.ts";
import { isRequest } from "./request-kinds.ts";

/** Limit of concurrent connections, including those not yet authenticated. */
const CONNECTIONS_MAX = 256;

export interface MarketServerOptions extends Address {
  /** What every desk's key follows from. */
  readonly secret: string;
}

/** The client of a session, and its connection. */
interface Seat {
  readonly session: DeskSession;
  life: number;
  lifeId: string;
  channel: RecordChannel | undefined;
}

type Refused = Extract<Answer, { admitted: false }>;

/** Lets desks of other processes trade in a market that runs by the clock. */
export class MarketServer {
  readonly address: Address;
  readonly #server: Server;
  readonly #secret: string;
  readonly #market = randomBytes(8).toString("hex");
  readonly #sockets = new Set<Socket>();
  #seats: readonly Seat[] = [];
  #driver: WallDriver | undefined;

  private constructor(server: Server, secret: string) {
    const { address: host, port } = server.address() as AddressInfo;
    this.address = { host, port };
    this.#server = server;
    this.#secret = secret;
    server.maxConnections = CONNECTIONS_MAX;
    server.on("connection", (socket) => {
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
      // A failed connection notifies its reader; errors before there is one can be ignored.
      socket.on("error", () => undefined);
      void this.#welcome(socket);
    });
  }

  /** @throws {UserError} when the address cannot be had */
  static listen({ host, port, secret }: MarketServerOptions): Promise<MarketServer> {
    return new Promise((resolve, reject) => {
      const server = createServer();
      server.once("error", (error) => reject(new UserError(`cannot listen at ${host}:${port}: ${error.message}`)));
      server.listen(port, host, () => resolve(new MarketServer(server, secret)));
    });
  }

  /** The key with which a desk is admitted. */
  keyOf(desk: string): string {
    return keyOf(this.#secret, desk);
  }

  /** Opens a market to its desks. @returns what it is to be run by */
  drive({ kernel, sessions }: World, outside?: Outside): WallDriver {
    this.#seats = sessions.map((session) => ({ session, life: 0, lifeId: "", channel: undefined }));
    this.#driver = new WallDriver(kernel, { clock: systemClock, outside });
    return this.#driver;
  }

  /** Ends every session and listens no more. */
  close(): void {
    this.#server.close();
    for (const { channel } of this.#seats) channel?.end("the market has ended");
    for (const socket of this.#sockets) socket.destroySoon();
  }

  async #welcome(socket: Socket): Promise<void> {
    const hello = await readLine(socket, helloSchema);
    const seat = this.#admit(hello);
    if ("admitted" in seat) {
      writeLine(socket, seat);
      socket.end();
      return;
    }
    // Disconnect the previous client before reading from the new one.
    seat.channel?.close("a later session has taken its place");
    Object.assign(seat, { life: hello?.life, lifeId: hello?.lifeId });
    writeLine(socket, { admitted: true, market: this.#market, nowNs: this.#driver?.clockNs ?? 0 });
    this.#attend(seat, socket);
  }

  #admit(hello: Hello | undefined): Seat | Refused {
    const refuse = (refusal: Refused["refusal"], message: string): Refused => ({ admitted: false, refusal, message });
    if (hello === undefined || hello.protocol !== PROTOCOL)
      return refuse("protocol", `this market speaks version ${PROTOCOL} of the protocol`);
    if (this.#driver === undefined) return refuse("notOpen", "the market has not opened yet");
    // Report an unknown name only to a client with its key, so that names cannot be enumerated.
    if (!isKey(this.keyOf(hello.desk), hello.key)) return refuse("wrongKey", `that is not the key of ${hello.desk}`);
    const seat = this.#seats.find(({ session }) => session.desk === hello.desk && session.venue === hello.venue);
    if (seat === undefined) return refuse("unknown", `there is no account of ${hello.desk} at ${hello.venue}`);
    const isOther = hello.lifeId !== seat.lifeId && hello.halts !== true;
    if (hello.life < seat.life || (hello.life === seat.life && isOther))
      return refuse(
        "fenced",
        `another process has the place of ${hello.desk}: epoch ${seat.life}, this is ${hello.life}`,
      );
    return seat;
  }

  #attend(seat: Seat, socket: Socket): void {
    const { relay, actor } = seat.session;
    const channel = new RecordChannel(socket, {
      onRecords: (records) => {
        if (!isRequest(records)) channel.close("it sent what only a market sends");
        else if (this.#driver?.hand(actor, records) === undefined) channel.close("the market cannot keep up");
      },
      onClosed: () => {
        if (seat.channel !== channel) return;
        seat.channel = undefined;
        relay.outside = undefined;
        // The venue cancels what rests, where the account wants that.
        const command = new Int32Array(RECORD_WORDS);
        writeOwnerCommand(command, 0, { kind: RecordKind.disconnect, instrument: EVERY_INSTRUMENT, owner: 0 });
        this.#driver?.hand(actor, command);
      },
    });
    seat.channel = channel;
    relay.outside = (words, records) => channel.send(words, records);
  }
}
