import { randomBytes } from "node:crypto";
import { createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { UserError } from "../../core/errors.ts";
import type { Outside } from "../../kernel/outside.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { WallDriver } from "../../kernel/wall-driver.ts";
import { CommandWord, EVERY_INSTRUMENT, writeOwnerCommand } from "../../model/command.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Handover } from "../../loading/watchdog/handover.ts";
import type { DeskSession } from "../../world/desk/desk-accounts.ts";
import type { World } from "../../world/world.ts";
import type { Answer, Hello } from "../session/handshake.ts";
import {
  HANDSHAKE_MS,
  LINE_BYTES_MAX,
  helloSchema,
  isKey,
  keyOf,
  PROTOCOL,
  readLine,
  writeLine,
} from "../session/handshake.ts";
import type { Address } from "../session/open-session.ts";
import { RecordChannel } from "../session/record-channel.ts";
import { isRequest } from "./request-kinds.ts";
import { RateWindow } from "../../core/rate-window.ts";
import { SessionCarrier } from "../peers/session-carrier.ts";
import { checkedPeerRecords } from "../../agents/peers/peer-codec.ts";
import type { PeerCounts } from "../../agents/peers/peer-counts.ts";

/** Limit of concurrent connections, including those not yet authenticated. */
const CONNECTIONS_MAX = 256;
/** Less than the market's input queue holds, so that one session's burst does not cost the others theirs. */
export const SESSION_MESSAGES_PER_SECOND_MAX = 50_000;

/** Peer messages have a limit of their own, so that a flood of them cannot cost a desk its session. */
const PEER_MESSAGES_PER_SECOND_MAX = 10_000;

export interface MarketServerOptions extends Address {
  /** What every desk's key follows from. */
  readonly secret: string;
  /** Receives the reason when a session is closed for breaking a limit. */
  readonly log?: (text: string) => void;
}

/** The client of a session, and its connection. */
interface Seat {
  readonly session: DeskSession;
  life: number;
  lifeId: string;
  /** The highest that was submitted; 0 before the first order. */
  orderId: number;
  channel: RecordChannel | undefined;
}

/** What a market needs besides its journal to resume in a new process. */
interface Standing {
  readonly market: string;
  /** `monotonicMs` at kernel time 0. */
  readonly openedMs: number;
  readonly seats: readonly Pick<Seat, "life" | "lifeId" | "orderId">[];
}

/** Order ids are handed over rounded up to this, so that few orders cost a write. */
const ORDER_ID_BLOCK = 1_024;

type Refused = Extract<Answer, { admitted: false }>;

/** Lets desks of other processes trade in a market that runs by the clock. */
export class MarketServer {
  readonly address: Address;
  /** Called before anything leaves for a desk. */
  beforeSending: (() => void) | undefined;
  readonly #server: Server;
  readonly #secret: string;
  readonly #log: MarketServerOptions["log"];
  readonly #handover = new Handover<Standing>("market");
  readonly #earlier = this.#handover.inherited.at(-1);
  #openedMs = 0;
  readonly #market = this.#earlier?.market ?? randomBytes(8).toString("hex");
  readonly #sockets = new Set<Socket>();
  #peerCounts: PeerCounts | undefined;
  #seats: readonly Seat[] = [];
  #driver: WallDriver | undefined;

  private constructor(server: Server, { secret, log }: MarketServerOptions) {
    const { address: host, port } = server.address() as AddressInfo;
    this.address = { host, port };
    this.#server = server;
    this.#secret = secret;
    this.#log = log;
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
  static listen(options: MarketServerOptions): Promise<MarketServer> {
    const { host, port } = options;
    return new Promise((resolve, reject) => {
      const server = createServer();
      server.once("error", (error) => reject(new UserError(`cannot listen at ${host}:${port}: ${error.message}`)));
      server.listen(port, host, () => resolve(new MarketServer(server, options)));
    });
  }

  /** The key with which a desk is admitted. */
  keyOf(desk: string): string {
    return keyOf(this.#secret, desk);
  }

  /** Opens a market to its desks. @returns what it is to be run by */
  drive({ kernel, sessions, peers }: World, outside?: Outside): WallDriver {
    this.#seats = sessions.map((session, index) => ({
      session,
      life: 0,
      lifeId: "",
      orderId: 0,
      channel: undefined,
      ...this.#earlier?.seats[index],
    }));
    this.#peerCounts = peers.counts;
    for (const seat of this.#seats) {
      const carrier = new SessionCarrier(() => seat.channel);
      seat.session.gateway.outside = (message) => carrier.send(message);
    }
    this.#openedMs = this.#earlier?.openedMs ?? monotonicMs();
    const originMs = systemClock.nowMs() - (monotonicMs() - this.#openedMs);
    this.#driver = new WallDriver(kernel, { clock: systemClock, outside, ...(this.#earlier && { originMs }) });
    for (const seat of this.#seats) if (seat.lifeId !== "") this.#disconnect(seat);
    this.#handOver();
    return this.#driver;
  }

  #handOver(): void {
    const seats = this.#seats.map(({ life, lifeId, orderId }) => ({ life, lifeId, orderId: endOfBlock(orderId) }));
    this.#handover.add({ market: this.#market, openedMs: this.#openedMs, seats });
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
      // A refused client must not keep one of the connections.
      socket.resume();
      setTimeout(() => socket.destroy(), HANDSHAKE_MS).unref();
      return;
    }
    // Disconnect the previous client before reading from the new one.
    seat.channel?.close("a later session has taken its place");
    Object.assign(seat, { life: hello?.halts === true ? seat.life : hello?.life, lifeId: hello?.lifeId });
    this.#handOver();
    const used = hello?.takesOver === true ? { life: seat.life, orderId: seat.orderId } : undefined;
    writeLine(socket, { admitted: true, market: this.#market, nowNs: this.#driver?.clockNs ?? 0, used });
    this.#attend(seat, socket);
  }

  #admit(hello: Hello | undefined): Seat | Refused {
    const refuse = (refusal: Refused["refusal"], message: string): Refused => ({ admitted: false, refusal, message });
    if (hello === undefined)
      return refuse(
        "protocol",
        `expected a hello of protocol ${PROTOCOL}: one line of JSON, at most ${LINE_BYTES_MAX} bytes, within ${HANDSHAKE_MS / 1000} s`,
      );
    if (hello.protocol !== PROTOCOL)
      return refuse("protocol", `this market speaks version ${PROTOCOL} of the protocol, found ${hello.protocol}`);
    if (this.#driver === undefined) return refuse("notOpen", "the market has not opened yet");
    // Report an unknown name only to a client with its key, so that names cannot be enumerated.
    if (!isKey(this.keyOf(hello.desk), hello.key)) return refuse("wrongKey", `that is not the key of ${hello.desk}`);
    const seat = this.#seats.find(({ session }) => session.desk === hello.desk && session.venue === hello.venue);
    if (seat === undefined) return refuse("unknown", `there is no account of ${hello.desk} at ${hello.venue}`);
    if (!this.#isFenced(hello, seat)) return seat;
    if (seat.channel !== undefined)
      return refuse(
        "fenced",
        `another process has the place of ${hello.desk}: epoch ${seat.life}, this is ${hello.life}`,
      );
    if (hello.market === undefined)
      return refuse("fenced", `epoch ${hello.life} of ${hello.desk} was halted from outside, or replaced`);
    return refuse(
      "fenced",
      `${hello.desk} has traded here up to epoch ${seat.life}, which this journal does not hold. No process is connected: start the desk from its own folder, or with --take-over if that is lost`,
    );
  }

  #isFenced({ halts, takesOver, market = this.#market, life, lifeId }: Hello, seat: Seat): boolean {
    // A halt must work whatever its sender knows of the desk's epoch.
    if (halts === true) return takesOver === true && seat.channel !== undefined;
    // A journal that lacks the account's orders would use their ids again, however high its epoch is.
    if (market !== this.#market && seat.orderId > 0) return true;
    return life < seat.life || (life === seat.life && lifeId !== seat.lifeId);
  }

  #attend(seat: Seat, socket: Socket): void {
    const { relay, actor, desk, venue } = seat.session;
    const rate = new RateWindow({ eventsMax: SESSION_MESSAGES_PER_SECOND_MAX });
    const drop = (reason: string): void => {
      this.#log?.(`the session of ${desk} at ${venue} is closed: ${reason}`);
      channel.close(reason);
    };
    const peerRate = new RateWindow({ eventsMax: PEER_MESSAGES_PER_SECOND_MAX });
    const passOn = (records: Int32Array): void => {
      if (!peerRate.admits(performance.now()))
        this.#peerCounts?.drop(desk, "flood", `more than ${PEER_MESSAGES_PER_SECOND_MAX} messages a second`);
      else if (this.#driver?.hand(actor, checkedPeerRecords(records)) === undefined)
        this.#peerCounts?.drop(desk, "inboxFull", "the market cannot keep up");
    };
    const channel = new RecordChannel(socket, {
      beforeSending: this.beforeSending,
      onRecords: (records) => {
        if (records[0] === RecordKind.peerMessage) passOn(records);
        else if (!isRequest(records))
          drop(`expected a request of one record, found ${records.length / RECORD_WORDS} of kind ${records[0]}`);
        else if (!rate.admits(performance.now()))
          drop(`it sent more than ${SESSION_MESSAGES_PER_SECOND_MAX} messages in a second`);
        else if (this.#driver?.hand(actor, records) === undefined) drop("the market cannot keep up");
        else if (records[0] === RecordKind.submitOrder) {
          const handedOver = endOfBlock(seat.orderId);
          seat.orderId = Math.max(seat.orderId, records[CommandWord.orderId]);
          if (seat.orderId > handedOver) this.#handOver();
        }
      },
      onClosed: () => {
        if (seat.channel !== channel) return;
        seat.channel = undefined;
        relay.outside = undefined;
        this.#disconnect(seat);
      },
    });
    seat.channel = channel;
    relay.outside = (words, records) => channel.send(words, records);
  }

  /** The venue cancels what rests, where the account wants that. */
  #disconnect({ session }: Seat): void {
    const command = new Int32Array(RECORD_WORDS);
    writeOwnerCommand(command, 0, { kind: RecordKind.disconnect, instrument: EVERY_INSTRUMENT, owner: 0 });
    this.#driver?.hand(session.actor, command);
  }
}

function endOfBlock(orderId: number): number {
  return Math.ceil(orderId / ORDER_ID_BLOCK) * ORDER_ID_BLOCK;
}

/** The same in all processes of a machine, unlike `performance.now`. */
function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
