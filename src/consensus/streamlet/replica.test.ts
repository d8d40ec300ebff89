import { describe, expect, test } from "vitest";

import { ScriptedReplica } from "../../testing/streamlet/scripted-replica.ts";
import { LedgerAnswer } from "../account-machine.ts";
import { signedTransfer } from "../../testing/streamlet/spending.ts";
import { signedProposal, signedVote } from "../byzantine/lies.ts";
import type { NamedBlock } from "../block.ts";
import { named } from "../block.ts";
import { CATCH_UP_BLOCKS_MAX } from "./catch-up.ts";
import { EPOCHS_AHEAD_MAX, EPOCHS_KEPT } from "./chain.ts";
import type { NamedProposal } from "./message.ts";
import { statementOf } from "./message.ts";

/** A replica in the first epoch of another's that comes after `from`, and that epoch. */
function listening(from = 1): { it: ScriptedReplica; epoch: number } {
  const it = new ScriptedReplica();
  const epoch = it.epochOf(2, from);
  it.enter(epoch);
  return { it, epoch };
}

describe("voting", () => {
  test("for the leader's first proposal on a longest notarised chain", () => {
    const { it, epoch } = listening();
    const proposal = it.propose(it.genesis, epoch);
    it.receiveProposal(proposal);
    expect(it.stated("vote")).toEqual([signedVote(statementOf(proposal), 0, it.keys.signers[0])]);
    expect(it.sent.filter(({ message }) => message.kind === "vote").map(({ to }) => to)).toEqual([1, 2, 3]);
  });

  test("once per epoch, whatever comes", () => {
    const { it, epoch } = listening();
    const first = it.propose(it.genesis, epoch);
    const second = it.propose(it.genesis, epoch, [
      signedTransfer({ account: 1, nonce: 0, to: 2, amount: 1 }, it.accounts),
    ]);
    for (const proposal of [first, second, first]) it.receiveProposal(proposal);
    expect(it.stated("vote").map(({ block }) => block)).toEqual([first.id]);
    expect(it.evidence.map(({ kind, culprit }) => `${culprit}: ${kind}`)).toEqual(["2: two proposals"]);
  });

  test("does not vote for the second proposal, when the first one cannot be voted for", () => {
    const { it, epoch } = listening(4);
    const unknown = it.propose(it.propose(it.genesis, 1), epoch);
    it.receiveProposal(unknown);
    it.receiveProposal(it.propose(it.genesis, epoch));
    expect(it.stated("vote")).toEqual([]);
  });

  test("does not vote for a chain that is shorter than one it has seen notarised", () => {
    const { it, epoch } = listening(3);
    it.receiveNotarised(it.propose(it.genesis, 1));
    it.receiveProposal(it.propose(it.genesis, epoch));
    expect(it.stated("vote")).toEqual([]);
  });

  test("does not vote for a chain that is not notarised, until it is", () => {
    const { it, epoch } = listening(3);
    const parent = it.propose(it.genesis, 1);
    const proposal = it.propose(parent, epoch);
    it.receiveProposal(parent);
    it.receiveProposal(proposal);
    expect(it.stated("vote")).toEqual([]);
    it.receive(it.certificate(parent));
    expect(it.stated("vote").map(({ block }) => block)).toEqual([proposal.id]);
  });

  test("in the proposal's epoch only", () => {
    const { it, epoch } = listening();
    it.receiveProposal(it.propose(it.genesis, it.epochOf(1, epoch + 1)));
    expect(it.stated("vote")).toEqual([]);
    it.enter(it.epochOf(1, epoch + 1));
    expect(it.stated("vote")).toHaveLength(1);
    const late = listening(5);
    late.it.receiveProposal(late.it.propose(late.it.genesis, late.epoch - 1));
    expect(late.it.stated("vote")).toEqual([]);
  });

  test("does not vote again in an epoch in which it has voted before a crash", () => {
    const { it, epoch } = listening();
    const proposal = it.propose(it.genesis, epoch);
    it.receiveProposal(proposal);
    it.restart();
    it.receiveProposal(proposal);
    it.receiveProposal(
      it.propose(it.genesis, epoch, [signedTransfer({ account: 1, nonce: 0, to: 2, amount: 1 }, it.accounts)]),
    );
    expect(it.stated("vote")).toHaveLength(1);
  });

  test("does not vote for a shorter chain after a crash either", () => {
    const { it } = listening();
    const parent = it.propose(it.genesis, 1);
    const voted = it.propose(parent, it.epochOf(2, 2));
    it.enter(voted.block.epoch);
    it.receiveNotarised(parent);
    it.receiveProposal(voted);
    expect(it.stated("vote")).toHaveLength(1);
    it.restart();
    const epoch = it.epochOf(1, voted.block.epoch + 1);
    it.enter(epoch);
    it.receiveProposal(it.propose(it.genesis, epoch));
    expect(it.stated("vote")).toHaveLength(1);
  });
});

describe("refusing", () => {
  const transfer = (it: ScriptedReplica, nonce: number) =>
    signedTransfer({ account: 1, nonce, to: 2, amount: 1 }, it.accounts);
  const cases: [string, (it: ScriptedReplica, epoch: number) => NamedProposal][] = [
    [
      "a block from a replica that is not the leader",
      (it, epoch) => signedProposal({ ...it.propose(it.genesis, epoch).block, proposer: 1 }, it.keys.signers[1]),
    ],
    [
      "a block that is not signed by its leader",
      (it, epoch) => signedProposal(it.propose(it.genesis, epoch).block, it.keys.signers[1]),
    ],
    ["a nonce that is skipped", (it, epoch) => it.propose(it.genesis, epoch, [transfer(it, 1)])],
    ["a nonce that is used twice", (it, epoch) => it.propose(it.genesis, epoch, [transfer(it, 0), transfer(it, 0)])],
    [
      "a transaction that is not signed",
      (it, epoch) => it.propose(it.genesis, epoch, [{ ...transfer(it, 0), signature: transfer(it, 1).signature }]),
    ],
    [
      "a height that is not the next",
      (it, epoch) => signedProposal({ ...it.propose(it.genesis, epoch).block, height: 2 }, it.keys.signers[2]),
    ],
  ];
  test.each(cases)("%s", (_what, make) => {
    const { it, epoch } = listening();
    it.receiveProposal(make(it, epoch));
    expect([it.stated("vote"), it.replica.chain.refused]).toEqual([[], 1]);
    expect(it.disk.records).toEqual([]);
  });

  test("a nonce that an ancestor has used, final or not", () => {
    const { it, epoch } = listening(4);
    const parent = it.propose(it.genesis, 1, [transfer(it, 0)]);
    it.receiveNotarised(parent);
    it.receiveProposal(it.propose(parent, epoch, [transfer(it, 0)]));
    expect([it.stated("vote"), it.replica.chain.refused]).toEqual([[], 1]);
  });

  test("a certificate without two thirds of good votes, whole", () => {
    const { it, epoch } = listening();
    const proposal = it.propose(it.genesis, epoch);
    it.receiveProposal(proposal);
    const statement = statementOf(proposal);
    const forged = [2, 3].map((voter) => signedVote(statement, voter, it.keys.signers[1]));
    it.receive({ kind: "certificate", ...statement, votes: [signedVote(statement, 1, it.keys.signers[1]), ...forged] });
    // The replica's own vote and two more would have been enough.
    expect(it.replica.chain.tree.longestHeight).toBe(0);
    expect(it.replica.chain.votes.for(statement).size).toBe(1);
  });

  test("messages too far in the future, or too old to matter", () => {
    const it = new ScriptedReplica();
    it.enter(100);
    const taken = (epoch: number): boolean => {
      const proposal = it.propose(it.genesis, epoch);
      it.receiveProposal(proposal);
      return it.replica.chain.tree.get(proposal.id) !== undefined;
    };
    const last = 100 + EPOCHS_AHEAD_MAX;
    expect([taken(last), taken(last + 1)]).toEqual([true, false]);
    expect([taken(100 - EPOCHS_KEPT), taken(100 - EPOCHS_KEPT - 1)]).toEqual([true, false]);
  });

  test("a third proposal of one epoch, unless two thirds have voted for it", () => {
    const { it, epoch } = listening();
    const proposals = [1, 2, 3].map((account) =>
      it.propose(it.genesis, epoch, [signedTransfer({ account, nonce: 0, to: 0, amount: 1 }, it.accounts)]),
    );
    for (const proposal of proposals) it.receiveProposal(proposal);
    const known = (): boolean[] => proposals.map(({ id }) => it.replica.chain.tree.get(id) !== undefined);
    expect(known()).toEqual([true, true, false]);
    it.receive(it.certificate(proposals[2]));
    it.receiveProposal(proposals[2]);
    expect(known()).toEqual([true, true, true]);
  });
});

describe("relaying", () => {
  const spend = (it: ScriptedReplica, amount: number) =>
    signedTransfer({ account: 1, nonce: 0, to: 2, amount }, it.accounts);

  /** The recipients of a block, in order. */
  const recipientsOf = (it: ScriptedReplica, { id }: NamedBlock): number[] =>
    it.sent.filter(({ message }) => message.kind === "proposal" && named(message.block).id === id).map(({ to }) => to);

  test("a new proposal goes to all peers but its sender, and a notarised block to all", () => {
    const { it, epoch } = listening();
    const proposal = it.propose(it.genesis, epoch);
    it.receiveNotarised(proposal);
    it.receiveNotarised(proposal);
    expect(recipientsOf(it, proposal)).toEqual([1, 3]);
    const certificates = it.sent.filter(({ message }) => message.kind === "certificate");
    expect(certificates.map(({ to }) => to)).toEqual([1, 2, 3]);
  });

  test("old blocks are not relayed until a peer requests them", () => {
    const { it, epoch } = listening(5);
    const old = it.propose(it.genesis, epoch - 2);
    it.receiveProposal(old);
    expect(recipientsOf(it, old)).toEqual([]);
  });

  test("a block is relayed again if its leader equivocated: peers may have kept two others", () => {
    const { it, epoch } = listening();
    const [one, other] = [1, 2].map((amount) => it.propose(it.genesis, epoch, [spend(it, amount)]));
    it.receiveProposal(one);
    it.receiveProposal(other);
    it.sent.length = 0;
    it.receive(it.certificate(other));
    expect([recipientsOf(it, one), recipientsOf(it, other)]).toEqual([[], [1, 2, 3]]);
  });
});

describe("proposing", () => {
  test("on the longest notarised chain, with what waits in the pool", () => {
    const it = new ScriptedReplica();
    const parent = it.propose(it.genesis, it.epochOf(1));
    it.enter(parent.block.epoch);
    it.receiveNotarised(parent);
    const transaction = signedTransfer({ account: 1, nonce: 0, to: 2, amount: 1 }, it.accounts);
    it.receive({ kind: "submission", transaction }, 4);
    const epoch = it.epochOf(0, parent.block.epoch + 1);
    it.enter(epoch);
    const own = it.stated("proposal").filter(({ block }) => block.proposer === 0);
    expect(own.map(({ block }) => block)).toEqual([
      { parent: parent.id, height: 2, epoch, proposer: 0, transactions: [transaction] },
    ]);
    expect(it.stated("vote").filter((vote) => vote.epoch === epoch)).toHaveLength(1);
  });

  test("the same block again after a crash, also when a transaction has come meanwhile", () => {
    const it = new ScriptedReplica();
    it.enter(it.epochOf(0));
    it.restart();
    it.receive(
      { kind: "submission", transaction: signedTransfer({ account: 1, nonce: 0, to: 2, amount: 1 }, it.accounts) },
      4,
    );
    it.restart();
    const proposals = it.stated("proposal");
    expect(proposals).toHaveLength(3);
    expect(new Set(proposals.map(({ block }) => JSON.stringify(block))).size).toBe(1);
    expect(it.stated("vote")).toHaveLength(1);
  });
});

describe("finality", () => {
  /** Three blocks of consecutive epochs on one another. */
  const three = (it: ScriptedReplica, from: number): NamedProposal[] => {
    const first = it.propose(it.genesis, from, [
      signedTransfer({ account: 1, nonce: 0, to: 2, amount: 7 }, it.accounts),
    ]);
    const second = it.propose(first, from + 1, [
      signedTransfer({ account: 1, nonce: 1, to: 2, amount: 8 }, it.accounts),
    ]);
    return [first, second, it.propose(second, from + 2)];
  };

  test("hands transactions to the machine in order, once, and again to a new one after a crash", () => {
    const it = new ScriptedReplica();
    it.enter(9);
    for (const proposal of three(it, 3)) it.receiveNotarised(proposal);
    for (const proposal of three(it, 3)) it.receiveNotarised(proposal);
    const state = it.machine.hash();
    expect([it.final, it.replica.chain.ledger.height]).toEqual([[1, 2], 2]);
    it.restart();
    expect([it.final, it.replica.chain.ledger.height, it.machine.hash()]).toEqual([[1, 2], 2, state]);
  });

  test("takes in no block that is not above the final one, however late its epoch", () => {
    const it = new ScriptedReplica();
    it.enter(9);
    for (const proposal of three(it, 3)) it.receiveNotarised(proposal);
    const records = it.disk.records.length;
    const beside = it.propose(it.genesis, 9);
    it.receiveProposal(beside);
    expect(it.replica.chain.tree.get(beside.id)).toBeUndefined();
    expect(it.disk.records).toHaveLength(records);
  });

  test("answers the client, and a client that retries", () => {
    const it = new ScriptedReplica();
    it.enter(9);
    const blocks = three(it, 3);
    const [transaction] = blocks[1].block.transactions;
    it.receive({ kind: "submission", transaction }, 5);
    for (const proposal of blocks) it.receiveNotarised(proposal);
    it.receive({ kind: "submission", transaction }, 6);
    const outcome = { kind: "outcome", words: transaction.words, height: 2, result: LedgerAnswer.applied };
    expect(it.sent.filter(({ message }) => message.kind === "outcome")).toEqual([
      { to: 5, message: outcome },
      { to: 6, message: outcome },
    ]);
    expect(it.replica.chain.mempool.size).toBe(0);
  });
});

describe("catching up", () => {
  test("a replica that lacks the parent takes the block in when the parent has come", () => {
    const { it, epoch } = listening(5);
    const parent = it.propose(it.genesis, 2);
    const child = it.propose(parent, epoch);
    it.receiveProposal(child);
    it.receiveNotarised(parent);
    expect(it.stated("vote").map(({ block }) => block)).toEqual([child.id]);
  });

  test("a lagging replica gets the blocks that it lacks with their votes, once per epoch", () => {
    const it = new ScriptedReplica();
    it.enter(2 * CATCH_UP_BLOCKS_MAX + 8);
    let parent: NamedBlock = it.genesis;
    // Without an epoch left out the first of them would be final.
    for (let height = 1; height <= CATCH_UP_BLOCKS_MAX + 1; height++) {
      const proposal = it.propose(parent, 2 * height);
      // Old blocks are accepted when their votes have come before them.
      it.receive(it.certificate(proposal));
      it.receiveProposal(proposal);
      parent = proposal;
    }
    const behind = { kind: "status", finalHeight: 0, tip: statementOf(it.genesis) } as const;
    const { tree } = it.replica.chain;
    const answer = (from: number, finalHeight: number): string[] => {
      it.sent.length = 0;
      it.receive({ ...behind, finalHeight }, from);
      return it.sent.map(({ to, message }) => `${to} ${message.kind}`);
    };
    expect(tree.tip.block.height).toBe(CATCH_UP_BLOCKS_MAX + 1);
    expect(answer(2, 0)).toEqual(
      Array.from({ length: CATCH_UP_BLOCKS_MAX }, () => ["2 certificate", "2 proposal"]).flat(),
    );
    expect(answer(2, 0)).toEqual([]);
    expect(answer(3, tree.tip.block.height - 1)).toEqual(["3 certificate", "3 proposal"]);
    it.enter(2 * CATCH_UP_BLOCKS_MAX + 9);
    it.sent.length = 0;
    it.receive({ ...behind, tip: statementOf(tree.tip) }, 2);
    it.receive(behind, 4);
    expect(it.sent).toEqual([]);
  });
});
