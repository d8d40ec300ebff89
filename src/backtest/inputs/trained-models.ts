// A model trades only after its training, as a strategy trades only after its warm-up.
import { modelPlansOf } from "../../agents/models/with-models.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../core/errors.ts";
import { readingNote } from "../../data/checks/data-findings.ts";
import { NoBars } from "../../data/series/settle-series.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import { withAllRows } from "../engine/bar-cursor.ts";
import type { BacktestData, DataSources } from "./backtest-data.ts";

type Reading = DataSources["reading"];

export interface Training {
  readonly name: string;
  readonly toMs: number;
}

export interface UnseenData extends BacktestData {
  /** Where the period begins, if a model's training has moved that. */
  readonly trainedUntilMs?: number;
}

/** Loads the data from where the training of all the agent's models has ended. @throws {UserError} if none is left */
export async function loadUnseen(
  agent: AgentFactory<never>,
  reading: Reading,
  load: (reading: Reading) => Promise<BacktestData>,
): Promise<UnseenData> {
  const last = trainingsOf(agent)
    .toSorted((a, b) => b.toMs - a.toMs)
    .at(0);
  if (last === undefined || last.toMs <= (reading.fromMs ?? -Infinity)) return load(reading);
  const learned = `${last.name} has learned from the data until ${timeText(last.toMs)}`;
  const data = await load({ ...reading, fromMs: last.toMs }).catch((error: unknown) => {
    if (!(error instanceof NoBars)) throw error;
    throw new UserError(
      `the model ${learned}, and the period has no bars after that: test it on later data, or train it on less with --to`,
    );
  });
  const hasEarlierRows = [data.bars, ...data.others].some((bars) => {
    const [chunk] = withAllRows(bars).chunks();
    return bars.role === undefined && chunk.openMs[0] < last.toMs;
  });
  if (!hasEarlierRows) return data;
  const note = readingNote(`The model ${learned}, so the backtest begins there.`);
  const finding = reading.fromMs === undefined ? note : { ...note, severity: "warning" as const };
  return { ...data, dataFindings: [...data.dataFindings, finding], trainedUntilMs: last.toMs };
}

export function trainingsOf(agent: AgentFactory<never>): Training[] {
  const members = swarmOf(agent)?.modules;
  if (members !== undefined)
    return [...members].flatMap(([member, { create }]) =>
      trainingsOf(create).map(({ name, toMs }) => ({ name: `${name} of ${member}`, toMs })),
    );
  const remote = remoteOf(agent);
  const plans = remote === undefined ? modelPlansOf(agent) : remote.plansOf(remote.loaded());
  return Object.entries(plans).flatMap(([name, { loaded }]) =>
    loaded?.trained === undefined ? [] : { name, toMs: loaded.trained.toMs },
  );
}
