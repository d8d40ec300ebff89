import { type Address, erc20Abi } from "viem";

import { HASH_TIME_LOCK } from "../../chain/compiled/hash-time-lock.ts";
import type { SwapLeg, SwapTerms } from "../../chain/cross-chain/swap-party.ts";
import { LOCK_STATUSES, type LockState } from "../../chain/cross-chain/swap-rules.ts";
import { smallest } from "../../chain/erc20.ts";
import type { TokenSymbol } from "./scenario.ts";
import { ONE_WETH, type Side } from "./sides.ts";

export type Holdings = Record<TokenSymbol, bigint>;

/** What a party owns. It follows from the chains and the party's files, so neither a kill nor a reorganisation upsets it. */
export interface Books {
  /** By chain. */
  readonly free: readonly Holdings[];
  /** Its share of what is in hash time locks. */
  readonly inTransit: Holdings;
  /** The open swaps for which it has yet to lock. Their tokens are still in `free`. */
  readonly unlocked: readonly SwapTerms[];
}

/** A transfer is an atomic swap of a token for itself on the other chain. The agent initiates it. */
export interface Transfer {
  readonly symbol: TokenSymbol;
  /** The index of the chain that it leaves. */
  readonly from: number;
  readonly amount: bigint;
}

/** A lock belongs to its receiver while the secret is out and there is time to claim, and to its sender otherwise. */
export async function readBooks(sides: readonly Side[], owner: Address, open: readonly SwapTerms[]): Promise<Books> {
  const inTransit = { WETH: 0n, USDC: 0n };
  const unlocked: SwapTerms[] = [];
  for (const terms of open) {
    const { symbol, from } = transferOf(sides, terms);
    const legs = [terms.initiator, terms.responder];
    const locks = await Promise.all([lockOf(sides[from], legs[0], terms), lockOf(sides[1 - from], legs[1], terms)]);
    for (const [index, { sender, receiver, amount }] of legs.entries()) {
      const isOwed = locks[1 - index].status === "claimed" && locks[index].timeLeft > 0;
      if (locks[index].status === "locked" && (isOwed ? receiver : sender) === owner) inTransit[symbol] += amount;
      if (locks[index].status === "absent" && sender === owner) unlocked.push(terms);
    }
  }
  return { free: await Promise.all(sides.map((side) => holdingsOf(side, owner))), inTransit, unlocked };
}

export async function holdingsOf({ node, tokens }: Side, owner: Address): Promise<Holdings> {
  const [WETH, USDC] = await Promise.all(
    [tokens.WETH, tokens.USDC].map(({ address }) =>
      node.client.readContract({ address, abi: erc20Abi, functionName: "balanceOf", args: [owner] }),
    ),
  );
  return { WETH, USDC };
}

export function transferOf(sides: readonly Side[], { initiator: { chainId, token, amount } }: SwapTerms): Transfer {
  const from = sides.findIndex(({ node }) => node.chainId === chainId);
  return { symbol: token === sides[from].tokens.WETH.address ? "WETH" : "USDC", from, amount };
}

export function sumOf(parts: readonly Partial<Holdings>[]): Holdings {
  return parts.reduce<Holdings>((sum, { WETH = 0n, USDC = 0n }) => ({ WETH: sum.WETH + WETH, USDC: sum.USDC + USDC }), {
    WETH: 0n,
    USDC: 0n,
  });
}

/** What is left of `whole` without the parts, and never less than nothing. */
export function restOf(whole: Holdings, parts: readonly Partial<Holdings>[]): Holdings {
  const { WETH, USDC } = sumOf(parts);
  return { WETH: whole.WETH - smallest(WETH, whole.WETH), USDC: whole.USDC - smallest(USDC, whole.USDC) };
}

export function ownedIn({ free, inTransit }: Books): Holdings {
  return sumOf([...free, inTransit]);
}

/** In USDC for one WETH, from a pool's reserves. */
export function priceOf({ WETH, USDC }: Holdings): bigint {
  return (USDC * ONE_WETH + WETH - 1n) / WETH;
}

export function worthOf({ WETH = 0n, USDC = 0n }: Partial<Holdings>, price: bigint): bigint {
  return (WETH * price) / ONE_WETH + USDC;
}

async function lockOf({ node }: Side, leg: SwapLeg, { hashlock }: SwapTerms): Promise<LockState> {
  const { abi } = HASH_TIME_LOCK;
  const [status, , time] = await node.client.readContract({
    address: leg.contract,
    abi,
    functionName: "inspect",
    args: [{ ...leg, hashlock }],
  });
  return { status: LOCK_STATUSES[status], timeLeft: leg.deadline - time };
}
