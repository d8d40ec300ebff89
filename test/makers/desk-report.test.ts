// The maker's report of a live desk, against the model exchanges' own records.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sum } from "../../src/core/statistics/descriptive.ts";
import { DeskResults } from "../../src/live/results/desk-results.ts";
import { readSummary, writeSessionReport } from "../../src/live/results/session-report.ts";
import { PERP, SPOT } from "../hedges/pair-rig.ts";
import { type MakerOptions, MakerRig } from "./maker-rig.ts";
import { savedMaker, saveMaker } from "../../src/results/performance/sources/saved-maker.ts";

/** Behind the others' 3,000 and 3,001, so the mid stays 3,000.50. An open position is valued 0.50 from it. */
const LADDER = { bids: [{ price: 2_990, qty: 1 }], asks: [{ price: 3_050, qty: 1 }] };

function reported(options: MakerOptions) {
  const folder = mkdtempSync(join(tmpdir(), "maker-report-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const logged: string[] = [];
  const terms = {
    folder,
    market: "one",
    keepsAll: true,
    isLeader: () => true,
    log: (text: string) => void logged.push(text),
  };
  let results: DeskResults;
  class ReportedRig extends MakerRig {
    override start(): this {
      const { onStart } = this;
      this.onStart = (epoch) => {
        this.onStart = onStart;
        onStart?.(epoch);
        results = new DeskResults(this.desk, { ...terms, epoch });
      };
      return super.start();
    }
  }
  const rig = new ReportedRig(options);
  const report = async () => {
    const summary = (rig.isRunning ? results.finish() : readSummary(folder)) ?? expect.unreachable();
    const { maker = expect.unreachable(), text } = (await writeSessionReport(folder, summary)) ?? expect.unreachable();
    const lastRow = readFileSync(join(folder, "equity.ndjson"), "utf8").trimEnd().split("\n").at(-1) ?? "";
    const { profit } = JSON.parse(lastRow) as { profit: string };
    expect([sum(Object.values(maker.units)), maker.unexplained]).toEqual([Number(profit.replace(".", "")), 0]);
    return { maker, text };
  };
  return { rig, folder, logged, report };
}

test("a short position with a rebate and funding", async () => {
  const { rig, report } = reported({ venue: PERP });
  rig.accounts[PERP].feeRate = -0.0001;
  rig.keep(LADDER).hit("sell", 0.5).run(2).price(3_020).run(1);
  rig.charges.push({
    market: PERP,
    kind: "funding",
    units: -(10n ** BigInt(decimalsOf(rig))),
    atNs: rig.nowNs,
    isContinued: true,
  });
  rig.stream("down", PERP).run(1).stream("up", PERP).run(10);
  const { maker, text } = await report();
  expect(maker).toMatchObject({
    spread: 24.75,
    inventory: -10.25,
    rebates: 0.1525,
    fees: 0,
    funding: 1,
    valuation: -0.25,
    unmeasured: 0,
  });
  expect(maker.markets[0].markouts.map(({ sell }) => sell?.bp.toFixed(1))).toEqual(["162.3", "96.7", undefined]);
  expect(text).toMatch(/Spread +\+24\.75/);
  expect(text).not.toMatch(/won|Closed trades/);
});

test("a hedged maker at two venues, whose fee is taken in the coin", async () => {
  const { rig, folder, report } = reported({ venue: SPOT, isHedged: true });
  rig.keep(LADDER).hit("buy", 1).run(2).price(3_020, 3_010).run(2);
  const { maker, text } = await report();
  // The fee leaves 0.999 ether. The rest goes at the fill's price, which takes back its spread.
  expect(maker.markets).toMatchObject([
    { isHedge: false, spread: 10.5, inventory: 19.47, passiveFills: 1, position: { last: 0.999 } },
    { isHedge: true, spread: -0.4995, inventory: -10.4895, fees: -2.997, passiveFills: 0, position: { last: -0.999 } },
  ]);
  expect(maker).toMatchObject({ fees: -5.987, valuation: -0.999, unmeasured: 0 });
  expect(maker.markets[SPOT].unhedgedSeconds).toBeCloseTo(0.06, 1);
  expect(text).toMatch(/Hedge's cost +3\.50/);
  expect(readFileSync(join(folder, "fills.csv"), "utf8").match(/\w+$/gm)).toEqual(["liquidity", "maker", "taker"]);
});

test("coins from --holds are inventory and no fill, also across a crash", async () => {
  const { rig, report } = reported({ venue: SPOT, coins: 5, desk: { holds: { ETH: 2 } } });
  rig.keep(LADDER).price(3_010).run(1).hit("sell", 1).run(2).crash().price(3_030).start().run(4);
  const { maker } = await report();
  expect(maker).toMatchObject({ spread: 39.5, inventory: 39.5, fees: -3.05, unmeasured: 0, markets: [{ fills: 1 }] });
});

test("a fill just before a crash is named as unmeasured, and one while the desk is down has no spread", async () => {
  const { rig, report } = reported({ venue: PERP });
  rig.keep(LADDER).run(0.2).hit("buy", 0.5).run(0.2).crash();
  expect((await report()).maker.profit).toBe(0);
  rig.hit("buy", 0.2).run(1).start().run(4);
  const { maker } = await report();
  expect(maker).toMatchObject({
    spread: 0,
    inventory: 1.75,
    unmeasured: 5.25,
    fees: -2.093,
    markets: [{ fillsWithoutMid: 1 }],
  });
});

test("a damaged maker.json is named, and the sum still holds", async () => {
  const { rig, folder, logged, report } = reported({ venue: PERP });
  rig.keep(LADDER).hit("buy", 1).run(1).hit("sell", 1).run(2).crash();
  writeFileSync(join(folder, "maker.json"), '{"format":1,"reading":{}}');
  rig.start().run(4);
  expect((await report()).maker).toMatchObject({ spread: 0, unmeasured: 60 });
  expect(logged).toEqual([expect.stringContaining("maker.json cannot be read")]);
});

test("sums that were saved with another tick are not continued", async () => {
  const { rig, folder, report } = reported({ venue: PERP });
  rig.keep(LADDER).hit("buy", 1).run(1).hit("sell", 1).run(2).crash();
  const saved = savedMaker(folder, (text) => expect.fail(text)) ?? expect.unreachable();
  saveMaker(folder, { ...saved, markets: [{ ...saved.markets[PERP], tick: 0.1 }] });
  rig.start().run(4);
  expect((await report()).maker).toMatchObject({ spread: 0, unmeasured: 60 });
});

function decimalsOf({ desk: { options } }: MakerRig): number {
  return options.listing.assets.assets[options.reportingAsset].decimals;
}
