import type { ReplicaDisk } from "../../src/consensus/disk.ts";

import { AccountLedger } from "../../src/consensus/ledger/account-ledger.ts";
import { chainCodec } from "../../src/consensus/proof-of-work/chain-message.ts";
import type { ChainMessage } from "../../src/consensus/proof-of-work/chain-message.ts";
import { SimulatedMining } from "../../src/consensus/proof-of-work/mining.ts";
import { ProofOfWorkNode } from "../../src/consensus/proof-of-work/node.ts";
import type { Replica } from "../../src/consensus/replica.ts";
import { RandomStream } from "../../src/core/random.ts";
import { coinOpenings } from "../../src/testing/coins.ts";
import { LedgerClients } from "../ledger/ledger-clients.ts";
import type { Limits, Subject } from "../trial.ts";
import { ClusterTrial } from "../simulation/cluster-trial.ts";
import { quickKeyring } from "../simulation/quick-keyring.ts";
import { violated } from "../simulation/violation.ts";
import { forgedBlock } from "./forged-block.ts";
import { ChainWatch } from "./chain-watch.ts";
import type { MiningPlan } from "./mining-plan.ts";
import { drawMiningPlan } from "./mining-plan.ts";

const SECOND = 1e9;
/** Of rewards: the first miner's, behind the clients'. */
const FIRST_MINER_ACCOUNT = 1_000;
const AMOUNT_MAX = 900;
const ANSWERED_WITHIN_SECONDS = 600;
const AGREED_WITHIN_SECONDS = 200;
const ALONE_SECONDS = 20;

export const miningSubject: Subject = {
  name: "proof-of-work",
  draw: (seed, limits) => new MiningTrial(seed, limits),
};

/** Miners under faults; then all is well, one of them goes on, and all must follow the heaviest chain there is. */
class MiningTrial extends ClusterTrial<ChainMessage, MiningPlan> {
  readonly #accounts = quickKeyring({ seed: 1, group: "accounts", signers: 8 });
  readonly #watch: ChainWatch;
  readonly #clients: LedgerClients<ChainMessage>;
  readonly #nodes: (ProofOfWorkNode | undefined)[];
  readonly #ledgers: AccountLedger[] = [];
  readonly #minings: SimulatedMining[] = [];
  readonly #powers: number[];

  constructor(seed: number, limits: Limits) {
    super(seed, drawMiningPlan(seed, limits), { codec: chainCodec, replicasMin: 2 });
    const { replicas, clients, habits, powers, chain } = this.plan;
    this.#powers = [...powers];
    this.#watch = new ChainWatch(chain, this.#accounts.verifier);
    this.#nodes = Array.from({ length: replicas }, () => undefined);
    this.#clients = new LedgerClients<ChainMessage>({
      cluster: this.cluster,
      random: RandomStream.named(seed, "clients", "spending"),
      habits,
      clients,
      replicas,
      accounts: this.#accounts,
      firstAccount: 0,
      amountMax: AMOUNT_MAX,
      finality: "a bet",
      isHonest: () => true,
    });
  }

  protected startClients(): void {
    this.#clients.start();
  }

  protected afterEvent(replica: number): void {
    const node = this.#nodes[replica];
    if (node !== undefined) this.#watch.check(replica, node, this.#ledgers[replica]);
  }

  protected onCrash(seat: number): void {
    this.#nodes[seat] = undefined;
    this.#watch.crashed(seat);
  }

  protected converge(): Readonly<Record<string, number>> {
    const core = this.wholeReplicas();
    const cluster = this.cluster;
    this.player.healCore(core);
    this.#clients.finish();
    // One goes on mining, or two branches of the same weight could stay for ever.
    const total = this.#powers.reduce((sum, power) => sum + power, 0);
    for (const replica of this.#nodes.keys()) this.#setPower(replica, replica === core[0] ? total : 0);
    // Restart it, since its new power would only apply from the next block, which may be far off.
    cluster.crash(core[0]);
    cluster.start(core[0]);
    const aloneUntilNs = cluster.nowNs + ALONE_SECONDS * SECOND;
    cluster.runUntil(aloneUntilNs);
    const pending = (): number => this.#clients.pending((account) => this.#ledgers[core[0]].feeBudget(account));
    cluster.runUntil(aloneUntilNs + ANSWERED_WITHIN_SECONDS * SECOND, () => pending() === 0);
    if (pending() > 0) violated("liveness", `${pending()} clients get no answer`);
    this.#setPower(core[0], 0);
    cluster.runUntil(cluster.nowNs + AGREED_WITHIN_SECONDS * SECOND, () => this.#disagreement(core) === undefined);
    const problem = this.#disagreement(core);
    if (problem !== undefined) violated("agreement", problem);
    const { reorganisations, heaviest } = this.#watch;
    return { blocks: heaviest.height, reorganisations, transactions: this.#clients.settled };
  }

  #disagreement(core: readonly number[]): string | undefined {
    const tips = core.map((replica) => this.#nodes[replica]?.chain.tip);
    const place = tips.findIndex((tip) => tip?.block.id !== tips[0]?.block.id);
    if (place >= 0)
      return `${core[0]} is at height ${tips[0]?.block.height}, ${core[place]} at ${tips[place]?.block.height}`;
    const { id, height } = this.#watch.heaviest;
    const isAll = core.length === this.plan.replicas;
    return isAll && tips[0]?.block.id !== id ? `no node follows the heaviest chain, of height ${height}` : undefined;
  }

  #setPower(replica: number, hashesPerSecond: number): void {
    this.#powers[replica] = hashesPerSecond;
    this.#minings[replica].setPower(hashesPerSecond);
  }

  protected create(seat: number, disk: ReplicaDisk): Replica<ChainMessage> {
    const { replicas, chain, confirmations, announceNs } = this.plan;
    if (seat >= replicas) return this.#clients.at(seat);
    const machine = new AccountLedger({ openings: coinOpenings(chain.allocation) });
    const mining = new SimulatedMining(this.#powers[seat]);
    const node = new ProofOfWorkNode(disk, {
      parameters: chain,
      proof: "simulated",
      accountKeys: this.#accounts.verifier,
      machine,
      peers: Array.from({ length: replicas }, (_, peer) => peer).filter((peer) => peer !== seat),
      account: FIRST_MINER_ACCOUNT + seat,
      mining,
      confirmations,
      announceNs,
    });
    this.#ledgers[seat] = machine;
    this.#minings[seat] = mining;
    this.#nodes[seat] = node;
    return node;
  }

  /** A liar builds an invalid block on the longest chain and sends it to a peer. Simulated work is not verified. */
  protected override onProtocolFault(_kind: "forgery" | "membership" | "transfer", random: RandomStream): void {
    const { chain } = this.#nodes[this.leader()] ?? {};
    const client = this.plan.replicas;
    if (chain === undefined) return;
    const block = forgedBlock(chain, this.#accounts, random);
    for (const to of this.#nodes.keys()) {
      if (random.chance(0.7)) this.cluster.act(client, (context) => context.send(to, { kind: "block", block }));
    }
  }

  /** The protocol has no leader, so the node that is furthest ahead stands in. */
  protected leader(): number {
    const works = this.#nodes.map((node) => node?.chain.tip.work ?? -1);
    return works.indexOf(Math.max(...works));
  }
}
