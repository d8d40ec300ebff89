import { expect, test } from "vitest";
import { errorText } from "../../core/errors.ts";
import type { OpenedMember, StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { type ExistingDesk, scenarioAtExchange, type StrategyScenario } from "./strategy-scenario.ts";

const SESSION = "fix://127.0.0.1:9880?senderCompId=DESK&targetCompId=BROKER";

/** @param markets the symbol at each exchange */
function strategyAt(name: string, markets: Record<string, string>): OpenedMember {
  const listings = Object.entries(markets).map(([exchange, symbol]) => ({ exchange, symbols: [symbol], watched: [] }));
  const plain = {
    watched: [],
    layers: undefined,
    parameters: {},
    isPortfolio: false,
    lacksInterval: false,
    warnings: [],
  };
  return { ...plain, path: "a.ts", name, symbols: Object.values(markets), listings, intervalMs: 60_000 };
}

/** One member at each exchange. */
function swarmAt(markets: Record<string, string>): StrategyFile {
  const opened = Object.entries(markets).map(([exchange, symbol]) => strategyAt(exchange, { [exchange]: symbol }));
  const plain = { file: "a.ts", weight: 1, parameters: {}, symbols: undefined, intervalMs: undefined, limits: {} };
  const members = opened.map(({ name }) => ({ ...plain, name, exchanges: [name] }));
  return {
    ...strategyAt("book", markets),
    swarm: { name: "book", members, opened, rebalancing: undefined, fileColumns: [] },
  };
}

function start(strategy: StrategyFile, flags: StrategyFlags, existing?: ExistingDesk): Promise<StrategyScenario> {
  return scenarioAtExchange(strategy, { cash: 900, ...flags, exchange: "fix" }, existing);
}

const BOOK = swarmAt({ binance: "BTCUSDT", "coinbase-exchange": "ETHUSD", fix: "ESH7" });

test("a swarm with USD beside USDT follows a market between them, says so, and asks nobody at a restart", async () => {
  const first = await start(BOOK, { isRehearsal: true });
  const { venues, desks, agents } = first.scenario;
  expect(venues[1].instruments.map(({ symbol }) => symbol)).toEqual(["ETHUSD", "USDTUSD"]);
  expect(agents.flatMap(({ markets }) => markets)).toEqual(["BTCUSDT", "ETHUSD", "ESH7"]);
  expect(desks[0]).toMatchObject({ reports: "USD", budget: 900 });
  expect(first.lines.at(-1)).toContain("USDT counts in USD at the price of USDTUSD at coinbase-exchange");

  const flags = { address: "http://127.0.0.1:1", byExchange: new Map([["fix", { address: SESSION }]]) };
  expect((await start(BOOK, flags, first)).lines).toEqual(first.lines);
});

test.each([
  [strategyAt("pair", { binance: "BTCUSDT", "coinbase-exchange": "BTCUSD" }), "only the members of a swarm"],
  [swarmAt({ binance: "BTCEUR", fix: "ESH7" }), "only USD, USDT, USDC"],
  [swarmAt({ local: "BTCUSDT", fix: "ESH7" }), "none of these exchanges lists USDTUSD"],
])("no rate is assumed: %#", async (strategy, reason) => {
  await expect(start(strategy, { isRehearsal: true })).rejects.toThrow(reason);
});

const ES = strategyAt("es", { fix: "ESH7" });

test("an address gives a broker's session", async () => {
  const { scenario } = await start(ES, { address: `${SESSION}&account=A1&tls=false&asks=status&cash=5000` });
  const [{ address, fix }] = scenario.venues;
  const ids = { senderCompId: "DESK", targetCompId: "BROKER", account: "A1" };
  expect(address).toBeUndefined();
  expect(fix).toEqual({ host: "127.0.0.1", port: 9880, ...ids, tls: false, asks: ["status"], cash: "5000" });
  expect(scenario.desks[0].cash).toEqual({ USD: "900" });
});

test.each([
  [undefined, "needs the broker's session"],
  ["fix://127.0.0.1:9880", "missing senderCompId and targetCompId"],
  [`${SESSION}&acount=1`, "did you mean account?"],
  [`${SESSION}&tls=no`, "tls: "],
  [SESSION.replace("//", "//me:secret@"), "come from FIX_API_KEY"],
])("the address %s is refused", async (address, message) => {
  expect(await start(ES, { address }).then(() => "accepted", errorText)).toContain(message);
});
