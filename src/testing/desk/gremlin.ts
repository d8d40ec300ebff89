import type { Agent, AgentFactory, NewOrder, SizedOrder } from "../../agents/port.ts";
import type { Market } from "../../agents/market.ts";
import type { RandomStream } from "../../core/random.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Exits } from "../../desk/model/exits.ts";

/** Anything that a program gone wrong may come up with, beside what makes sense. */
const WEIRD = [Number.NaN, Infinity, -Infinity, -1, 0, 0.5, 2 ** 31, 2 ** 53, 1e300];

/** An agent gone wrong: ten times a second it sends, replaces or cancels an order of any kind, around 100,000 ticks. */
export const gremlin: AgentFactory = ({ markets }) => {
  let last = 0;
  const act = (agent: Agent, market: Market, random: RandomStream): void => {
    const known = random.integer(1, last + 1);
    const number = random.integer(0, 19);
    if (number === 0) agent.cancelAll(market);
    else if (number <= 4) agent.cancel(market, known);
    else if (number <= 7)
      agent.replace(market, known, { priceTicks: random.integer(99_900, 100_100), qtyLots: random.integer(-5, 99) });
    else {
      const terms = order(random);
      last = agent.submit(market, terms);
      scribbleOn(terms);
    }
  };
  return {
    onStart: (agent) => void agent.setTimer(1.5 * NS_PER_SECOND),
    onTimer: (agent) => {
      agent.setTimer(100 * NS_PER_MILLISECOND);
      const random = agent.random("ideas");
      act(agent, pick(random, markets), random);
    },
  };
};

function pick<Item>(random: RandomStream, items: readonly Item[]): Item {
  return items[random.integer(0, items.length - 1)];
}

function order(random: RandomStream): NewOrder | SizedOrder {
  const number = (low: number, high: number): number =>
    random.chance(0.05) ? pick(random, WEIRD) : random.integer(low, high);
  const price = (): number => number(99_900, 100_100);
  const side = pick(random, ["buy", "sell"] as const);
  const exits: Exits = {
    ...(random.chance(0.5) ? { stopTicks: price() } : { trailTicks: number(1, 100) }),
    ...(random.chance(0.5) ? { profitTicks: price() } : {}),
  };
  const plain = { side, qtyLots: number(1, 100), priceTicks: price(), reduceOnly: random.chance(0.1) } as const;
  const { priceTicks: _price, ...unpriced } = plain;
  const durationNs = number(1, 10) * NS_PER_SECOND;
  const slices = number(1, 20);
  const timeInForce = pick(random, ["GTC", "IOC", "FOK", "DAY"] as const);
  switch (random.integer(0, 17)) {
    case 0:
      return { ...unpriced, orderType: "market", timeInForce: "IOC" };
    case 1:
      return { ...plain, exits };
    case 2:
      return { ...unpriced, orderType: "stop", triggerTicks: price(), trailTicks: number(1, 50) };
    case 3:
      return { ...plain, oco: { side: pick(random, ["buy", "sell"] as const), triggerTicks: price() } };
    case 4:
      return { ...plain, algorithm: { kind: "twap", durationNs, slices }, exits };
    case 5:
      return { ...plain, algorithm: { kind: "iceberg", durationNs, slices, displayLots: number(1, 9) }, route: "best" };
    case 6:
      return { ...plain, algorithm: { kind: "vwap", durationNs, volumes: [number(0, 3), number(0, 3)] } };
    case 7:
      return { ...plain, route: "best", timeInForce: pick(random, ["GTC", "IOC"] as const) };
    case 8: {
      const { side: way, priceTicks } = plain;
      return { side: way, priceTicks, size: { kind: "fixedFraction", fraction: number(0, 1) }, exits };
    }
    case 9:
      return { ...plain, algorithm: { kind: "pov", durationNs, slices, share: number(1, 10) / 10 }, timeInForce };
    case 10:
      return {
        ...unpriced,
        orderType: "market",
        algorithm: { kind: "shortfall", durationNs, slices, urgency: number(0, 5) },
      };
    case 11:
      return {
        ...plain,
        orderType: "stopLimit",
        triggerTicks: price(),
        timeInForce,
        ...(random.chance(0.5) ? { exits } : { reduceOnly: true }),
      };
    case 12:
      return { ...plain, postOnly: pick(random, ["reject", "slide"] as const), displayLots: number(1, 9) };
    case 13:
      return {
        ...plain,
        timeInForce: "GTD",
        expireTimeNs: number(1, 40) * NS_PER_SECOND,
        hidden: random.chance(0.5),
      };
    case 14: {
      const size = {
        kind: "kelly",
        winProbability: number(5, 9) / 10,
        payoff: number(1, 3),
        fractionMax: number(1, 9) / 1000,
      } as const;
      return {
        side,
        orderType: "market",
        size: random.chance(0.5) ? size : { kind: "volatilityTarget", dailyVolatility: number(1, 9) / 1000 },
      };
    }
    case 15:
      return { ...plain, reduceOnly: true, timeInForce };
    case 16:
      return { ...plain, timeInForce };
    default:
      return plain;
  }
}

/** An agent may use its objects again once it has handed them over. */
function scribbleOn(terms: object): void {
  for (const [key, value] of Object.entries<unknown>({ ...terms })) {
    if (typeof value === "object" && value !== null) scribbleOn(value);
    else Reflect.set(terms, key, Number.NaN);
  }
}
