import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import type { LoggedFault } from "../../network/faults/fault-log.ts";
import { FAULTS_LOGGED_MAX } from "../../network/faults/fault-log.ts";
import { ALERTS_KEPT_MAX } from "../../network/faults/network-alerts.ts";
import { drawFaultsBySpec } from "../../network/faults/random-faults.ts";
import type { Network } from "../../network/network.ts";
import { randomFaultOf } from "../../world/network-fault.ts";
import { hasEclipse, replicaNames } from "../../world/scenario/ledger-schema.ts";
import type { World } from "../../world/world.ts";
import { actorsByGroup, shortened } from "./actors-text.ts";
import { FaultReach } from "./fault-reach.ts";
import { faultText } from "./fault-text.ts";
import { grouped } from "../../core/grouped.ts";
import type { Incident } from "./incident.ts";
import type { LeaderSummary } from "./leader-summary.ts";
import { twinStresses } from "./twin-stresses.ts";

/** The faults that began before `endNs`, in order of time. */
export function summarizeFaults(world: World, endNs: Nanos, leaders: readonly LeaderSummary[]): Incident[] {
  const { network, scenario } = world;
  const others = [...eclipses(world, endNs), ...stresses(world, endNs)].sort((a, b) => a.fromNs - b.fromNs);
  if (network === undefined || network.faultLog.total === 0) return others;
  const reach = new FaultReach(world, network);
  const elected = scenario.ledger?.protocol === "raft" ? leaders : [];
  const faults = network.faultLog.entries.map((logged): Incident => {
    const { fault, begin, end } = logged;
    const untilNs = end === undefined || end.timeNs > endNs ? null : end.timeNs;
    const span = { fromNs: fault.atNs, untilNs: untilNs ?? endNs };
    const incident = { name: fault.kind, fromNs: fault.atNs, untilNs, cause: faultText(scenario, fault) };
    const idle = whyIdle(logged, network);
    if (idle !== undefined) return { ...incident, hit: [], changes: [`no effect: ${idle}`] };
    const { actors, routes } = reach.of(logged);
    const dropped = (end ?? network.counts).dropped - begin.dropped;
    const changes = [
      ...shortened(routes),
      ...shortened(leaderChanges(elected, span)),
      ...(dropped === 0 ? [] : [`packets dropped meanwhile: ${grouped(String(dropped))}`]),
      ...tradingChange(world, span),
    ];
    return { ...incident, hit: actorsByGroup(scenario, actors), changes };
  });
  return [...faults, ...others].sort((a, b) => a.fromNs - b.fromNs);
}

/** What the list of faults leaves out, a sentence each. */
export function faultNotes({ network, scenario, twinFlow }: World, endNs: Nanos): string[] {
  const notes: string[] = [];
  const { ledger, seed } = scenario;
  if (twinFlow !== undefined && twinFlow.refusedOrders > 0)
    notes.push(
      `${grouped(String(twinFlow.refusedOrders))} of the twin's orders were refused or could not trade, so its flow differs from its model`,
    );
  if (ledger?.protocol === "streamlet" && ledger.streamlet.eclipse.at > 0 && !hasEclipse(ledger))
    notes.push("ledger.streamlet.eclipse never happened: no liar has `lie: eclipse`");
  for (const protocol of ["streamlet", "proofOfWork"] as const) {
    if (ledger !== undefined && ledger.protocol !== protocol && ledger[protocol].liars.length > 0)
      notes.push(`ledger.${protocol}.liars never lied: the protocol is ${ledger.protocol}`);
  }
  if (network === undefined || scenario.network.kind !== "routed") return notes;
  const specs = scenario.network.randomFaults.map((fault) => randomFaultOf(scenario, fault));
  for (const [index, drawn] of drawFaultsBySpec(specs, { graph: network.options.graph, seed, endNs }).entries()) {
    const { what, everyNs } = specs[index];
    if (drawn.length === 0)
      notes.push(
        `network.randomFaults[${index}] (${what.kind} every ${formatDuration(everyNs)}) never happened in this run`,
      );
  }
  const { total } = network.faultLog;
  if (total > FAULTS_LOGGED_MAX) notes.push(`only the first ${FAULTS_LOGGED_MAX} of ${total} faults are listed`);
  const alerts = network.alerts.total;
  if (alerts > ALERTS_KEPT_MAX) notes.push(`only the first ${ALERTS_KEPT_MAX} of ${alerts} network alerts are listed`);
  return notes;
}

interface Span {
  readonly fromNs: Nanos;
  readonly untilNs: Nanos;
}

function whyIdle({ fault, links }: LoggedFault, network: Network): string | undefined {
  if (fault.kind === "replay" && fault.probability === 0) return "its probability is 0";
  if (fault.kind === "slowDown" && fault.factor === 1) return "its factor is 1";
  if (fault.kind === "skew" && fault.offsetNs === 0 && fault.driftPpm === 0) return "the clocks stay right";
  if (
    fault.kind === "collapse" &&
    links.every((link) => (network.links[link].spec.bandwidthBps ?? Infinity) <= fault.bandwidthBps)
  )
    return "the links are no faster than that anyway";
  return links.length > 0 || ("actors" in fault && fault.actors.length > 0)
    ? undefined
    : "it touches no link and no actor";
}

function leaderChanges(leaders: readonly LeaderSummary[], { fromNs, untilNs }: Span): string[] {
  return leaders.flatMap((leader) => {
    if (leader.untilNs < fromNs || leader.fromNs >= untilNs) return [];
    if (leader.fromNs < fromNs) return `${leader.name} ${leader.untilNs < untilNs ? "lost" : "kept"} the lead`;
    return `${leader.name} was elected after ${((leader.fromNs - fromNs) / 1e9).toFixed(1)} s`;
  });
}

/** Trades in the samples within the span, against as long a time before it, as far as there was one. */
function tradingChange({ observer: { samples, intervalNs } }: World, { fromNs, untilNs }: Span): string[] {
  const [first, last] = [
    Math.ceil(fromNs / intervalNs),
    Math.min(Math.floor(untilNs / intervalNs), samples[0].trades.length),
  ];
  const before = Math.floor(fromNs / intervalNs);
  if (last <= first || before === 0) return [];
  const rate = (from: number, to: number): string => {
    const count = samples.reduce((sum, { trades }) => sum + trades[to - 1] - (trades[from - 1] ?? 0), 0);
    return ((count * 1e9) / ((to - from) * intervalNs)).toFixed(1);
  };
  return [`trades a second: ${rate(first, last)}, before ${rate(Math.max(0, before - (last - first)), before)}`];
}

function stresses(world: World, endNs: Nanos): Incident[] {
  return twinStresses(world.scenario)
    .filter(({ fromNs }) => fromNs < endNs)
    .map(({ name, cause, fromNs, untilNs }) => ({
      name,
      cause,
      fromNs,
      untilNs: untilNs > endNs ? null : untilNs,
      hit: ["all who trade it"],
      changes: tradingChange(world, { fromNs, untilNs }),
    }));
}

function eclipses({ scenario: { ledger } }: World, endNs: Nanos): Incident[] {
  if (ledger === undefined || !hasEclipse(ledger)) return [];
  const { at, for: forNs } = ledger.streamlet.eclipse;
  if (at > endNs) return [];
  const [victim] = replicaNames(ledger);
  const untilNs = at + forNs > endNs ? null : at + forNs;
  const changes = [`${victim} reaches no replica but the attackers`];
  return [{ name: "eclipse", fromNs: at, untilNs, cause: `eclipse of ${victim}`, hit: [victim], changes }];
}
