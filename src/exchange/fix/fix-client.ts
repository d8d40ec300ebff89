import type { Socket } from "node:net";
import { assert } from "../../core/assert.ts";
import type { FixMessage } from "../../fix/message.ts";
import type { FixSession } from "../../fix/session.ts";
import type { Refusal, SessionTerms } from "../../fix/session-terms.ts";
import type { NamedFields } from "../../fix/trading-tags.ts";
import { fieldsOf, Tag } from "../../fix/trading-tags.ts";
import { ApiError } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Action, Client, Exchange } from "../../venues/broker/exchange.ts";
import type { Values } from "../../venues/broker/params.ts";
import type { ApiKey, ApiKeys } from "../api-keys.ts";
import type { Outbox } from "../connection.ts";
import type { DelayLine } from "../delay-line.ts";
import type { Gateway, GatewayParts } from "../gateway.ts";
import type { Change, Order } from "./client-orders.ts";
import { targetOf } from "./client-orders.ts";

export interface AcceptorParts extends GatewayParts {
  readonly gateways: readonly Gateway[];
  readonly outbox: Outbox;
  readonly delay: DelayLine;
  /** Runs an action unless the exchange has stopped, and stops the exchange if it fails. */
  readonly guard: (action: () => void) => void;
}

/** One venue's use of FIX. It refuses a Logon by throwing an `ApiError`. */
export interface Dialect {
  authenticate(logon: FixMessage, keys: ApiKeys): ApiKey;
  open(client: FixClient, logon: FixMessage): Conversation;
  refusalOf?(logon: FixMessage, error: ApiError): Refusal;
}

export interface Conversation extends Omit<SessionTerms, "senderCompId" | "targetCompId"> {
  /** Hears of the account's orders. */
  readonly onChange?: (change: Change) => void;
  /** Sends the market data that is due. */
  readonly publish?: () => void;
}

/** A connection that has logged on to an account. */
export class FixClient {
  readonly parts: AcceptorParts;
  readonly exchange: Exchange;
  readonly key: ApiKey;
  readonly account: Client;
  readonly session: FixSession;
  /** The same for each connection of one session. It may hold an API key. */
  readonly name: string;
  /** Whether Binance's limit on new orders applies. */
  countsOrders = true;
  readonly #socket: Socket;
  #canceling: { readonly order: Order; readonly clOrdId: string } | undefined;

  constructor(
    parts: AcceptorParts,
    { key, logon, session, socket }: { key: ApiKey; logon: FixMessage; session: FixSession; socket: Socket },
  ) {
    this.exchange = parts.session.exchange;
    const account = this.exchange.clients.get(key.account);
    assert(account !== undefined, "each key has an account");
    this.parts = parts;
    this.key = key;
    this.account = account;
    this.session = session;
    this.name = JSON.stringify([
      key.account,
      ...[Tag.beginString, Tag.senderCompId, Tag.targetCompId].map((tag) => logon.required(tag)),
    ]);
    this.#socket = socket;
  }

  send(type: string, body: NamedFields | readonly NamedFields[]): void {
    if (this.session.isOpen) this.session.send(type, fieldsOf(body));
  }

  /**
   * Takes a request through limits, faults and the journal. What it does to orders is reported as it happens.
   * @returns the refusal, if there is one. An outcome that is unknown gets no answer.
   */
  act({ product, symbol }: BrokerMarket, action: Action, params: Values): ApiError | undefined {
    const before = this.exchange.handled;
    const { body, delayMs } = this.parts.gateways[product === "spot" ? 0 : 1].act(
      this.key,
      action,
      {
        symbol,
        ...params,
      },
      this.countsOrders && action.endsWith("place") ? 1 : 0,
    );
    const isUnknown = body instanceof ApiError && body.status >= 500;
    if (delayMs === Infinity || (isUnknown && this.exchange.handled !== before)) {
      this.#socket.destroy();
      this.session.close("the connection was cut");
    }
    return body instanceof ApiError && !isUnknown ? body : undefined;
  }

  cancel(order: Order, clOrdId: string): ApiError | undefined {
    const target = targetOf(order);
    this.#canceling = { order, clOrdId };
    const refusal = this.act(order.market, "algoId" in target ? "algoOrder.cancel" : "order.cancel", target);
    this.#canceling = undefined;
    return refusal;
  }

  /** Only the session that asked for a cancel knows the request's id. */
  cancelIdsOf({ order, execution }: Change): NamedFields {
    const asked = this.#canceling;
    return execution === "CANCELED" && asked?.order === order
      ? { clOrdId: asked.clOrdId, origClOrdId: order.clientId }
      : {};
  }
}
