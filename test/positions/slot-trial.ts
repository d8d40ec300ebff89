// A random strategy on several symbols, with more signals than slots or cash, in a backtest and on a live desk.
import type { TradeOptions } from "../../src/agents/strategy/strategy-calls.ts";
import type { Decide, Setup, Trades } from "../strategies/copies.ts";
import { CASH, backtestOf, deskOf, tradesOfBacktest, tradesOfDesk } from "../strategies/copies.ts";
import { Dice } from "./dice.ts";
import { Violation, demand } from "./judge/evidence.ts";
import type { Failure } from "./trial.ts";

const CLOSES = 7;
/** A desk keeps 1.2% of an order that takes the last cash, and later sizes carry that on. As a share of the buying power. */
const SLACK = 0.025;
/** So little cash may count as crumbs in one mode only. */
const CRUMB = 0.02 + SLACK;

/** An entry is made only while the symbol has neither a position nor an order. */
interface SlotStep {
  readonly close: number;
  readonly symbol: string;
  readonly call: "buy" | "sell" | "bid" | "target" | "leave";
  readonly size: TradeOptions;
  readonly hasStop: boolean;
}

export interface SlotCase extends Setup {
  readonly kind: "spot" | "contract";
  readonly steps: readonly SlotStep[];
}

export interface SlotOutcome extends Failure<SlotCase> {
  /** How many trades were compared, and why the backtest has cut or refused orders. */
  readonly compared: number;
  readonly refusals: readonly string[];
}

export function slotCaseOf(seed: number): SlotCase {
  const dice = new Dice(`slots ${seed}`);
  const kind = dice.pick(["spot", "contract"] as const);
  const handler = dice.pick(["onBar", "onBars"] as const);
  const symbols = ["AAA", "BBB", "CCC", "DDD", "EEE", "FFF"]
    .map((symbol) => ({ symbol, place: dice.between(0, 1) }))
    .sort((a, b) => a.place - b.place)
    .map(({ symbol }) => symbol)
    .slice(0, dice.pick([3, 4, 6]));
  const closes = Object.fromEntries(symbols.map((symbol) => [symbol, walkOf(dice)]));
  const limits = {
    ...(dice.chance(0.8) && { positionsMax: dice.pick([1, 2, 2, 3]) }),
    ...(dice.chance(0.2) && { stopRequired: true }),
  };
  const calls: SlotStep["call"][] = ["buy", "buy", "buy", "bid", "leave", "leave"];
  if (kind === "contract") calls.push("sell");
  // A portfolio's target would also close the other symbols.
  if (handler === "onBar") calls.push("target");
  const steps: SlotStep[] = [];
  for (let close = 1; close <= CLOSES; close++)
    for (const symbol of symbols)
      if (dice.chance(0.7)) steps.push({ close, symbol, call: dice.pick(calls), ...orderOf(dice) });
  const leverage = kind === "contract" ? dice.pick([1, 1, 2]) : 1;
  return { kind, handler, leverage, limits, prices: { closes, past: 0, minNotional: 5 }, steps };
}

export function trySlotCase(played: SlotCase): SlotOutcome {
  const decide = deciderOf(played);
  const record = backtestOf(decide, played);
  const desk = deskOf(decide, played, { kind: played.kind }).runTo();
  const refusals = Object.keys(record.counts.refusals);
  const said = [Array.from(desk.desk.monitor.alerts.active, ({ detail }) => detail)];
  try {
    const compared = demandSameTrades(played, tradesOfBacktest(record), tradesOfDesk(desk));
    demand(!said[0].some((text) => text.includes("positionCount")), "full slots raise no alert", { said });
    return { played, violation: undefined, said, compared, refusals };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { played, violation: error, said, compared: 0, refusals };
  }
}

/** No stop and no bid is within its reach. */
function walkOf(dice: Dice): number[] {
  let price = dice.between(2, 6);
  return Array.from({ length: CLOSES + 1 }, () => (price = Number((price * dice.between(0.97, 1.03, 3)).toFixed(2))));
}

function orderOf(dice: Dice): Pick<SlotStep, "size" | "hasStop"> {
  const size = dice.pick<TradeOptions>([
    { value: dice.between(1_500, 6_000, 0) },
    { equity: `${dice.between(15, 90, 0)}%` },
    { risk: `${dice.between(6, 24, 0)}%` },
    { qty: dice.between(400, 1_500, 0) },
  ]);
  return { size, hasStop: size.risk !== undefined || dice.chance(0.7) };
}

function deciderOf({ steps, prices }: SlotCase): Decide {
  return (agent, symbol, close) => {
    const step = steps.find((each) => each.close === close && each.symbol === symbol);
    if (step === undefined) return;
    const orders = agent.orders.filter(({ market }) => market.symbol === symbol);
    if (step.call === "leave") {
      for (const { market, id } of orders) agent.cancel(market, id);
      agent.close(symbol);
    }
    if (step.call === "leave" || agent.holding(symbol).qty !== 0 || orders.length > 0) return;
    const price = Number((0.7 * prices.closes[symbol][close - 1]).toFixed(2));
    const order: TradeOptions = { ...step.size, ...(step.hasStop && { exits: { stopLoss: "40%" } }) };
    if (step.call === "target") agent.target({ [symbol]: 0.45 });
    else if (step.call === "bid") agent.buy(symbol, { ...order, price });
    else agent[step.call](symbol, order);
  };
}

/** Goes close by close. @returns how many trades it has compared */
function demandSameTrades(played: SlotCase, backtest: Trades, desk: Trades): number {
  const { prices, limits, leverage = 1 } = played;
  const symbols = Object.keys(prices.closes);
  const held = new Map(symbols.map((symbol) => [symbol, 0]));
  let compared = 0;
  for (let close = 1; close <= CLOSES; close++) {
    const pairs = symbols.map((symbol) => {
      const [inBacktest, onDesk] = [backtest, desk].map((trades) => qtyAt(trades[symbol], close));
      const share = (Math.abs(inBacktest - onDesk) * prices.closes[symbol][close - 1]) / (CASH * leverage);
      return { symbol, inBacktest, onDesk, share, isInOneOnly: (inBacktest === 0) !== (onDesk === 0) };
    });
    if (pairs.some(({ isInOneOnly, share }) => isInOneOnly && share < CRUMB)) return compared;
    for (const { symbol, inBacktest, onDesk, share, isInOneOnly } of pairs) {
      const facts = { close, symbol, backtest, desk };
      demand(!isInOneOnly, "the same symbols trade in both modes", facts);
      demand(share <= SLACK, "they trade the same amounts", facts);
      held.set(symbol, (held.get(symbol) ?? 0) + onDesk);
      compared += Number(inBacktest !== 0);
    }
    const open = [...held.values()].filter((qty) => qty !== 0).length;
    demand(open <= Number(limits?.["positionsMax"] ?? Infinity), "the cap holds", { close, desk });
  }
  return compared;
}

/** Negative for a sale. */
function qtyAt(trades: readonly string[] = [], close: number): number {
  const words = trades.map((trade) => trade.split(" ")).filter(([when]) => when === `${close}:`);
  return words.reduce((sum, [, side, qty]) => sum + (side === "buy" ? 1 : -1) * Number(qty), 0);
}
