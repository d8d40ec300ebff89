import { join } from "node:path";

import { Harness, settled } from "../test/browser/harness.ts";
import { recordingPath } from "../test/recordings.ts";
import type { TradeList } from "../src/runs/dashboard/trades/trade-views.ts";
import { DashboardClient } from "../src/testing/dashboard-client.ts";

// Renews the pictures of the dashboard in the docs from real runs.

const PICTURES = [
  { name: "dashboard-trades", scenario: "scenarios/start.yaml", address: "view=trades", colorScheme: "dark" },
  {
    name: "dashboard-decisions",
    scenario: "scenarios/ai/trader.yaml",
    address: "view=decisions&decision=ai-2",
    colorScheme: "light",
  },
] as const;

const STRATEGY_PICTURES = {
  "dashboard-strategy": { width: 1440, height: 900 },
  "dashboard-phone": { width: 390, height: 844 },
};

const pathOf = (name: string): string => join(import.meta.dirname, "..", "docs", "pictures", `${name}.png`);
const harness = new Harness();
try {
  // The README's swarm, on real candles.
  const candles = recordingPath("market/candles/BTCUSDT_perp_1h_2020-01-01_2026-04-30.csv.gz");
  const funding = recordingPath("market/candles/BTCUSDT_perp_funding_8h_2021-05-01_2026-04-30.csv.gz");
  if (candles !== undefined && funding !== undefined) {
    const real = ["backtest", "--data", candles, "--funding", funding, "--from", "2021-05-01", "--cash", "100000"];
    const swarm = await harness.serve(["dashboard", harness.record("examples/swarm/book.yaml", real)]);
    const page = await harness.open(swarm.url, { colorScheme: "light", viewport: { width: 1400, height: 760 } });
    await page.getByRole("row", { name: /turtle/ }).waitFor();
    await settled(page);
    await page.screenshot({ path: pathOf("result") });
    await swarm.stop();
  } else console.warn('result.png is kept as it is: its candles are among the "Outside data" in CONTRIBUTING.md');
  for (const { name, scenario, address, colorScheme } of PICTURES) {
    const { url } = await harness.serve(["dashboard", harness.record(scenario)]);
    const page = await harness.open(`${url}&${address}`, { colorScheme });

    if (address === "view=trades") await page.locator(".legended").waitFor();
    await settled(page);
    await page.screenshot({ path: pathOf(name) });
  }
  const daily = "--interval 1d --set slow=1w --set oversold=45 --set width=1.5".split(" ");
  const backtest = ["backtest", "--data", "examples/synthetic-1d.csv", ...daily, "--no-check"];
  const strategy = await harness.serve(["dashboard", harness.record("examples/strategies/rsi-bollinger.ts", backtest)]);
  const reader = new DashboardClient(strategy.url);
  await reader.until(({ status }) => status.phase === "ended");
  const { trades } = await reader.get<TradeList>("/api/trades");
  for (const [name, viewport] of Object.entries(STRATEGY_PICTURES)) {
    // The last bar but one of a trade, which still has its stop.
    const page = await harness.open(`${strategy.url}&time=${trades[0].exitMs * 1e6 - 86_400e9}`, { viewport });
    await page
      .getByRole("group", { name: "Legend" })
      .getByText(/^\s*Stop/)
      .waitFor();
    if (name === "dashboard-phone") await page.getByRole("button", { name: "Timeline" }).click();
    await settled(page);
    await page.screenshot({ path: pathOf(name) });
  }
  // The paper desk of docs/live/paper.md, while it holds a position. It runs in real time, so its entry price varies.
  const local = ["--exchange", "local", "--interval", "1s", "--desks", join(harness.folder, "desks")];
  const paper = await harness.serve(["paper", "examples/strategies/dip.ts", ...local]);
  const desk = await harness.open(paper.url);
  await desk
    .getByRole("group", { name: "Legend" })
    .getByText(/^\s*Take-profit/)
    .waitFor();
  await desk.getByText("rests in the paper account").waitFor();
  await settled(desk);
  await desk.screenshot({ path: pathOf("dashboard-paper"), clip: { x: 0, y: 0, width: 1440, height: 574 } });
  await paper.stop();
  // The kill switch is there only while a run goes on.
  const { url } = await harness.serve(["run", "scenarios/start.yaml", "--demo", "--pace", "100"]);
  const client = new DashboardClient(url);
  await client.until(({ now }) => now.timeNs > 960e9);
  await client.perform({ kind: "pace", pace: 10 });
  const page = await harness.open(url);
  // A link is cut, and the follower has just traded on a message. The dots stand still in a pause.
  await client.until(({ now, history }) => {
    const latest = history.intents.findLast(({ filledLots }) => filledLots > 0);
    return now.network?.alerts.length === 1 && latest?.heard !== undefined;
  });
  await client.perform({ kind: "pause" });
  await page.reload();
  await settled(page);
  await page.screenshot({ path: pathOf("start") });
} finally {
  await harness.close();
}
