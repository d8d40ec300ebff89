import { readFileSync } from "node:fs";
import { join } from "node:path";
import { erc20Abi, type Hex, zeroHash } from "viem";
import { afterAll, expect, test } from "vitest";

import type { Call } from "../../src/chain/call.ts";
import { HASH_TIME_LOCK } from "../../src/chain/compiled/hash-time-lock.ts";
import { TEST_TOKEN } from "../../src/chain/compiled/test-token.ts";
import { lockCalls, SwapParty, type SwapTerms } from "../../src/chain/cross-chain/swap-party.ts";
import { createSwapSecret } from "../../src/chain/cross-chain/swap-secret.ts";
import { testTokenCall } from "../../src/chain/local/deploy-uniswap.ts";
import { devAccount } from "../../src/chain/local/dev-accounts.ts";
import { LocalChain } from "../../src/chain/local/local-chain.ts";
import { extent } from "../../src/testing/extent.ts";
import {
  chainOf,
  exploreSwaps,
  isDropped,
  type Ordering,
  ROLES,
  type SwapModel,
  swapModel,
} from "../../src/testing/swap-model.ts";
import { scratchFolder } from "../import/scratch-folder.ts";

const BLOCK_SECONDS = 12;
const folder = scratchFolder();
const accounts = [devAccount(1), devAccount(2)];
const sides = await Promise.all(
  accounts.map(async ({ address }, index) => {
    const chain = await LocalChain.start({ chainId: 901 + index, blocksPerEpoch: 1, flags: ["--prune-history=8"] });
    const contract = await chain.deploy(HASH_TIME_LOCK);
    const token = await chain.deploy(TEST_TOKEN, ["Token", "T", 0]);
    await chain.execute(testTokenCall(token, "mint", [address, 1_000_000n]));
    await chain.control.setBlockTimestampInterval({ interval: BLOCK_SECONDS });
    return { chain, contract, token };
  }),
);
afterAll(() => Promise.all(sides.map(({ chain }) => chain.stop())));

/** The time of both chains' latest blocks. */
let now = 4_000_000_000;

async function mine(blocks: number): Promise<void> {
  if (blocks === 0) return;
  // Of an idle stretch, only the last blocks matter: they make the earlier ones final.
  const mined = Math.min(blocks, 3);
  now += blocks * BLOCK_SECONDS;
  for (const { chain } of sides) {
    await chain.control.setNextBlockTimestamp({ timestamp: BigInt(now - (mined - 1) * BLOCK_SECONDS) });
    await chain.mine(mined);
  }
}

function newTerms({ deadlines, margin }: SwapModel): SwapTerms {
  const [initiator, responder] = sides.map(({ chain: { chainId }, contract, token }, index) => ({
    chainId,
    contract,
    token,
    sender: accounts[index].address,
    receiver: accounts[1 - index].address,
    amount: 1n,
    deadline: now + deadlines[index] * BLOCK_SECONDS,
  }));
  return { initiator, responder, hashlock: createSwapSecret(folder), marginSeconds: margin * BLOCK_SECONDS };
}

function openParty(terms: SwapTerms, party: number, outbox: (readonly Call[])[] = []): Promise<SwapParty> {
  const chains = sides.map(({ chain: { chainId, client } }) => ({
    chainId,
    client,
    submit: async ({ calls }: { calls: readonly Call[] }) => outbox.push(calls),
  }));
  return SwapParty.open({ terms, role: ROLES[party], chains, ...(party === 0 && { folder }) });
}

function balancesOf(party: number): Promise<bigint[]> {
  const args = [accounts[party].address] as const;
  return Promise.all(
    sides.map(({ chain, token }) =>
      chain.client.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args }),
    ),
  );
}

/** Plays an ordering, checking that real parties make the model's moves. @returns how the honest ones end */
async function play(model: SwapModel, { rounds }: Ordering): Promise<{ outcome: unknown; gained: bigint }[]> {
  await mine(3);
  const terms = newTerms(model);
  const secret = readFileSync(join(folder, `${terms.hashlock}.secret`), "utf8") as Hex;
  const honest = [0, 1].filter((party) => party !== model.cheat);
  const before = await Promise.all(honest.map(balancesOf));
  const outbox: (readonly Call[])[] = [];
  const running: (SwapParty | undefined)[] = [];
  const poll = async (party: number) => (running[party] ??= await openParty(terms, party, outbox)).poll();

  let idle = 0;
  for (const { faults, sent } of rounds) {
    if (faults.length + sent.length === 0) {
      idle++;
      continue;
    }
    await mine(idle);
    idle = 0;
    for (const party of honest) {
      const expected = sent.filter((each) => each.party === party).map(({ move }) => move);
      if (faults.some(({ kind, of }) => kind === "crash" && of === party)) running[party] = undefined;
      else expect((await poll(party)).moves).toEqual(expected);
    }
    for (const { of, depth } of faults) if (depth !== undefined) await sides[of].chain.reorganise(depth);
    for (const each of sent) {
      const leg = { ...terms[ROLES[chainOf(each)]], hashlock: terms.hashlock, secret };
      const calls = each.party === model.cheat ? lockCalls(each.move, leg) : outbox.shift()!;
      if (!isDropped(model, faults, each))
        for (const call of calls) await sides[chainOf(each)].chain.send(call, accounts[each.party]);
    }
    await mine(1);
  }
  await mine(idle);

  const claimed = rounds.at(-1)!.after.blocks.map((statuses) => BigInt(statuses.at(-1) === "claimed"));
  return Promise.all(
    honest.map(async (party, index) => {
      const changes = (await balancesOf(party)).map((balance, chain) => balance - before[index][chain]);
      expect([changes[party], changes[1 - party]]).toEqual([-claimed[party], claimed[1 - party]]);
      return { outcome: (await poll(party)).outcome, gained: changes[0] + changes[1] };
    }),
  );
}

const model = swapModel(extent({ suite: 1, soak: 2 }));

test.each([
  ["both parties are honest", undefined],
  ["the initiator cheats", 0],
  ["the responder cheats", 1],
])("in every ordering an honest party ends with an asset when %s", async (_, cheat) => {
  const orderings = exploreSwaps({ ...model, cheat }, { by: "events" });
  expect(orderings.length).toBeGreaterThan(10);
  for (const ordering of orderings) {
    for (const { outcome, gained } of await play({ ...model, cheat }, ordering)) {
      expect(["swapped", "kept"], ordering.events).toContain(outcome);
      expect(gained, ordering.events).toBeGreaterThanOrEqual(0n);
    }
  }
});

test("the loss that the model finds for too short a margin happens on the chains", async () => {
  const flawed = { ...model, margin: 1, cheat: 1 };
  const loss = exploreSwaps(flawed, { by: "verdict" }).find(({ verdict }) => verdict === "loss")!;
  expect(await play(flawed, loss)).toEqual([{ outcome: "lost", gained: -1n }]);
});

test("unsafe terms are refused before anything is sent", async () => {
  await mine(3);
  const terms = newTerms(model);
  const withResponder = (change: object) => openParty({ ...terms, responder: { ...terms.responder, ...change } }, 0);
  await expect(withResponder({ deadline: terms.initiator.deadline })).rejects.toThrow(
    "after the responder's, found 0 s",
  );
  await expect(withResponder({ contract: sides[1].token })).rejects.toThrow("found other code");
  await expect(withResponder({ chainId: 5 })).rejects.toThrow("expected chain 5, found 901, 902");
  await expect(openParty({ ...terms, hashlock: zeroHash }, 0)).rejects.toThrow("expected the swap's secret");
});
