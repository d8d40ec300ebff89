import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { DeskNews } from "../../src/live/alerts/desk-news.ts";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { MemberCurves } from "../../src/results/performance/sources/member-curves.ts";
import { TrackRecorder } from "../../src/results/performance/track-recorder.ts";
import { summarizeDesk } from "../../src/results/summary/desk-summary.ts";
import { START_MS, SwarmRig } from "./swarm-rig.ts";

test("the daily message has a line for each member", () => {
  const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "swarm-news-")));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  const rig = new SwarmRig({ members: { a: { weight: 3 }, b: {} } }).call({
    a: (agent, eth) => agent.buy(eth, { qty: 1 }),
  });
  vi.spyOn(Date, "now").mockImplementation(() => START_MS + rig.nowNs / 1e6);
  const texts: string[] = [];
  const options = { chats: ["slack"], folder, mode: "LIVE", log: () => undefined } as const;
  const sender = { tell: (_: unknown, { text }: { text: string }) => void texts.push(text), send: () => undefined };
  void new DeskNews(rig.desk, sender, { ...options, process: { market: "one", life: 1 } });
  rig.run(2).price(3_100).until(62);
  expect(texts.find((text) => text.includes("DAILY"))).toContain(
    "\na (75%): +100.00, +96.90 in all; equity 7596.90; trading\nb (25%): +0.00, +0.00 in all; equity 2500.00; trading",
  );
});

test("a member's curve leaves transfers out", () => {
  const day = 86_400_000;
  const curves = new MemberCurves();
  const recorder = new TrackRecorder({ currency: "USDT", startingCash: 100, startMs: 0 });
  // It gains a tenth, gives half of its equity, and loses a fifth.
  const marks = [
    [0.5 * day, 10, 100],
    [1.2 * day, 10, 45],
    [1.5 * day, -1, 45],
  ];
  for (const [timeMs, profit, budget] of marks) {
    curves.mark(timeMs, [{ name: "a", profit, budget }]);
    recorder.mark(timeMs, 100 + profit, NaN);
  }
  const record = recorder.finish({ name: "book", mode: "live", instrument: "ETHUSDT" });
  const { members } = curves.addedTo(record, summarizeDesk(new SwarmRig({ members: { a: {} } }).desk));
  const growth = [1, expect.closeTo(1.1), expect.closeTo(0.88)];
  expect(members).toMatchObject([{ profit: [0, 10, -1], growth, drawdown: expect.closeTo(-0.2) as number }]);
});
