import type { Nanos } from "../../core/units.ts";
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
import { ownSignal } from "./own-event.ts";
import { check, isObject, mismatch, oneOf } from "./shape.ts";

/** Stands between an agent's calls and the run. */
export interface Gate {
  /** Makes a call that changes the run. */
  action<Result>(call: () => Result): Result;
  /** Makes a call that only reads. */
  query<Result>(call: () => Result): Result;
  /** Both throw if the agent takes more than its share. */
  onQuestion(): void;
  onDeskTime(durationNs: Nanos): void;
}

type Self = RunningAgent;
type Clocked = Record<typeof CLOCK, () => Nanos>;

const CLOCK = Symbol("clock");

/** One getter for all agents: with one each, V8 would turn every agent into a hash table. */
const NOW: PropertyDescriptor = {
  enumerable: true,
  get(this: Clocked): Nanos {
    return this[CLOCK]();
  },
};

/** The agent as a user's code sees it: every argument is checked before anything is done with it. */
export function checkedAgent(agent: Self, markets: readonly Market[], gate: Gate): Self {
  const feed =
    (name: "subscribe" | "unsubscribe"): Self["subscribe"] =>
    (market, options) =>
      gate.action(() => {
        check(`${name}: options`, FEED, options);
        agent[name](marketOf(name, market, markets), options);
      });
  const send =
    (name: "submit" | "commit", place: string): Self["submit"] =>
    (market, order) =>
      gate.action(() => {
        const known = marketOf(name, market, markets);
        return agent[name](known, orderOf(place, orderInSteps(place, order, known.instrument), agent));
      });
  const calls: Omit<Self, "nowNs"> & Clocked = {
    name: agent.name,
    [CLOCK]: () => agent.nowNs,
    desk: agent.desk && checkedDesk(agent.desk, markets, gate),
    random: (purpose) => {
      check("random: purpose", TEXT, purpose);
      return agent.random(purpose);
    },
    position: (market) => agent.position(marketOf("position", market, markets)),
    submit: send("submit", "submit: order"),
    commit: send("commit", "commit: order"),
    reveal: (market, orderId) =>
      gate.action(() => {
        check("reveal: orderId", INT32, orderId);
        agent.reveal(marketOf("reveal", market, markets), orderId);
      }),
    cancel: (market, orderId) =>
      gate.action(() => {
        const known = marketOf("cancel", market, markets);
        check("cancel: orderId", INT32, orderId);
        agent.cancel(known, orderId);
      }),
    cancelAll: (market) => gate.action(() => agent.cancelAll(marketOf("cancelAll", market, markets))),
    replace: (market, orderId, given) =>
      gate.action(() => {
        const known = marketOf("replace", market, markets);
        check("replace: orderId", INT32, orderId);
        const change = termsInSteps("replace: change", given, known.instrument);
        check("replace: change", CHANGE, change);
        agent.replace(known, orderId, { priceTicks: change.priceTicks, qtyLots: change.qtyLots });
      }),
    subscribe: feed("subscribe"),
    unsubscribe: feed("unsubscribe"),
    requestQuote: (market) => gate.action(() => agent.requestQuote(marketOf("requestQuote", market, markets))),
    publish: (topic, content) =>
      gate.action(() => {
        check("publish: topic", INT32, topic);
        agent.publish(topic, content);
      }),
    send: (to, message) =>
      gate.action(() => {
        check("send: to", TEXT, to);
        check("send: message", PEER_MESSAGE, message);
        agent.send(to, message);
      }),
    peers: checkedPeers(agent, gate),
    listen: (topic) =>
      gate.action(() => {
        check("listen: topic", INT32, topic);
        agent.listen(topic);
      }),
    ask: (service, request, options) =>
      gate.action(() => {
        check("ask: service", TEXT, service);
        check("ask: options", ASK, options);
        const question = agent.ask(service, request, options);
        gate.onQuestion();
        return question;
      }),
    setTimer: (delayNs, tag) =>
      gate.action(() => {
        check("setTimer: delayNs", DURATION, delayNs);
        check("setTimer: tag", INT32, tag ?? 0);
        return agent.setTimer(delayNs, tag);
      }),
    cancelTimer: (timer) =>
      gate.action(() => {
        if (typeof timer === "number") agent.cancelTimer(timer);
      }),
    spend: (durationNs) =>
      gate.action(() => {
        check("spend: durationNs", DURATION, durationNs);
        if (agent.desk !== undefined) gate.onDeskTime(durationNs);
        agent.spend(durationNs);
      }),
  };
  return Object.defineProperty(calls, "nowNs", NOW) as Self & Clocked;
}

function checkedPeers(agent: Self, gate: Gate): Self["peers"] {
  return {
    members: (group) =>
      gate.query(() => {
        check("peers.members: group", TEXT, group);
        return agent.peers.members(group);
      }),
    reject: (message, reason) =>
      gate.action(() => {
        check("peers.reject: message", RECEIVED_MESSAGE, message);
        check("peers.reject: reason", TEXT, reason);
        agent.peers.reject(message, reason);
      }),
    pay: (to, tickLots) =>
      gate.action(() => {
        check("peers.pay: to", TEXT, to);
        check("peers.pay: tickLots", AMOUNT, tickLots);
        return agent.peers.pay(to, tickLots);
      }),
    tally: (figure, amount) =>
      gate.action(() => {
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
    feature: (market, name) =>
      gate.query(() => {
        const known = marketOf("desk.feature", market, markets);
        check("desk.feature: name", TEXT, name);
        return desk.feature(known, name);
      }),
    declareFeature: (declaration) =>
      gate.action(() => {
        check("desk.declareFeature: feature", FEATURE, declaration);
        desk.declareFeature(declaration);
      }),
    publish: (signal) =>
      gate.action(() => {
        check("desk.publish: signal", SIGNAL, signal);
        desk.publish({ ...signal, market: marketOf("desk.publish", signal.market, markets) });
      }),
    follow: (filter) => gate.action(() => desk.follow(filterOf("desk.follow", filter))),
    signals: (filter) => gate.query(() => desk.signals(filterOf("desk.signals", filter)).map(ownSignal)),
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
