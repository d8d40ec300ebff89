import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { AgentDesk, SignalChoice } from "../agent-desk.ts";
import type { Market } from "../market.ts";
import type { NewOrder, RunningAgent, SizedOrder } from "../port.ts";
import {
  AMOUNT,
  ASK,
  CHANGE,
  DESK_FIELDS,
  DURATION,
  FEATURE,
  FEED,
  FINITE,
  INT32,
  ORDER,
  PEER_MESSAGE,
  RECEIVED_MESSAGE,
  SIGNAL,
  SIGNAL_FILTER,
  TEXT,
} from "./argument-shapes.ts";
import { orderInSteps, termsInSteps } from "./decimal-amounts.ts";
import { check, isObject, mismatch, oneOf } from "./shape.ts";

/** Stands between an agent's calls and the run. */
export interface Gate {
  /** Wraps a call that changes the run. */
  action<A, B, C, Result>(call: (a: A, b: B, c: C) => Result): (a?: A, b?: B, c?: C) => Result;
  /** Wraps a call that only reads. */
  query<A, B, Result>(call: (a: A, b: B) => Result): (a?: A, b?: B) => Result;
  /** Both throw if the agent takes more than its share. */
  onQuestion(): void;
  onDeskTime(durationNs: Nanos): void;
}

type Self = RunningAgent;

/** The agent as a user's code sees it: every argument is checked before anything is done with it. */
export function checkedAgent(agent: Self, markets: readonly Market[], gate: Gate): Self {
  const timers = new OwnTimers();
  const feed = (name: "subscribe" | "unsubscribe"): Self["subscribe"] =>
    gate.action((market, options) => {
      check(`${name}: options`, FEED, options);
      agent[name](marketOf(name, market, markets), options);
    });
  const send = (name: "submit" | "commit", place: string): Self["submit"] =>
    gate.action((market, order) => {
      const known = marketOf(name, market, markets);
      return agent[name](known, orderOf(place, orderInSteps(place, order, known.instrument), agent));
    });
  return {
    name: agent.name,
    get nowNs() {
      return agent.nowNs;
    },
    desk: agent.desk && checkedDesk(agent.desk, markets, gate),
    random: (purpose) => {
      check("random: purpose", TEXT, purpose);
      return agent.random(purpose);
    },
    position: (market) => agent.position(marketOf("position", market, markets)),
    submit: send("submit", "submit: order"),
    commit: send("commit", "commit: order"),
    reveal: gate.action((market, orderId) => {
      check("reveal: orderId", INT32, orderId);
      agent.reveal(marketOf("reveal", market, markets), orderId);
    }),
    cancel: gate.action((market, orderId) => {
      const known = marketOf("cancel", market, markets);
      check("cancel: orderId", INT32, orderId);
      agent.cancel(known, orderId);
    }),
    cancelAll: gate.action((market) => agent.cancelAll(marketOf("cancelAll", market, markets))),
    replace: gate.action((market, orderId, given) => {
      const known = marketOf("replace", market, markets);
      check("replace: orderId", INT32, orderId);
      const change = termsInSteps("replace: change", given, known.instrument);
      check("replace: change", CHANGE, change);
      agent.replace(known, orderId, { priceTicks: change.priceTicks, qtyLots: change.qtyLots });
    }),
    subscribe: feed("subscribe"),
    unsubscribe: feed("unsubscribe"),
    requestQuote: gate.action((market) => agent.requestQuote(marketOf("requestQuote", market, markets))),
    publish: gate.action((topic, content) => {
      check("publish: topic", INT32, topic);
      agent.publish(topic, content);
    }),
    send: gate.action((to, message) => {
      check("send: to", TEXT, to);
      check("send: message", PEER_MESSAGE, message);
      agent.send(to, message);
    }),
    peers: checkedPeers(agent, gate),
    listen: gate.action((topic) => {
      check("listen: topic", INT32, topic);
      agent.listen(topic);
    }),
    ask: gate.action((service, request, options) => {
      check("ask: service", TEXT, service);
      check("ask: options", ASK, options);
      const question = agent.ask(service, request, options);
      gate.onQuestion();
      return question;
    }),
    setTimer: gate.action((delayNs, tag) => {
      check("setTimer: delayNs", DURATION, delayNs);
      check("setTimer: tag", INT32, tag ?? 0);
      return timers.add(agent.setTimer(delayNs, tag), agent.nowNs, delayNs);
    }),
    cancelTimer: gate.action((timer) => {
      if (timers.remove(timer)) agent.cancelTimer(timer);
    }),
    spend: gate.action((durationNs) => {
      check("spend: durationNs", DURATION, durationNs);
      if (agent.desk !== undefined) gate.onDeskTime(durationNs);
      agent.spend(durationNs);
    }),
  };
}

function checkedPeers(agent: Self, gate: Gate): Self["peers"] {
  return {
    members: gate.query((group) => {
      check("peers.members: group", TEXT, group);
      return agent.peers.members(group);
    }),
    reject: gate.action((message, reason) => {
      check("peers.reject: message", RECEIVED_MESSAGE, message);
      check("peers.reject: reason", TEXT, reason);
      agent.peers.reject(message, reason);
    }),
    pay: gate.action((to, tickLots) => {
      check("peers.pay: to", TEXT, to);
      check("peers.pay: tickLots", AMOUNT, tickLots);
      return agent.peers.pay(to, tickLots);
    }),
    tally: gate.action((figure, amount) => {
      check("peers.tally: figure", TEXT, figure);
      check("peers.tally: amount", FINITE, amount);
      agent.peers.tally(figure, amount);
    }),
  };
}

function checkedDesk(desk: AgentDesk, markets: readonly Market[], gate: Gate): AgentDesk {
  const filterOf = (call: string, filter: SignalChoice | undefined): SignalChoice | undefined => {
    check(`${call}: filter`, SIGNAL_FILTER, filter);
    if (filter?.market !== undefined) marketOf(call, filter.market, markets);
    if (filter?.symbol !== undefined)
      check(`${call}: filter.symbol`, oneOf(markets.map(({ symbol }) => symbol)), filter.symbol);
    return filter;
  };
  // `account` is withheld: it trusts its caller with the loss limits and with other agents' parameters.
  return {
    feature: gate.query((market, name) => {
      const known = marketOf("desk.feature", market, markets);
      check("desk.feature: name", TEXT, name);
      return desk.feature(known, name);
    }),
    declareFeature: gate.action((declaration) => {
      check("desk.declareFeature: feature", FEATURE, declaration);
      desk.declareFeature(declaration);
    }),
    publish: gate.action((signal) => {
      check("desk.publish: signal", SIGNAL, signal);
      desk.publish({ ...signal, market: marketOf("desk.publish", signal.market, markets) });
    }),
    follow: gate.action((filter) => desk.follow(filterOf("desk.follow", filter))),
    signals: gate.query((filter) => desk.signals(filterOf("desk.signals", filter))),
  };
}

/** The run's own object for a market. A copy, such as one that came in a note, names the same market. */
function marketOf(call: string, given: Market, markets: readonly Market[]): Market {
  if (markets.includes(given)) return given;
  const found =
    isObject(given) && markets.find(({ symbol, venue }) => symbol === given.symbol && venue === given.venue);
  if (found !== false && found !== undefined) return found;
  throw new TypeError(`${call}: market${mismatch("the setup's `market` or one of its `markets`", given)}`);
}

function orderOf<Order extends NewOrder | SizedOrder>(place: string, order: Order, agent: Self): Order {
  check(place, ORDER, order);
  if (agent.desk === undefined) {
    for (const field of DESK_FIELDS) {
      if ((order as SizedOrder)[field] !== undefined)
        throw new TypeError(
          `${agent.name} sends an order with \`${field}\`, which takes a desk: list one under \`desks\`, and name it as the group's \`desk\``,
        );
    }
  }
  const { exits, algorithm } = order;
  if (exits === undefined && algorithm === undefined) return order;
  // The desk keeps these parts, and the agent may go on to change its own objects.
  return { ...order, exits: exits && { ...exits }, algorithm: algorithm && structuredClone(algorithm) };
}

/** Timers are numbered across a run or a desk, so a stray `cancelTimer(0)` would cancel somebody else's. */
class OwnTimers {
  readonly #dueNs = new Map<number, Nanos>();
  #sweepAt = 64;

  add(timer: number, nowNs: Nanos, delayNs: Nanos): number {
    if (this.#dueNs.size >= this.#sweepAt) {
      // A timer that is due may still wait for a busy desk.
      for (const [old, dueNs] of this.#dueNs) if (dueNs < nowNs - NS_PER_SECOND) this.#dueNs.delete(old);
      this.#sweepAt = 64 + 2 * this.#dueNs.size;
    }
    this.#dueNs.set(timer, nowNs + delayNs);
    return timer;
  }

  remove(timer: number): boolean {
    return this.#dueNs.delete(timer);
  }
}
