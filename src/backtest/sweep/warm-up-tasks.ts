// What a sweep asks about its variants before it runs them.
import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../core/errors.ts";
import { type Interruption, playInterruptibly } from "../engine/interruption.ts";
import { closeProcesses } from "../host/close-processes.ts";
import { declaredNeeds, type ProbedStart, probeStart, type WarmUpNeeds } from "../engine/warm-up-probe.ts";
import {
  beginVariant,
  type Failure,
  failureOf,
  type RunTask,
  type SharedOptions,
  withinConsent,
} from "./run-variant.ts";

/** Asks what several variants need, or where the warm-up of one ends. */
export type WarmUpTask = Pick<RunTask, "seed" | "fromMs" | "isUnconfirmed"> &
  ({ readonly needsOf: readonly RunTask["parameters"][] } | { readonly startOf: RunTask["parameters"] });

export type WarmUpSummary = { readonly needs: readonly WarmUpNeeds[] } | ProbedStart;
export type WarmUpAnswer = WarmUpSummary | Failure;

export function isWarmUpTask(task: RunTask | WarmUpTask): task is WarmUpTask {
  return !("parameters" in task);
}

/** The variants of one task share a copy of the file, since to load it can take longer than a run. */
export function answerWarmUp(...given: Parameters<typeof playWarmUp>): Promise<WarmUpAnswer> {
  return withinConsent(given[0], () => playWarmUp(...given));
}

async function playWarmUp(
  task: WarmUpTask,
  shared: SharedOptions,
  load: () => Promise<{ readonly create: AgentFactory<never> }>,
  interruption?: Interruption,
): Promise<WarmUpAnswer> {
  try {
    const { create: agent } = await load();
    try {
      return await playInterruptibly(interruption, agent, () => warmUpOf(task, shared, agent));
    } finally {
      closeProcesses(agent);
    }
  } catch (error) {
    if (error instanceof UserError) return failureOf(error);
    throw error;
  }
}

function warmUpOf(task: WarmUpTask, shared: SharedOptions, agent: AgentFactory<never>): WarmUpSummary {
  const { seed, fromMs } = task;
  if ("startOf" in task)
    return probeStart({ ...beginVariant({ parameters: task.startOf, seed, fromMs }, shared), agent });
  const needsOf = (parameters: RunTask["parameters"]): WarmUpNeeds =>
    declaredNeeds({ ...beginVariant({ parameters, seed }, shared), agent });
  // A table states its warm-up in its class, for all variants.
  const ofTable = remoteOf(agent)?.tables() && needsOf(task.needsOf[0]);
  return { needs: task.needsOf.map((parameters) => ofTable ?? needsOf(parameters)) };
}
