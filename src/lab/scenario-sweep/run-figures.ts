// One run of a scenario's sweep: its command, and what is kept of its summary. A worker does the same as the submitter.
import { printable } from "../../core/printable.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import type { Summary } from "../../results/summary/summary.ts";
import { neverAnswered } from "../../desk-host/decision-log.ts";
import { type MarketNaming, type Measures, measuresOf } from "../compare/measures.ts";
import { groupNameOf } from "../../world/scenario/groups.ts";

export interface VariantTask {
  /** The changes of the scenario, each as `path=value`. */
  readonly set: readonly string[];
  readonly seed: number;
  readonly naming: MarketNaming;
}

export interface RunFigures {
  readonly measures: Measures;
  /** The measures that are the profit of a group or a desk. */
  readonly profits: readonly string[];
  /** Clauses on what went wrong, or limits the run's worth. */
  readonly notes: readonly string[];
  readonly tape: string;
}

interface GroupProfit {
  readonly name: string;
  readonly asset: string;
  readonly agents: number;
  readonly profit: number;
}

/** The arguments of the command that makes the run. */
export function runArgs(
  { file, data }: { readonly file: string; readonly data?: string | undefined },
  { set, seed }: Pick<VariantTask, "set" | "seed">,
): string[] {
  const recording = data === undefined ? [] : ["--data", data];
  return ["run", file, ...set.flatMap((text) => ["--set", text]), "--seed", String(seed), ...recording];
}

export function figuresOf(summary: Summary, { naming }: Pick<VariantTask, "naming">): RunFigures {
  const groups = groupProfits(summary);
  const ofGroups = groups.map(({ name, asset, profit }) => [`P&L of ${name} (${asset})`, profit] as const);
  const perAgent = groups.map(
    ({ name, asset, profit, agents }) => [perAgentName(name, asset), profit / agents] as const,
  );
  // A desk with one group would repeat that group's table.
  const sharedDesks = summary.desks.filter(({ agents }) => new Set(agents.map(groupOf)).size > 1);
  return {
    measures: new Map([...ofGroups, ...measuresOf(summary, naming), ...perAgent, ...peerMeasures(summary)]),
    profits: [
      ...ofGroups.map(([name]) => name),
      ...sharedDesks.map(({ name, asset }) => `P&L of desk ${name} (${asset})`),
    ],
    notes: notesOf(summary),
    tape: summary.tape,
  };
}

/** The group that a measure is the profit per agent of. Undefined for any other measure. */
export function groupOfPerAgent(measure: string): string | undefined {
  return /^P&L per agent of (\S+)/.exec(measure)?.[1];
}

/** Whether a measure is what a group's agents have tallied themselves. */
export function isTally(measure: string): boolean {
  return measure.startsWith("tally of ");
}

/** Whether a run that lacks a measure has counted 0 of it. */
export function startsAtZero(measure: string): boolean {
  return isTally(measure) || measure.startsWith("peer messages ");
}

function peerMeasures({ peers }: Summary): Map<string, number> {
  if (peers === undefined) return new Map();
  const measures = new Map([
    ["peer messages sent", peers.sent],
    ["peer messages delivered", peers.delivered],
    ...Object.entries(peers.dropped).map(([cause, count]) => [`peer messages dropped as ${cause}`, count] as const),
  ]);
  for (const [name, figures] of Object.entries(peers.figures))
    for (const [figure, amount] of Object.entries(figures)) {
      const measure = `tally of ${groupOf({ name })}: ${printable(figure)}`;
      measures.set(measure, (measures.get(measure) ?? 0) + amount);
    }
  return measures;
}

function perAgentName(group: string, asset: string): string {
  return `P&L per agent of ${group} (${asset})`;
}

/** A summary has the groups on desks only agent by agent. */
function groupProfits({ groups, desks }: Summary): GroupProfit[] {
  const hosted = desks.flatMap(({ agents, asset }) =>
    Array.from(Map.groupBy(agents, groupOf), ([name, members]) => ({
      name,
      asset,
      agents: members.length,
      profit: sum(members.map(({ profit }) => Number(profit))),
    })),
  );
  return [...groups.map((group) => ({ ...group, profit: Number(group.profit) })), ...hosted];
}

function groupOf(agent: { readonly name: string }): string {
  return groupNameOf(agent.name);
}

function notesOf({ setAside = [], expectations, lookAhead, desks }: Summary): string[] {
  const failedGroups = new Set(setAside.map(({ agent }) => groupOf({ name: agent })));
  const traders = desks.flatMap(({ aiTraders = [] }) => aiTraders);
  const scripted = new Set(traders.filter(({ isStandIn }) => isStandIn).map(({ agent }) => groupOf({ name: agent })));
  const unanswered = new Set(traders.filter(neverAnswered).map(({ agent }) => groupOf({ name: agent })));
  return [
    ...Array.from(failedGroups, (group) => `an agent of ${group} failed and was set aside`),
    ...Array.from(scripted, (group) => `a scripted stand-in, not a language model, decided for ${group}`),
    ...Array.from(unanswered, (group) => `the model of ${group} gave no usable answer`),
    ...expectations.filter(({ isMet }) => !isMet).map(({ value }) => `${value} was not as the scenario expects`),
    ...(lookAhead === undefined ? [] : ["an agent read the future with fundamental.valueAt"]),
  ];
}
