import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { Harness } from "../test/browser/harness.ts";

// Renews the pictures of HTML reports in the docs. Each is one panel of the report of a command on its page.

const PICTURES = [
  // First, because the luck test gives no verdict after other variants have run on the same data.
  { name: "report-luck", file: "strategies/dip.ts", command: "backtest --luck 19", panel: "Without an edge" },
  {
    name: "report-sweep",
    file: "strategies/trend.ts",
    command: "sweep --data examples/synthetic-1d.csv --vary fast=10..30:10 --vary slow=20..80:20 --where fast<slow",
    panel: "Mean Sharpe",
  },
  { name: "report-stress", file: "strategies/dip.ts", command: "stress", panel: "The worst loss" },
  { name: "report-maker", file: "strategies/ladder.ts", command: "run --duration 10m", panel: "Markouts" },
  { name: "report-swarm", file: "swarm/book.yaml", command: "backtest", panel: "Growth by member" },
] as const;

const harness = new Harness();
try {
  const page = await harness.newPage({ colorScheme: "light", viewport: { width: 1000, height: 900 } });
  for (const { name, file, command, panel } of PICTURES) {
    const run = harness.record(`examples/${file}`, command.split(" "));
    await page.goto(pathToFileURL(join(run, "report.html")).href);
    await page
      .locator("details", { has: page.getByRole("heading", { name: panel }) })
      .screenshot({ path: join(import.meta.dirname, "..", "docs", "pictures", `${name}.png`) });
  }
} finally {
  await harness.close();
}
