import type { AccountLedger } from "../../src/consensus/ledger/account-ledger.ts";
import type { RaftMessage } from "../../src/consensus/raft/messages.ts";
import type { RaftReplicaOptions } from "../../src/consensus/raft/raft-replica.ts";
import type { Replica } from "../../src/consensus/replica.ts";
import type { Keyring } from "../../src/consensus/signature.ts";
import type { RandomStream } from "../../src/core/random.ts";
import type { Nanos } from "../../src/core/units.ts";
import { coinLedger } from "../../src/testing/coins.ts";
import type { LedgerHabits } from "../ledger/ledger-clients.ts";
import { LedgerClients } from "../ledger/ledger-clients.ts";
import type { Cluster } from "../simulation/cluster.ts";
import { quickKeyring } from "../simulation/quick-keyring.ts";
import { violated } from "../simulation/violation.ts";
import type { RaftWorkload } from "./raft-workload.ts";

const BALANCE_AT_START = 1_000;
const AMOUNT_MAX = 900;

/** The ledger of all protocols: blocks of signed transactions, from clients that may spend the same money twice. */
export class LedgerWorkload implements RaftWorkload {
  readonly #accounts: Keyring;
  readonly #clients: LedgerClients<RaftMessage>;
  readonly #ledgers: AccountLedger[] = [];
  readonly #openings: ReadonlyMap<number, number>;
  readonly #blockIntervalNs: Nanos;

  constructor(options: {
    readonly cluster: Cluster<RaftMessage>;
    readonly random: RandomStream;
    readonly habits: LedgerHabits;
    readonly blockIntervalNs: Nanos;
    readonly clients: number;
    readonly replicas: number;
  }) {
    const { clients } = options;
    this.#blockIntervalNs = options.blockIntervalNs;
    this.#accounts = quickKeyring({ seed: 1, group: "accounts", signers: clients });
    this.#openings = new Map(this.#accounts.signers.map((_, account) => [account, BALANCE_AT_START]));
    this.#clients = new LedgerClients<RaftMessage>({
      ...options,
      accounts: this.#accounts,
      firstAccount: 0,
      amountMax: AMOUNT_MAX,
      finality: "for good",
      isHonest: () => true,
    });
  }

  machineOf(replica: number): Pick<RaftReplicaOptions, "machine" | "blocks"> {
    const machine = coinLedger(this.#openings);
    this.#ledgers[replica] = machine;
    const onFinal = (): void => {
      if (machine.total() === machine.supply()) return;
      violated("money is conserved", `replica ${replica} has ${machine.total()} of ${machine.supply()} coins`);
    };
    const accountKeys = this.#accounts.verifier;
    return { machine, blocks: { machine, accountKeys, intervalNs: this.#blockIntervalNs, observer: { onFinal } } };
  }

  clientAt(seat: number): Replica<RaftMessage> {
    return this.#clients.at(seat);
  }

  start(): void {
    this.#clients.start();
  }

  finish(): void {
    this.#clients.finish();
  }

  pending(leader: number): number {
    return this.#clients.pending((account) => this.#ledgers[leader].feeBudget(account));
  }

  stateOf(replica: number): string {
    return this.#ledgers[replica].hash();
  }

  get transactions(): number {
    return this.#clients.settled;
  }

  check(): void {
    // Each outcome is compared with the one before as it is reported.
  }
}
