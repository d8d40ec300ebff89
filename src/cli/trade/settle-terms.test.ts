import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DeskCode } from "../../live/code/desk-code.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import {
  beginAnew,
  bindIfNew,
  CHAIN_START,
  chained,
  lastOfKind,
  marketOf,
  openJournalDatabase,
  raiseFormat,
} from "../../store/desk-journal/journal-database.ts";
import { checkScenario } from "../../world/scenario/check.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { type AccountKind, keepTerms } from "../../live/desk/kept-terms.ts";
import { settlePlan, type TermsFlags } from "./settle-terms.ts";
import { scenarioLines } from "./terms-text.ts";
import { tellChangedDefaults } from "./changed-defaults.ts";
import { migrateFolder } from "../../live/desk/migrate-folder.ts";

const CASH = { cash: { USDT: 500 } };
const DEFAULTS = ["a dailyLossShareMax=10%", "a drawdownShareMax=25%"];
const ETH = { symbol: "ETHUSDT", base: "ETH", quote: "USDT", tick: "0.01", lot: "0.001", referencePrice: "3000" };

interface Start extends TermsFlags {
  readonly account?: AccountKind;
  readonly agents?: readonly object[];
  readonly venues?: readonly object[] | undefined;
}

/** A desk's folder, and its starts up to the opening of the journal. */
function openDesk() {
  const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "terms-")));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  let agentFile = "agent.ts";
  let edits = 0;

  function bind(account: AccountKind, hasTraded = true): void {
    const database = openJournalDatabase(folder.journal, "alpha");
    const market = `${account}-1-digest`;
    if (marketOf(database) === "") bindIfNew(database, market);
    else if (marketOf(database) !== market) beginAnew(folder.journal, database, { market, body: "" });
    const opened = '{"kind":"deskOpened"}';
    if (hasTraded && lastOfKind(database, "deskOpened") === undefined)
      database.prepare("INSERT INTO entries VALUES (1, 0, ?, ?)").run(opened, chained(CHAIN_START, 1, 0, opened));
    database.close();
  }

  /** Gives the agents a new file, which exports that as its desk. */
  function exports(desk: object): void {
    agentFile = `agent-${++edits}.mjs`;
    const text = `export const desk = ${JSON.stringify(desk)};\nexport default () => ({});`;
    writeFileSync(folder.file(agentFile), text);
  }

  async function start(desk: object, { account = "live", agents = [{}], venues = [{}], ...flags }: Start = {}) {
    const fields = {
      version: 1,
      name: "terms",
      venues: venues.map((more, at) => ({ name: `X${at}`, exchange: "binance", instruments: [ETH], ...more })),
      desks: [{ name: "alpha", ...desk }],
      agents: agents.map((more, at) => ({ name: "abc"[at], file: agentFile, desk: "alpha", venue: "X0", ...more })),
    };
    const written = parseScenario(JSON.stringify(fields), "terms.yaml", undefined, { isOpenEnded: true });
    const { scenario, desks } = await settlePlan(
      {
        scenario: written,
        code: DeskCode.ofFiles(folder.file("desk.yaml")),
        desks: [{ spec: written.desks[0], folder, account }],
      },
      flags,
    );
    const [settled] = desks;
    expect(checkScenario(scenario)).toEqual([]);
    if (settled.kept !== undefined) keepTerms(folder, settled.kept);
    bind(account);
    return {
      ...settled.spec,
      upgraded: { scenario, spec: settled.spec, isOnPaper: account === "paper" },
      shares: settled.spec.strategies.map(({ budget }) => budget),
      guards: settled.spec.limits.map(({ of, limit, value }) => `${of} ${limit}=${value}`),
      warned: settled.warnings.join("\n"),
      printed: scenarioLines(scenario, settled).join("\n"),
    };
  }
  return { folder, bind, exports, start };
}

test.each<[string, object, Start, number | undefined]>([
  ["its cash", CASH, {}, 500],
  ["--cash", CASH, { cash: 2_000 }, 2_000],
  ["a smaller budget", { ...CASH, budget: 300 }, {}, 300],
  ["its cash, under a larger budget", { ...CASH, budget: 900 }, {}, 500],
  ["its cash at each of two venues", CASH, { venues: [{}, {}] }, 1_000],
  ["its cash, before the exchange names the assets", CASH, { venues: [{ instruments: [{ symbol: "ETHUSDT" }] }] }, 500],
  ["no more for coins that it may not sell", { cash: { USDT: 500, ETH: 1 } }, {}, 500],
  ["more for coins that it may sell", { cash: { USDT: 500, ETH: 1 }, sellsHoldings: true }, {}, 3_500],
  ["the account, if it is given that", CASH, { wholeAccount: true }, undefined],
])("a new live desk gets %s, and has that at its next start", async (_, desk, options, budget) => {
  const { start } = openDesk();
  for (const each of [options, { venues: options.venues }]) {
    const started = await start(desk, each);
    expect([started.budget, started.warned]).toEqual([budget, ""]);
    expect(started.printed).toContain(budget === undefined ? "the whole account" : `budget   ${budget} USDT`);
  }
});

test("a new desk without cash is refused, also after a start that has not got as far as trading", async () => {
  const { bind, start } = openDesk();
  const refusal = /could use the whole account.*live \S*desk.yaml --confirm=alpha --cash 500.*--whole-account/;
  await expect(start({})).rejects.toThrow(refusal);
  bind("live", false);
  await expect(start({})).rejects.toThrow(refusal);
  await expect(start({ cash: { ETH: 1 } })).rejects.toThrow("no cash in USDT");
  expect(await start({}, { cash: 500 })).toMatchObject({ budget: 500, guards: DEFAULTS });
});

test("cash that is deleted from the scenario does not hand over the account", async () => {
  const { start } = openDesk();
  await start(CASH);
  expect((await start({})).budget).toBe(500);
});

test.each<[object, string[]]>([
  [{}, DEFAULTS],
  [{ limits: [{ scope: "portfolio", limit: "drawdownMax", value: 200 }] }, ["portfolio drawdownMax=200", DEFAULTS[0]]],
  [
    { limits: [{ scope: "strategy", of: "a", limit: "dailyLossMax", value: "none" }] },
    ["a dailyLossMax=none", DEFAULTS[1]],
  ],
  [{ swarm: { weights: { a: 1 } }, budget: 500 }, ["swarm dailyLossShareMax=10%", "swarm drawdownShareMax=25%"]],
])("a new desk with %j has the default loss limits that it does not state, at each start", async (desk, guards) => {
  for (const account of ["live", "paper"] as const) {
    const { start } = openDesk();
    expect((await start({ ...CASH, ...desk }, { account })).guards).toEqual(guards);
    expect((await start({ ...CASH, ...desk }, { account })).guards).toEqual(guards);
  }
});

test("a file's guards hold in a scenario, and of two the stricter one does", async () => {
  const { exports, start } = openDesk();
  exports({
    state: "shadow",
    criteria: { loss: 50, fillRate: 60 },
    limits: { orderNotionalMax: 100, positionsMax: 9, drawdownMax: "40%" },
    monitor: { breakers: [{ measure: "loss", above: 20 }] },
    stops: "desk",
    reconcileEvery: "2s",
  });
  const own = { scope: "strategy", of: "a" };
  const started = await start({
    ...CASH,
    strategies: [{ name: "a", state: "enabled", criteria: { loss: 70, fillRate: 80 } }],
    limits: [
      { ...own, limit: "orderNotionalMax", value: 400 },
      { ...own, limit: "positionsMax", value: 2 },
    ],
  });
  expect(started.guards).toEqual(["a orderNotionalMax=100", "a positionsMax=2", "a drawdownShareMax=40%", DEFAULTS[0]]);
  expect(started).toMatchObject({
    strategies: [{ state: "shadow", criteria: { loss: "50", fillRate: 80 } }],
    monitor: { breakers: [{ ...own, above: 20 }] },
    reconcileEvery: 2e9,
  });
  expect(started.stops).toBeUndefined();
});

test.each<[object, string]>([
  [{ limits: { windowCloses: "16:00" } }, "sets limits.windowCloses otherwise"],
  [{ feeds: [{ venue: "BINANCE", maxAge: "5s" }] }, "does not fit this scenario"],
  [{ drawers: 3 }, "cannot set its desk in this way"],
])("a file that exports %j, which cannot hold, stops the start", async (exported, refusal) => {
  const { exports, start } = openDesk();
  exports(exported);
  const limits = [{ scope: "strategy", of: "a", limit: "windowCloses", value: "17:00" }];
  await expect(start({ ...CASH, limits })).rejects.toThrow(refusal);
});

test("a desk of an earlier release needs no cash and gets no new guard, until its owner edits one", async () => {
  const { folder, bind, exports, start } = openDesk();
  bind("live");
  keepTerms(folder, { format: 1, account: "live", uses: "cash" });
  exports({ state: "shadow" });
  for (const started of [await start({}), await start({})]) {
    expect(started).toMatchObject({ guards: [], strategies: [] });
    expect([started.budget, started.warned]).toEqual([undefined, expect.stringContaining("until you edit")]);
  }
  exports({ limits: { positionsMax: 1 } });
  expect(await start({})).toMatchObject({ guards: ["a positionsMax=1"], warned: "" });
});

test("a desk from before terms were kept goes on with the whole account, until --cash bounds it for good", async () => {
  const { bind, start } = openDesk();
  bind("live");
  for (const started of [await start(CASH), await start(CASH)]) {
    expect(started.budget).toBeUndefined();
    expect(started.printed).toContain("it may use the whole account (--cash bounds it)");
  }
  await start(CASH, { cash: 500 });
  expect(await start(CASH)).toMatchObject({ budget: 500, warned: "" });
});

test("an edit of the file lowers --cash, and does not raise it", async () => {
  const { start } = openDesk();
  await start(CASH, { cash: 200 });
  expect((await start({ cash: { USDT: 9_000 } })).budget).toBe(200);
  expect((await start({ cash: { USDT: 100 } })).budget).toBe(100);
});

test.each([undefined, 50_000])(
  "a paper account with --cash %s leaves nothing to the live desk in its folder",
  async (cash) => {
    const { bind, start } = openDesk();
    bind("paper");
    expect((await start(CASH, { account: "paper", cash })).cash).toEqual({ USDT: String(cash ?? 500) });
    expect(await start(CASH)).toMatchObject({ budget: 500, warned: "" });
  },
);

test.each([
  ["damaged", (path: string) => writeFileSync(path, "{")],
  ["deleted", (path: string) => rmSync(path)],
])("%s terms are asked for again, and never mean the whole account", async (_, spoil) => {
  const { folder, start } = openDesk();
  await start(CASH);
  raiseFormat(folder.journal);
  spoil(folder.file("terms.json"));
  await expect(start(CASH)).rejects.toThrow(/terms\.json is damaged or gone.*--cash/);
  await start(CASH, { cash: 500 });
  expect((await start(CASH)).budget).toBe(500);
});

test("--whole-account is refused where it would mean nothing", async () => {
  const { start } = openDesk();
  await expect(start({ budget: 300 }, { wholeAccount: true })).rejects.toThrow("has a budget of 300");
  await expect(start(CASH, { wholeAccount: true, account: "paper" })).rejects.toThrow("holds only the scenario's cash");
});

test("--notify adds to the scenario's chats", async () => {
  const { monitor } = await openDesk().start({ ...CASH, monitor: { notify: ["slack"] } }, { notify: ["discord"] });
  expect(monitor.notify).toEqual(["slack", "discord"]);
});

test.each([
  [{ capital: 400, leverage: 2 }, 400],
  [{ leverage: 2 }, 500],
])("a released scenario with the agent %j keeps its leverage, on a budget of %i", async (agent, own) => {
  const started = await openDesk().start({ ...CASH, credit: { USDT: 500 } }, { agents: [agent] });
  expect(started).toMatchObject({ budget: 500, shares: [own] });
});

const TWO = { agents: [{}, {}] };
const divided = (a: number, b: number): object => ({
  ...CASH,
  strategies: [
    { name: "a", budget: a },
    { name: "b", budget: b },
  ],
});

test.each(["live", "paper"] as const)("%s: budgets above the cash stop a new desk, and no other", async (account) => {
  const { start } = openDesk();
  await expect(start(divided(750, 250), { ...TWO, account })).rejects.toThrow(
    "add up to 1000 USDT, but it has only 500 USDT",
  );
  await start(divided(300, 100), { ...TWO, account });
  const { warned, shares } = await start(divided(750, 250), { ...TWO, account });
  expect(warned).toContain("add up to 1000 USDT");
  expect(shares).toEqual(account === "live" ? [375, 125] : [750, 250]);
});

test("budgets that divide all the cash divide --cash alike", async () => {
  expect((await openDesk().start(divided(400, 100), { ...TWO, cash: 50 })).shares).toEqual([40, 10]);
});

test("capitals and an allocation above the cash are warnings, and weights are called ceilings", async () => {
  const desk = { ...CASH, allocation: { capital: 800, weights: { a: 3 } } };
  const { warned } = await openDesk().start(desk, { agents: [{ capital: 500 }, { capital: 250 }] });
  expect(warned).toMatch(
    /capitals .* add up to 750 USDT.*\n.*divides 800 USDT.*\n.*only ceilings.*strategies\[\]\.budget/,
  );
});

test("only a desk of an earlier release hears of changed defaults, once, and of those that concern it", async () => {
  const [fresh, earlier] = [openDesk(), openDesk()];
  fresh.bind("live", false);
  earlier.bind("live");
  const isTold = [fresh, earlier, earlier].map(({ folder }) => migrateFolder(folder, () => undefined));
  expect(isTold).toEqual([false, true, false]);

  async function toldAt(exchange: string): Promise<string> {
    const { upgraded } = await openDesk().start(CASH, { venues: [{ exchange }] });
    const lines: string[] = [];
    await tellChangedDefaults(upgraded, { label: "LIVE alpha", chats: [], log: (text) => lines.push(text) });
    return lines.join("\n");
  }
  expect(await toldAt("binance-usdm")).toMatch(/within 5%.*--all-orders.*maintenance margin.*by hand.*token/s);
  expect(await toldAt("binance")).not.toMatch(/margin|by hand|stale|unknown fate|candles/);
});
