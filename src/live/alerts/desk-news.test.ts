import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { describe, expect, onTestFinished, test, vi } from "vitest";

import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import type { KillGrade } from "../../desk/model/kill-grade.ts";
import { OUTSIDE_HANDS } from "../../desk/monitor/kill-sources.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import { Side } from "../../model/side.ts";
import { summarizeDesk } from "../../results/summary/desk-summary.ts";
import { UnattendedDesk } from "../../testing/desk/unattended-desk.ts";
import { DeskFolder } from "../desk/desk-folder.ts";
import type { AlertSender } from "./alert-sender.ts";
import { DeskNews } from "./desk-news.ts";

const BUY = { side: "buy", qtyLots: 1_000, orderType: "market", tag: "dip" } as const;
const BRACKET = { ...BUY, exits: { stopTicks: 297_000, profitTicks: 305_000 } };

function session(kind: "spot" | "contract") {
  const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "desk-news-")));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  const rig = new UnattendedDesk({ kind, fields: "supervise: {}, monitor: { notify: [slack] }" });
  vi.spyOn(Date, "now").mockImplementation(() => Date.parse("2026-03-02T23:59:30Z") + rig.nowNs / 1e6);
  const texts: string[] = [];
  const sender: Pick<AlertSender, "tell" | "send"> = {
    tell: (_, { text }) => void texts.push(text),
    send: (_, { to, state, alert }, onDelivered) => {
      if (to.kind === "slack") texts.push(`ALERT ${alert.kind.name} ${state}`);
      onDelivered?.();
    },
  };
  const options = { chats: ["slack"], folder, mode: "LIVE", log: (text: string) => void texts.push(text) } as const;
  rig.onStart = (life) => void new DeskNews(rig.desk, sender, { ...options, process: { market: "one", life } });
  const told = (word: string): string[] => texts.filter((text) => text.includes(word));
  const results = (): number[] => told("EXIT").map((text) => Number(/; (\S+) USDT/.exec(text)?.[1]));
  const operate = (action: "engageKill" | "releaseKill", grade: KillGrade, by: "operator" | "shutdown"): void => {
    const scope = rig.desk.path.risk.desk.scopes.portfolio.number;
    rig.hand(
      deskOperation(DeskAction[action], { scope, grade: KILL_GRADES.indexOf(grade), item: OUTSIDE_HANDS.indexOf(by) }),
    );
    rig.run(3);
  };
  return { rig: rig.start(), told, results, operate, folder, profit: () => Number(summarizeDesk(rig.desk).profit) };
}

describe.each(["spot", "contract"] as const)("in a %s market", (kind) => {
  test.each([
    ["stop", 296_000],
    ["target", 305_100],
  ])("a %s that fills while the desk is away has its result after all fees", (reason, ticks) => {
    const { rig, told, results, profit } = session(kind);
    rig.submit(BRACKET).run(2).crash().move(ticks).run(2).start().run(12).crash().start().run(3);
    expect(told("ENTRY")).toEqual([
      `LIVE alpha: ENTRY a-1 bought 0.1000 ETHUSDT at 3000.10 on X; now holds ${kind === "spot" ? "0.0999" : "0.1000"}; stop 2970.00; take-profit 3050.00; tag: dip (2026-03-02 23:59:31 UTC)`,
    ]);
    expect(told("EXIT")).toEqual([
      expect.stringContaining(`from 3000.10; now flat; reason: ${reason} (2026-03-02 23:59:33`),
    ]);
    expect(results()[0]).toBeCloseTo(profit());
  });

  test("a fill that the journal has lost is booked again, and told once", () => {
    const { rig, told, results, profit } = session(kind);
    rig.submit({ side: "buy", qtyLots: 1_000, priceTicks: 299_000 }).run(1);
    rig.faults.isDiskFull = true;
    rig.move(298_000).run(2);
    expect(told("ENTRY")).toHaveLength(1);
    rig
      .crash()
      .start()
      .run(12)
      .submit({ ...BUY, side: "sell", qtyLots: rig.held() })
      .run(2);
    expect(told("ENTRY")).toHaveLength(1);
    expect(results()).toEqual([expect.closeTo(profit())]);
  });

  test("a sale by hand and a flatten are named", () => {
    const { rig, told, results, operate, profit } = session(kind);
    rig.submit(BUY).run(1).move(301_000).byHand(Side.sell, 400).run(3);
    operate("engageKill", "flatten", "operator");
    expect(told("EXIT").join("\n")).toMatch(
      /sold 0.0400 .*closed outside the desk.*\n.*now flat; reason: flatten by operator/,
    );
    expect(results()[0] + results()[1]).toBeCloseTo(profit(), 1);
  });
});

test.each([
  ["liquidation", "liquidation by the exchange"],
  ["deleveraging", "auto-deleveraging by the exchange"],
  ["delisting", "delisting by the exchange"],
] as const)("a %s is named, and its result includes its charge", (closing, reason) => {
  const { rig, told, results, profit } = session("contract");
  rig.submit(BUY).run(1).account.closeByExchange(closing, { chargeUnits: 15e6 });
  rig.run(3);
  expect(told("EXIT")).toEqual([expect.stringContaining(`now flat; reason: ${reason}`)]);
  expect([results()[0], profit()]).toEqual([-15.61, expect.closeTo(-15.61)]);
});

test("a reversal is an exit and an entry, and a short gains when the price falls", () => {
  const { rig, told, results } = session("contract");
  rig
    .submit(BUY)
    .run(1)
    .submit({ ...BUY, side: "sell", qtyLots: 3_000, tag: "turn" })
    .run(2);
  rig.move(290_000).run(1).submit(BUY).run(2);
  expect(told("ENTRY")[1]).toContain("sold 0.2000 ETHUSDT at 3000.00 on X; now holds -0.2000; tag: turn");
  expect(results()).toEqual([-0.61, 9.4]);
});

test.each([0, 40])("the daily result spans restarts and comes once, with the desk away for %i s", (awaySeconds) => {
  const { rig, told, profit } = session("contract");
  rig.run(1).submit(BRACKET).run(1).move(305_100).run(2).submit(BUY).run(2);
  rig.crash().run(awaySeconds).start().run(30).crash().start().run(3);
  const result = `\\+${profit().toFixed(2)} USDT`;
  expect(told("DAILY")).toEqual([
    expect.stringMatching(
      `${result} since 2026-03-02 .*exits: 1, with a profit: 1; open positions: 1; ${result} in all`,
    ),
  ]);
});

test("an alert that outlasts a restart is told once, its return is news, and a shutdown is none", () => {
  const { rig, told, operate } = session("spot");
  operate("engageKill", "halt", "shutdown");
  expect(told("ALERT")).toEqual([]);
  operate("engageKill", "halt", "operator");
  rig.crash().start().run(3);
  operate("releaseKill", "halt", "operator");
  operate("engageKill", "halt", "operator");
  expect(told("ALERT")).toEqual(["firing", "resolved", "firing"].map((state) => `ALERT killEngaged ${state}`));
});

test("a damaged memory is named, and the entry price then comes from the journal", () => {
  const { rig, told, folder } = session("contract");
  rig.submit(BRACKET).run(2).crash();
  writeFileSync(folder.file("notified.json"), "{");
  rig.start().run(2).move(296_000).run(3);
  expect([told("notified.json cannot be read").length, told("from 3000.10; now flat").length]).toEqual([1, 1]);
});

test("an agent that fails alike at each start is reported once, and another failure is news", () => {
  const { rig, told } = session("spot");
  const counts = ["no bar 17", "no bar 18", "no money"].map((message) => {
    rig
      .act(() => expect.unreachable(message))
      .run(2)
      .crash()
      .start();
    return told("agentFailed firing").length;
  });
  expect(counts).toEqual([1, 1, 2]);
});

test("the daily message repeats what still blocks, with the command that ends it", () => {
  const { rig, told, folder } = session("spot");
  rig.run(1).kill("reduceOnly").run(40);
  expect(told(": BLOCKED")).toHaveLength(1);
  expect(told("DAILY RESULT")[0]).toContain(
    `STILL BLOCKED the whole desk: A person or the scenario has stopped trading (reduce only). It lasts until you resume: tradeswarm resume --desk ${folder.path}`,
  );
});
