import { defineAgent } from "../../src/api/agents.ts";
import holding from "./hold.ts";

// Kinds of strategy whose returns have very different shapes. Their steps suit bars that move by about 1%.

const trend = defineAgent(({ market, indicators, parameters: { idle: _idle } }) => {
  const rise = indicators.roc(10);
  return { onBar: (agent) => agent.target({ [market.symbol]: 0.5 * Math.sign(rise.value) }, { tolerance: 0.2 }) };
});

const reversion = defineAgent(({ market, indicators }) => {
  const rsi = indicators.rsi(7);
  return {
    onBar(agent) {
      const { qty } = agent.holding(market);
      if (qty === 0 && rsi.value < 45) agent.buy(market, { equity: "90%" });
      else if (qty > 0 && rsi.value > 55) agent.close(market);
    },
  };
});

const averagingDown = defineAgent(({ market }) => {
  let boughtAt = 0;
  return {
    onBar(agent, { close }) {
      const { qty, entryPrice } = agent.holding(market);
      if (qty > 0 && close > 1.015 * entryPrice) return void agent.close(market);
      if (qty > 0 && close >= 0.97 * boughtAt) return;
      const value = Math.min(qty > 0 ? qty * close : 0.002 * agent.equity, 0.95 * agent.cash);
      if (value > 5) agent.buy(market, { value });
      boughtAt = close;
    },
  };
});

/** A purchase rests 3% below the last fill, and a sale 3% above. */
const grid = defineAgent(({ market }) => {
  let level = NaN;
  let qty = NaN;
  let isLaid = false;
  let held = 0;
  return {
    onBar(agent, { close }) {
      const change = agent.holding(market).qty - held;
      held += change;
      if (change !== 0) level *= change > 0 ? 1 / 1.03 : 1.03;
      const startsAnew = held === 0 && !(close < 1.03 * level);
      if (isLaid && change === 0 && !startsAnew && agent.orders.length > 0) return;
      if (startsAnew) level = close;
      if (held === 0) qty = Number(((0.04 * agent.equity) / close).toPrecision(2));
      agent.cancelAll(market);
      if (agent.cash > qty * level) agent.buy(market, { qty, price: level / 1.03 });
      if (held > 0) agent.sell(market, { qty: Math.min(qty, held), price: level * 1.03 });
      isLaid = true;
    },
  };
});

const nearTarget = defineAgent(({ market, indicators }) => {
  const rise = indicators.roc(10);
  return {
    onBar(agent) {
      const isFlat = agent.holding(market).qty === 0 && agent.orders.length === 0;
      if (isFlat && rise.value < 0) agent.buy(market, { equity: "90%", exits: { takeProfit: "1%", stopLoss: "20%" } });
    },
  };
});

const rareBets = defineAgent(({ market }) => {
  let barsLeft = 0;
  return {
    onBar(agent, { open, close }) {
      if (barsLeft === 1) agent.close(market);
      if (barsLeft > 0) return void barsLeft--;
      if (close >= 0.965 * open) return;
      agent.buy(market, { equity: "90%" });
      barsLeft = 3;
    },
  };
});

/** Each with the planted edge that it should profit from. Holding must get no credit even where there is one. */
export const FAMILIES = {
  trend: { strategy: trend, edge: "momentum" },
  reversion: { strategy: reversion, edge: "reversion" },
  "averaging down": { strategy: averagingDown, edge: "reversion" },
  grid: { strategy: grid, edge: "reversion" },
  "near target, far stop": { strategy: nearTarget, edge: "reversion" },
  "rare bets": { strategy: rareBets, edge: "rebound" },
  holding: { strategy: holding, edge: "reversion" },
} as const;
