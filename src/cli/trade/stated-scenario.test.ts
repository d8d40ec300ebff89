import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, expectTypeOf, test } from "vitest";
import type { DeskFields } from "../../loading/inputs/desk-fields/desk-fields-type.ts";
import { type BacktestOptions, type BacktestRecord, runBacktest } from "../../backtest/run-backtest.ts";
import { stageOf } from "../../backtest/engine/stage.ts";
import { obstacleOnStage } from "../../backtest/sweep/short-cut/known-cases.ts";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { errorText } from "../../core/errors.ts";
import { loadFreshAgent } from "../../loading/inputs/agent-modules.ts";
import { DESK_REFUSALS, STRATEGY_REFUSALS } from "../../loading/inputs/desk-fields/field-rules.ts";
import { barsOf } from "../../testing/scripted-backtest.ts";
import { desk as deskSchema } from "../../world/scenario/desk-schema.ts";
import { strategy as strategySchema } from "../../world/scenario/desk-signal-schema.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { changedGuardWarnings } from "./changed-guards.ts";
import { namedSwarm, openSwarm } from "./open-swarm.ts";
import { openStrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { scenarioAtExchange, type StrategyScenario } from "./strategy-scenario.ts";

const root = mkdtempSync(join(tmpdir(), "desk-fields-"));
afterAll(() => rmSync(root, { recursive: true }));

const HOLDER = `export const bars = { interval: "1h" };
export default ({ market }) => ({ onBar(agent) { if (agent.holding(market).qty === 0) agent.buy(market, { qty: 1 }); } });`;

/** A strategy that is always long, with this export. */
function strategy(desk: unknown, more = ""): string {
  const file = join(mkdtempSync(join(root, "s-")), "dip.js");
  writeFileSync(file, `export const desk = ${JSON.stringify(desk)};\n${HOLDER}\n${more}`);
  return file;
}

/** Its members are ann and ben. */
function swarm(desk: object | undefined, ofAnn?: object): string {
  const file = join(mkdtempSync(join(root, "s-")), "book.yaml");
  writeFileSync(
    file,
    JSON.stringify({ members: { ann: { file: strategy(ofAnn) }, ben: { file: strategy(undefined) } }, desk }),
  );
  return file;
}

async function start(
  file: string,
  given: StrategyFlags = {},
): Promise<StrategyScenario & { warnings: readonly string[] }> {
  const flags = { cash: 1_000, symbol: ["BTCUSDT"], ...given, exchange: "local" };
  const named = namedSwarm([file], flags);
  const opened = await (named === undefined ? openStrategyFile(file, flags) : openSwarm(named, flags));
  return { ...(await scenarioAtExchange(opened, flags)), warnings: opened.warnings };
}

function refusal(file: string): Promise<string> {
  return start(file).then(() => "accepted", errorText);
}

function limitsOf({ scenario }: StrategyScenario): string[] {
  return scenario.desks[0].limits.map(({ of, limit, value, at }) => `${of} ${limit}=${value}${at ? " later" : ""}`);
}

function said({ lines }: StrategyScenario, label: string): string[] {
  return lines.filter((line) => line.startsWith(`  ${label} `)).map((line) => line.slice(11));
}

/** Two days of flat hourly candles. */
async function backtest(file: string, options: Partial<BacktestOptions> = {}): Promise<BacktestRecord> {
  const candles = Array.from({ length: 48 }, () => [100, 100, 100, 100, 1_000]);
  const bars = barsOf(candles, HOUR_MS, Date.UTC(2024, 0, 1));
  return runBacktest({ agent: await loadFreshAgent(file), bars, ...options });
}

function exitHours({ trades }: BacktestRecord): number[] {
  return trades.map(({ exitMs }) => new Date(exitMs + 1).getUTCHours());
}

function doubts({ findings = [] }: BacktestRecord): string[] {
  return findings
    .filter(({ check, severity }) => check === "desk fields" && severity === "warning")
    .map((each) => each.sentence);
}

const BREAKER = { measure: "loss", above: 50, grade: "flatten" };
const WEBHOOK = { to: { kind: "webhook", url: "http://127.0.0.1:9/secret" } };

test("the exported type takes what a file may set, and no more", async () => {
  const desk: DeskFields = {
    state: "shadow",
    criteria: { loss: 300 },
    limits: { dailyLossMax: "5%" },
    "monitor.health.lag": "1s",
  };
  expectTypeOf<DeskFields>().not.toHaveProperty("budget");
  expect(await refusal(strategy(desk))).toBe("accepted");
});

test("every field of a desk is either allowed or refused", () => {
  expect(Object.keys(DESK_REFUSALS).toSorted()).toEqual(Object.keys(deskSchema.shape).toSorted());
  expect(Object.keys(STRATEGY_REFUSALS).toSorted()).toEqual(Object.keys(strategySchema.shape).toSorted());
});

test.each([
  { state: "shadow", criteria: { loss: 90 }, monitor: { breakers: [BREAKER], escalation: [WEBHOOK] } },
  { state: "shadow", "criteria.loss": 90, "monitor.breakers[0]": BREAKER, "monitor.escalation[0]": WEBHOOK },
  {
    strategies: [{ name: "dip", state: "shadow" }],
    "strategies.dip.criteria": { loss: 90 },
    "monitor.breakers": [BREAKER],
    monitor: { escalation: [WEBHOOK] },
  },
])("nested fields and paths join what is generated: %#", async (desk) => {
  const started = await start(strategy(desk), { notify: ["slack"] });
  expect(started.scenario.desks[0]).toMatchObject({
    strategies: [{ name: "dip", budget: 1_000, state: "shadow", criteria: { loss: "90" } }],
    monitor: { notify: ["slack"], breakers: [BREAKER], escalation: [WEBHOOK, { to: { kind: "log" } }] },
  });
  expect(limitsOf(started)).toEqual(limitsOf(await start(strategy(undefined))));
  expect(parseScenario(started.yaml, "printed")).toEqual(started.scenario);
  expect(started.lines.join("\n")).not.toContain("secret");
  expect(said(started, "loosens")).toEqual([]);
});

test.each([
  [{ critera: { loss: 1 } }, "desk.critera.loss: unknown field; did you mean criteria?"],
  [{ criteria: { los: 1 } }, 'desk.criteria.los: unknown key; did you mean "loss"?'],
  [{ "monitor.brekers[0].above": 1 }, 'did you mean "breakers"?'],
  [{ limits: { dailyLosMax: 1 } }, "did you mean dailyLossMax?"],
  [{ limits: { collarMax: 3 } }, "desk.limits.collarMax: expected percent"],
  [{ state: "shadwo" }, "desk.state: expected"],
  [{ cash: { USDT: 1e6 } }, "desk.cash.USDT: a file cannot set this: the money comes from --cash"],
  [{ budget: 1e6 }, "a file cannot set this"],
  [{ "strategies[0].budget": 1e6 }, "a strategy's budget"],
  [{ strategies: { dip: { budget: 1e6 } } }, "a strategy's budget"],
  [{ strategies: [{ name: "dip", budget: 1e6 }] }, "a strategy's budget"],
  [{ "strategies[0]": { name: "other" } }, "a strategy's name"],
  [{ "strategies[1].state": "shadow" }, "there is no such strategy"],
  [{ strategies: null }, "a file removes nothing"],
  [{ sharesAccount: false }, "beyond the desk's own part of the account"],
  [{ "venues[0].address": "http://127.0.0.1:9" }, "the command line chooses"],
  [{ "desks[0].cash.USDT": 1 }, "paths begin below the desk"],
  [{ "limits[0].value": "90%" }, "as in limits.dailyLossMax"],
  [
    { limits: [{ scope: "instrument", of: "BTCUSD", limit: "collarMax", value: "1%" }] },
    "desk.limits.collarMax.of: there",
  ],
])("%j is refused", async (desk, message) => {
  expect(await refusal(strategy(desk))).toContain(message);
});

test.each([
  [{ "monitor.breakers": [{ measure: "loss", above: "5%" }] }, "breakers[0].above: expected an amount such as 2500.50"],
  [{ criteria: { loss: "5%" } }, "criteria.loss: expected an amount of money"],
  [{ criteria: { fillRate: 0.8 } }, "criteria.fillRate: expected percent from 1 on, found 0.8; did you mean 80?"],
  [{ limits: { drawdownMax: 0.15 } }, "limits.drawdownMax: 0.15 would be an amount of money; did you mean 15%?"],
  [{ "monitor.escalation": [{ ...WEBHOOK, alerts: ["breakerTriped"] }] }, 'did you mean "breakerTripped"?'],
])("%j is refused as its file is read", async (desk, message) => {
  const ofSwarm = await refusal(swarm(desk, { state: "shadow" }));
  expect(ofSwarm).toContain(message);
  expect(ofSwarm).toContain("book.yaml cannot set its desk");
  expect(await backtest(strategy(desk)).then(() => "accepted", errorText)).toContain(message);
});

test("a loss limit of a fraction of a coin is written in quotes", async () => {
  expect(limitsOf(await start(strategy({ limits: { drawdownMax: "0.15" } })))).toContain("dip drawdownMax=0.15");
});

test("a fraction as a loss limit on the command line is refused", async () => {
  await expect(start(strategy(undefined), { limit: ["drawdownMax=0.25"] })).rejects.toThrow("write 25%");
});

test("a fraction as a member's loss limit is refused, on a desk and in a backtest", async () => {
  const file = join(mkdtempSync(join(root, "s-")), "book.yaml");
  writeFileSync(
    file,
    JSON.stringify({ members: { ann: { file: strategy(undefined), limits: { drawdownMax: 0.2 } } } }),
  );
  const words = "the member ann: limits: drawdownMax: 0.2 would be an amount of money";
  await expect(start(file)).rejects.toThrow(words);
  await expect(backtest(file)).rejects.toThrow(words);
});

test("the command line holds against the file, and the start says so", async () => {
  const later = { scope: "strategy", limit: "dailyLossMax", value: "none", at: "1h" };
  const desk = {
    "limits[0]": later,
    limits: { dailyLossMax: "50%", positionsMax: 2 },
    deadManSwitch: "never",
    monitor: { notify: ["telegram"] },
  };
  const started = await start(strategy(desk), {
    limit: ["dailyLossMax=20"],
    deadManSwitch: "always",
    notify: ["slack"],
  });
  expect(started.scenario.desks[0]).toMatchObject({ deadManSwitch: "always", monitor: { notify: ["slack"] } });
  expect(limitsOf(started).filter((text) => /daily|positions/.test(text))).toEqual([
    "dip positionsMax=2",
    "dip dailyLossMax=20",
  ]);
  expect(said(started, "note")).toEqual([
    "dailyLossMax=20 holds, and not dailyLossShareMax=50% of dip.js",
    "--dead-man-switch holds, and not deadManSwitch of dip.js",
    "--notify holds, and not notify of dip.js",
    "--limit dailyLossMax=20 holds, and not limits.dailyLossMax of dip at 1h of dip.js",
  ]);
  expect(said(started, "loosens")).toEqual([]);
});

test.each([
  [{ limits: { dailyLossMax: "5%", drawdownMax: 250, ordersPerSecondMax: 50 } }, []],
  [{ limits: { dailyLossMax: "11%" } }, ["dailyLossMax of dip from 10% to 11%"]],
  [{ limits: { drawdownMax: 251 } }, ["drawdownMax of dip from 25% to 251"]],
  [
    { limits: [{ scope: "strategy", limit: "drawdownShareMax", value: "none" }] },
    ["drawdownMax of dip from 25% to none"],
  ],
  [
    { limits: [{ scope: "strategy", limit: "ordersPerSecondMax", value: 51, at: "2h" }] },
    ["ordersPerSecondMax of dip from 50 to 51 at 2h"],
  ],
  [{ feeds: [{ venue: "LOCAL", maxAge: "5m" }] }, ["the maxAge of LOCAL's feed from 30s to 5m"]],
  [{ stops: "desk" }, [expect.stringMatching(/^stops/)]],
  [{ "reconciliation.balanceDiffers": "venueWins" }, [expect.stringMatching(/^reconciliation.balanceDiffers/)]],
])("the start prints what %j loosens", async (desk, loosened) => {
  expect(said(await start(strategy(desk)), "loosens")).toEqual(loosened);
});

test("an export that is no desk is refused", async () => {
  await expect(start(strategy("front office"))).rejects.toThrow("dip.js: desk: expected an object");
  await expect(start(strategy({ drawers: 3 }))).rejects.toThrow("cannot set its desk in this way");
});

test("a swarm's file speaks for the desk, a member's for that member, and the stricter of the two holds", async () => {
  const ofAnn = {
    state: "shadow",
    criteria: { loss: 5, fillRate: 80 },
    limits: { positionsMax: 1, ordersPerSecondMax: 70 },
    monitor: { breakers: [BREAKER], escalation: [WEBHOOK] },
    stops: "desk",
  };
  const desk = { "criteria.loss": 9, limits: { drawdownMax: "40%", windowCloses: "16:00" } };
  const started = await start(swarm(desk, ofAnn));
  expect(started.scenario.desks[0]).toMatchObject({
    strategies: [
      { name: "ann", state: "shadow", criteria: { loss: "5", fillRate: 80 } },
      { name: "ben", state: "enabled", criteria: { loss: "9" } },
    ],
    monitor: {
      breakers: [{ ...BREAKER, scope: "strategy", of: "ann" }],
      escalation: [WEBHOOK, { to: { kind: "log" } }],
    },
  });
  expect(limitsOf(started)).toEqual([
    "swarm dailyLossShareMax=10%",
    "swarm drawdownShareMax=40%",
    "ann ordersPerSecondMax=70",
    "ann positionsMax=1",
    "ann windowCloses=16:00",
    "ben ordersPerSecondMax=50",
    "ben windowCloses=16:00",
  ]);
  expect(said(started, "note").join("\n")).toContain("stops of dip.js would loosen the whole desk");
  expect(
    limitsOf(await start(swarm({ limits: { orderNotionalMax: 500 } }, { limits: { orderNotionalMax: 9 } }))),
  ).toEqual(expect.arrayContaining(["ann orderNotionalMax=9", "ben orderNotionalMax=500"]));
  expect(await refusal(swarm({ state: "enabled" }, ofAnn))).toContain("sets strategies.ann.state otherwise");
  expect(said(started, "loosens")).toEqual([
    "drawdownMax of swarm from 25% to 40%",
    "ordersPerSecondMax of ann from 50 to 70",
  ]);
  expect(await refusal(swarm({ "strategies.an.state": "shadow" }))).toContain("did you mean ann?");
  expect(await refusal(swarm({ limits: { positionsMax: 1 } }))).toContain(
    "book.yaml: desk.limits.positionsMax: a swarm cannot",
  );
});

test("a member's none does not lift a limit of the command line", async () => {
  const none = { limits: [{ scope: "strategy", of: "ann", limit: "orderNotionalMax", value: "none" }] };
  expect(limitsOf(await start(swarm(none), { limit: ["orderNotionalMax=9"] }))).toContain("ann orderNotionalMax=9");
});

test("a backtest keeps the file's limits beneath its own, and names every other field", async () => {
  const limits = { windowCloses: "16:00", slippageMax: "1%", dailyLossMax: "none" };
  const file = strategy({ limits, state: "shadow", monitor: { breakers: [BREAKER] } });
  const record = await backtest(file);
  expect(exitHours(record)).toEqual([16, 16]);
  expect(doubts(record)).toEqual([
    "dip starts in shadow on a desk, but trades in a backtest all the same. A backtest does not honour these fields of dip.js: state, monitor.breakers, limits.slippageMax. They act on a desk.",
  ]);
  expect(exitHours(await backtest(file, { limits: { windowCloses: "12:00" } }))).toEqual([12, 12]);
  expect(exitHours(await backtest(file, { limits: { windowCloses: "none" } }))).toEqual([]);
  await expect(backtest(strategy({ cash: { USD: 1 } }))).rejects.toThrow("cannot set its desk");
});

test("a backtest keeps the limits that a file sets for one instrument or one member", async () => {
  const { instrument } = await backtest(strategy(undefined));
  const capped = (scope: string, of: string): object => ({
    limits: [{ scope, of, limit: "grossExposureMax", value: 50 }],
  });
  const values = ({ openTrades }: BacktestRecord): number[] => openTrades.map(({ qty }) => Math.round(qty * 10) / 10);
  const own = await backtest(strategy(capped("instrument", instrument)));
  expect([values(own), doubts(own)]).toEqual([[0.5], []]);
  expect(values(await backtest(strategy(capped("instrument", "OTHER"))))).toEqual([1]);
  const ofAnn = await backtest(swarm(capped("strategy", "ann")));
  expect([values(ofAnn), doubts(ofAnn)]).toEqual([[0.5, 1], []]);
});

test("a sweep's short cut, which knows no limits, is not taken for a file that has some", async () => {
  const bars = barsOf(
    [
      [100, 100, 100, 100, 1_000],
      [100, 100, 100, 100, 1_000],
    ],
    HOUR_MS,
    0,
  );
  const agent = await loadFreshAgent(strategy({ limits: { windowCloses: "16:00" } }));
  expect(obstacleOnStage(stageOf({ agent, bars }))).toBe("risk limits");
});

test("a restart warns of a changed state and of guards that are gone", async () => {
  const [guarded] = (
    await start(strategy({ state: "shadow", criteria: { loss: 5 }, monitor: { breakers: [BREAKER] } }))
  ).scenario.desks;
  const [bare] = (await start(strategy(undefined))).scenario.desks;
  expect(changedGuardWarnings(guarded, guarded)).toEqual([]);
  expect(changedGuardWarnings(guarded, bare)).toEqual([
    expect.stringMatching(/was shadow, and is now enabled.*sends its orders/),
    "this start lacks what the last one had: some of monitor.breakers, criteria.loss of dip",
  ]);
  expect(changedGuardWarnings(bare, guarded)).toEqual([expect.stringContaining("closes its positions")]);
});

test("a swarm's backtest keeps the limits of the swarm's file and of a member's, and names the rest", async () => {
  const ofAnn = { limits: { windowCloses: "12:00" }, criteria: { loss: 5 }, state: "shadow" };
  const own = await backtest(swarm({ stops: "desk" }, ofAnn));
  expect(own.trades.map(({ agent }) => agent)).toEqual(["ann", "ann"]);
  expect(doubts(own)).toEqual([
    "ann starts in shadow on a desk, but trades in a backtest all the same. A backtest does not honour these fields of dip.js: state, criteria.loss; of book.yaml: stops. They act on a desk.",
  ]);
  const overruled = await backtest(swarm({ "strategies.ann.state": "enabled" }, ofAnn));
  expect(doubts(overruled)).toEqual([expect.stringMatching(/^A backtest does not honour/)]);
  expect(exitHours(await backtest(swarm({ limits: { windowCloses: "16:00" } })))).toEqual([16, 16, 16, 16]);
  await expect(backtest(swarm({ limits: { windowCloses: "16:00" } }, ofAnn))).rejects.toThrow("make them agree");
});
