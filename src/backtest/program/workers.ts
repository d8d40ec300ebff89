import { availableParallelism } from "node:os";
import { setImmediate } from "node:timers/promises";
import * as z from "zod";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { closeProcesses } from "../host/close-processes.ts";
import type { BacktestSettings } from "../settings.ts";
import { HISTORIES_MAX } from "../histories/history-counts.ts";
import type { LuckRequest } from "../luck/luck-request.ts";
import type { Lane, Workers } from "../sweep/lanes.ts";
import { runVariant, sweepInputsOf } from "../sweep/run-variant.ts";
import { answerWarmUp } from "../sweep/warm-up-tasks.ts";

export const CONFIRM_COST = "confirmCost: true";
export const LUCK_SHAPE: Record<keyof LuckRequest, z.ZodType> = {
  luck: z.int().min(1).max(HISTORIES_MAX),
  allHistories: z.boolean(),
  confirmCost: z.boolean(),
};

interface Job extends Partial<Pick<Workers, "workers" | "signal">> {
  readonly confirmCost?: boolean | undefined;
  readonly file: string | undefined;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
}

/** A strategy's file runs on threads, and a function on this one. */
export function workersFor({ file, inputs, settings, workers = Infinity, signal, confirmCost }: Job): Workers {
  // The process that has read a Python file's `bars` would otherwise last as long as the program.
  if (file !== undefined) closeProcesses(inputs.agent);
  const shared = { ...settings, ...inputs };
  const load: Parameters<typeof runVariant>[2] = async () => {
    // Lets the caller's timers run, and so abort it.
    await setImmediate(undefined, { signal });
    return { create: inputs.agent, services: inputs.services };
  };
  const here: Lane = {
    run: (task) => runVariant(task, shared, load),
    askWarmUp: (task) => answerWarmUp(task, shared, load),
  };
  return {
    inputs: sweepInputsOf(file, inputs, settings),
    askModel: inputs.askModel,
    askService: inputs.askService,
    unconfirmed: confirmCost === true ? undefined : CONFIRM_COST,
    workers: file === undefined ? 1 : Math.min(workers, availableParallelism()),
    remote: file === undefined ? here : undefined,
  };
}
