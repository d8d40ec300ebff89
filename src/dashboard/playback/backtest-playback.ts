import { realpathSync } from "node:fs";
import { readBacktestManifest } from "../../backtest/replay/backtest-manifest.ts";
import { type Checkpoint, OrderTape, resultHash } from "../../backtest/orders/order-tape.ts";
import type { ChartIndex } from "../../runs/charts/chart-file.ts";
import { ChartReader } from "../../runs/charts/chart-reader.ts";
import { reloadInputs } from "../../backtest/replay/reload-inputs.ts";
import { type BacktestOptions, type BacktestRecord, openBacktest, runBacktest } from "../../backtest/run-backtest.ts";
import { rerunBacktest } from "../../backtest/replay/rerun-backtest.ts";
import { changedRulesText, isOfEarlierEdition } from "../../core/edition.ts";
import { UserError } from "../../core/errors.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import { BacktestFeed } from "./backtest-feed.ts";
import type { Playback, RunLocation } from "./playback.ts";
import { SwarmFeed } from "./swarm-feed.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import { SwarmQuestions } from "./swarm-questions.ts";

const DIFFERS = "its rerun differs from the stored result, and tradeswarm replay says where.";

/** A feed, and the steps that fill it. Each yields the time of its rows before it shows them. */
interface Played {
  readonly feed: Playback["feed"] & Pick<Playback, "clock">;
  readonly rows: Generator<number, void>;
}

interface Rerun {
  readonly options: BacktestOptions;
  readonly stored: ChartIndex;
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
 * @throws {UserError} if its files cannot be found as they were; also from `advance`, if it does not trade as it did
 */
export async function backtestPlayback(location: RunLocation): Promise<Playback> {
  const manifest = readBacktestManifest(location.folder);
  const { index: stored } = new ChartReader(location.folder);
  const problems: string[] = [];
  const onKept = (sentence: string): void => void (problems.includes(sentence) || problems.push(sentence));
  const inputs = await reloadInputs(manifest, realpathSync(location.folder), { ...location, onKept });
  const tape = new OrderTape();
  const onFinished = (record: BacktestRecord): void => {
    if (resultHash(record) !== manifest.result) throw new UserError(DIFFERS);
  };
  const rerun = {
    options: { ...manifest.settings, ...inputs, onCommand: tape.onCommand, plots: "none" as const },
    stored,
    onFinished,
  };
  const { feed, rows } = swarmOf(inputs.agent) === undefined ? playStrategy(rerun) : playSwarm(rerun);
  let next = rows.next();
  return {
    clock: feed.clock,
    feed,
    problems,
    advance(to) {
      while (next.done !== true && next.value <= to.timeNs && feed.clock.events < to.event) next = rows.next();
      const isSame = isSameSoFar(tape.checkpoints, manifest.orders, stored.originMs + feed.clock.nowNs / 1e6);
      return isSame ? Promise.resolve() : Promise.reject(new UserError(DIFFERS));
    },
  };
}

/** Whether a rerun has sent the stored orders up to a time, as far as their checkpoints tell. Its last one is still open. */
function isSameSoFar(rerun: readonly Checkpoint[], stored: readonly Checkpoint[], timeMs: number): boolean {
  const isBehind = (stored.at(rerun.length)?.[0] ?? Infinity) < timeMs;
  return !isBehind && rerun.slice(0, -1).every(([, digest], at) => digest === stored.at(at)?.[1]);
}

function playStrategy({ options, stored, onFinished }: Rerun): Played {
  const agents: HostedAgent[] = [];
  const opened = openBacktest({
    ...options,
    onAgent: (agent) => void agents.push(agent),
    onDecision: (event) => feed.onDecision(event),
  });
  const { cursors, nextMs, step, finish } = opened;
  const feed: BacktestFeed = new BacktestFeed(opened, stored.run);
  feed.agents = agents;
  const rows = (function* (): Generator<number, void> {
    for (let openMs = nextMs(); openMs < Infinity; openMs = nextMs()) {
      const timeNs = (openMs - stored.originMs) * 1e6;
      yield timeNs;
      feed.beginRow(timeNs);
      for (const [market, cursor] of cursors.entries()) if (cursor.openMs === openMs) feed.addBar(market, cursor);
      step();
      feed.endRow();
    }
    onFinished(finish());
  })();
  return { feed, rows };
}

function playSwarm({ options, stored, onFinished }: Rerun): Played {
  const asked = new SwarmQuestions();
  const record = runBacktest({ ...options, onDecision: (event) => asked.add(event) });
  onFinished(record);
  const feed = new SwarmFeed(record, options, asked, stored);
  const rows = (function* (): Generator<number, void> {
    while (feed.nextMs < Infinity) {
      yield (feed.nextMs - feed.originMs) * 1e6;
      feed.step();
    }
  })();
  return { feed, rows };
}
