import { realpathSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { readBacktestManifest } from "../../backtest/replay/backtest-manifest.ts";
import { resultHash } from "../../backtest/orders/order-tape.ts";
import { reloadInputs } from "../../backtest/replay/reload-inputs.ts";
import { type BacktestRecord, openBacktest, runBacktest } from "../../backtest/run-backtest.ts";
import { rerunBacktest } from "../../backtest/replay/rerun-backtest.ts";
import { changedRulesText, isOfEarlierEdition } from "../../core/edition.ts";
import { UserError } from "../../core/errors.ts";
import { swarmOf } from "../../runs/inputs/swarm-module.ts";
import { BacktestFeed } from "./backtest-feed.ts";
import type { Playback, RunLocation } from "./playback.ts";
import { SwarmFeed } from "./swarm-feed.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { BacktestInputs } from "../../backtest/inputs/backtest-inputs.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import { BacktestCharts } from "../trades/backtest-charts.ts";
import { BacktestTrades } from "../trades/backtest-trades.ts";
import { TradedQuestions } from "../../runs/dashboard/trades/traded-questions.ts";
import { SwarmQuestions } from "./swarm-questions.ts";

/** Rows between two chances for the server to answer. */
const SLICE_ROWS = 10_000;

type Loaded = BacktestSettings & BacktestInputs;

/** A feed, and the steps that fill it. Each yields the time of its rows before it shows them. */
interface Played {
  readonly feed: Playback["feed"] & Pick<Playback, "clock">;
  readonly rows: Generator<number, void>;
}

interface Rerun {
  readonly options: Loaded;
  /** Gives a fresh copy of the agent each time. */
  readonly load: () => Promise<Loaded>;
  readonly onFinished: (record: BacktestRecord) => void;
}

/**
 * Tries a backtest out if it is of an earlier edition, so that nothing is shown of a rerun that differs.
 * @throws {UserError} if it differs
 */
export async function checkedBacktestPlayback(location: RunLocation): Promise<Playback> {
  const manifest = readBacktestManifest(location.folder);
  if (isOfEarlierEdition(manifest)) {
    // The playback tells of kept code.
    const whereabouts = { ...location, onKept: (): void => undefined };
    const { difference } = await rerunBacktest(manifest, realpathSync(location.folder), whereabouts);
    if (difference !== undefined) throw new UserError(`${difference.reason}. ${changedRulesText(manifest)}`);
  }
  return backtestPlayback(location);
}

/**
 * Repeats a backtest on bars, one row of its data at a time.
 * @throws {UserError} if its files cannot be found as they were; also from `advance`, if it ends with another result
 */
export async function backtestPlayback(location: RunLocation): Promise<Playback> {
  const manifest = readBacktestManifest(location.folder);
  const problems: string[] = [];
  const onKept = (sentence: string): void => void (problems.includes(sentence) || problems.push(sentence));
  const load = async (): Promise<Loaded> => ({
    ...manifest.settings,
    ...(await reloadInputs(manifest, realpathSync(location.folder), { ...location, onKept })),
  });
  let repeated: BacktestRecord | undefined;
  const onFinished = (record: BacktestRecord): void => {
    if (resultHash(record) !== manifest.result)
      throw new UserError("its rerun differs from the stored result, and tradeswarm replay says where.");
    repeated = record;
  };
  const rerun = { options: await load(), load, onFinished };
  const isSwarm = swarmOf(rerun.options.agent) !== undefined;
  const { feed, rows } = isSwarm ? playSwarm(rerun) : playStrategy(rerun, manifest.period?.toMs);
  let next = rows.next();
  return {
    clock: feed.clock,
    feed,
    problems,
    get record() {
      return repeated;
    },
    async advance(to, signal) {
      while (next.done !== true && next.value <= to.timeNs && feed.clock.events < to.event) {
        next = rows.next();
        if (feed.clock.events % SLICE_ROWS === 0) await setImmediate();
        if (signal?.aborted === true) return;
      }
    },
  };
}

function playStrategy({ options, load, onFinished }: Rerun, toMs = Infinity): Played {
  const agents: HostedAgent[] = [];
  const questions = new TradedQuestions();
  const charts = new BacktestCharts();
  const { desks, cursors, originMs, currency, ofVenues, nextMs, step, finish } = openBacktest({
    ...options,
    onAgent: (agent) => {
      agents.push(agent);
      charts.watch(agent);
    },
    onDecision: (event) => {
      feed.onDecision(event);
      questions.onStep(event);
    },
  });
  const lastMs = Math.max(
    ...[options.bars, ...options.others].filter(({ role }) => role === undefined).map((bars) => bars.lastMs),
  );
  const feed: BacktestFeed = new BacktestFeed(
    desks,
    {
      ofVenues,
      ...options,
      currency,
      bars: { ...options.bars, firstMs: originMs, lastMs: Math.min(lastMs, toMs) },
    },
    charts,
  );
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
    feed.trades = new BacktestTrades(record, originMs, load, questions);
    charts.trades = feed.trades;
    onFinished(record);
  })();
  return { feed, rows };
}

function playSwarm({ options, load, onFinished }: Rerun): Played {
  const asked = new SwarmQuestions();
  const traded = new TradedQuestions();
  const charts = new BacktestCharts();
  const record = runBacktest({
    ...options,
    plots: "none",
    onAgent: (agent) => charts.watch(agent),
    onDecision: (event) => {
      asked.add(event);
      traded.onStep(event);
    },
  });
  onFinished(record);
  const feed = new SwarmFeed(record, options, asked, charts);
  charts.trades = new BacktestTrades(record, feed.originMs, load, traded);
  feed.trades = charts.trades;
  const rows = (function* (): Generator<number, void> {
    while (feed.nextMs < Infinity) {
      yield (feed.nextMs - feed.originMs) * 1e6;
      feed.step();
    }
  })();
  return { feed, rows };
}
