import { existsSync, realpathSync } from "node:fs";
import { ExitCode, UserError } from "../core/errors.ts";
import type { BacktestInputs } from "../lab/backtest/backtest-inputs.ts";
import { loadInputs } from "../lab/backtest/backtest-inputs.ts";
import type { BacktestManifest } from "../lab/backtest/backtest-manifest.ts";
import { fundingHash, readBacktestManifest } from "../lab/backtest/backtest-manifest.ts";
import { firstDifference, OrderTape, resultHash } from "../lab/backtest/order-tape.ts";
import { runBacktest } from "../lab/backtest/run-backtest.ts";
import { timeText } from "../lab/data/bar-time.ts";
import { locate } from "../runs/inputs/load-files.ts";
import { layoutsOf } from "../runs/inputs/moved-files.ts";
import type { ManifestFile } from "../runs/manifest.ts";
import { plural } from "../runs/performance/figure-text.ts";
import { withConsole } from "./agent-console.ts";
import { createTerminal } from "./terminal.ts";

const CHANGED = "the backtest cannot be repeated: files that entered it have changed";

interface Options {
  readonly until?: string | undefined;
  readonly fork?: boolean | undefined;
  readonly set: readonly string[];
  readonly agents?: string | undefined;
  readonly data?: string | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm replay` for the folder of a backtest. @returns the exit code */
export async function replayBacktest(run: string, options: Options): Promise<number> {
  const manifest = readBacktestManifest(run);
  if (options.until !== undefined || options.fork === true || options.set.length > 0)
    throw new UserError(
      `a backtest is replayed as a whole; to stop early or change it, add --to or --set to: ${manifest.command}`,
    );
  const tape = new OrderTape();
  const record = await withConsole("nowhere", async () =>
    runBacktest({
      ...manifest.settings,
      ...(await reload(manifest, realpathSync(run), options)),
      onCommand: tape.onCommand,
    }),
  );
  const strayMs = firstDifference(manifest.orders, tape.checkpoints);
  const result = resultHash(record);
  if (strayMs !== undefined || result !== manifest.result) {
    const what = strayMs === undefined ? "its fills or equity differ" : `it sent other orders by ${timeText(strayMs)}`;
    throw new UserError(
      `the replay is not equal: ${what}. Does the agent use Math.random, the clock or a file that has changed? The run was made with tradeswarm ${manifest.versions.tradeswarm}.`,
      { exitCode: ExitCode.failed },
    );
  }
  const terminal = createTerminal(options);
  const { bars, orders } = record.counts;
  const fills = record.fills.length;
  if (options.json === true) terminal.outJson({ proof: "equal", bars, orders, fills, result });
  else
    terminal.out(
      `equal: ${plural(orders, "order")}, ${plural(fills, "fill")} and each day's equity over ${plural(bars, "bar")}`,
    );
  return ExitCode.ok;
}

async function reload(manifest: BacktestManifest, run: string, options: Options): Promise<BacktestInputs> {
  const { files, problems } = await locate(layoutsOf(manifest.code, { run, agents: options.agents }));
  if (problems.length > 0) throw new UserError(CHANGED, { problems });
  const find = (listed: readonly ManifestFile[]): string[] =>
    (layoutsOf(listed, { run }).find((layout) => layout.every(({ path }) => existsSync(path))) ?? listed).map(
      ({ path }) => path,
    );
  const data = options.data === undefined ? find(manifest.data) : [options.data];
  const inputs = await loadInputs({
    agent: files[0].path,
    data,
    funding: find(manifest.funding).at(0),
    reading: manifest.reading,
    readsBook: manifest.settings.marketModel !== undefined,
  });
  for (const [file, found] of [
    [manifest.data.at(0), inputs.bars.sha256],
    [manifest.funding.at(0), fundingHash(inputs.funding)],
  ] as const) {
    if (file !== undefined && file.sha256 !== found)
      problems.push({ path: file.name, message: `expected SHA-256 ${file.sha256}, found ${found}` });
  }
  if (problems.length > 0) throw new UserError(CHANGED, { problems });
  return inputs;
}
