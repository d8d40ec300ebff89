import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { deskView } from "../../runs/dashboard/desk-view.ts";
import { DashboardFeed } from "../../runs/dashboard/feed.ts";
import { reduce } from "../../runs/dashboard/reduce.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import { tradeList } from "../../runs/dashboard/trades/trade-list.ts";
import { UnattendedDesk, type UnattendedOptions } from "../../testing/desk/unattended-desk.ts";
import { closeOperation } from "../../desk-host/close-position.ts";
import { DeskResults } from "../../live/results/desk-results.ts";
import { earlierStarts } from "../desk/earlier-starts.ts";
import { SessionTrades } from "./session-trades.ts";
import { WHOLE_DESK } from "../../testing/dashboard-client.ts";
import { planDeskCommand } from "../desk-commands.ts";
import { holdingsOf } from "../../live/desk/holdings-status.ts";

const EXITS = { stopTicks: 297_000, profitTicks: 305_000 };
const BRACKET = { side: "buy", qtyLots: 1_000, orderType: "market", tag: "dip", exits: EXITS } as const;

function session(options: UnattendedOptions) {
  const folder = mkdtempSync(join(tmpdir(), "dashboard-trades-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const rig = new UnattendedDesk(options);
  const shared = { folder, market: "one", keepsAll: true, isLeader: () => true, log: expect.unreachable };
  rig.onStart = (epoch) => void new DeskResults(rig.desk, { ...shared, epoch });
  const close = (agent = "a-1") => rig.hand(closeOperation(rig.desk, { agent, market: 0 }));
  const stops = () =>
    Array.from(rig.desk.path.execution.orders.stops, ({ plan }) => [plan.agent, plan.stop?.triggerTicks]);
  return { rig: rig.start(), folder, close, stops, source: new SessionTrades(folder) };
}

describe.each(["spot", "contract"] as const)("in a %s market", (kind) => {
  test("closing one position takes its resting stop with it, and leaves the other agent's", async () => {
    const { rig, close, stops, source } = session({ kind });
    rig.submit(BRACKET).submit(BRACKET, 2).run(2);
    const lots = rig.held(2);
    expect(deskView(rig.desk, 0).holdings?.find(({ agent }) => agent === "a-1")).toMatchObject({
      stopTicks: 297_000,
      targetTicks: 305_000,
      cover: { problem: null },
    });
    expect(deskView(rig.desk, 0).orders.filter(({ isStop }) => isStop)).toMatchObject([
      { priceTicks: 297_000 },
      { priceTicks: 297_000 },
    ]);
    close().run(3);
    expect([rig.held(), rig.held(2), stops()]).toEqual([0, lots, [[2, 297_000]]]);
    expect(rig.desk.agents.contingent.exitsOf(1, 0).size).toBe(0);
    expect(tradeList(await source.trades(null)).trades).toMatchObject([
      { agent: "a-2", exitReason: undefined },
      { agent: "a-1", exitReason: "operator" },
    ]);
    expect(close).toThrow(/a-1 holds no/);
    expect(rig.submit(BRACKET).run(3).held()).toBeGreaterThan(0);
  });

  test("a close keeps to the limits, and goes on after a crash", () => {
    const { rig, close, stops } = session({ kind });
    rig.submit(BRACKET).run(2);
    const limit = {
      ...WHOLE_DESK,
      desk: rig.desk.name,
      key: "",
      kind: "limit",
      limit: "orderLotsMax",
      value: "400",
    } as const;
    rig.hand(planDeskCommand([rig.desk], limit).operation).run(1);
    rig.faults.delayMs = 300;
    close().run(0.2);
    expect(close).toThrow(/being closed already/);
    expect(holdingsOf(rig.desk)).toMatchObject([{ stopPrices: ["2970.00"] }]);
    rig.crash().run(1).start().run(20);
    const parts = [...rig.sent.values()].filter(({ label }) => label?.tag === "operator");
    expect(Math.max(...parts.map(({ qtyLots }) => qtyLots))).toBe(400);
    expect([rig.held(), stops()]).toEqual([0, []]);
  });

  test("only a halt with --all-orders refuses a person's close", () => {
    const { rig, close } = session({ kind });
    rig.submit(BRACKET).run(2).kill("halt", "operator, with --all-orders").run(1);
    expect(close).toThrow(/--all-orders holds back all orders/);
    rig.kill("release").kill("halt").run(2);
    expect(close().run(3).held()).toBe(0);
  });
});

test("a short position is bought back", () => {
  const { rig, close, stops } = session({ kind: "contract" });
  expect(
    rig
      .submit({ ...BRACKET, side: "sell", exits: { stopTicks: 303_000 } })
      .run(2)
      .held(),
  ).toBe(-1_000);
  expect([close().run(3).account.lots, stops()]).toEqual([0, []]);
});

test("trades, their stops, the curve and the deck's history span a crash that tore a line", async () => {
  const { rig, folder, source } = session({ kind: "spot" });
  rig.submit(BRACKET).run(2).move(305_100).run(2).move(300_000).run(1).submit(BRACKET).run(2).crash();
  appendFileSync(join(folder, "charts.ndjson"), '{"agent":"a-');
  rig.move(296_000).run(2).start().run(12).move(300_000).run(1).submit(BRACKET).run(2);
  const { trades, curve = [] } = tradeList(await source.trades(null));
  expect(trades.map(({ exitReason }) => exitReason)).toEqual([undefined, "stop", "takeProfit"]);
  for (const trade of trades)
    expect((await source.chart(trade, null)).exits[0]).toMatchObject({ stop: 2_970, target: 3_050 });
  expect(curve[0][0]).toBeLessThan(trades[2].exitMs);
  expect(curve.at(-1)?.[1]).toBeCloseTo(
    trades.reduce((sum, { profit }) => sum + profit, 0),
    1,
  );

  const kernel = { events: 0, nowNs: trades[0].exitMs * 1e6 };
  const feed = new DashboardFeed({ scenario: rig.scenario, kernel, desks: [rig.desk], mode: "LIVE" });
  const history = await earlierStarts({ folder, epoch: 2 }, reduce(undefined, feed.update({} as RunStatus)));
  expect(history.fills.map(({ id, side }) => `${id} ${side}`)).toEqual(["-3 buy", "-2 sell", "-1 buy"]);
  expect(Math.max(...history.bars.map(({ high }) => high))).toBeCloseTo(305_100, -2);
});
