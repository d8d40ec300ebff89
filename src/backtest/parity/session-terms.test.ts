// A desk can trade on other terms than a backtest has by default. Parity must hand them on.
import { expect, test } from "vitest";
import { defineAgent } from "../../agents/define-agent.ts";
import { onBarsOf } from "../../agents/strategy/declared-agent.ts";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { CandleDesk } from "../../testing/desk/candle-desk.ts";
import { scenarioOf } from "../../testing/scenario-text.ts";
import { barsOf } from "../../testing/scripted-backtest.ts";
import { runBacktest } from "../run-backtest.ts";
import { BarSession } from "./bar-session.ts";
import { venueTermsOf } from "./venue-terms.ts";

test("agents that share no budget at the desk do not count each other's profit in the backtest", async () => {
  const prices = {
    past: 1,
    closes: { A: [100, 100, 100, 100, 200, 200, 200], B: [100, 100, 100, 100, 100, 100, 100] },
  };
  const equitiesInB: number[] = [];
  const holder = defineAgent(({ market }) => ({
    onBar(agent) {
      if (agent.isWarmingUp) return;
      if (market.symbol === "B") equitiesInB.push(agent.equity);
      else if (agent.position(market) === 0) agent.buy(market, { qty: 10 });
    },
  }));
  const agent = onBarsOf(holder, {});
  const session = new BarSession();
  new CandleDesk(agent, prices, {
    agents: ["name: a, symbol: A", "name: b, symbol: B"],
    onDesk: (desk, scenario) => session.watch(desk, scenario),
  })
    .start()
    .runTo();
  const atDesk = equitiesInB.splice(0);
  for (const name of ["a-1", "b-1"]) session.loaders.set(name, () => Promise.resolve(agent));
  expect(await session.run()).toMatchObject([{ agents: ["a-1", "b-1"], orders: 1, difference: null }]);
  expect(equitiesInB).toEqual(atDesk);
});

test("bars without volume, as a broker's quotes give them, fill the backtest's orders", async () => {
  const inAndOut = defineAgent(({ market }) => ({
    onBar(agent, { close }) {
      if (agent.isWarmingUp) return;
      if (close === 100 && agent.position(market) === 0) agent.buy(market, { qty: 10 });
      if (close === 101 && agent.position(market) > 0) agent.sell(market, { qty: 10 });
    },
  }));
  const agent = onBarsOf(inAndOut, {});
  const session = new BarSession();
  const prices = { past: 1, volume: 0, closes: { A: [100, 100, 100, 101, 101, 101] } };
  new CandleDesk(agent, prices, { onDesk: (desk, scenario) => session.watch(desk, scenario) }).start().runTo();
  session.loaders.set("mine-1", () => Promise.resolve(agent));
  expect(await session.run()).toMatchObject([{ orders: 2, equal: 2, difference: null }]);
});

test.each([
  [undefined, 0],
  ["17:00", 1],
])(
  "where days end at 17:00 and the market opens at %s, bars of 4h begin %i h after those of UTC",
  (opens, lateHours) => {
    const [venue] = scenarioOf({}).venues;
    const described = { dayEnds: "17:00", ...(opens && { opens }) };
    const terms = venueTermsOf({ ...venue, instruments: [{ ...venue.instruments[0], described }] });
    const rows = barsOf(
      Array.from({ length: 48 }, () => 100),
      HOUR_MS,
    );
    const opensMs: number[] = [];
    const agent = defineAgent(() => ({ onBar: (_, { openMs }) => void opensMs.push(openMs) }));
    runBacktest({ ...terms, agent, bars: { ...rows, symbol: venue.instruments[0].symbol }, intervalMs: 4 * HOUR_MS });
    expect((opensMs[6] / HOUR_MS) % 4).toBe(lateHours);
  },
);
