import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { AgentFactory } from "../../agents/port.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { loadFreshAgent } from "../../loading/inputs/agent-modules.ts";
import { deskScenario, factoriesOf } from "../../testing/desk/desk-world.ts";
import { VENUE } from "../../testing/scenario-text.ts";
import { World } from "../../world/world.ts";
import { type AgentBacktest, SessionBacktest } from "./backtest-session.ts";

/** Quotes in size, and sells into the bid every seven seconds. */
const zoe: AgentFactory = ({ market }) => ({
  onStart(agent) {
    agent.submit(market, { side: "buy", qtyLots: 1_000, priceTicks: 99_990 });
    agent.submit(market, { side: "sell", qtyLots: 1_000, priceTicks: 100_010 });
    agent.setTimer(7e9);
  },
  onTimer(agent) {
    agent.submit(market, { side: "sell", qtyLots: agent.random("size").integer(1, 5), orderType: "market" });
    agent.setTimer(7e9);
  },
});

interface Session {
  readonly desk?: string;
  readonly venues?: readonly string[];
  /** In place of `onBar`. */
  readonly handlers?: string;
  readonly barIntervalNs?: number;
}

async function compare(onBar: string, session: Session = {}): Promise<AgentBacktest> {
  const { desk = "", venues = [VENUE], handlers = `onBar(agent, bar) { ${onBar} }`, barIntervalNs } = session;
  const folder = mkdtempSync(join(tmpdir(), "parity-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "ann.mjs");
  writeFileSync(path, `export default ({ market }) => ({ ${handlers} });`);
  const ann = await loadFreshAgent(path);
  const options = { inside: { ann }, outside: { zoe }, desk, venues };
  const scenario = deskScenario(options);
  if (barIntervalNs !== undefined) Object.assign(scenario.agents[0], { barInterval: barIntervalNs });
  const backtest = new SessionBacktest({ scenario, desk: "alpha", epoch: 1 });
  const factories = factoriesOf({ ...options, inside: { ann: backtest.traced(ann, path) } });
  const world = new World(scenario, { journal: discardingJournal, factories });
  backtest.watch(world.desks[0]);
  world.kernel.run(270e9);
  return (await backtest.run())[0];
}

const TAKER = `const qtyLots = bar.volume + agent.position(market) + agent.random("size").integer(1, 9);
  agent.submit(market, { side: "buy", orderType: "market", qtyLots });`;

test("a taker that goes by bars, its position and chance sends the same orders in the backtester", async () => {
  expect(await compare(TAKER)).toMatchObject({ agent: "ann-1", orders: 4, equal: 4, difference: null });
});

test("a bid that fills only at the front of the queue differs because of fills", async () => {
  const bidder = `if (agent.position(market) === 0) agent.submit(market, { side: "buy", priceTicks: 99_990, qtyLots: 1 });`;
  expect(await compare(bidder)).toMatchObject({
    equal: 1,
    tradedLots: { session: 0, backtest: 1 },
    difference: { backtest: null, cause: { kind: "fills" } },
  });
});

const CHASER = `const orderId = agent.submit(market, { side: "buy", priceTicks: 99_000, qtyLots: 1 + agent.position(market) });
  if (orderId > 1) agent.replace(market, orderId - 1, { priceTicks: 110_000, qtyLots: 1 });`;

test.each([
  ["denies", "stopRequired, value: true", TAKER],
  ["cuts", "positionLotsMax, value: 3", TAKER],
  ["does not replace", "collarMax, value: 1%", CHASER],
])("an order that the desk %s fares the same in the backtester", async (_, limit, onBar) => {
  expect(await compare(onBar, { desk: `limits: [{ scope: portfolio, limit: ${limit} }]` })).toMatchObject({
    difference: null,
  });
});

test("a rejection by the venue is named as the cause", async () => {
  const dear = `if (agent.position(market) === 0) agent.submit(market, { side: "buy", priceTicks: 150_000, qtyLots: 1 });`;
  const venues = [VENUE.replace("tick:", "bandPercent: 5, tick:")];
  expect(await compare(dear, { venues })).toMatchObject({ equal: 1, difference: { cause: { kind: "refusal" } } });
});

test("an agent that takes no bars keeps the plain instrument of its desk, whatever the symbol suggests", async () => {
  const venues = [VENUE.replace("symbol: ACME", "symbol: SH600000")];
  const timed = `onStart: (agent) => void agent.setTimer(9e9),
    onTimer: (agent) => void agent.submit(market, { side: "buy", priceTicks: 99_000, qtyLots: market.instrument.quote === "USD" ? 1 : 2 })`;
  expect(await compare("", { venues, handlers: timed })).toMatchObject({ orders: 1, equal: 1, difference: null });
});

test("an agent whose bars are no whole milliseconds has no strategy layer, at the desk or in the backtester", async () => {
  const plain = `try { agent.history(market, 1); } catch { agent.submit(market, { side: "buy", priceTicks: 99_000, qtyLots: 1 }); }`;
  expect(await compare(plain, { barIntervalNs: 60e9 + 5e5 })).toMatchObject({ orders: 4, difference: null });
});
