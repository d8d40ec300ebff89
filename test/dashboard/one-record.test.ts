// On a desk, the strategy, the chat, the files and the page tell the same of each trade.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SessionTrades } from "../../src/dashboard/trades/session-trades.ts";
import { DeskNews } from "../../src/live/alerts/desk-news.ts";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { DeskResults } from "../../src/live/results/desk-results.ts";
import { writeSessionReport } from "../../src/live/results/session-report.ts";
import { shownTrade, tradeList } from "../../src/runs/dashboard/trades/trade-list.ts";
import type { RoundTrip } from "../../src/results/performance/track-record.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { PairRig } from "../hedges/pair-rig.ts";

function recorded(rig: UnattendedDesk) {
  const folder = mkdtempSync(join(tmpdir(), "one-record-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const chat: string[] = [];
  const sender = { tell: (_: unknown, { text }: { text: string }) => void chat.push(text), send: () => undefined };
  const shared = { folder, market: "one", keepsAll: true, isLeader: () => true, log: () => undefined };
  let results: DeskResults;
  rig.onStart = (epoch) => {
    results = new DeskResults(rig.desk, { ...shared, epoch });
    const process = { market: "one", life: epoch };
    void new DeskNews(rig.desk, sender, {
      ...shared,
      chats: ["slack"],
      folder: new DeskFolder(folder),
      mode: "LIVE",
      process,
    });
  };
  const inFile = async (): Promise<RoundTrip[]> => {
    await writeSessionReport(folder, results.finish());
    return JSON.parse(readFileSync(join(folder, "trades.json"), "utf8")) as RoundTrip[];
  };
  const exits = (): string[] => chat.filter((text) => text.includes("EXIT"));
  return { folder, exits, inFile, page: new SessionTrades(folder) };
}

test("a hedged pair that is closed in two steps, with a crash between them, is one trade everywhere", async () => {
  const rig = new PairRig({ waits: true });
  const { folder, exits, inFile, page } = recorded(rig);
  rig.start().run(7);
  rig
    .call((agent, spot) => agent.buy(spot, { qty: 1 }))
    .price(3_100, 3_090)
    .run(5);
  rig
    .call((agent, spot) => agent.close(spot, { share: 0.5 }))
    .run(2)
    .crash()
    .start()
    .run(12);
  rig
    .price(3_200, 3_170)
    .run(5)
    .call((agent, spot) => agent.close(spot))
    .run(2);
  let nets: number[] = [];
  rig.call((agent, spot, perp) => (nets = [spot, perp].map((market) => agent.trades(market)[0].net)));

  const [pair, ...others] = await inFile();
  const legs = pair.legs?.map(({ profit }): unknown => expect.closeTo(profit, 6));
  expect([others, nets]).toEqual([[], legs]);
  expect(readFileSync(join(folder, "trades.csv"), "utf8").trim().split("\n")).toHaveLength(3);
  const { trades } = tradeList(await page.trades(null));
  expect(trades.map(({ profit }) => profit)).toEqual([expect.closeTo(pair.profit, 6)]);
  expect(trades[0].legs?.map(({ profit }) => profit)).toEqual(legs);
  expect(exits().map((text) => /; ([^;]*pair[^(]*) \(/.exec(text)?.[1])).toEqual([
    ...Array.from({ length: 3 }, () => "one leg of a hedged pair"),
    `the hedged pair has made +${pair.profit.toFixed(2)} USDT`,
  ]);
  const told = exits().reduce((sum, text) => sum + Number(/; (\S+) USDT/.exec(text)?.[1]), 0);
  expect(told).toBeCloseTo(pair.profit, 1);
});

test.each([
  ["rests at the exchange", {}],
  ["waits at the desk", { stops: "none" } as const],
])("a trailing stop that %s has its path to where it fired, in the file and on the page", async (_, rules) => {
  const rig = new UnattendedDesk({ kind: "contract", ...rules });
  const { inFile, page } = recorded(rig);
  rig
    .start()
    .submit({ side: "buy", qtyLots: 1_000, orderType: "market", exits: { trailTicks: 2_000 } })
    .run(2);
  // The last move comes between two valuations, just before the fall.
  rig.move(303_000).run(3.2).move(305_000).run(0.2);
  const resting = [...rig.desk.path.execution.orders.stops].at(0)?.plan.stop?.triggerTicks;
  rig.move(295_000).run(3);

  const [{ exits = [], exitReason }] = await inFile();
  const [{ key }] = tradeList(await page.trades(null)).trades;
  expect([exitReason, resting === undefined]).toEqual(["stop", "stops" in rules]);
  for (const path of [exits, (await shownTrade(page, null, { key })).exits]) {
    const stops = path.map(({ stop }) => stop);
    expect([stops[0], stops[1], stops.at(-1)]).toEqual([2_980.1, 3_010, (resting ?? 303_000) / 100]);
  }
});
