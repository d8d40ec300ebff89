import type { Bar } from "../../../agents/bar.ts";
import { defineAgent } from "../../../agents/define-agent.ts";
import { isObject } from "../../../agents/guard/shape.ts";
import type { Market } from "../../../agents/market.ts";
import type { AgentFactory } from "../../../agents/port.ts";
import { onBarsOf } from "../../../agents/strategy/declared-agent.ts";
import type { PlainHolding } from "../../../agents/strategy/plain-holding.ts";
import type { AccountCalls, BarCalls } from "../../../agents/strategy/strategy-calls.ts";
import { UserError } from "../../../core/errors.ts";
import { calendarScript, type DateShift } from "./date-shift.ts";
import { Engine, type Message } from "./engine.ts";
import { CALLS, FIELDS, GUEST_SCRIPT } from "./guest-script.ts";
import { RemoteSeries } from "../../../agents/strategy/remote/remote-series.ts";

type Answerer = (name: unknown, given: unknown[]) => Message;
type RealAgent = AccountCalls & BarCalls<unknown> & Record<(typeof CALLS)[number], unknown>;

export interface ProxyOptions {
  /** Called whenever the script gets a bar or a value of a series. */
  readonly onData?: () => void;
  /** Moves each time that the script sees. The market keeps its own. */
  readonly shift?: DateShift | undefined;
}

/**
 * An ordinary agent, good for one backtest, whose decisions come from a script in the sandbox. Indicators, history and
 * orders stay with the host, so they are those of any other strategy.
 * @throws {UserError} if the script fails as it loads
 */
export async function proxyAgent(script: string, { onData, shift }: ProxyOptions = {}): Promise<AgentFactory<never>> {
  const engine = await Engine.open();
  const markets = new MarketNumbers(shift?.ms ?? 0);
  let settings: unknown;
  let answer: Answerer = (_, [bars]) => void (settings = bars);
  const door = engine.door((text) => {
    const [name, ...given] = markets.decode(JSON.parse(text)) as unknown[];
    return name === "symbol" ? JSON.stringify(markets.symbolAt(Number(given[0]))) : answer(name, given);
  });
  if (shift !== undefined) engine.load("calendar.js", calendarScript(shift));
  const guest = engine.load("guest.js", GUEST_SCRIPT);
  engine.bind(guest, "open", door, engine.load("strategy.ts", script))();
  if (!isObject(settings) || settings["interval"] === undefined)
    throw new UserError('expected export const bars = { interval: "…" }, so that paper trades on the same bars');
  const [create, forget, step, compute] = ["create", "forget", "step", "compute"].map((name) =>
    engine.bind(guest, name),
  );
  let lives = 0;

  const factory = defineAgent<never, unknown>(({ market, markets: offered, indicators }) => {
    const life = lives++;
    const series: RemoteSeries = new RemoteSeries(indicators, (at, bar) => {
      let computed: unknown;
      answer = (name, given) => {
        if (name === "computed") return void (computed = given[0]);
        if (name !== "series") throw new TypeError("the function of a series can read only its bar and other series");
        return askSeries(given);
      };
      onData?.();
      compute(markets.withBars([life, at], [bar]));
      return computed;
    });
    const askSeries = (given: unknown[]): Message => {
      onData?.();
      return series.ask(...(given as Parameters<RemoteSeries["ask"]>));
    };
    let handlers = "";
    let wasWarmingUp = false;
    answer = (name, given) => {
      if (name === "handlers") return void (handlers = given.join(", "));
      if (name === "series") return askSeries(given);
      if (name !== "indicator") throw new TypeError("expected an indicator");
      return JSON.stringify(series.declare(String(given[0]), given.slice(1)));
    };
    const named = [market, ...offered].map((each) => [markets.numberOf(each), each.symbol]);
    create(JSON.stringify({ markets: named, indicators: Object.keys(indicators) }));
    const onBars = (agent: RealAgent, bars: readonly Bar[]): void => {
      // Like any strategy, it loses what it has put into its state during the warm-up.
      if (wasWarmingUp && !agent.isWarmingUp) forget(life);
      wasWarmingUp = agent.isWarmingUp;
      const numbers = [life];
      for (const { view, lines } of series.all) {
        numbers.push(Number(view.isReady));
        for (const line of lines) numbers.push(view[line], view.previous[line]);
      }
      answer = (name, given) => (name === "series" ? askSeries(given) : callAgent(agent, markets, name, given));
      onData?.();
      step(markets.withBars(numbers, bars));
    };
    if (handlers === "onBars") return { onBars };
    if (handlers === "onBar") return { onBar: (agent, bar): void => onBars(agent, [bar]) };
    throw new TypeError(`expected one handler, onBar or onBars, found ${handlers.slice(0, 100) || "none"}`);
  });
  return onBarsOf(factory, settings);
}

/** The agent's guard checks the arguments, as it does for any file. */
function callAgent(agent: RealAgent, markets: MarketNumbers, name: unknown, given: unknown[]): Message {
  if (name === "state") return void (agent.state = given[0]);
  if (name === "history") return markets.withBars([], agent.history(...(given as [Market])));
  if (name === "holding") return holdingNumbers(agent.holding(given[0] as Market), markets.shiftMs);
  const field = FIELDS.find((each) => each === name);
  if (field !== undefined) return markets.encode(agent[field]);
  const call = CALLS.find((each) => each === name);
  if (call === undefined) throw new TypeError("declare indicators when the agent is made, not in a handler");
  return markets.encode((agent[call] as (...terms: unknown[]) => unknown).apply(agent, given));
}

/** The tag comes last, as character codes. */
function holdingNumbers(holding: PlainHolding, shiftMs: number): number[] {
  const { qty, entryPrice, value, stopPrice = NaN, profitPrice = NaN, stopQty } = holding;
  const { entryMs = NaN, barsHeld, entries, bestPrice = NaN, gain, tag = "" } = holding;
  const numbers = [
    qty,
    entryPrice,
    value,
    stopPrice,
    profitPrice,
    stopQty,
    entryMs + shiftMs,
    barsHeld,
    entries,
    bestPrice,
    gain,
  ];
  for (let at = 0; at < tag.length; at++) numbers.push(tag.charCodeAt(at));
  return numbers;
}

/** Markets cross the border as numbers, and times with their shift. */
class MarketNumbers {
  readonly shiftMs: number;
  readonly #markets: Market[] = [];

  constructor(shiftMs: number) {
    this.shiftMs = shiftMs;
  }

  numberOf(market: Market): number {
    const at = this.#markets.indexOf(market);
    return at >= 0 ? at : this.#markets.push(market) - 1;
  }

  symbolAt(at: number): string | undefined {
    return this.#markets.at(at)?.symbol;
  }

  withBars(numbers: number[], bars: readonly Bar[]): number[] {
    const { shiftMs } = this;
    for (const {
      market,
      openMs,
      closeMs,
      open,
      high,
      low,
      close,
      volume,
      fundingRate = NaN,
      fundingPaid = NaN,
    } of bars)
      numbers.push(
        this.numberOf(market),
        openMs + shiftMs,
        closeMs + shiftMs,
        open,
        high,
        low,
        close,
        volume,
        fundingRate,
        fundingPaid,
      );
    return numbers;
  }

  encode(result: unknown): Message {
    if (typeof result === "number" || result === undefined) return result;
    return JSON.stringify(result, (key, value: unknown) => {
      if (key === "entryMs" || key === "exitMs") return (value as number) + this.shiftMs;
      return key === "market" ? this.numberOf(value as Market) : value;
    });
  }

  decode(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((each) => this.decode(each));
    if (!isObject(value)) return value;
    if ("$undefined" in value) return undefined;
    if ("$number" in value) return Number(value["$number"]);
    if ("$market" in value) return this.#markets[Number(value["$market"])];
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, this.decode(each)]));
  }
}
