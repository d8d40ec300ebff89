import { join } from "node:path";

import { Harness, settled } from "../test/browser/harness.ts";

// Renews the pictures in the docs from real runs.

const PICTURES = [
  { name: "deck", scenario: "scenarios/desk/two-strategies.yaml", address: "time=1200000000000", colorScheme: "dark" },
  {
    name: "decisions",
    scenario: "scenarios/ai/trader.yaml",
    address: "view=decisions&decision=ai-4",
    colorScheme: "light",
  },
] as const;

const harness = new Harness();
try {
  for (const { name, scenario, address, colorScheme } of PICTURES) {
    const { url } = await harness.serve(["dashboard", harness.record(scenario)]);
    const page = await harness.open(`${url}&${address}`, { colorScheme });
    if (name === "decisions") await page.getByRole("button", { name: "Filled", exact: true }).click();
    await settled(page);
    await page.screenshot({ path: join(import.meta.dirname, "..", "docs", "pictures", `dashboard-${name}.png`) });
  }
} finally {
  await harness.close();
}
