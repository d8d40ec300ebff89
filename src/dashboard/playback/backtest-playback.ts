import { realpathSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { readBacktestManifest } from "../../backtest/backtest-manifest.ts";
import { resultHash } from "../../backtest/order-tape.ts";
import { reloadInputs } from "../../backtest/reload-inputs.ts";
import { openBacktest } from "../../backtest/run-backtest.ts";
import { BacktestFeed } from "./backtest-feed.ts";
import type { Playback, RunLocation } from "./playback.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { BacktestInputs } from "../../backtest/backtest-inputs.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import { BacktestTrades } from "../trades/backtest-trades.ts";

/** Rows between two chances for the server to answer. */
const SLICE_ROWS = 10_000;

/** Repeats a backtest on bars, one row of its data at a time. @throws {UserError} if its files cannot be found as they were */
export async function backtestPlayback(location: RunLocation): Promise<Playback> {
  const manifest = readBacktestManifest(location.folder);
  const problems: string[] = [];
  const onKept = (sentence: string): void => void (problems.includes(sentence) || problems.push(sentence));
  const load = async (): Promise<BacktestSettings & BacktestInputs> => ({
    ...manifest.settings,
    ...(await reloadInputs(manifest, realpathSync(location.folder), { ...location, onKept })),
  });
  const agents: HostedAgent[] = [];
  const options = { ...(await load()), onAgent: (agent: HostedAgent): void => void agents.push(agent) };
  const { desks, cursors, originMs, currency, nextMs, step, finish } = openBacktest({
    ...options,
    onDecision: (event) => feed.onDecision(event),
  });
  const lastMs = Math.max(
    ...[options.bars, ...options.others].filter(({ role }) => role === undefined).map((bars) => bars.lastMs),
  );
  const feed: BacktestFeed = new BacktestFeed(desks, {
    ...options,
    currency,
    bars: { ...options.bars, firstMs: originMs, lastMs: Math.min(lastMs, manifest.period?.toMs ?? Infinity) },
  });
  feed.agents = agents;
  const rows = (function* (): Generator<number, void> {
    for (let openMs = nextMs(); openMs < Infinity; openMs = nextMs()) {
      const timeNs = (openMs - originMs) * 1e6;
      yield timeNs;
      feed.beginRow(timeNs);
      for (const [market, cursor] of cursors.entries()) if (cursor.openMs === openMs) feed.addBar(market, cursor);
      step();
      feed.endRow();
    }
    const record = finish();
    feed.trades = new BacktestTrades(record, originMs, load);
    if (resultHash(record) !== manifest.result)
      problems.push(
        "This replay differs from the recorded backtest, which only the report shows. tradeswarm replay says where.",
      );
  })();
  let next = rows.next();
  return {
    clock: feed.clock,
    feed,
    problems,
    async advance(to, signal) {
      while (next.done !== true && next.value <= to.timeNs && feed.clock.events < to.event) {
        next = rows.next();
        if (feed.clock.events % SLICE_ROWS === 0) await setImmediate();
        if (signal?.aborted === true) return;
      }
    },
  };
}
