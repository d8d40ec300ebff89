import { formatDuration } from "../../../core/duration.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import { sum } from "../../../core/statistics/descriptive.ts";
import type { DeskSummary } from "../../summary/desk-summary.ts";
import { LOCKED_IN_ASSUMES } from "../../summary/locked-in.ts";
import { modelCaveats } from "../findings/models.ts";
import type { TrackCharge, TrackDetails } from "../track-record.ts";
import type { Finding } from "../../../model/finding.ts";
import { type AdviserSummary, adviserCaveats, advisersTable, adviserSummaries } from "../findings/advisers.ts";

/** Costs that a desk's profit includes, but that belong to no fill. */
export function deskCharges({ agents, aiTraders = [], books }: DeskSummary): TrackCharge[] {
  const booked = agents.flatMap(({ name, modelCost }): TrackCharge[] =>
    modelCost === undefined ? [] : [{ kind: "model", agent: name, amount: modelCost }],
  );
  // The summary of an earlier release has the cost only in dollars.
  const inDollars = aiTraders.filter(({ agent }) => !booked.some((charge) => charge.agent === agent));
  return [
    ...booked,
    ...inDollars.map(({ agent, costMicroUsd }): TrackCharge => ({ kind: "model", agent, amount: costMicroUsd / 1e6 })),
    ...books.map(({ name, funding }): TrackCharge => ({ kind: "funding", agent: name, amount: -Number(funding) })),
  ].filter(({ amount }) => Math.abs(amount) > 0);
}

/** An adviser has its strategy's name before its own, where there are several strategies. */
export function deskAdvisers(desks: readonly Pick<DeskSummary, "agents" | "aiTraders">[]): AdviserSummary[] {
  const strategyOf = new Map(desks.flatMap(({ agents }) => agents.map(({ name, strategy }) => [name, strategy])));
  const hasSeveral = new Set(strategyOf.values()).size > 1;
  const totals = desks.flatMap(({ aiTraders = [] }) => aiTraders);
  return adviserSummaries(totals, (agent) => (hasSeveral ? strategyOf.get(agent) : undefined));
}

/** Tells of the first circuit breaker that tripped at each desk of a simulation, since trading was not free from then on. */
export function breakerFindings(desks: readonly DeskSummary[]): Finding[] {
  return desks.flatMap(({ name, alerts }): Finding[] => {
    const trips = alerts.filter(({ alert }) => alert === "breakerTripped").toSorted((a, b) => a.sinceNs - b.sinceNs);
    if (trips.length === 0) return [];
    const [{ sinceNs, endedNs, subject, detail }] = trips;
    const after = formatDuration(Math.round(sinceNs / NS_PER_MILLISECOND) * NS_PER_MILLISECOND);
    const held = endedNs === null ? ", and held to the end" : "";
    const more = trips.length > 1 ? ` It was the first of ${trips.length}.` : "";
    const sentence = `A circuit breaker${desks.length > 1 ? ` of ${name}` : ""} tripped after ${after} (${subject}, ${detail})${held}.${more} The figures include the time in which it kept the strategy from trading.`;
    return [{ check: "breaker", severity: "warning", sentence }];
  });
}

/** The parts of a track record that simulated runs and desk processes describe in the same way. */
export function deskDetails(
  desks: readonly DeskSummary[],
  capital?: number,
): ReturnType<typeof modelCaveats> & Pick<TrackDetails, "limitsBroken" | "assumptions" | "tables" | "lockedInGain"> {
  const tripped = desks
    .flatMap(({ alerts }) => alerts)
    .filter(({ alert }) => alert === "breakerTripped" || alert === "lossLimitReached");
  const totals = desks.flatMap(({ aiTraders = [] }) => aiTraders);
  const advisers = deskAdvisers(desks);
  const caveats = [modelCaveats(totals.filter(({ adviser }) => adviser === undefined)), adviserCaveats(advisers)];
  const lockedIn = desks.flatMap((desk) => desk.lockedIn ?? []);
  const lockedInGain = sum(lockedIn.map(({ gain }) => Number(gain)));
  const isLockedIn =
    lockedIn.length > 0 && Number.isFinite(lockedInGain) && new Set(desks.map(({ asset }) => asset)).size === 1;
  return {
    ...(isLockedIn && { lockedInGain }),
    stamps: caveats.flatMap(({ stamps }) => stamps),
    findings: caveats.flatMap(({ findings }) => findings),
    ...(advisers.length > 0 && { tables: [advisersTable(advisers)] }),
    limitsBroken: sum(tripped.map(({ count }) => count)),
    assumptions: [
      [
        "equity",
        `The ${capital === undefined ? "accounts' opening value" : "strategies' capital"} plus the profit from trading. A desk values positions at the bid or ask; other agents at the last trade.`,
      ],
      ...(isLockedIn ? [["locked-in gain", LOCKED_IN_ASSUMES] as const] : []),
      [
        "costs",
        "Spread and slippage are estimated from the last quote observed before each fill. Impact is not measured separately.",
      ],
      [
        "limits",
        "A loss limit that was reached or a tripped circuit breaker counts as a broken limit. An order that a limit denied does not.",
      ],
    ],
  };
}
