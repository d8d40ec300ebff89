import type { Block, BlockId } from "../consensus/proof-of-work/block.ts";
import { genesisBlock } from "../consensus/proof-of-work/block.ts";
import type { ChainParameters } from "../consensus/proof-of-work/parameters.ts";
import { readTransfer } from "../consensus/ledger/ledger-transaction.ts";
import { accountOf, feeOf, nonceOf } from "../consensus/transaction.ts";
import { fail } from "./check-error.ts";

interface Checked {
  readonly block: Block;
  readonly parent: Checked | undefined;
  readonly work: number;
  readonly balances: ReadonlyMap<number, number>;
  readonly nonces: ReadonlyMap<number, number>;
  /** The miner's reward, and the total supply. */
  readonly reward: number;
  readonly supply: number;
}

/** A ledger that the checker compares with. */
interface Coins {
  balanceOf(account: number): number;
  nextNonce(account: number): number;
  total(): number;
}

/**
 * Follows blocks from outside, by the plain rules: every block has a state of its own, made from its parent's, and
 * nothing is ever rolled back. It throws when money appears or vanishes, or a transaction happens twice on one branch.
 */
export class ChainChecker {
  readonly #parameters: ChainParameters;
  readonly #blocks = new Map<BlockId, Checked>();

  constructor(parameters: ChainParameters) {
    this.#parameters = parameters;
    const block = genesisBlock(parameters.difficultyFirst);
    const balances = new Map(parameters.allocation);
    let supply = 0;
    for (const units of balances.values()) supply += units;
    const { reward } = parameters;
    const genesis = { block, parent: undefined, work: 0, balances, nonces: new Map(), reward, supply };
    this.#blocks.set(block.id, genesis);
  }

  /** The block's parent must have been added. A block that is known is ignored. */
  add(block: Block): void {
    if (this.#blocks.has(block.id)) return;
    const parent = this.#get(block.parent);
    // Block by block, where the chain computes.
    const isHalved = block.height > 1 && (block.height - 1) % this.#parameters.halvingBlocks === 0;
    const reward = isHalved ? Math.floor(parent.reward / 2) : parent.reward;
    const { balances, nonces } = this.#stateAfter(block, parent, reward);
    const work = parent.work + block.difficulty;
    const supply = parent.supply + reward;
    checkMoney(block, balances, supply);
    this.#blocks.set(block.id, { block, parent, work, balances, nonces, reward, supply });
  }

  has(id: BlockId): boolean {
    return this.#blocks.has(id);
  }

  workOf(id: BlockId): number {
    return this.#get(id).work;
  }

  /** The last block of the branch with the most work; of several, the one added first. */
  heaviest(): Block {
    let heaviest: Checked | undefined;
    // In order of arrival.
    for (const each of this.#blocks.values()) {
      if (heaviest === undefined || each.work > heaviest.work) heaviest = each;
    }
    check(heaviest !== undefined, "there is always a first block");
    return heaviest.block;
  }

  nonceAt(id: BlockId, account: number): number {
    return this.#get(id).nonces.get(account) ?? 0;
  }

  balanceAt(id: BlockId, account: number): number {
    return this.#get(id).balances.get(account) ?? 0;
  }

  /** From the genesis block on, without it. */
  branchTo(id: BlockId): Block[] {
    return ancestors(this.#get(id))
      .map(({ block }) => block)
      .toReversed()
      .slice(1);
  }

  /** @throws {BookCheckError} when the ledger is not in the state after this block */
  compare(id: BlockId, coins: Coins): void {
    const { balances, nonces } = this.#get(id);
    let total = 0;
    for (const [account, balance] of balances) {
      total += balance;
      check(coins.balanceOf(account) === balance, `account ${account} has ${coins.balanceOf(account)}, not ${balance}`);
      const nonce = nonces.get(account) ?? 0;
      check(
        coins.nextNonce(account) === nonce,
        `account ${account} is at nonce ${coins.nextNonce(account)}, not ${nonce}`,
      );
    }
    check(coins.total() === total, `the ledger holds ${coins.total()}, not ${total}`);
  }

  #get(id: BlockId): Checked {
    const checked = this.#blocks.get(id);
    check(checked !== undefined, `block ${id} was never seen`);
    return checked;
  }

  /** Every account's nonces go up by one, so no transaction is twice on a branch. */
  #stateAfter(block: Block, parent: Checked, reward: number): Pick<Checked, "balances" | "nonces"> {
    const balances = new Map(parent.balances);
    const nonces = new Map(parent.nonces);
    const add = (account: number, units: number): void => {
      balances.set(account, (balances.get(account) ?? 0) + units);
    };
    let fees = 0;
    for (const transaction of block.transactions) {
      const sender = accountOf(transaction);
      const nonce = nonces.get(sender) ?? 0;
      check(nonceOf(transaction) === nonce, `a transaction of ${sender} is out of turn at ${block.height}`);
      nonces.set(sender, nonce + 1);
      add(sender, 0 - feeOf(transaction));
      check((balances.get(sender) ?? 0) >= 0, `account ${sender} cannot pay a fee at ${block.height}`);
      fees += feeOf(transaction);
      const { to, amount } = readTransfer(transaction.words, 0);
      // An unfunded transfer stays in the block but has no effect.
      if ((balances.get(sender) ?? 0) < amount) continue;
      add(sender, 0 - amount);
      add(to, amount);
    }
    add(block.miner, fees + reward);
    return { balances, nonces };
  }
}

function checkMoney(block: Block, balances: ReadonlyMap<number, number>, supply: number): void {
  let found = 0;
  for (const units of balances.values()) found += units;
  check(found === supply, `there are ${found} units at height ${block.height}, not ${supply}`);
}

function ancestors(from: Checked): Checked[] {
  const path: Checked[] = [];
  for (let each: Checked | undefined = from; each !== undefined; each = each.parent) path.push(each);
  return path;
}

function check(condition: boolean, problem: string): asserts condition {
  if (!condition) fail(problem);
}
