/** Consensus protocols, by which replicas agree on the order of transactions. */
export type { Block, NamedBlock } from "../consensus/block.ts";
export { genesisOf, named } from "../consensus/block.ts";
export type { BlockBody } from "../consensus/block-body.ts";
export { BLOCK_TRANSACTIONS_MAX } from "../consensus/block-body.ts";
export type { AccountMachine } from "../consensus/account-machine.ts";
export { LedgerAnswer, NO_NONCE } from "../consensus/account-machine.ts";
export { blockForger } from "../consensus/byzantine/block-forger.ts";
export { Coalition } from "../consensus/byzantine/coalition.ts";
export type { CoalitionOptions } from "../consensus/byzantine/coalition.ts";
export { DeviantReplica } from "../consensus/byzantine/deviant-replica.ts";
export type { Deviation } from "../consensus/byzantine/deviant-replica.ts";
export { doubleVoter } from "../consensus/byzantine/double-voter.ts";
export { eclipser } from "../consensus/byzantine/eclipser.ts";
export type { EclipserOptions } from "../consensus/byzantine/eclipser.ts";
export { equivocatingLeader } from "../consensus/byzantine/equivocating-leader.ts";
export { lateReplica } from "../consensus/byzantine/late-replica.ts";
export type { DoubleSpender } from "../consensus/byzantine/lies.ts";
export { silentReplica } from "../consensus/byzantine/silent.ts";
export { voteWithholder } from "../consensus/byzantine/vote-withholder.ts";
export type { Outcome, Submission } from "../consensus/client-messages.ts";
export { FinalityRecord } from "../consensus/cluster/finality-record.ts";
export type { FinalBlock, FinalChain } from "../consensus/cluster/finality-record.ts";
export type {
  ClientCodec,
  LedgerCluster,
  LedgerClusterOptions,
  LedgerMember,
  LiarsMoney,
} from "../consensus/cluster/ledger-cluster.ts";
export { proofOfWorkCluster } from "../consensus/cluster/proof-of-work-cluster.ts";
export type { MiningLie, ProofOfWorkClusterOptions } from "../consensus/cluster/proof-of-work-cluster.ts";
export { raftCluster } from "../consensus/cluster/raft-cluster.ts";
export type { RaftClusterOptions } from "../consensus/cluster/raft-cluster.ts";
export { streamletCluster } from "../consensus/cluster/streamlet-cluster.ts";
export type { StreamletClusterOptions, StreamletLie } from "../consensus/cluster/streamlet-cluster.ts";
export type { Digest } from "../consensus/digest.ts";
export type { ReplicaDisk } from "../consensus/disk.ts";
/** @deprecated Use `ReplicaDisk`. */
export type { ReplicaDisk as Disk } from "../consensus/disk.ts";
export type { ChangeKind, MemberChange, MembershipChange } from "../consensus/raft/conf-change.ts";
export { configurationOf, NO_REPLICA } from "../consensus/raft/configuration.ts";
export type { Configuration } from "../consensus/raft/configuration.ts";
export type { Answer, AnswerOutcome, ClientRequest, RaftMessage } from "../consensus/raft/messages.ts";
export { RaftClient } from "../consensus/raft/raft-client.ts";
export type { ClientTask, RaftClientOptions } from "../consensus/raft/raft-client.ts";
export { raftCodec } from "../consensus/raft/raft-codec.ts";
export { RaftReplica } from "../consensus/raft/raft-replica.ts";
export type { RaftBlocksOptions, RaftObserver } from "../consensus/raft/raft-blocks.ts";
export type { RaftReplicaOptions } from "../consensus/raft/raft-replica.ts";
export type { ReadableMachine } from "../consensus/raft/replicated-state.ts";
export { AccountLedger, hashBalances } from "../consensus/ledger/account-ledger.ts";
export type { AccountLedgerOptions } from "../consensus/ledger/account-ledger.ts";
export type { Opening } from "../consensus/ledger/accounts.ts";
export {
  clearWords,
  COIN,
  LedgerKind,
  LEGS_MAX,
  markWords,
  tradeWords,
  transferWords,
} from "../consensus/ledger/ledger-transaction.ts";
export type { Leg, Mark, Trade, Transfer, Turn } from "../consensus/ledger/ledger-transaction.ts";
export { ed25519Keyring } from "../consensus/ed25519.ts";
export { keyedHashKeyring } from "../consensus/keyed-hash.ts";
export { ACCOUNT_TRANSACTIONS_MAX, Mempool, MEMPOOL_TRANSACTIONS_MAX } from "../consensus/mempool.ts";
export type { Admission, MempoolLimits, NextNonces } from "../consensus/mempool.ts";
export { SimulatedDisk } from "../consensus/simulated-disk.ts";
export { MESSAGE_WORDS_MAX, ReplicaActor } from "../consensus/replica-actor.ts";
export type { ReplicaActorOptions } from "../consensus/replica-actor.ts";
export { TRANSACTION_WORDS } from "../consensus/replica.ts";
export type { Codec, ReplicatedMachine, Replica, ReplicaContext } from "../consensus/replica.ts";
export { SIGNATURE_WORDS } from "../consensus/signature.ts";
export type { Keyring, KeyringOptions, Signature, SignatureScheme, Signer, Verifier } from "../consensus/signature.ts";
export { streamletCodec } from "../consensus/streamlet/codec.ts";
export { isProof } from "../consensus/streamlet/evidence.ts";
export type { Evidence } from "../consensus/streamlet/evidence.ts";
export type { StreamletMessage } from "../consensus/streamlet/message.ts";
export type { StreamletObserver, StreamletOptions } from "../consensus/streamlet/options.ts";
export { StreamletReplica } from "../consensus/streamlet/replica.ts";
export { epochAt, epochStartNs, leaderOf, quorumOf, REPLICAS_MAX, toleratedBy } from "../consensus/streamlet/rules.ts";
export { isSigned, signTransaction, TransactionWord } from "../consensus/transaction.ts";
export type { SignedTransaction } from "../consensus/transaction.ts";
export * as proofOfWork from "../consensus/proof-of-work/index.ts";
