import { ConnectorError } from "../../connector.ts";
import { type Definition, readDefinition } from "../dbn/definition.ts";
import { type DbnRecord, RecordType } from "../dbn/record.ts";
import { type Gateway, GatewaySession } from "./gateway-session.ts";

const DEFINITIONS_MS_MAX = 60_000;
const SystemCode = { slowReader: 2, replayCompleted: 3 } as const;
const ErrorCode = { unknownSymbol: 4, invalidSubscription: 5, recordsSkipped: 7 } as const;

export interface SessionUser {
  /** Whose prices it gets. */
  readonly symbol?: string;
  onPrices?(record: DbnRecord): void;
  /** For every other record, such as a heartbeat. */
  onOther(record: DbnRecord): void;
  onNotice(text: string): void;
  /** It has left the session by then. */
  onLost(error: ConnectorError): void;
}

/** One connection for all of a venue's symbols, since a licence allows only a few. It is open while it has users. */
export class SharedSession {
  /** By symbol. */
  readonly definitions = new Map<string, Definition>();
  readonly #gateway: Gateway;
  readonly #symbols: readonly string[];
  readonly #schema: string;
  readonly #users = new Set<SessionUser>();
  /** Ids hold for one connection. */
  readonly #ids = new Map<string | undefined, number>();
  #session: GatewaySession | undefined;

  constructor(gateway: Gateway, schema: string, symbols: readonly string[]) {
    this.#gateway = gateway;
    this.#schema = schema;
    this.#symbols = symbols;
  }

  join(user: SessionUser): void {
    this.#users.add(user);
    if (this.#session !== undefined) return;
    this.#ids.clear();
    const symbols = `stype_in=raw_symbol|symbols=${this.#symbols.join(",")}`;
    const session: GatewaySession = new GatewaySession({
      ...this.#gateway,
      // CME defines its contracts at the start of the week, which `start=0` replays.
      subscriptions: [`schema=${this.#schema}|${symbols}`, `schema=definition|${symbols}|start=0`],
      onRecord: (record) => this.#take(record, session),
      onLost: (error) => {
        const users = [...this.#users];
        this.#users.clear();
        this.#session = undefined;
        for (const each of users) each.onLost(error);
      },
    });
    this.#session = session;
  }

  leave(user: SessionUser): void {
    this.#users.delete(user);
    if (this.#users.size > 0) return;
    this.#session?.close();
    this.#session = undefined;
  }

  /** Waits for the definitions of all symbols that have one. @throws {ConnectorError} */
  async define(): Promise<void> {
    const isComplete = (): boolean => this.#symbols.every((symbol) => this.definitions.has(symbol));
    if (isComplete()) return;
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    const user: SessionUser = {
      onOther: (record) => {
        const isReplayed = record.type === RecordType.system && record.message.code === SystemCode.replayCompleted;
        if (isReplayed || isComplete()) resolve(undefined);
      },
      onNotice: (text) => reject(new ConnectorError("refused", text)),
      onLost: reject,
    };
    const timer = setTimeout(
      () => reject(new ConnectorError("unknown", "the contracts' definitions have not come")),
      DEFINITIONS_MS_MAX,
    );
    this.join(user);
    try {
      await promise;
    } finally {
      clearTimeout(timer);
      this.leave(user);
    }
  }

  #take(record: DbnRecord, session: GatewaySession): void {
    const { type, instrumentId, depth } = record;
    if (type === RecordType.symbolMapping && this.#symbols.includes(record.mappedSymbol))
      this.#ids.set(record.mappedSymbol, instrumentId);
    else if (type === RecordType.definition) {
      const definition = readDefinition(record);
      if (this.#symbols.includes(definition.symbol)) this.definitions.set(definition.symbol, definition);
    } else if (
      type === RecordType.error ||
      (type === RecordType.system && record.message.code === SystemCode.slowReader)
    ) {
      const { code, text } = record.message;
      if (type === RecordType.error && code !== ErrorCode.unknownSymbol && code !== ErrorCode.recordsSkipped)
        return session.lose(text, code === ErrorCode.invalidSubscription ? "refused" : "unknown");
      for (const user of this.#users) user.onNotice(session.cleaned(text));
    }
    for (const user of this.#users)
      if (depth > 0 && this.#ids.get(user.symbol) === instrumentId) user.onPrices?.(record);
      else user.onOther(record);
  }
}
