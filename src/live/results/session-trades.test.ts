import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { describe, expect, onTestFinished, test } from "vitest";

import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import { Side } from "../../model/side.ts";
import type { FillRow } from "../../results/summary/session-results.ts";
import type { UnattendedOptions } from "../../testing/desk/unattended-desk.ts";
import { UnattendedDesk } from "../../testing/desk/unattended-desk.ts";
import { capitalOf, DeskResults } from "./desk-results.ts";
import { RowFile } from "./row-file.ts";
import { writeSessionReport } from "./session-report.ts";

const BUY = { side: "buy", qtyLots: 1_000, orderType: "market", tag: "dip" } as const;
const BRACKET = { ...BUY, exits: { stopTicks: 297_000, profitTicks: 305_000 } };

function log(text: string): void {
  expect(text).toContain("the journal has restored");
}

/** @param capitals of each agent, at the first start and the later ones */
function session(options: UnattendedOptions, ...capitals: number[]) {
  const folder = mkdtempSync(join(tmpdir(), "session-trades-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const rig = new UnattendedDesk(options);
  const shared = { folder, market: "one", keepsAll: true, isLeader: () => true, log };
  const scenarioIn = (epoch: number) => {
    const capital = capitals.at(epoch - 1) ?? capitals.at(-1);
    return { ...rig.scenario, agents: rig.scenario.agents.map((group) => ({ ...group, capital })) };
  };
  let results: DeskResults;
  rig.onStart = (epoch) =>
    void (results = new DeskResults(rig.desk, { ...shared, epoch, capital: capitalOf(scenarioIn(epoch), rig.desk) }));
  const report = async () => {
    const written = (await writeSessionReport(folder, results.finish())) ?? expect.unreachable();
    const lines = readFileSync(join(folder, "trades.csv"), "utf8").trimEnd().split("\n");
    const [head, ...rows] = lines.map((line) => line.split(","));
    const trades = rows.map((row) => Object.fromEntries(head.map((name, column) => [name, row[column]])));
    return { ...written, trades, costs: Number(/Costs +(\S+)/.exec(written.text)?.[1]) };
  };
  return { rig: rig.start(), report, folder };
}

test.each([0, 1])("rows that a power cut has taken after the first %d come back from the journal", async (kept) => {
  const { rig, report, folder } = session({ kind: "spot" });
  rig.submit(BRACKET).run(2).move(296_000).run(3).crash();
  const read = (file: string): string[] => readFileSync(join(folder, file), "utf8").split(/(?<=\n)/);
  const files = ["fills.ndjson", "transfers.ndjson"];
  const counts = files.map((file) => read(file).length);
  for (const file of files)
    writeFileSync(
      join(folder, file),
      read(file)
        .slice(0, file === files[0] ? kept : 0)
        .join(""),
    );
  rig.start().run(3).crash().start().run(3);
  expect(files.map((file) => read(file).length)).toEqual(counts);
  expect((await report()).trades).toMatchObject([{ agent: "a-1", tag: "dip", exitReason: "stop" }]);
});

test("a fee that nobody could price is a doubt in the result", async () => {
  const { rig, report } = session({ kind: "contract" });
  rig.extraMsOf = (message) => {
    if (message.kind === "filled") Object.assign(message.fill, { unpriced: { asset: "BNB", amount: "0.002" } });
    return [0];
  };
  rig.submit(BUY).submit(BUY).run(3);
  expect((await report()).text.replaceAll(/\s+/g, " ")).toContain("Fees of 0.004 BNB are missing");
});

test("a trade goes on through a split, whose odd shares are paid out", async () => {
  const { rig, report } = session({ kind: "spot", stops: "none" });
  rig.account.feeRate = 0;
  rig
    .changeRules({ maySplit: true })
    .submit({ ...BUY, qtyLots: 1_005 })
    .run(3);
  rig.account.baseUnits = (rig.account.baseUnits / 1_005) * 100;
  rig
    .move(3_000_000)
    .run(5)
    .hand(deskOperation(DeskAction.acceptAccounts, { scope: 0 }))
    .run(5);
  rig
    .move(3_030_000)
    .submit({ ...BUY, side: "sell", qtyLots: 100 })
    .run(3);
  const { trades, text } = await report();
  expect(trades.map(({ profit, drawdown }) => [Number(profit), Number(drawdown)])).toEqual([
    [expect.closeTo(3, 1), expect.closeTo(0, 3)],
  ]);
  expect(text).toMatch(/Net return .* \+1\.00% +\+?2\.99 USDT/);
});

test("a liquidation is named in the agents' trades, which share its fee and charge", async () => {
  const { rig, report } = session({ kind: "contract" });
  rig.submit(BUY).submit(BUY, 2).run(1).account.closeByExchange("liquidation", { chargeUnits: 15e6 });
  rig.run(12);
  const { trades, costs } = await report();
  expect(trades).toMatchObject(["a-1", "a-2"].map((agent) => ({ agent, exitReason: "liquidation" })));
  expect(trades.map(({ fees }) => Number(fees))).toEqual([expect.closeTo(8.1), expect.closeTo(8.1)]);
  expect(costs).toBeCloseTo(16.2, 1);
});

describe.each(["spot", "contract"] as const)("in a %s market", (kind) => {
  test("a sale without the desk closes the agents' trades, at its price and with its fee", async () => {
    const { rig, report } = session({ kind });
    rig.submit(BUY).submit(BUY, 2).run(1).crash().move(301_000).run(1).byHand(Side.sell, rig.account.lots);
    // So the desk has a new quote by the time it hears of the sale.
    rig.faults.delayMs = 400;
    rig.run(1).move(280_000).start().run(12);
    const { trades, costs } = await report();
    expect(trades).toMatchObject(["a-1", "a-2"].map((agent) => ({ agent, tag: "dip", exitReason: "outside" })));
    for (const { fees, exitPrice } of trades)
      expect([Number(fees), Number(exitPrice)]).toEqual([expect.closeTo(0.6), expect.closeTo(3010, 1)]);
    expect(costs).toBeCloseTo(1.21);
  });

  test("run-up and drawdown come from the quotes while the trade was open", async () => {
    const { rig, report } = session({ kind });
    rig.submit(BUY).run(3).move(303_000).run(3).move(294_000).run(3).move(300_000).run(3);
    rig
      .submit({ ...BUY, side: "sell" })
      .run(3)
      .move(310_000)
      .run(3);
    const { trades } = await report();
    expect([Number(trades[0]["runUp"]), Number(trades[0]["drawdown"])]).toEqual([
      expect.closeTo(0.01, 3),
      expect.closeTo(-0.02, 3),
    ]);
  });

  test("what the owner has bought remains the owner's trade", async () => {
    const { rig, report } = session({ kind });
    rig.submit(BUY).run(1).byHand(Side.buy, 2_000).run(1).byHand(Side.sell, rig.account.lots).run(1);
    const { trades } = await report();
    expect(trades.map(({ agent, side, qty, fees }) => [agent, side, qty, Number(fees).toFixed(2)].join())).toEqual([
      "house,long,0.2,1.20",
      "a-1,long,0.1,0.60",
    ]);
  });

  test.each([
    ["stop", 296_000],
    ["takeProfit", 305_100],
  ])("a %s is named, also if it filled while the desk was away", async (exitReason, ticks) => {
    const { rig, report } = session({ kind });
    rig.submit(BRACKET).run(1).move(ticks).run(2).move(300_000).run(1);
    const before = await report();
    rig.submit(BRACKET).run(1).crash().move(ticks).run(2).move(280_000).start().run(12);
    const { trades, costs } = await report();
    expect(trades).toMatchObject([0, 1].map(() => ({ tag: "dip", exitReason })));
    expect(costs - before.costs).toBeCloseTo(0.6, 1);
  });
});

test("a stop that leaves dust is still the reason for the exit", async () => {
  const { rig, report } = session({});
  rig.changeRules({ stepLots: 10 }).submit(BRACKET).run(1).move(296_000).run(2);
  expect((await report()).trades).toMatchObject([{ agent: "a-1", exitReason: "stop" }]);
});

test("a lower capital leaves the report's drawdown as it was, and is named", async () => {
  const { rig, report, folder } = session({ kind: "contract" }, 500, 250);
  rig
    .submit({ ...BUY, qtyLots: 2_000 })
    .run(1)
    .move(230_000)
    .run(2);
  const { maxDrawdown } = (await report()).performance;
  rig.crash().start().run(2).crash().start().run(2);
  expect([Math.abs(maxDrawdown).toFixed(2), (await report()).performance.maxDrawdown]).toEqual(["0.14", maxDrawdown]);
  expect(readFileSync(join(folder, "report.html"), "utf8")).toContain("lowered from 1000 to 500 USDT");
});

test("a report keeps venues apart, names all instruments, and measures against the strategies' capital", async () => {
  const { rig, report, folder } = session({ kind: "contract" }, 50);
  rig.byHand(Side.buy, 1_000).run(1).byHand(Side.sell, 1_000).run(1);
  const fills = new RowFile<FillRow>(join(folder, "fills.ndjson"));
  const rows = Array.from(fills.recover(), (line) => JSON.parse(line) as FillRow);
  for (const other of [{ venue: "Y" }, { symbol: "BTCUSDT" }]) for (const row of rows) fills.add({ ...row, ...other });
  fills.flush();
  const { trades, text, performance } = await report();
  expect(trades.map(({ venue, qty }) => `${venue} ${qty}`)).toEqual(["X 0.1", "Y 0.1", "X 0.1"]);
  expect(text).toContain("alpha on ETHUSDT, BTCUSDT");
  expect(performance.totalReturn).toBeCloseTo(-0.0061, 4);
});
