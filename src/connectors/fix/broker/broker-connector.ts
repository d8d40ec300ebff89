import { assert } from "../../../core/assert.ts";
import type { ConnectorMemory } from "../../connector-memory.ts";
import { borrowedMemory } from "../../connector-memory.ts";
import type {
  AccountFacts,
  AccountListener,
  Connector,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeKeys,
  ExchangeOrder,
  ExchangeOrderRequest,
  InstrumentFilters,
  OrderReference,
} from "../../connector.ts";
import type { FixRoute } from "../fix-profile.ts";
import { holdingsAt } from "./broker-holdings.ts";
import { mayAsk } from "./broker-profile.ts";
import { BrokerSession } from "./broker-session.ts";

export interface BrokerConnectorOptions {
  readonly route: FixRoute;
  readonly caveats: readonly string[];
  readonly keys: ExchangeKeys;
  readonly instruments: () => Promise<readonly InstrumentFilters[]>;
  /** As the scenario states them. */
  readonly stated: () => readonly InstrumentFilters[];
}

/** An account at a futures broker. It logs on only when it must, since a standby shares the id with its leader. */
export class BrokerConnector implements Connector {
  /** A question cannot overtake its order in a session. This allows for the broker's systems behind its gateway. */
  readonly arrivalMs = 5_000;
  readonly #options: BrokerConnectorOptions;
  #memory = borrowedMemory();
  #instruments: readonly InstrumentFilters[] | undefined;
  #made: BrokerSession | undefined;
  #users = 1;

  constructor(options: BrokerConnectorOptions) {
    this.#options = options;
  }

  /** Adds a user, who must close it too. @returns undefined if it is closed */
  share(): this | undefined {
    if (this.#users <= 0) return undefined;
    this.#users++;
    return this;
  }

  keepIn(memory: ConnectorMemory): void {
    [this.#memory, this.#made] = [memory, undefined];
    memory.ended?.addEventListener("abort", () => void this.#session.link.close());
  }

  nowMs(): number {
    return Date.now();
  }

  async synchronize(): Promise<void> {
    // A feed that is down must not prevent a cancel.
    this.#instruments ??= await this.filters().catch(this.#options.stated);
  }

  async describe(): Promise<AccountFacts> {
    const { route, caveats } = this.#options;
    const account = `${route.account ?? route.senderCompId} at ${route.targetCompId}`;
    return { account, withdrawalRights: [], instruments: await this.filters(), caveats };
  }

  filters(): Promise<readonly InstrumentFilters[]> {
    return this.#options.instruments();
  }

  async listen(listener: AccountListener): Promise<void> {
    const session = this.#session;
    session.listener = listener;
    session.link.listener = listener;
    await session.link.open();
    // Without a list, nothing else would show an order whose end a reset has swallowed.
    if (mayAsk(session.route, "openOrders")) return;
    for (const order of session.ledger.openOrders)
      await session
        .order(order)
        .catch((error: unknown) => session.link.notice(`a query failed: ${(error as Error).message}`));
  }

  submit(order: ExchangeOrderRequest): Promise<ExchangeOrder> {
    return this.#session.submit(order);
  }

  async cancel(order: OrderReference): Promise<ExchangeOrder> {
    return (await this.#open()).cancel(order);
  }

  /** Few brokers have a mass cancel. An order may end meanwhile, so the list decides. */
  async cancelAll(symbol: string): Promise<void> {
    const answers = await Promise.allSettled((await this.openOrders(symbol)).map((order) => this.cancel(order)));
    const failed = answers.find((answer) => answer.status === "rejected");
    if (failed !== undefined && (await this.openOrders(symbol)).length > 0) throw failed.reason;
  }

  async order(order: OrderReference): Promise<ExchangeOrder | undefined> {
    return (await this.#open()).order(order);
  }

  async openOrders(symbol: string): Promise<readonly ExchangeOrder[]> {
    return (await this.allOpenOrders()).filter((order) => order.symbol === symbol);
  }

  async allOpenOrders(): Promise<readonly ExchangeOrder[]> {
    return (await this.#open()).openOrders();
  }

  async fills(symbol: string, of: Parameters<Connector["fills"]>[1]): Promise<readonly ExchangeFill[]> {
    const { ledger } = await this.#open();
    return ledger.fills.filter(
      (fill) => fill.symbol === symbol && ("orderId" in of ? fill.orderId === of.orderId : fill.timeMs >= of.sinceMs),
    );
  }

  async holdings(): Promise<ExchangeHoldings> {
    const session = await this.#open();
    session.ledger.forgetSettled();
    return holdingsAt(session);
  }

  async close(): Promise<void> {
    if (--this.#users === 0) await this.#made?.link.close();
  }

  get #session(): BrokerSession {
    assert(this.#instruments !== undefined, "synchronize is called first");
    return (this.#made ??= new BrokerSession(this.#options, this.#instruments, this.#memory));
  }

  async #open(): Promise<BrokerSession> {
    await this.#session.link.open();
    return this.#session;
  }
}
