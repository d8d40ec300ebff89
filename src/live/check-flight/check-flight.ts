import { decimalGrid, formatOnGrid, numberOnGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Connector, ExchangeFill, InstrumentFilters, OrderWay } from "../../connectors/connector.ts";
import { ConnectorError, ORDER_WAYS } from "../../connectors/connector.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import type { ExchangeAccess } from "../exchange-link/exchange-access.ts";
import { FollowedMarket } from "../live-feed/followed-market.ts";
import { BrokerTrials } from "./broker-trials.ts";
import { type CountdownFinding, type CountdownTimes, CountdownTrial } from "./countdown-trial.ts";
import type { Books } from "./flight-books.ts";
import { cashOf, checkFees, checkStream, moneyText, readBooks, reconcile } from "./flight-books.ts";
import { FlightOrders, patiently } from "./flight-orders.ts";
import type { FlightPlan, Quote } from "./flight-plan.ts";
import { planFlight } from "./flight-plan.ts";
import { RoundTrip } from "./round-trip.ts";
import { timeWay, type WayTimes, wayText } from "./way-times.ts";

const FIRST_STEPS = ["clock", "rights", "filters", "book", "account"] as const;
const STEPS = [
  ...FIRST_STEPS,
  "order",
  "cancel",
  ...ORDER_WAYS,
  "no such order",
  "lost answer",
  "immediate",
  "fill",
  "stop",
  "close",
  "fee",
  "fills twice",
  "stream",
  "ledger",
  "reconciliation",
  "candles",
] as const;
/** Our own connectors have tests for these, and a user's file has none. */
const BROKER_STEPS = ["no such order", "lost answer", "immediate", "fills twice", "candles"] as const;
const COUNTDOWN_STEPS = [...FIRST_STEPS, "alone", "stop", "order", "countdown", "disarm", "close", "fee"] as const;
type StepName = (typeof STEPS | typeof COUNTDOWN_STEPS)[number];
/** These are taken even after Ctrl-C. */
const CLEANING_UP: ReadonlySet<StepName> = new Set(["disarm", "close"]);

/** Some exchanges tell their time in whole seconds. */
const CLOCK_MARGIN_MS = 1_000;
const LEDGER_MS = 3_600_000;

export interface FlightStep {
  readonly name: StepName;
  readonly status: "ok" | "failed" | "skipped";
  readonly detail: string;
  readonly ms: number;
}

/** Holds no key, no account id and no balance, so it can be passed on. Costs are in the quote asset. */
export interface FlightReport {
  /** `refused`: the key, the account or the symbol is unfit. `unconfirmed`: it stopped before the first order. */
  result: "passed" | "failed" | "refused" | "unconfirmed" | "interrupted";
  readonly steps: FlightStep[];
  filters?: InstrumentFilters;
  plan?: Readonly<Record<"side" | "qty" | "likelyCost" | "mostCost", string>>;
  cost?: string;
  fills?: readonly ExchangeFill[];
  /** Where orders have two ways: how long the exchange took to answer by each one that worked. */
  ways?: Partial<Record<OrderWay, WayTimes>>;
  /** What the exchange's dead-man switch does to stops, if the flight was to find out, and did. */
  countdown?: CountdownFinding | undefined;
  /** Client ids of orders that may still be open, what the flight still holds of the base asset, and its countdown. */
  left: { readonly orders: readonly string[]; readonly qty: string; readonly mayBeArmed?: true };
}

export interface FlightOptions {
  /** With one instrument. */
  readonly access: ExchangeAccess;
  readonly mayTrade: boolean;
  /** If given, the flight tries the dead-man switch on a stop, in place of its round trip. */
  readonly countdown?: CountdownTimes | undefined;
  readonly signal: AbortSignal;
  /** Called before the first order. */
  readonly onPlan: (text: string) => void;
  readonly onStep: (step: FlightStep) => void;
}

/** Tries all that a desk relies on at an exchange, in one round trip. It cleans up whatever has failed. */
export class CheckFlight {
  readonly #options: FlightOptions;
  readonly #connector: Connector;
  readonly #report: FlightReport;
  #market: FollowedMarket | undefined;
  #quote: Quote = { bid: 0, ask: 0 };

  constructor(options: FlightOptions) {
    this.#options = options;
    this.#connector = options.access.connect();
    const absent: readonly StepName[] = [
      ...(this.#connector.keepTo === undefined ? ORDER_WAYS : []),
      ...(options.access.spec.brokerFile === undefined ? BROKER_STEPS : []),
    ];
    const names = (options.countdown === undefined ? STEPS : COUNTDOWN_STEPS).filter((name) => !absent.includes(name));
    const steps = names.map((name): FlightStep => ({ name, status: "skipped", detail: "not reached", ms: 0 }));
    this.#report = { result: "passed", steps, left: { orders: [], qty: "0" } };
  }

  async fly(): Promise<FlightReport> {
    try {
      await this.#fly();
    } finally {
      this.#market?.end();
      await this.#connector.close();
    }
    if (this.#options.signal.aborted && this.#report.result === "passed") this.#report.result = "interrupted";
    return this.#report;
  }

  async #fly(): Promise<void> {
    const [connector, report, { mayTrade, signal, countdown: times }] = [this.#connector, this.#report, this.#options];
    const isFit =
      (await this.#step("clock", () => this.#clock())) &&
      (await this.#step("rights", () => this.#rights())) &&
      (await this.#step("filters", () => this.#filters()));
    const { filters } = report;
    if (!isFit || filters === undefined || !(await this.#step("book", () => this.#follow(filters)))) return;
    const orders = new FlightOrders(connector, filters.symbol);
    const start: { before?: Books } = {};
    await this.#step("account", async () => {
      await connector.listen(orders);
      start.before = await readBooks(connector, filters, connector.nowMs() - CLOCK_MARGIN_MS);
      return "its stream is up, and its fills and holdings can be read";
    });
    const { before } = start;
    if (before === undefined) return;
    const plan = planFlight(filters, this.#quote, filters.isContract === true ? before.coins.held : 0);
    const trip = new RoundTrip({ connector, orders, plan, signal, quote: () => this.#quote });
    const trial = times && new CountdownTrial({ connector, symbol: filters.symbol, orders, trip, times, signal });
    if (trial !== undefined && !(await this.#step("alone", () => trial.checkAlone()))) return;
    this.#announce(plan);
    if (!mayTrade) {
      report.result = "unconfirmed";
      return;
    }
    if (trial !== undefined) return this.#tryCountdown(trial, trip, orders, filters);
    const { spec } = this.#options.access;
    const { brokerFile } = spec;
    const broker =
      brokerFile === undefined ? undefined : new BrokerTrials({ spec: { ...spec, brokerFile }, orders, trip, signal });
    try {
      const isIn =
        (await this.#step("order", () => trip.rest())) &&
        (await this.#step("cancel", () => trip.cancel())) &&
        (await this.#timeWays(trip, orders)) &&
        (broker === undefined || (await this.#tryOrdersOf(broker))) &&
        (await this.#step("fill", () => trip.enter()));
      if (filters.stops === undefined)
        this.#note({
          name: "stop",
          status: "skipped",
          detail: "no stop can rest there: only a running desk protects a position",
          ms: 0,
        });
      else if (isIn) await this.#step("stop", () => this.#protect(trip));
    } finally {
      await this.#close(trip, orders);
    }
    if (orders.traded.length > 0) await this.#checkBooks(orders, filters, before, broker);
    if (broker !== undefined) await this.#step("candles", () => broker.readCandles(this.#quote));
  }

  async #tryOrdersOf(broker: BrokerTrials): Promise<boolean> {
    return (
      (await this.#step("no such order", () => broker.askForNoOrder())) &&
      (await this.#step("lost answer", () => broker.hideAnswer())) &&
      (await this.#step("immediate", () => broker.missMarket()))
    );
  }

  /** @returns whether the flight can go on, which it does also if a way has failed */
  async #timeWays(trip: RoundTrip, orders: FlightOrders): Promise<boolean> {
    const [connector, report, { access }] = [this.#connector, this.#report, this.#options];
    if (connector.keepTo === undefined) return true;
    for (const way of ORDER_WAYS) {
      if (orders.unsettled.length > 0) return false;
      if (way === "websocket" && access.spec.orders === "rest") {
        this.#note({ name: way, status: "skipped", detail: "orders are kept to REST", ms: 0 });
        continue;
      }
      await this.#step(way, async () => {
        const times = await timeWay(way, { connector, orders, trip, moves: report.filters?.moves !== undefined });
        report.ways = { ...report.ways, [way]: times };
        return wayText(times);
      });
    }
    return orders.unsettled.length === 0;
  }

  async #tryCountdown(
    trial: CountdownTrial,
    trip: RoundTrip,
    orders: FlightOrders,
    filters: InstrumentFilters,
  ): Promise<void> {
    const report = this.#report;
    try {
      const isReady =
        (await this.#step("stop", () => trial.restStop())) && (await this.#step("order", () => trip.rest()));
      if (isReady) await this.#step("countdown", () => trial.fire());
    } finally {
      // Neither must wait for the other to give up.
      await Promise.all([this.#step("disarm", () => trial.disarm()), this.#close(trip, orders)]);
      if (trial.mayBeArmed) report.left = { ...report.left, mayBeArmed: true };
    }
    report.countdown = trial.finding;
    if (orders.traded.length > 0) await this.#checkFees(orders, filters);
    else this.#note({ name: "fee", status: "skipped", detail: "no order is known to have traded", ms: 0 });
  }

  async #close(trip: RoundTrip, orders: FlightOrders): Promise<void> {
    await this.#step("close", () => trip.close());
    this.#report.left = { orders: orders.unsettled.map(({ clientOrderId }) => clientOrderId), qty: await trip.held() };
  }

  async #clock(): Promise<string> {
    await this.#connector.synchronize();
    const aheadMs = Math.round(this.#connector.nowMs() - Date.now());
    return `the exchange is ${Math.abs(aheadMs)} ms ${aheadMs < 0 ? "behind" : "ahead of"} this machine`;
  }

  async #rights(): Promise<string> {
    const { withdrawalRights, caveats, forbidden = [] } = await this.#connector.describe();
    if (forbidden.length > 0) throw new UserError(forbidden.join("; "));
    if (withdrawalRights.length > 0)
      throw new UserError(
        `the key may withdraw or transfer funds (${withdrawalRights.join(", ")}): create one that can only read and trade`,
      );
    if (caveats !== undefined) return ["a broker shows no rights", ...caveats].join("; ");
    return "the key and the account's mode are accepted";
  }

  async #filters(): Promise<string> {
    const [{ symbol }] = this.#options.access.spec.instruments;
    const filters = (await this.#connector.filters?.())?.at(0);
    if (filters === undefined) throw new UserError(`the exchange does not list ${symbol}`);
    this.#report.filters = filters;
    const { tick, lot, minNotional = "0", quote, haltedAs } = filters;
    if (haltedAs !== undefined) throw new UserError(`trading is halted in ${symbol} (${haltedAs})`);
    const band = await this.#connector.band?.(symbol);
    const bandText = band
      ? `a band from ${moneyText(Number(band.lowestSell))} to ${moneyText(Number(band.highestBuy))}`
      : "no band";
    return `tick ${decimalSum(tick)}, lot ${decimalSum(lot)}, at least ${decimalSum(minNotional)} ${quote}, ${bandText}`;
  }

  #follow(filters: InstrumentFilters): Promise<string> {
    const [tick, lot] = [decimalGrid(filters.tick), decimalGrid(filters.lot)];
    let news = "";
    this.#market = new FollowedMarket({
      name: filters.symbol,
      feed: this.#options.access.feed,
      instrument: { symbol: filters.symbol, tick, lot },
      driver: {
        get clockNs() {
          return Math.round(performance.now() * NS_PER_MILLISECOND);
        },
        isFallingBehind: false,
      },
      unixMs: () => this.#connector.nowMs(),
      onEvent: () => read(),
      onState: () => undefined,
      log: (text) => (news = ` (${text})`),
    });
    const read = (): void => {
      const book = this.#market?.ingest.bookOf(0);
      const [bid, ask] = [Side.buy, Side.sell].map((side) =>
        book?.isWhole === true && book.levels.levelCount(side) > 0
          ? numberOnGrid(book.levels.ticksAt(side, 0), tick)
          : 0,
      );
      if (bid > 0 && ask > 0) this.#quote = { bid, ask };
    };
    return patiently(() => {
      read();
      if (this.#quote.bid === 0) throw new Error(`the feed has brought no book with both sides${news}`);
      return `bid ${this.#quote.bid}, ask ${this.#quote.ask}`;
    }, this.#options);
  }

  #announce({ filters: { symbol, base, quote }, way, lots, lot, ...costs }: FlightPlan): void {
    // Three digits, rounded up.
    const [likelyCost, mostCost] = [costs.likelyCost, costs.mostCost].map((cost) =>
      moneyText(Number((1.005 * cost).toPrecision(3))),
    );
    const plan = (this.#report.plan = {
      side: way > 0 ? "buy" : "sell",
      qty: formatOnGrid(lots, lot),
      likelyCost,
      mostCost,
    });
    const { countdown, onPlan } = this.#options;
    const trade = `${plan.side} ${plan.qty} ${base} and close it again. That should cost about ${likelyCost} ${quote}, and at most ${mostCost} ${quote} if the price ${way > 0 ? "falls to zero" : "doubles"} meanwhile.`;
    if (countdown === undefined) return onPlan(`The flight will ${trade}`);
    onPlan(
      `The flight will place a stop and a limit order away from the market, and let a countdown of ${countdown.firesAfterMs / 1_000} s run out. Place no order in ${symbol} meanwhile. Only if the stop needs a position, or the limit order fills, will it ${trade}`,
    );
  }

  async #protect(trip: RoundTrip): Promise<string> {
    const restarted = this.#options.access.connect();
    try {
      await restarted.synchronize();
      return await trip.protect(restarted);
    } finally {
      await restarted.close();
    }
  }

  /** @returns the flight's fills, as far as they are listed */
  async #checkFees(orders: FlightOrders, filters: InstrumentFilters): Promise<readonly ExchangeFill[]> {
    const options = this.#options;
    const fills: ExchangeFill[] = [];
    await this.#step("fee", async () => {
      for (const order of orders.traded) fills.push(...(await patiently(() => orders.listedFills(order), options)));
      Object.assign(this.#report, { fills, cost: moneyText(-cashOf(fills, filters)) });
      return checkFees(fills, filters);
    });
    return fills;
  }

  async #checkBooks(
    orders: FlightOrders,
    filters: InstrumentFilters,
    before: Books,
    broker?: BrokerTrials,
  ): Promise<void> {
    const [connector, options] = [this.#connector, this.#options];
    const fills = await this.#checkFees(orders, filters);
    // The later steps read them too, and would only fail more slowly.
    if (broker !== undefined && !(await this.#step("fills twice", () => broker.readFillsAgain(fills)))) return;
    await this.#step("stream", () => patiently(() => checkStream(fills, orders), options));
    if (connector.movements === undefined)
      this.#note({ name: "ledger", status: "skipped", detail: "this exchange's ledger is not read", ms: 0 });
    else
      await this.#step("ledger", async () => {
        const { length } = (await connector.movements?.(before.sinceMs - LEDGER_MS)) ?? [];
        return `other changes of the balances in the last hour: ${length}`;
      });
    await this.#step("reconciliation", () => patiently(() => reconcile(connector, filters, before, fills), options));
  }

  /** @returns whether it has passed */
  async #step(name: StepName, check: () => Promise<string>): Promise<boolean> {
    const { signal, access } = this.#options;
    const isCalledOff = (): boolean => signal.aborted && !CLEANING_UP.has(name);
    if (isCalledOff()) return false;
    const startMs = performance.now();
    const [outcome] = await Promise.allSettled([Promise.resolve().then(check)]);
    const ms = Math.round(performance.now() - startMs);
    if (outcome.status === "fulfilled") this.#note({ name, status: "ok", detail: access.explain(outcome.value), ms });
    else if (isCalledOff()) this.#note({ name, status: "skipped", detail: "interrupted", ms });
    else {
      const error: unknown = outcome.reason;
      const isUnfit =
        error instanceof UserError ||
        (name === "rights" && error instanceof ConnectorError && error.outcome === "refused");
      const isRefusal = isUnfit && (this.#report.plan === undefined || name === "countdown");
      this.#report.result = isRefusal ? "refused" : "failed";
      this.#note({ name, status: "failed", detail: access.explain(error), ms });
    }
    return outcome.status === "fulfilled";
  }

  #note(step: FlightStep): void {
    const { steps } = this.#report;
    steps[steps.findIndex(({ name }) => name === step.name)] = step;
    this.#options.onStep(step);
  }
}
