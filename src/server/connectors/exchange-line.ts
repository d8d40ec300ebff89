import { setTimeout as sleep } from "node:timers/promises";
import { printable } from "../../core/printable.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { LineMessage, LineRequest } from "../../venues/remote/exchange-adapter.ts";
import type { FollowedMarketOptions } from "../live-feed/followed-market.ts";
import { AccountSnapshots } from "./account-snapshots.ts";
import type { CheckedAccount } from "./exchange-access.ts";
import { ExchangeMarket } from "./exchange-market.ts";
import type { LineParts } from "./exchange-orders.ts";
import { ExchangeOrders, NO_FEE_PRICES } from "./exchange-orders.ts";
import type { ExchangeTermsOptions } from "./exchange-terms.ts";
import { ExchangeTerms } from "./exchange-terms.ts";

const RECONNECT_MS = 200;
const RECONNECT_MS_MAX = 10_000;
/** The dead-man switch survives two missed renewals. */
const DEAD_MAN_MS = 60_000;
const RENEWAL_MS = 15_000;
const CLOCK_MS = 60_000;
/** A message is logged once in this time. */
const REPEAT_MS = 60_000;
const LAST_CANCEL_MS = 3_000;

export interface ExchangeLineOptions extends Omit<ExchangeTermsOptions, "filters"> {
  readonly account: CheckedAccount;
  readonly driver: FollowedMarketOptions["driver"];
  readonly cancelsOnDisconnect: boolean;
  readonly tell: (message: LineMessage) => void;
  /** The fills at this venue that the desk holds as provisional. */
  readonly provisionalFills: () => readonly VenueFill[];
  /** Asked before each order. */
  readonly mayTrade: () => boolean;
}

/** A desk's connection to a real exchange. Its session is up while the account's events flow. */
export class ExchangeLine {
  isUp = false;
  readonly #options: ExchangeLineOptions;
  readonly #parts: LineParts;
  readonly #orders: ExchangeOrders;
  readonly #snapshots: AccountSnapshots;
  readonly #markets = new Map<number, ExchangeMarket>();
  readonly #ended = new AbortController();
  readonly #logged = new Set<string>();

  constructor(options: ExchangeLineOptions) {
    const { account, driver } = options;
    const { connector, facts, feed, spec, explain } = account;
    const { signal } = this.#ended;
    const terms = new ExchangeTerms({ ...options, filters: facts.instruments, log: (text) => this.#log(text) });
    const tell = (message: LineMessage): void => {
      if (!signal.aborted) options.tell(message);
    };
    this.#options = options;
    this.#parts = {
      connector,
      terms,
      tell,
      nowNs: () => driver.clockNs,
      report: (what, error) => this.#log(`${what}: ${explain(error)}`),
      pause: (ms) => sleep(ms, true, { signal: AbortSignal.any([signal]) }).catch(() => false),
    };
    this.#orders = new ExchangeOrders(this.#parts);
    this.#snapshots = new AccountSnapshots(this.#parts, this.#orders);
    for (const [
      symbol,
      {
        number: market,
        listed: { instrument },
      },
    ] of terms.markets) {
      const name = `${spec.name} ${symbol}`;
      this.#markets.set(
        market,
        new ExchangeMarket({
          name,
          market,
          feed,
          instrument,
          driver,
          tell,
          log: options.log,
          unixMs: () => connector.nowMs(),
        }),
      );
    }
    void this.#listen();
    void this.#every(CLOCK_MS, "the clock cannot be synchronized", () => connector.synchronize());
    void this.#every(CLOCK_MS, NO_FEE_PRICES, () => this.#orders.priceFees());
    void this.#every(RENEWAL_MS, "the dead-man switch cannot be renewed", () => this.#arm());
  }

  request(request: LineRequest): void {
    if (!this.#ended.signal.aborted) this.#attempt(`${request.kind} failed`, this.#perform(request));
  }

  /** Cancels everything, for a desk that ends with orders that may still rest. */
  async cancelLast(): Promise<void> {
    const canceled = this.#orders
      .cancelAll()
      .catch((error: unknown) => this.#parts.report("orders may still rest", error));
    const isLate = await Promise.race([canceled, this.#parts.pause(LAST_CANCEL_MS)]);
    if (isLate === true || this.#orders.mayArrive) this.#log("orders may still rest: run tradeswarm kill");
  }

  /** The dead-man switch stays armed. The connector is its owner's to close. */
  end(): void {
    if (this.#ended.signal.aborted) return;
    this.#ended.abort();
    for (const market of this.#markets.values()) market.end();
  }

  async #perform(request: LineRequest): Promise<void> {
    switch (request.kind) {
      case "submit":
        // Exits, which alone cancel own orders, need no reconciled account.
        if (this.isUp && this.#options.mayTrade() && (!this.#snapshots.isFailing || request.order.cancelsOwn === true))
          this.#orders.submit(request.order);
        else
          this.#orders.refuse(request.order.clientOrderId, {
            reason: "notConnected",
            isRetryable: true,
            isOrdinary: true,
          });
        break;
      case "cancel":
        await this.#orders.cancel(request.market, request.clientOrderId);
        break;
      case "cancelAll":
        await this.#orders.cancelAll();
        break;
      case "query":
        await this.#orders.query(request.market, request.clientOrderId, request.query);
        break;
      case "requestAccount":
        // The desk asks again when the session is up.
        if (this.isUp) await this.#snapshots.request(request.fillsSinceNs);
        break;
      case "subscribe":
        this.#markets.get(request.market)?.subscribe(request.stream);
    }
  }

  async #listen(): Promise<void> {
    const { connector, terms, tell, report, pause } = this.#parts;
    let pauseMs = RECONNECT_MS;
    for (let isFirst = true; ; isFirst = false) {
      const lost = Promise.withResolvers<string>();
      try {
        await connector.synchronize();
        await this.#orders.priceFees().catch((error: unknown) => report(NO_FEE_PRICES, error));
        await connector.listen({
          onOrder: (order) => this.#orders.onOrder(order),
          onFill: (fill) => this.#attempt("a fill is left to the next reconciliation", this.#orders.onFill(fill)),
          onLost: lost.resolve,
          onNotice: (text) => this.#log(text),
          onFinality: (verdictOf) => {
            for (const fill of this.#options.provisionalFills()) {
              const kind = verdictOf(terms.exchangeId(fill.clientOrderId), fill.fillId);
              if (kind !== undefined) tell({ kind, fill });
            }
          },
        });
        // Only now, so that the switch fires while attempts to get the account's events fail.
        if (!(await this.#armFirst())) return;
        const upMs = performance.now();
        this.isUp = true;
        if (!isFirst) this.#log("the session is up again");
        tell({ kind: "sessionUp" });
        report("the session is lost", await lost.promise);
        this.isUp = false;
        tell({ kind: "sessionDown" });
        if (this.#options.cancelsOnDisconnect) this.request({ kind: "cancelAll" });
        if (performance.now() - upMs > RECONNECT_MS_MAX) pauseMs = RECONNECT_MS;
      } catch (error) {
        report("no session, trying again", error);
      }
      if (!(await pause(pauseMs * (0.5 + Math.random() / 2)))) return;
      pauseMs = Math.min(2 * pauseMs, RECONNECT_MS_MAX);
    }
  }

  /** Tries until it succeeds. @returns false if the line has ended meanwhile */
  async #armFirst(): Promise<boolean> {
    for (let pauseMs = RECONNECT_MS; ; pauseMs = Math.min(2 * pauseMs, RECONNECT_MS_MAX)) {
      try {
        await this.#arm();
        return true;
      } catch (error) {
        this.#parts.report("the dead-man switch cannot be armed, trying again", error);
        if (!(await this.#parts.pause(pauseMs))) return false;
      }
    }
  }

  async #arm(): Promise<void> {
    await this.#parts.connector.armDeadMan?.(DEAD_MAN_MS);
  }

  async #every(ms: number, failure: string, act: () => Promise<void>): Promise<void> {
    while (await this.#parts.pause(ms)) if (this.isUp) this.#attempt(failure, act());
  }

  #attempt(failure: string, work: Promise<void>): void {
    work.catch((error: unknown) => this.#parts.report(failure, error));
  }

  #log(text: string): void {
    if (this.#ended.signal.aborted || this.#logged.has(text)) return;
    this.#logged.add(text);
    setTimeout(() => this.#logged.delete(text), REPEAT_MS).unref();
    this.#options.log(`${this.#options.account.spec.name}: ${printable(text)}`);
  }
}
