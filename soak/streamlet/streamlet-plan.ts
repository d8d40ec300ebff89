import { toleratedBy } from "../../src/consensus/streamlet/rules.ts";
import { RandomStream } from "../../src/core/random.ts";
import type { LiarKind } from "../../src/testing/streamlet/plan.ts";
import type { LedgerHabits } from "../ledger/ledger-clients.ts";
import { drawLedgerHabits } from "../ledger/ledger-clients.ts";
import type { Limits } from "../trial.ts";
import { logUniform, oneOf } from "../simulation/draws.ts";
import type { ClusterPlan } from "../simulation/cluster-trial.ts";
import { drawFaults, FAULT_KINDS } from "../simulation/fault.ts";
import { drawTopology } from "../simulation/topology.ts";

const SECOND = 1e9;
const SECONDS_UNDER_FAULTS = 40;
/** Liars that equivocate or forge leave more evidence. */
const LIARS: readonly LiarKind[] = [
  "silent",
  "withholds votes",
  "votes twice",
  "equivocates",
  "equivocates",
  "equivocates",
  "forges",
  "forges",
  "is late",
  "eclipses",
];
const LATENCY_MS_MAX = 40;

export interface StreamletPlan extends ClusterPlan {
  readonly liars: ReadonlyMap<number, LiarKind>;
  /** How long a message takes at most, once nothing is wrong any more. */
  readonly deltaNs: number;
  readonly habits: LedgerHabits;
  readonly hasBareCore: boolean;
}

/** Draws a cluster with fewer liars than a third, what its clients do and what goes wrong. */
export function drawStreamletPlan(seed: number, limits: Limits): StreamletPlan {
  const random = RandomStream.named(seed, "streamlet", "plan");
  const replicasDrawn = random.chance(0.75) ? 4 : 7;
  const replicas = replicasDrawn > (limits.replicas ?? Infinity) ? 4 : replicasDrawn;
  const tolerated = toleratedBy(replicas);
  const liars = new Map<number, LiarKind>();
  const count = random.chance(0.25) ? 0 : random.integer(1, toleratedBy(replicasDrawn));
  for (let i = 0; i < count; i++) {
    const [liar, kind] = [random.integer(0, replicas - 1), oneOf(random, LIARS)];
    if (liars.size < tolerated) liars.set(liar, kind);
  }
  const clients = Math.min(random.integer(1, 3), limits.clients ?? Infinity);
  const seconds = Math.min(SECONDS_UNDER_FAULTS, limits.seconds ?? Infinity);
  const topology = drawTopology(RandomStream.named(seed, "streamlet", "topology"), replicas + clients, LATENCY_MS_MAX);
  const slowestNs = topology.latencyNs.reduce((most, each) => Math.max(most, each), 0) * (1 + topology.jitter);
  const deltaNs = Math.ceil(Math.max(1.01 * slowestNs, logUniform(random, 0.4, 2) * SECOND));
  const habits = drawLedgerHabits(random);
  const disks = { torn: random.chance(0.5) ? random.uniform() : 0 };
  const coded = random.chance(0.2);
  const hasBareCore = liars.size === 0 && random.chance(0.4);
  const { mix, faults } = drawFaults(RandomStream.named(seed, "streamlet", "faults"), {
    kinds: FAULT_KINDS.filter(
      (kind) => !["membership", "transfer", "depose", "forgery", "freeze", "black hole"].includes(kind),
    ),
    replicas: replicasDrawn,
    endNs: SECONDS_UNDER_FAULTS * SECOND,
  });
  const kept = limits.faults === undefined ? faults : limits.faults.map((place) => faults[place]);
  const { latencyNs: _, ...where } = topology;
  const drawn = {
    replicas,
    liars: [...liars],
    clients,
    deltaMs: deltaNs / 1e6,
    ...habits,
    ...disks,
    coded,
    hasBareCore,
  };
  return {
    replicas,
    clients,
    seconds,
    liars,
    deltaNs,
    topology,
    habits,
    disks,
    coded,
    hasBareCore,
    rottenMax: tolerated - liars.size,
    faults,
    keptFaults: kept.filter(({ atNs }) => atNs < seconds * SECOND),
    parameters: { ...drawn, seconds, ...where, faults: mix },
  };
}
