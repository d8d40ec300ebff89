import { createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { createServer as createTlsServer, Server as TlsServer } from "node:tls";
import { messageOf } from "../../agents/guard/isolation.ts";
import { UserError } from "../../core/errors.ts";
import type { Dictionary } from "../../fix/dictionary.ts";
import type { FixMessage } from "../../fix/message.ts";
import type { FixSession } from "../../fix/session.ts";
import type { Refusal, SessionTerms } from "../../fix/session-terms.ts";
import { MessageFault, SessionType } from "../../fix/tags.ts";
import { fieldsOf, Tag } from "../../fix/trading-tags.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { ApiError, attempt, refuse } from "../../venues/broker/api-error.ts";
import { sessionOn } from "../../connectors/fix/fix-socket.ts";
import { COINBASE } from "../coinbase/coinbase-dialect.ts";
import type { ListenOptions } from "../listen.ts";
import { bind } from "../listen.ts";
import { BINANCE } from "./binance/binance-dialect.ts";
import type { Change } from "./client-orders.ts";
import { belongsTo } from "./client-orders.ts";
import type { AcceptorParts, Conversation, Dialect } from "./fix-client.ts";
import { FixClient } from "./fix-client.ts";
import { PlainDialect } from "./plain/plain-dialect.ts";

export interface FixOptions {
  readonly fixPort?: number | undefined;
  /** Files that together are one dictionary. */
  readonly fixDictionary?: readonly string[] | undefined;
  readonly log?: (text: string) => void;
}

export interface FixListener {
  readonly log: FixOptions["log"];
  readonly server: Server;
  readonly dictionary: Dictionary | undefined;
}

const DIALECTS: ReadonlyMap<string, Dialect> = new Map(Object.entries({ SPOT: BINANCE, Coinbase: COINBASE }));
/** Keeps a request within one input of the journal. */
const VALUE_CHARS_MAX = 1_024;

/** @returns undefined unless the options ask for FIX @throws {UserError} */
export async function listenForFix({
  fixPort: port,
  fixDictionary: files = [],
  host,
  tls,
  log,
}: FixOptions & ListenOptions): Promise<FixListener | undefined> {
  if (port === undefined && files.length > 0) throw new UserError("--fix-dictionary needs --fix-port");
  if (port === undefined) return undefined;
  const texts = files.map(readDictionary);
  const dictionary =
    files.length > 0
      ? new (await import("../../fix/dictionary.ts")).Dictionary(texts, files.join(" with "))
      : undefined;
  const { server } = await bind("tcp", { host, port }, () =>
    tls === undefined
      ? createServer()
      : createTlsServer({ cert: tls, key: tls, handshakeTimeout: 30_000 }).on("tlsClientError", (_error, socket) =>
          socket.destroy(),
        ),
  );
  return { server, dictionary, log };
}

/** The exchange's FIX port. A Logon's TargetCompID chooses the dialect. */
export class FixAcceptor {
  readonly port: number;
  readonly #listener: FixListener;
  readonly #parts: AcceptorParts;
  readonly #plain: PlainDialect;
  readonly #sockets = new Map<Socket, FixSession>();
  readonly #clients = new Map<FixClient, Conversation>();

  constructor(listener: FixListener, parts: AcceptorParts) {
    const { server, dictionary } = listener;
    this.port = (server.address() as AddressInfo).port;
    this.#listener = listener;
    this.#parts = parts;
    this.#plain = new PlainDialect(parts, dictionary);
    const { spot, usdm } = parts.session.exchange;
    spot.watcher = this;
    if (usdm) usdm.watcher = this;
    server.on(server instanceof TlsServer ? "secureConnection" : "connection", (socket: Socket) =>
      this.#accept(socket),
    );
  }

  onChange(change: Change): void {
    // The count makes the journal reach this moment before a report leaves.
    if (this.#plain.report(change)) this.#parts.users.count++;
    for (const [{ account }, { onChange }] of this.#clients) {
      if (onChange === undefined || !belongsTo(change.order, account)) continue;
      this.#parts.users.count++;
      if (!this.#parts.faults.take("skip-ids", "fix@report")) onChange(change);
      if (this.#parts.faults.take("duplicates", "fix@report")) onChange(change);
    }
  }

  publish(): void {
    for (const { publish } of this.#clients.values()) publish?.();
  }

  /** Ends all sessions in good order. Their sockets close once the Logout has left. */
  logOut(): void {
    for (const session of this.#sockets.values()) {
      session.logout("The exchange is shutting down");
      session.close("the exchange has stopped");
    }
    this.#sockets.clear();
  }

  cut(): void {
    for (const [socket, session] of this.#sockets) {
      socket.destroy();
      session.close("the connection was cut");
    }
  }

  close(): void {
    this.#listener.server.close();
    this.cut();
  }

  #accept(socket: Socket): void {
    const { delay, guard, faults } = this.#parts;
    if (faults.isInMaintenance) return void socket.destroy();
    const inward = (deliver: () => void): void => delay.pass(() => guard(deliver));
    const session: FixSession = sessionOn(socket, (logon) => this.#admit(logon, session, socket), Date.now, {
      inward,
      outward: (deliver) => delay.pass(deliver),
    });
    this.#sockets.set(socket, session);
    socket.on("close", () => inward(() => this.#sockets.delete(socket)));
  }

  #admit(logon: FixMessage, session: FixSession, socket: Socket): SessionTerms | Refusal {
    checkLengths(logon);
    const dialect: Dialect = DIALECTS.get(logon.required(Tag.targetCompId)) ?? this.#plain;
    const terms = attempt(() =>
      this.#open(
        dialect,
        new FixClient(this.#parts, { key: dialect.authenticate(logon, this.#parts.keys), logon, session, socket }),
        logon,
      ),
    );
    if (!(terms instanceof ApiError)) return terms;
    this.#listener.log?.(`FIX: refused a Logon: ${terms.message}`);
    return dialect.refusalOf?.(logon, terms) ?? { refusal: fieldsOf({ text: terms.message }) };
  }

  #open(dialect: Dialect, client: FixClient, logon: FixMessage): SessionTerms {
    if ([...this.#clients.keys()].some(({ name }) => name === client.name))
      refuse(
        -1033,
        "SenderCompId(49) is currently in use. Concurrent use of the same SenderCompId within one account is not allowed.",
      );
    const conversation = dialect.open(client, logon);
    const onNotice = (text: string): void =>
      this.#listener.log?.(`FIX, account ${client.key.account}: ${text.replaceAll(/\p{C}/gu, "?")}`);
    this.#clients.set(client, conversation);
    return {
      ...conversation,
      senderCompId: logon.required(Tag.targetCompId),
      targetCompId: logon.required(Tag.senderCompId),
      check: (message) => {
        checkLengths(message);
        conversation.check?.(message);
      },
      onMessage: (message) => {
        if (message.type === SessionType.reject || message.type === "j")
          onNotice(`the client rejected message ${Number(message.get(Tag.refSeqNum))}`);
        else if (client.session.isOpen) conversation.onMessage(message);
      },
      onNotice,
      onLogon: () => onNotice("logged on"),
      onClose: (reason) => {
        this.#clients.delete(client);
        onNotice(reason);
        this.#parts.guard(() => conversation.onClose?.(reason));
      },
    };
  }
}

function readDictionary(file: string): string {
  try {
    return boundedFile(file, BytesMax.text).toString();
  } catch (error) {
    throw new UserError(`cannot read ${file}: ${messageOf(error)}`);
  }
}

function checkLengths({ fields }: FixMessage): void {
  for (const [tag, value] of fields) if (value.length > VALUE_CHARS_MAX) throw new MessageFault("wrongValue", tag);
}
