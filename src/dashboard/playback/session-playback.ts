import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import type { AgentFactory } from "../../agents/port.ts";
import { formatTimeOfDay } from "../../core/duration.ts";
import { changedRulesText, isOfEarlierEdition } from "../../core/edition.ts";
import { errorText, UserError } from "../../core/errors.ts";
import { decidesAsTaped } from "../../runs/tapes/decisions.ts";
import { findTapes } from "../../runs/tapes/find-tapes.ts";
import { TapedDesk } from "../../runs/tapes/rerun-session.ts";
import type { TapeHeader, TapeLine, WrittenTape } from "../../runs/tapes/session-tape.ts";
import { readTape } from "../../runs/tapes/session-tape.ts";
import { DashboardFeed } from "../../runs/dashboard/feed.ts";
import { loadFreshAgent } from "../../loading/inputs/agent-modules.ts";
import { locateCode } from "../../loading/inputs/load-files.ts";
import type { Whereabouts } from "../../loading/inputs/moved-files.ts";
import { isPaperAccount, readRunJson } from "../../results/kinds/run-files.ts";
import type { Playback, RunLocation } from "./playback.ts";
import { RESULT_FILES } from "../../results/summary/session-results.ts";
import { capitalOf } from "../../live/results/desk-results.ts";

const RECOMPUTED =
  "An earlier release ran this desk. Its agents' decisions are checked against its tape, while the terms of its stops are worked out by today's rules.";

/** One desk, from one start to the next. */
interface Epoch {
  readonly path: string;
  readonly header: TapeHeader;
  readonly taped: TapedDesk;
  /** For an earlier edition: a second desk that takes each step first, so that a step that differs is never shown. */
  readonly scout: TapedDesk | undefined;
}

/** A paper desk's results are inside the run of its market. */
export function sessionMode(folder: string): "PAPER" | "LIVE" {
  if (isPaperAccount(folder) || statedMode(folder) === "paper") return "PAPER";
  return [".", "../.."].some((run) => existsSync(join(folder, run, "manifest.json"))) ? "PAPER" : "LIVE";
}

/** Undefined if the desk has written no summary that can be read. */
function statedMode(folder: string): string | undefined {
  try {
    return readRunJson(folder, RESULT_FILES.summary, z.object({ mode: z.string() })).mode;
  } catch {
    return undefined;
  }
}

/**
 * Repeats all desks of a session from their tapes, in order of time; or only the `growing` tape of a running desk.
 * @throws {UserError} if none can be read
 */
export async function sessionPlayback(
  { folder, agents }: RunLocation,
  { growing, ...options }: { isThorough?: boolean; growing?: WrittenTape | undefined },
): Promise<Playback> {
  const problems: string[] = [];
  // A running desk trades its copy, and has said so itself.
  const onKept = (sentence: string): void => void (growing || problems.includes(sentence) || problems.push(sentence));
  const epochs: Epoch[] = [];
  for (const path of growing ? [growing.path] : findTapes(folder))
    await openEpoch(path, { agents, onKept }).then(
      (epoch) => epochs.push(epoch),
      (error: unknown) => problems.push(errorText(error)),
    );
  if (epochs.length === 0) throw new UserError(problems.join(" "));
  if (epochs.some(({ header }) => isOfEarlierEdition(header))) problems.push(RECOMPUTED);
  const byDesk = [...Map.groupBy(epochs, ({ header }) => header.desk).values()];
  const desks = byDesk.map(([first]) => first.taped.desk);
  const clock = { events: 0, nowNs: 0 };
  const mode = sessionMode(folder);
  const capital = desks.length === 1 ? capitalOf(epochs[0].header.scenario, desks[0]) : undefined;
  const feed = new DashboardFeed({ scenario: epochs[0].header.scenario, kernel: clock, desks, mode, capital }, options);
  const lanes = byDesk.map(async function* (own, lane): AsyncGenerator<number, undefined> {
    for (const epoch of own) {
      const { desk, epoch: number, startNs, scenario } = epoch.header;
      if (epoch !== own[0]) {
        yield startNs;
        feed.watch(epoch.taped.desk, desks[lane]);
        desks[lane] = epoch.taped.desk;
      }
      try {
        yield* steps(epoch, growing ? follow(growing) : readTape(epoch.path));
      } catch (error) {
        problems.push(
          `Epoch ${number} of ${desk} is shown up to ${formatTimeOfDay(scenario.start + clock.nowNs, 3)}: ${errorText(error)}.`,
        );
      }
    }
  });
  const step = async (lane: number): Promise<number> => (await lanes[lane].next()).value ?? Infinity;
  const nextNs = await Promise.all(lanes.map((_, lane) => step(lane)));
  return {
    clock,
    feed,
    problems,
    async advance(to, signal) {
      if (growing && nextNs[0] === Infinity) nextNs[0] = await step(0);
      while (clock.events < to.event) {
        const timeNs = Math.min(...nextNs);
        if (timeNs === Infinity || timeNs > to.timeNs || signal?.aborted === true) return;
        const lane = nextNs.indexOf(timeNs);
        clock.events++;
        clock.nowNs = Math.max(clock.nowNs, timeNs);
        nextNs[lane] = await step(lane);
      }
    },
  };
}

async function openEpoch(path: string, whereabouts: Whereabouts): Promise<Epoch> {
  const lines = readTape(path);
  const { value: first } = await lines.next();
  await lines.return(undefined);
  if (first?.[0] !== "header") throw new UserError(`${path} is missing its header.`);
  const [, header] = first;
  const { files, problems } = await locateCode(header.files, { ...whereabouts, run: realpathSync(dirname(path)) });
  if (problems.length > 0) throw new UserError(`The agents of ${header.desk} have changed`, { problems });
  const open = async (): Promise<TapedDesk> => {
    const factories = new Map<string, AgentFactory>();
    for (const file of files) if (file.role === "agent") factories.set(file.name, await loadFreshAgent(file.path));
    return new TapedDesk(header, factories);
  };
  return { path, header, taped: await open(), scout: isOfEarlierEdition(header) ? await open() : undefined };
}

/** Reads a tape as it grows, and yields undefined whenever it has caught up. */
async function* follow(tape: WrittenTape): AsyncGenerator<TapeLine | undefined> {
  for (let start = 0; ;) {
    const { path, bytes } = tape;
    if (bytes > start) yield* readTape(path, { start, end: bytes - 1 });
    else yield undefined;
    start = Math.max(start, bytes);
  }
}

/** Yields the time of each event before the desk handles it, or Infinity while the next one is not written. */
async function* steps(
  { header, taped, scout }: Epoch,
  lines: AsyncIterable<TapeLine | undefined>,
): AsyncGenerator<number, void> {
  for await (const line of lines) {
    if (line === undefined) yield Infinity;
    else if (line[0] === "end") return;
    else if (line[0] !== "step") for (const desk of [scout, taped]) desk?.take(line);
    else {
      const [, timeNs, spentNs, ...decisions] = line;
      if (scout !== undefined && !decidesAsTaped(scout.step(timeNs, spentNs), decisions))
        throw new UserError(`its replay differs there. ${changedRulesText(header).replace(/\.$/, "")}`);
      yield timeNs;
      if (!decidesAsTaped(taped.step(timeNs, spentNs), decisions))
        throw new UserError("its replay differs there, and tradeswarm parity says why");
    }
  }
  throw new UserError("the desk was cut off, or is still running");
}
