import type { MembershipChange } from "../../src/consensus/raft/conf-change.ts";
import { configurationOf } from "../../src/consensus/raft/configuration.ts";
import type { RaftMessage } from "../../src/consensus/raft/messages.ts";
import { raftCodec } from "../../src/consensus/raft/raft-codec.ts";
import { RaftReplica } from "../../src/consensus/raft/raft-replica.ts";
import type { ReplicaDisk } from "../../src/consensus/disk.ts";
import type { Replica } from "../../src/consensus/replica.ts";
import { RandomStream } from "../../src/core/random.ts";
import type { Limits, Subject } from "../trial.ts";
import { ClusterTrial } from "../simulation/cluster-trial.ts";
import type { ProtocolFault } from "../simulation/fault-player.ts";
import { logUniform } from "../simulation/draws.ts";
import { violated } from "../simulation/violation.ts";
import { drawChange } from "./membership-draw.ts";
import { LedgerWorkload } from "./ledger-workload.ts";
import { RaftClients } from "./raft-clients.ts";
import type { RaftPlan } from "./raft-plan.ts";
import { drawRaftPlan } from "./raft-plan.ts";
import { RaftWatch } from "./raft-watch.ts";
import type { RaftWorkload } from "./raft-workload.ts";

const SECOND = 1e9;
/** After healing: some elections, snapshots to catch up, and what each client has under way. */
const LIVENESS_SECONDS = 300;
const TORN_APART_NS_MAX = 8 * SECOND;
const LIVENESS_STEP_NS = SECOND / 5;

export const raftSubject: Subject = {
  name: "raft",
  draw: (seed, limits) => new RaftTrial(seed, limits),
};

/** A replicated log under faults; then a core of it is healed, and every client must get its answers. */
class RaftTrial extends ClusterTrial<RaftMessage, RaftPlan> {
  readonly #workload: RaftWorkload;
  readonly #watch = new RaftWatch({
    stateOf: (replica) => this.#workload.stateOf(replica),
    nodes: () => this.#replicas.flatMap((replica) => (replica === undefined ? [] : [replica.node])),
  });
  readonly #replicas: (RaftReplica | undefined)[];
  /** The seat that asks for other members and leaders. */
  readonly #admin: number;
  #requests = 0;
  /** The last term that had a leader. */
  #ledTerm = 0;

  constructor(seed: number, limits: Limits) {
    super(seed, drawRaftPlan(seed, limits), {
      codec: raftCodec,
      replicasMin: 1,
      // What a follower has to save; votes and heartbeats are short.
      isLong: (message) =>
        message.kind === "snapshot-piece" || (message.kind === "append" && message.entries.length > 0),
    });
    const { cluster } = this;
    const { replicas, clients, kept, habits, ballastWords } = this.plan;
    this.#admin = replicas + clients;
    this.#replicas = Array.from({ length: replicas }, () => undefined);
    const random = RandomStream.named(seed, "clients", "tasks");
    this.#workload =
      kept.kind === "ledger"
        ? new LedgerWorkload({ ...kept, cluster, random, clients, replicas })
        : new RaftClients({ cluster, random, habits, replicas, ballastWords });
  }

  protected startClients(): void {
    this.cluster.start(this.#admin);
    this.#workload.start();
  }

  protected converge(): Readonly<Record<string, number>> {
    const { cluster } = this;
    const core = this.#core();
    this.player.healCore(core);
    this.#workload.finish();
    const untilNs = cluster.nowNs + LIVENESS_SECONDS * SECOND;
    while (!this.#hasConverged(core)) {
      if (cluster.nowNs >= untilNs) violated("liveness", this.#whatIsMissing(core));
      this.#switchOffStrangers(core);
      cluster.runUntil(cluster.nowNs + LIVENESS_STEP_NS);
    }
    this.#workload.check();
    return { transactions: this.#workload.transactions, terms: this.#watch.termMax };
  }

  protected create(seat: number, disk: ReplicaDisk): Replica<RaftMessage> {
    const { replicas, voters, options } = this.plan;
    if (seat === this.#admin) return { onStart() {}, onMessage() {}, onTimer() {} };
    if (seat >= replicas) return this.#workload.clientAt(seat);
    const configuration = configurationOf(Array.from({ length: voters }, (_, voter) => voter));
    const replica = new RaftReplica({ ...options, configuration, ...this.#workload.machineOf(seat) }, disk);
    this.#replicas[seat] = replica;
    return replica;
  }

  protected override onSend(from: number, to: number, message: RaftMessage): void {
    if (from < this.plan.replicas) this.#watch.sent(from, to, message);
  }

  protected onCrash(seat: number): void {
    this.#replicas[seat] = undefined;
    this.#watch.crashed(seat);
  }

  protected afterEvent(seat: number): void {
    const replica = this.#replicas[seat];
    if (replica === undefined) return;
    const { isLeader, term } = replica.node.state;
    if (isLeader && term > this.#ledTerm) {
      this.#ledTerm = term;
      this.player.leaderElected(seat);
    }
    this.#watch.check(seat, replica.node);
  }

  protected leader(): number {
    return this.#replicas.findIndex(
      (replica, seat) => replica !== undefined && this.cluster.isUp(seat) && replica.node.state.isLeader,
    );
  }

  protected override onProtocolFault(...[kind, random]: Parameters<ProtocolFault>): void {
    const leader = this.leader();
    if (leader < 0) return;
    const request = ++this.#requests;
    const { replicas } = this.plan;
    let message: RaftMessage = { kind: "transfer-leadership", request, to: random.integer(0, replicas - 1) };
    if (kind === "transfer" && random.chance(0.5)) this.#tearOff(random, (seat) => seat === leader);
    if (kind === "membership") {
      const change = drawChange(random, replicas);
      message = { kind: "change-membership", request, change };
      this.#tearApart(change, random);
    }
    this.cluster.act(this.#admin, (context) => context.send(leader, message));
  }

  /** Sometimes partitions joining members from leaving ones while only some know of the change. */
  #tearApart({ changes }: MembershipChange, random: RandomStream): void {
    if (random.chance(0.3)) return;
    const comes = new Set(changes.filter(({ kind }) => kind === "add-voter").map(({ replica }) => replica));
    this.#tearOff(random, (seat) => comes.has(seat));
  }

  /** Partitions the cluster during the requested change, so that an old leader may miss the new one. */
  #tearOff(random: RandomStream, isCutOff: (seat: number) => boolean): void {
    const cluster = this.cluster;
    const lastsNs = random.integer(1, TORN_APART_NS_MAX);
    cluster.at(cluster.nowNs + Math.ceil(logUniform(random, 1e6, SECOND)), () =>
      this.player.cut(lastsNs, (from, to) => isCutOff(from) !== isCutOff(to)),
    );
  }

  /**
   * The replicas that must suffice for progress: a bare majority, or all. After a membership change only all are sure
   * to.
   */
  #core(): number[] {
    const whole = this.wholeReplicas();
    return this.plan.hasBareCore ? this.drawCore(whole, Math.floor(this.plan.replicas / 2) + 1) : whole;
  }

  /**
   * A replica that never learned of its removal keeps starting elections. Without pre-vote the only remedy is an
   * operator (Ongaro 2014, section 4.2.3) that shuts down replicas which are in no configuration.
   */
  #switchOffStrangers(core: readonly number[]): void {
    for (const seat of core) {
      const others = core.filter((other) => other !== seat && this.cluster.isUp(other));
      const isMember = others.some((other) => this.#replicas[other]?.node.state.progress.has(seat));
      if (isMember || others.length === 0) this.cluster.start(seat);
      else this.cluster.crash(seat);
    }
  }

  #hasConverged(core: readonly number[]): boolean {
    const seat = this.leader();
    const leader = this.#replicas[seat]?.node;
    if (leader === undefined || this.#workload.pending(seat) > 0) return false;
    const members = leader.state.progress;
    return core.every((member) => {
      const node = this.#replicas[member]?.node;
      // A removed replica receives no more entries.
      return !members.has(member) || node?.state.log.applied === leader.state.log.lastIndex;
    });
  }

  #whatIsMissing(core: readonly number[]): string {
    const logs = core.map((seat) => {
      const state = this.#replicas[seat]?.node.state;
      return `${seat}: ${state?.role} in term ${state?.term}, applied ${state?.log.applied} of ${state?.log.lastIndex}`;
    });
    const pending = this.#workload.pending(Math.max(0, this.leader()));
    return `${LIVENESS_SECONDS} s after healing ${pending} tasks are pending; ${logs.join("; ")}`;
  }
}
