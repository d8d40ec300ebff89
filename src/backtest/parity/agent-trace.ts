import { HANDLER_NAMES } from "../../agents/create-agent.ts";
import type { AgentCode } from "../../agents/guard/isolation.ts";
import type { AgentHandlers, AgentSetup, Answer, Fill, OrderEvent, RunningAgent } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import { RISK_CHECKS } from "../../desk/risk/checks.ts";
import { keyOf, type RecordedAnswer } from "../model-calls/answers.ts";

const ON_BARS = new Set(["onStart", "onBar", "onBars", "onOrder", "onFill", "onNote"]);

/** An order or a replace, as the agent wrote it. */
export interface TracedOrder {
  readonly timeNs: Nanos;
  readonly action: string;
  /** The handler that sent it. */
  readonly handler: string;
}

/** Notes what an agent sends and learns, in the same way on a desk and in the backtester. */
export class AgentTrace {
  readonly setup: AgentSetup;
  readonly orders: TracedOrder[] = [];
  readonly fills: { readonly timeNs: Nanos; readonly lots: number; readonly priceTicks: number }[] = [];
  readonly refusals: { readonly timeNs: Nanos; readonly reason: string }[] = [];
  readonly answers: RecordedAnswer[] = [];
  readonly verdicts = {
    denials: new Map<number, string>(),
    acceptedLots: new Map<number, number>(),
    replaceDenials: new Map<number, string>(),
  };
  /** From each order to its acceptance. */
  readonly roundTripsNs: Nanos[] = [];
  start: { readonly timeNs: Nanos; readonly lots: number } | undefined;
  /** It reads what candles do not hold: a feed, a timer, a service or random numbers. */
  needsMoreThanBars = false;
  /** Whether all that it can ask are advisers, whose answers a backtest on candles can be given. */
  asksOnlyAdvisers = false;
  readonly #sentNs = new Map<number, Nanos>();
  readonly #questions = new Map<number, Pick<RecordedAnswer, "key" | "askedNs">>();
  /** By order id: the number of its latest replace. */
  readonly #lastReplace = new Map<number, number>();
  #replaces = 0;
  #handler = "";

  constructor(setup: AgentSetup) {
    this.setup = { ...setup, parameters: structuredClone(setup.parameters) };
  }

  /** @param overrides replace methods of the agent */
  around(handlers: AgentHandlers, overrides: Partial<RunningAgent> = {}): AgentHandlers {
    const codes = handlers as Partial<Record<string, AgentCode>>;
    this.needsMoreThanBars ||= HANDLER_NAMES.some(
      (name) => codes[name] !== undefined && !ON_BARS.has(name) && !(name === "onAnswer" && this.asksOnlyAdvisers),
    );
    let traced: RunningAgent | undefined;
    const names = HANDLER_NAMES.filter(
      (name) => codes[name] !== undefined || ["onStart", "onOrder", "onFill", "onAnswer"].includes(name),
    );
    const handlerOf =
      (name: string) =>
      (agent: RunningAgent, event: unknown): unknown => {
        traced ??= Object.assign(Object.create(agent) as RunningAgent, this.#callsOf(agent), overrides);
        this.start ??= { timeNs: agent.nowNs, lots: agent.position(this.setup.market) };
        this.#note(name, agent.nowNs, event);
        return codes[name]?.call(handlers, traced, event);
      };
    return Object.fromEntries(names.map((name) => [name, handlerOf(name)]));
  }

  #callsOf(agent: RunningAgent): Pick<RunningAgent, "submit" | "buy" | "sell" | "replace" | "ask" | "random"> {
    const add = (verb: string, terms: object): void => {
      const fields = Object.entries(terms).map(([name, value]) =>
        `${name} ${JSON.stringify(value)}`.replaceAll('"', ""),
      );
      this.orders.push({ timeNs: agent.nowNs, action: `${verb}: ${fields.join(", ")}`, handler: this.#handler });
    };
    const trade =
      (side: "buy" | "sell"): RunningAgent["buy"] =>
      (market, order) => {
        const orderId = agent[side](market, order);
        add(typeof market === "string" ? market : market.symbol, { side, ...order });
        this.#sentNs.set(orderId, agent.nowNs);
        return orderId;
      };
    return {
      buy: trade("buy"),
      sell: trade("sell"),
      random: (purpose) => {
        this.needsMoreThanBars = true;
        return agent.random(purpose);
      },
      submit: (market, order) => {
        const orderId = agent.submit(market, order);
        add(market.symbol, order);
        this.#sentNs.set(orderId, agent.nowNs);
        return orderId;
      },
      replace: (market, orderId, change) => {
        agent.replace(market, orderId, change);
        this.#lastReplace.set(orderId, ++this.#replaces);
        add(`replace ${orderId}`, change);
      },
      ask: (service, request, options) => {
        const question = agent.ask(service, request, options);
        if (this.asksOnlyAdvisers) return question;
        this.#questions.set(question, { key: keyOf({ service, request }), askedNs: agent.nowNs });
        return question;
      },
    };
  }

  #note(handler: string, timeNs: Nanos, event: unknown): void {
    this.#handler = handler;
    if (handler === "onFill") {
      const { side, qtyLots, priceTicks } = event as Fill;
      this.fills.push({ timeNs, lots: side === "buy" ? qtyLots : 0 - qtyLots, priceTicks });
    } else if (handler === "onOrder") {
      const { status, reason, orderId, qtyLots } = event as OrderEvent;
      if (status === "denied") this.verdicts.denials.set(orderId, reason);
      if (status === "accepted") this.verdicts.acceptedLots.set(orderId, qtyLots);
      if (status === "requestRejected" && RISK_CHECKS.some((check) => check.reason === reason))
        this.verdicts.replaceDenials.set(this.#lastReplace.get(orderId) ?? 0, reason);
      if (status === "denied" || status === "rejected" || reason === "noLiquidity")
        this.refusals.push({ timeNs, reason });
      if (status === "accepted") this.roundTripsNs.push(timeNs - (this.#sentNs.get(orderId) ?? timeNs));
      this.#sentNs.delete(orderId);
    } else if (handler === "onAnswer") {
      const { question, ...content } = event as Answer;
      const asked = this.#questions.get(question);
      if (asked !== undefined)
        this.answers.push({ ...asked, latencyNs: timeNs - asked.askedNs, content: structuredClone(content) });
    }
  }
}
