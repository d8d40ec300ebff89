import { setTimeout as sleep } from "node:timers/promises";
import { FAILURES } from "../../agents/ai/model-protocol.ts";
import { knownCostMicroUsd, tokensOf, TYPICAL_DECISION } from "../../agents/ai/prices.ts";
import type { TraderSettings } from "../../agents/ai/settings.ts";
import { printable } from "../../core/printable.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import { loadClient } from "../../llm/model-service.ts";
import { probeAdviser, probeModel, requireModel } from "../../llm/probe.ts";
import type { AdviserModel } from "../../desk-host/decision-log.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import { whyOff } from "../../world/scenario/off-groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { countText } from "../../core/grouped.ts";
import { isPriced } from "../../agents/advice/check-payable.ts";

const HALT_LOOK_MS = 1_000;
/** An adviser may not be asked for weeks, so after an outage at the start its probe is repeated. That costs nothing while it fails. */
const PROBE_AGAIN_MS = 600_000;

type Log = (text: string) => void;

interface Probing {
  readonly log: Log;
  readonly nowNs: () => number;
  readonly signal: AbortSignal;
}

/** A group of AI traders that asks a real model. */
export interface ModelUser extends TraderSettings {
  readonly group: string;
}

/** @param desk only those on this desk; by default those on all desks that run in this process */
export function modelUsersOf(scenario: Scenario, desk?: string): ModelUser[] {
  const { population, desks } = scenario;
  const names = desk === undefined ? desks.filter(({ remote }) => !remote).map(({ name }) => name) : [desk];
  return population.flatMap((group) => {
    const settings = traderSettingsOf(group);
    if (settings === undefined || !names.includes(group.desk ?? "")) return [];
    if (whyOff(scenario, group.name) !== undefined) return [];
    return ["standIn", "mcp"].includes(settings.model.provider) ? [] : [{ ...settings, group: group.name }];
  });
}

export function mayPayAdvisers({ agents }: Scenario): boolean {
  return agents.some(({ advice }) => advice !== undefined && advice.model?.provider !== "standIn");
}

export function isUnpriced({ model }: TraderSettings): boolean {
  return !isPriced(model);
}

/** Loads the clients, and asks for missing prices, even with --quiet. */
export async function prepareModels(users: readonly ModelUser[]): Promise<void> {
  for (const { model, budget } of distinct(users).filter(isUnpriced))
    process.stderr.write(
      `warning: the price of ${model.name} is unknown: state model.usdPerMillionTokens. Unless its server reports costs, they are ` +
        `missing from the P&L, and only budget.tokensPerDay (${countText(budget.tokensPerDay)}) limits them\n`,
    );
  for (const { model } of users) await loadClient(model);
}

/** For a simulated run, which is worthless without its models. @throws {UserError} */
export async function requireModels(users: readonly ModelUser[], log: Log): Promise<void> {
  await prepareModels(users);
  for (const { model, timeout } of distinct(users))
    await requireModel(model, { log, timeoutMs: Math.ceil(timeout / 1e6) });
}

/** For a desk that already runs, because it may hold positions: a failed probe is an alert. */
export async function watchProbes(users: readonly ModelUser[], desk: Desk, probing: Probing): Promise<void> {
  await Promise.all([probeTraders(users, desk, probing), probeAdvisers(desk, probing)]);
}

async function probeTraders(users: readonly ModelUser[], desk: Desk, { log, nowNs, signal }: Probing): Promise<void> {
  for (const { model, group, timeout } of distinct(users)) {
    while (isStopped(desk) && !signal.aborted) await sleep(HALT_LOOK_MS, undefined, { ref: false });
    if (signal.aborted) return;
    const failure = await probeModel(model, { log, signal, timeoutMs: Math.ceil(timeout / 1e6) });
    if (failure === undefined || signal.aborted) continue;
    // A server that drops the tools still completes decisions, so then only a call shows that all is well.
    let isWell = false;
    desk.decisions.listeners.add((step) => {
      if (step.adviser !== undefined) return;
      const isProof =
        step.kind === "call" || (step.kind === "ended" && step.failure === null && failure.kind !== "badRequest");
      isWell ||=
        isProof && desk.decisions.totals.some((each) => each.agent === step.agent && each.model === model.name);
    });
    const detail = printable(`${model.name} failed its probe: ${failure.message}`);
    desk.monitor.alerts.raise(
      { name: "modelDown", subject: `${group}'s probe`, detail, isOver: () => isWell },
      nowNs(),
    );
  }
}

/** A strategy names its advisers' models when it starts, which may be long after the desk. */
async function probeAdvisers(desk: Desk, probing: Probing): Promise<void> {
  const probed = new Set<AdviserModel>();
  while (!probing.signal.aborted) {
    const due = isStopped(desk) ? [] : desk.decisions.adviserModels.filter((model) => !probed.has(model));
    for (const model of due) {
      probed.add(model);
      watchAdviser(model, desk, probing).catch((error: unknown) =>
        probing.log(`the probe broke off: ${String(error)}`),
      );
    }
    await sleep(HALT_LOOK_MS, undefined, { ref: false });
  }
}

async function watchAdviser(
  { model, timeoutNs }: AdviserModel,
  desk: Desk,
  { log, nowNs, signal }: Probing,
): Promise<void> {
  const options = { log, signal, timeoutMs: Math.ceil(timeoutNs / 1e6) };
  let failure = await probeAdviser(model, options);
  if (failure === undefined || signal.aborted) return;
  const isOver = (): boolean =>
    failure === undefined ||
    desk.decisions.totals.some(
      (each) => each.adviser !== undefined && each.model === model.name && each.hasAnswered === true,
    );
  const detail = printable(
    `${model.name} failed its probe, so its advisers would answer with otherwise: ${failure.message}`,
  );
  desk.monitor.alerts.raise(
    { name: "modelDown", subject: `the advisers' probe of ${model.name}`, detail, isOver },
    nowNs(),
  );
  while (failure !== undefined && FAILURES[failure.kind] === "transient") {
    await sleep(PROBE_AGAIN_MS, undefined, { ref: false });
    if (signal.aborted || isOver()) return;
    if (!isStopped(desk)) failure = await probeAdviser(model, options);
  }
}

/** A probe is paid for too, so a stopped desk sends none. */
function isStopped({ kill }: Desk): boolean {
  return kill.engaged.some(({ scope }) => scope.kind === "portfolio");
}

/** What a day of each agent may cost, between a quiet market and one that wakes it as often as it can. */
export function dayEstimates(users: readonly ModelUser[]): string[] {
  const lines = users.map(({ group, model, wake, budget }) => {
    const counts = [wake.intervalMax, wake.intervalMin].map((ns) => Math.ceil(NS_PER_DAY / ns));
    const micro = knownCostMicroUsd(model, TYPICAL_DECISION);
    const cost =
      micro === undefined
        ? "at an unknown price"
        : `for about ${counts.map((count) => ((count * micro) / 1e6).toFixed(2)).join(" to ")} USD`;
    const byUsd = micro === undefined || micro === 0 ? Infinity : (1e6 * budget.usdPerDay) / micro;
    const paid = Math.floor(Math.min(byUsd, budget.tokensPerDay / tokensOf(TYPICAL_DECISION)));
    return `${group}: ${counts.map((count) => countText(count)).join(" to ")} decisions a day with ${model.name} ${cost}; the budget pays for about ${countText(paid)}`;
  });
  return [...new Set(lines)];
}

function distinct(users: readonly ModelUser[]): ModelUser[] {
  return [...new Map(users.map((user) => [JSON.stringify(user.model), user])).values()];
}
