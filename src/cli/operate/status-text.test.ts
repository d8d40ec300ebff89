import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { Side } from "../../model/side.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { statusOf } from "../../live/desk/desk-status.ts";
import { deskScenarioText } from "../../testing/desk/desk-scenario-text.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { World } from "../../world/world.ts";
import { summarizeDesk } from "../../results/summary/desk-summary.ts";
import { deskEndingText, withLastingHolds } from "../trade/desk-ending.ts";
import { LiveScreen } from "../trade/live-screen.ts";
import { killText, statusText } from "./status-text.ts";

test("a desk's status shows active strategies, the sources of its profit, and unclaimed fills", () => {
  const strategies = "    strategies: [{ name: making, switches: [{ at: 30s, to: shadow }] }]\n";
  const world = new World(parseScenario(deskScenarioText(strategies), "desk.yaml"), {
    journal: discardingJournal,
    factories: new Map(),
  });
  world.kernel.run(40 * NS_PER_SECOND);
  const [desk] = world.desks;
  for (let fill = 0; fill < 7; fill++) {
    desk.path.portfolio.bookFill({
      market: 0,
      fillId: `${fill}`,
      clientOrderId: "by hand",
      side: Side.sell,
      priceTicks: 100_050,
      qtyLots: 1_200,
      feeUnits: 0,
      feeAsset: 0,
      liquidity: "taker",
      venueTimeNs: 0,
    });
  }
  const text = statusText(statusOf(desk, { life: 1, nowNs: world.kernel.nowNs, sessions: [] }));
  expect(text).toMatch(/\n +making +shadow: requested +/);
  expect(text).toMatch(/strategy +state +P&L +unrealized +fees +fills +denied\n +making /);
  expect(text).toMatch(/making would have made -?[\d,]+\.\d\d USD in shadow/);
  expect(text).toContain(
    "fill 1 has no owner: sell 1,200 ACME at 1000.50, XSIM (unknownOrder). Assign it: tradeswarm claim 1 --agent NAME",
  );
  expect(text).toContain("and 2 more");
  // What is wrong stands above everything else.
  expect(text.indexOf("fill 1 has no owner")).toBeLessThan(text.indexOf("P&L"));

  const command = "tradeswarm reconcile --accept";
  desk.monitor.alerts.raise({ name: "shareSplit", subject: "ACME", detail: "book it", command }, world.kernel.nowNs);
  const named = statusText(statusOf(desk, { life: 1, nowNs: world.kernel.nowNs, sessions: [] }), "desks/a");
  expect(named).toContain(`book it: ${command} --desk desks/a `);
  expect(named).toContain("tradeswarm claim 1 --agent NAME --desk desks/a");
});

test("a strategy in shadow holds back only itself, and a desk's last table shows the kills that outlast it", () => {
  const switches = "[{ at: 30s, to: shadow }, { at: 41s, to: enabled }]";
  const fields = `    strategies: [{ name: making, switches: ${switches} }]
    kill: [{ at: 46s, grade: reduceOnly, scope: strategy, of: making }]\n`;
  const world = new World(parseScenario(deskScenarioText(fields), "desk.yaml"), {
    journal: discardingJournal,
    factories: new Map(),
  });
  const [desk] = world.desks;
  const statusAt = (seconds: number): DeskStatus => {
    world.kernel.run(seconds * NS_PER_SECOND);
    return statusOf(desk, { life: 1, nowNs: world.kernel.nowNs, sessions: [] });
  };
  const inShadow = statusAt(40);
  expect(statusText(inShadow)).toContain("partly held back");
  const lines: string[] = [];
  const stream = { isTTY: false, write: (text: string) => lines.push(text) > 0 };
  new LiveScreen({ title: "", isQuiet: false, stream }).show([{ name: "desk", status: inShadow }]);
  expect(lines.at(-1)).toMatch(/, making in shadow\n$/);
  expect(statusText(statusAt(45))).toMatch(/\n +making +enabled +/);

  statusAt(50);
  const { portfolio } = desk.path.risk.desk.scopes;
  const shutdown = { kind: "killEngaged", grade: "halt", by: "shutdown", atNs: 0, orders: [] } as const;
  desk.kill.follow({ ...shutdown, scope: portfolio.kind, name: portfolio.name });
  const ending = deskEndingText(withLastingHolds(summarizeDesk(desk), desk));
  expect(ending).toMatch(/\n +making +paused +/);
  expect(ending).toMatch(/\n +\w+ +enabled +/);
});

test("a desk's status shows each position's owner", () => {
  const world = new World(parseScenario(deskScenarioText(""), "desk.yaml"), {
    journal: discardingJournal,
    factories: new Map(),
  });
  const [desk] = world.desks;
  const status = (): DeskStatus => statusOf(desk, { life: 1, nowNs: world.kernel.nowNs, sessions: [] });
  let atNs = 0;
  do world.kernel.run((atNs += NS_PER_SECOND));
  while (Object.keys(status().positions[0].holders).length < 2);
  const [{ lots, holders }] = status().positions;
  expect(Object.values(holders).reduce((sum, part) => sum + part, 0)).toBe(lots);
  for (const [agent, part] of Object.entries(holders))
    expect(statusText(status())).toContain(`${agent} holds ${part} ACME at XSIM`);
});

test("a swarm's status is one table in cents, and calls a member by its name, except in a command", () => {
  const world = new World(parseScenario(deskScenarioText(""), "desk.yaml"), {
    journal: discardingJournal,
    factories: new Map(),
  });
  world.kernel.run(NS_PER_SECOND);
  const agent = "fade.BTCUSDT-1";
  const profit = "-1.4975761";
  const market = { agent, venue: "LOCAL", symbol: "BTCUSDT", qty: "0.01664" };
  const status: DeskStatus = {
    ...statusOf(world.desks[0], { life: 1, nowNs: world.kernel.nowNs, sessions: [] }),
    profit,
    profitParts: { total: profit, realized: "-0.9949", unrealized: "-0.5026761", fees: "0.9949", funding: "0" },
    agents: [{ name: agent, strategy: "fade", profit, intents: 2, fills: 1, denied: { collar: 3 }, ended: {} }],
    members: [
      {
        name: "fade",
        weight: 1,
        state: "trading",
        equity: "4998.5024239",
        profit,
        cash: "5000",
        transferred: "0",
        due: "12.5",
      },
    ],
    holdings: [{ ...market, entryPrice: "60020.66", stopPrices: [], targetPrices: [], restingQty: "0", problem: null }],
    kills: [{ scope: "agent", name: agent, grade: "reduceOnly", by: "me", gone: 0, pending: 0, unknown: [], open: [] }],
    chatProblems: [`tradeswarm resume --scope agent --of ${agent}`],
  };
  const text = statusText(status);
  expect(text.match(/P&L/g)).toHaveLength(1);
  expect(text).toMatch(
    /\n-1\.50 USD: realized -0\.99 after costs, open -0\.51\n[^]* due +fills +denied\n +fade +trading +100% +4,998\.50 +-1\.50 +12\.50 +1 +3\n/,
  );
  expect(text).toContain("fade holds 0.01664 BTCUSDT at LOCAL from 60020.66, with no stop");
  expect(text).toContain("reduceOnly agent fade (me)");
  expect(text.match(/\S+ fade\.BTCUSDT-1/g)).toEqual([`--of ${agent}`]);
});

test("a flatten says that no position is left only once no order can open one", () => {
  const done = { scope: "strategy", name: "a", grade: "flatten", by: "ann", gone: 0, pending: 0 } as const;
  const textOf = (changes: object) => killText({ ...done, unknown: [], open: [], ...changes });
  expect(textOf({})).toMatch(/; none of its positions is left open$/);
  for (const changes of [{ open: ["ETHUSDT"] }, { pending: 1 }, { unknown: ["a-1"] }, { grade: "halt" }])
    expect(textOf(changes)).not.toContain("no position");
});
