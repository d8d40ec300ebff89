import type { ReplicaDisk } from "../../src/consensus/disk.ts";
import type { Codec, Replica } from "../../src/consensus/replica.ts";
import { RandomStream } from "../../src/core/random.ts";
import type { Trial, TrialReport } from "../trial.ts";
import { Cluster } from "./cluster.ts";
import type { Fault } from "./fault.ts";
import { faultText } from "./fault.ts";
import type { ProtocolFault } from "./fault-player.ts";
import { FaultPlayer } from "./fault-player.ts";
import type { DiskHabits } from "./faulty-disk.ts";
import { throughWords } from "./through-words.ts";
import type { Topology } from "./topology.ts";
import { Weather } from "./weather.ts";

const SECOND = 1e9;

/** The random parameters of a cluster, for any protocol. */
export interface ClusterPlan {
  readonly replicas: number;
  readonly clients: number;
  /** Under faults. */
  readonly seconds: number;
  readonly topology: Topology;
  readonly disks: DiskHabits;
  /** Messages go through the codec. */
  readonly coded: boolean;
  /** Replicas whose disks may be damaged. */
  readonly rottenMax: number;
  readonly faults: readonly Fault[];
  /** The faults that will be injected. */
  readonly keptFaults: readonly Fault[];
  readonly parameters: Readonly<Record<string, unknown>>;
}

export interface ProtocolFacts<Message> {
  readonly codec: Codec<Message>;
  /** Replicas that a smaller case needs. */
  readonly replicasMin: number;
  /** Whether a message is too long for a way that lets only short ones pass. */
  readonly isLong?: (message: Message) => boolean;
}

/**
 * A trial of a cluster, for any protocol: faults are injected, then healed, and all work must finish in time. Replicas
 * have the first seats, clients the next, and one more seat issues protocol-specific requests.
 */
export abstract class ClusterTrial<Message, Plan extends ClusterPlan> implements Trial {
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly faults: readonly string[];
  readonly size: Trial["size"];
  protected readonly seed: number;
  protected readonly plan: Plan;
  protected readonly cluster: Cluster<Message>;
  protected readonly player: FaultPlayer<Message>;

  constructor(seed: number, plan: Plan, { codec, replicasMin, isLong }: ProtocolFacts<Message>) {
    const { replicas, clients, seconds, topology, coded } = plan;
    this.seed = seed;
    this.plan = plan;
    this.parameters = plan.parameters;
    this.faults = plan.faults.map(faultText);
    this.size = { replicas, replicasMin, clients, seconds };
    this.cluster = new Cluster({
      seed,
      replicas,
      seats: topology.seats,
      weather: new Weather({ ...topology, random: RandomStream.named(seed, "network", "chance") }),
      diskHabits: plan.disks,
      create: (seat, disk) => this.create(seat, disk),
      carry: coded ? throughWords(codec) : (message) => message,
      ...(isLong === undefined ? {} : { isLong }),
      watch: {
        onSend: (from, to, message) => this.onSend?.(from, to, message),
        onDeliver: (from, to, message) => this.onDeliver?.(from, to, message),
        afterEvent: (seat) => {
          if (seat < replicas) this.afterEvent(seat);
        },
        onCrash: (seat) => {
          this.onCrash(seat);
          this.player.onCrash(seat);
        },
        onRestart: (seat) => {
          if (seat < replicas) this.onRestart?.(seat);
        },
      },
    });
    this.player = new FaultPlayer(this.cluster, plan.keptFaults, {
      leader: () => this.leader(),
      rottenMax: plan.rottenMax,
      onProtocolFault: (kind, random) => this.onProtocolFault?.(kind, random),
    });
  }

  play(): TrialReport {
    const { cluster, plan } = this;
    for (let replica = 0; replica < plan.replicas; replica++) cluster.start(replica);
    this.startClients();
    cluster.runUntil(plan.seconds * SECOND);
    const made = this.converge();
    const { events, messages, crashes, nowNs } = cluster;
    return { seed: this.seed, durationNs: nowNs, events, counts: { messages, crashes, ...made } };
  }

  trail(): string[] {
    const { replicas } = this.plan;
    return this.cluster.trail.lines((seat) => {
      if (seat < 0) return "all      ";
      return seat < replicas ? `replica ${seat}` : `client ${seat - replicas}`;
    });
  }

  /** Replicas whose disks are whole. */
  protected wholeReplicas(): number[] {
    return Array.from({ length: this.plan.replicas }, (_, replica) => replica).filter(
      (replica) => this.cluster.diskOf(replica).rotten === 0,
    );
  }

  /** Takes away any of them until so many are left. */
  protected drawCore(from: readonly number[], size: number): number[] {
    const random = RandomStream.named(this.seed, "core", "members");
    const core = [...from];
    while (core.length > size) core.splice(random.integer(0, core.length - 1), 1);
    return core;
  }

  protected abstract create(seat: number, disk: ReplicaDisk): Replica<Message>;
  protected abstract startClients(): void;
  /** Ends all faults. @returns what the protocol has made, by name @throws {Violation} when the core does not converge */
  protected abstract converge(): Readonly<Record<string, number>>;
  /** A replica that takes itself for the leader, or -1. */
  protected abstract leader(): number;
  /** A replica has handled an event. */
  protected abstract afterEvent(replica: number): void;
  protected abstract onCrash(seat: number): void;
  protected onRestart?(replica: number): void;
  protected onSend?(from: number, to: number, message: Message): void;
  protected onDeliver?(from: number, to: number, message: Message): void;
  protected onProtocolFault?(...fault: Parameters<ProtocolFault>): void;
}
