// The desk of `live FILE` at the model exchange, in simulated time, with a strategy that makes the calls it is given.
import { defineAgent } from "../../src/agents/define-agent.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { buildScenario } from "../../src/cli/trade/strategy-scenario.ts";
import type { RunningAgent, OrderEvent } from "../../src/agents/port.ts";
import type { Market } from "../../src/agents/market.ts";
import type { CandleQuestion } from "../../src/agents/strategy/candle-service.ts";
import type { ModelOrder } from "../../src/testing/desk/model-account.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import type { Scenario } from "../../src/world/scenario/schema.ts";
import { TroubledAccount } from "../positions/troubled-account.ts";

const DATE = "2024-02-29";
const START_MS = Date.parse(DATE);
const BAR_MS = 5_000;
const LOTS = 10_000;
const TICKS = 100;

export type Call = (agent: RunningAgent, eth: Market) => unknown;

/** An exchange that refuses the orders that `refusal` names a reason for. */
class PickyAccount extends TroubledAccount {
  refusal: (order: { readonly limitTicks: number }) => string | undefined = () => undefined;
  submits = 0;

  override serve(...[request, answer]: Parameters<TroubledAccount["serve"]>): void {
    if (request.kind !== "submit") return super.serve(request, answer);
    this.submits++;
    const reason = this.refusal(request.order);
    if (reason === undefined) return super.serve(request, answer);
    const refusal = { reason, isRetryable: false, isOrdinary: true };
    answer({ kind: "rejected", clientOrderId: request.order.clientOrderId, refusal });
  }
}

/** Ether starts at 3,000, and a bar lasts five seconds. */
export class OrderRig extends UnattendedDesk {
  declare readonly account: PickyAccount;
  /** What `onOrder` has heard, such as "1 accepted" or "1 rejected minNotional". */
  readonly heard: string[] = [];
  /** What `onFill` has heard, such as "1 buy 0.5" or "stop sell 0.5". */
  readonly fills: string[] = [];
  /** `agent.orders` at the last close, such as "1: 0.6 of 1 at 2990". */
  known: string[] = [];
  #next: Call | undefined;

  /** @param as a plain agent has bars and a desk, but no strategy layer that keeps its orders */
  constructor(kind: "spot" | "contract" = "spot", as: "strategy" | "agent" = "strategy") {
    super({
      kind,
      scenario: liveScenario(),
      agent: onBarsOf(
        defineAgent(({ markets }) => ({
          [as === "strategy" ? "onBars" : "onBar"]: (agent: RunningAgent) => this.#onClose(agent, markets[0]),
          onOrder: (_, event) => this.#hear(event),
          onFill: (_, { orderId, side, qty, exit }) => void this.fills.push(`${exit ?? orderId} ${side} ${qty}`),
        })),
        as === "strategy" ? { interval: "5s" } : undefined,
      ),
      serve: (question) => ({ rows: this.#candles(question as CandleQuestion) }),
      openAccount: (...parts) => new PickyAccount(...parts),
    });
    this.start().run(7);
  }

  /** The coins or contracts in the account. */
  get holds(): number {
    return this.account.lots / LOTS;
  }

  /** What is open at the exchange, such as "0.4 at 2990" or "stop 1 at 2900". */
  get rests(): string[] {
    return this.account.open.map(({ stop, qtyLots, filledLots, limitTicks }) => {
      const terms = `${(qtyLots - filledLots) / LOTS} at ${(stop?.triggerTicks ?? limitTicks) / TICKS}`;
      return stop === undefined ? terms : `stop ${terms}`;
    });
  }

  /** The details of all alerts that an order was given up, those that are over included. */
  get givenUp(): string[] {
    const { active, ended } = this.desk.monitor.alerts;
    return [...ended, ...active].filter(({ kind }) => kind.name === "orderGivenUp").map(({ detail }) => detail);
  }

  /** The strategy makes the call at the next close. */
  call(call: Call): this {
    return this.plan(call).run(5);
  }

  /** The same, but no time passes yet. */
  plan(call: Call): this {
    this.#next = call;
    return this;
  }

  price(price: number): this {
    return this.move(price * TICKS).run(5);
  }

  /** Fills a part of the oldest limit order. */
  fill(qty: number): this {
    const order = this.account.open.find(({ stop }) => stop === undefined) as ModelOrder;
    this.account.fillPart(order, Math.round(qty * LOTS));
    return this.run(5);
  }

  limit(state: "on" | "off"): this {
    this.account.isRateLimited = state === "on";
    return this;
  }

  /** Ctrl-C and the watcher both cancel all orders but stops. */
  restart(meanwhile: () => unknown = () => undefined): this {
    this.crash().cancelLimits();
    meanwhile();
    return this.start().run(14);
  }

  cancelLimits(): this {
    for (const order of this.account.open) if (order.stop === undefined) this.account.cancel(order);
    return this;
  }

  #onClose(agent: RunningAgent, eth: Market): void {
    if (agent.isWarmingUp) return;
    this.known = agent.orders.map(({ id, filledQty, qty, price }) => `${id}: ${filledQty} of ${qty} at ${price}`);
    this.#next?.(agent, eth);
    this.#next = undefined;
  }

  #hear({ orderId, status, reason }: OrderEvent): void {
    const isRefusal = status === "denied" || status === "rejected" || status === "requestRejected";
    this.heard.push(isRefusal ? `${orderId} ${status} ${reason}` : `${orderId} ${status}`);
  }

  #candles({ fromMs, toMs }: CandleQuestion): number[][] {
    const price = this.account.bidTicks / TICKS;
    const lastMs = Math.min(toMs - 1, START_MS + this.nowNs / 1e6 - BAR_MS);
    const rows: number[][] = [];
    for (let openMs = Math.max(fromMs, START_MS - BAR_MS); openMs <= lastMs; openMs += BAR_MS)
      rows.push([openMs, price, price, price, price, 100]);
    return rows;
  }
}

export function liveScenario(): Scenario {
  const instruments = [{ symbol: "ETHUSDT", base: "ETH", quote: "USDT", tick: 0.01, lot: 0.0001, minNotional: 5 }];
  const venue = { name: "BINANCE", exchange: "binance", fees: { makerBps: 10, takerBps: 10 }, instruments };
  const file = { path: AGENT_FILE, name: "s", symbols: ["ETHUSDT"], layers: undefined, parameters: {}, warnings: [] };
  const strategy = { ...file, isPortfolio: true, intervalMs: BAR_MS, lacksInterval: false, watched: [] };
  const market = { date: DATE, start: "00:00", venues: [venue] };
  return buildScenario(strategy, { cash: 20_000 }, { quote: "USDT", market }).scenario;
}
