// The samples in backtests/ were written by version 0.1.0. Never regenerate them.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { readBacktestManifest } from "../../src/backtest/replay/backtest-manifest.ts";
import { OrderTape, resultHash } from "../../src/backtest/orders/order-tape.ts";
import { reloadInputs } from "../../src/backtest/replay/reload-inputs.ts";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { Workplace } from "../e2e/command-line.ts";

const SAMPLES = join(import.meta.dirname, "backtests");
const place = new Workplace();
for (const file of readdirSync(SAMPLES)) {
  const path = file.replace(/\.gz$/, "").replace(/(.*)\.json/, "runs/mean/$1/backtest.json");
  place.write(path, gunzipSync(readFileSync(join(SAMPLES, file))));
}

// They have features over weekends, answers, --from, purchases short of cash, and an instrument that ends.
test.each(["one", "three", "ticks"])("the backtest %s replays with its orders and its result", async (name) => {
  const run = place.file(`runs/mean/${name}`);
  const manifest = readBacktestManifest(run);
  const tape = new OrderTape();
  const record = runBacktest({
    ...manifest.settings,
    ...(await reloadInputs(manifest, run, {})),
    onCommand: tape.onCommand,
  });
  expect([tape.checkpoints, resultHash(record)]).toEqual([manifest.orders, manifest.result]);
});
