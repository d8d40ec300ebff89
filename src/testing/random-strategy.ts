import { createHash } from "node:crypto";
import { defineAgent } from "../agents/define-agent.ts";
import type { Market } from "../agents/market.ts";
import type { PlainExits } from "../agents/new-order.ts";
import type { AgentFactory, RunningAgent } from "../agents/port.ts";
import { RandomStream } from "../core/random.ts";
import { NS_PER_HOUR } from "../core/units.ts";

export interface StrategyShape {
  /** The chance that it acts on a bar. */
  readonly activity: number;
  /** The chance that it looks at the time and its account on a bar. */
  readonly curiosity: number;
  /** How far its orders and exits lie from the price at most, as a share. */
  readonly reach: number;
  /** The most that one order takes, as a multiple of equity. */
  readonly size: number;
  /** One instance for each market, one for all, or an agent that declares nothing and so has fewer calls. */
  readonly kind: "strategy" | "portfolio" | "bare";
  /** What it has beside plain formulas. */
  readonly series: "none" | "function" | "chain";
  /** The length of a bar, in hours. */
  readonly hours: number;
  /** Makes its calls the same under every name. By default they come from the agent's own stream. */
  readonly seed?: number;
}

/** A strategy that makes every kind of call by chance. `seen` is the hash of all that it has been shown. */
export function randomStrategy(shape: StrategyShape): { agent: AgentFactory<never>; seen: () => string } {
  const hash = createHash("sha256");
  const see = (...things: unknown[]): void => void hash.update(JSON.stringify(things));
  const agent = defineAgent(({ markets, market: own, indicators }) => {
    const read = { strategy: [own], portfolio: markets, bare: [] }[shape.kind];
    const lines = read.flatMap((market) => [
      indicators.rsi(5, { market }),
      ...(shape.series === "function" ? [indicators.series("range", ({ high, low }) => high - low, { market })] : []),
      ...(shape.series === "chain" ? [indicators.ema(3, { source: indicators.atr(4, { market }) })] : []),
      indicators.bollinger(7, 2, { market }),
      indicators.sma(2, { market, interval: `${4 * shape.hours}h` }),
    ]);
    const calls = shape.seed === undefined ? undefined : RandomStream.named(shape.seed, "calls", own.symbol);
    const onBar = (self: RunningAgent, bar: { market: Market; close: number }): void => {
      const random = calls ?? self.random("calls");
      const looks = [
        () => self.nowNs,
        () => self.holding(bar.market),
        () => [self.equity, self.cash, self.orders.map(named), self.late],
      ];
      see(
        named(bar),
        looks.map((look) => (shape.curiosity === 1 || random.uniform() < shape.curiosity) && look()),
      );
      self.plot("close", bar.close);
      if (random.uniform() < 0.1)
        see(
          lines,
          lines.at(0)?.crossedAbove(50),
          lines.at(0)?.ago(random.integer(0, 400)),
          self.history(bar.market, 3).map(named),
        );
      while (random.uniform() < shape.activity) act(self, bar.market, { ...shape, price: bar.close, random });
    };
    const onReport = (_: RunningAgent, report: { market: Market }): void => see(named(report));
    const onTimer = (self: RunningAgent): void => see("timer", self.nowNs);
    const reports = { onFill: onReport, onOrder: onReport, onQuote: onReport, onTimer };
    if (shape.kind !== "portfolio") return { ...reports, onBar };
    return {
      ...reports,
      onBars(self, bars) {
        for (const bar of bars) onBar(self, bar);
      },
    };
  });
  return { agent, seen: () => hash.digest("hex") };
}

function named(thing: { readonly market: Market }): object {
  return { ...thing, market: thing.market.symbol };
}

interface Moment extends StrategyShape {
  readonly price: number;
  readonly random: RandomStream;
}

function act(agent: RunningAgent, market: Market, moment: Moment): void {
  const { random, price, reach, size, hours, kind } = moment;
  const pick = <Item>(...items: Item[]): Item => items[random.integer(0, items.length - 1)];
  const side = pick("buy", "buy", "sell");
  const away = (sign: number): number => price * (1 + (side === "buy" ? sign : -sign) * reach * random.uniform());
  const equity = percent(size * random.uniform());
  const qty = random.integer(1, 20);
  const expireAfter = `${hours * random.integer(1, 12)}h` as const;
  const exits = randomExits(moment);
  const reduceOnly = random.uniform() < 0.5;
  const working = agent.orders.filter((order) => order.market === market).at(0);
  const ofStrategies = [
    () => agent[side](market, { equity, exits, at: "close" }),
    () => agent[side](market, { qty, price: away(-1), expireAfter }),
    () => agent.close(market, { at: "close" }),
    () => agent.target({ [market.symbol]: 0.9 * (random.uniform() - 0.3) }),
    () => Object.assign(agent.state, { price }),
  ];
  pick<() => unknown>(
    ...(kind === "bare" ? [] : ofStrategies),
    () => agent.setTimer(random.integer(0, 3) * hours * NS_PER_HOUR),
    () => random.uniform() < 0.2 && agent.requestQuote(market),
    () => agent[side](market, { equity }),
    () => agent[side](market, { equity, exits }),
    () => agent[side](market, { equity, exits, price: away(-1) }),
    () => agent.submit(market, { side, qty, price: away(-1), timeInForce: "DAY", reduceOnly }),
    () => agent.submit(market, { side, qty, orderType: "stop", triggerPrice: away(1), reduceOnly }),
    () => agent.submit(market, { side, qty, orderType: "stop", triggerPrice: away(1), trail: price * reach + 0.01 }),
    () => agent.submit(market, { side, qty, orderType: "stopLimit", triggerPrice: away(1), price: away(1) }),
    () => agent.submit(market, { side, qty, price: away(-1), oco: { triggerPrice: away(1) } }),
    () =>
      agent.submit(market, { side, orderType: "market", size: { kind: "volatilityTarget", dailyVolatility: 0.002 } }),
    () => agent.setExits(market, exits),
    () => agent.close(market, { share: pick(1, 1, 0.5) }),
    () => agent.cancelAll(market),
    () => working && agent.cancel(market, working.id),
    () => working?.orderType === "limit" && agent.replace(market, working.id, { price: away(-1), qty }),
  )();
}

function randomExits({ random, reach, price, hours, kind }: Moment): PlainExits {
  const distance = (): `${number}%` => percent(reach * random.uniform());
  const age = `${hours * random.integer(1, 20)}h` as const;
  const choices: PlainExits[] = [
    { stopLoss: distance(), takeProfit: distance() },
    { trail: distance() },
    { trail: price * reach * random.uniform() + 0.01, stopLoss: distance() },
    { trail: distance(), trailAfter: distance(), afterFees: true },
    {
      stopLoss: distance(),
      targets: [{ at: percent(reach / 3), share: 0.5, thenStop: "entry" }, { at: percent(reach) }],
    },
  ];
  if (kind !== "bare")
    choices.push({ takeProfit: { "0m": distance(), [age]: "0.1%" } }, { holdMax: age, stopLoss: distance() });
  return choices[random.integer(0, choices.length - 1)];
}

function percent(share: number): `${number}%` {
  return `${Math.ceil(share * 1e4 + 1) / 100}%`;
}
