import { join } from "node:path";

import { Harness } from "../test/browser/harness.ts";

// Renews the pictures in the docs from real runs.

const PICTURES = [
  { name: "deck", scenario: "scenarios/desk/two-strategies.yaml", address: "time=540000000000", colorScheme: "dark" },
  {
    name: "decisions",
    scenario: "scenarios/ai/trader.yaml",
    address: "view=decisions&decision=ai-2",
    colorScheme: "light",
  },
] as const;

const harness = new Harness();
try {
  for (const { name, scenario, address, colorScheme } of PICTURES) {
    const { url } = await harness.serve(["dashboard", harness.record(scenario)]);
    const page = await harness.open(`${url}&${address}`, { colorScheme });

    await page.screenshot({ path: join(import.meta.dirname, "..", "docs", "pictures", `dashboard-${name}.png`) });
  }
} finally {
  await harness.close();
}
