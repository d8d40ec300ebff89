import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  encodeFunctionData,
  erc20Abi,
  type Hex,
  isHash,
  keccak256,
  type PublicClient,
  sha256,
  toHex,
  zeroHash,
} from "viem";

import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { renameDurably } from "../../store/durable-name.ts";
import type { Call } from "../call.ts";
import { HASH_TIME_LOCK } from "../compiled/hash-time-lock.ts";
import {
  LOCK_STATUSES,
  type LockState,
  type SwapMove,
  swapMoves,
  type SwapOutcome,
  swapOutcome,
  type SwapRole,
} from "./swap-rules.ts";

/** What one party pays. */
export interface SwapLeg {
  readonly chainId: number;
  /** A deployed `contracts/HashTimeLock.sol`. */
  readonly contract: Address;
  readonly sender: Address;
  readonly receiver: Address;
  readonly token: Address;
  readonly amount: bigint;
  /** Unix time on the chain's clock. */
  readonly deadline: number;
}

/** What both parties agree on beforehand. */
export interface SwapTerms extends Readonly<Record<SwapRole, SwapLeg>> {
  readonly hashlock: Hex;
  /** The longest that a party may need to land a transaction for good: downtime, reorganisations and clock skew. */
  readonly marginSeconds: number;
}

/** A party's access to one chain. */
export interface SwapChain {
  readonly chainId: number;
  readonly client: Pick<PublicClient, "readContract" | "getCode">;
  /** Sends calls in order. A request is repeated under the same id at each poll, until the chain shows its effect. */
  readonly submit: (request: {
    readonly id: string;
    readonly calls: readonly Call[];
    /** What the calls add to the party's balance of a token. Negative for a lock. */
    readonly change: { readonly token: Address; readonly amount: bigint };
  }) => Promise<unknown>;
  /** Throws if `submit` would never send these calls. A party must not lock unless it can claim and refund. */
  readonly check?: (needs: {
    readonly account: Address;
    readonly token: Address;
    readonly calls: readonly Call[];
  }) => void;
}

export interface SwapPartyOptions {
  readonly terms: SwapTerms;
  readonly role: SwapRole;
  readonly chains: readonly SwapChain[];
  /** The initiator's folder of secrets. */
  readonly folder?: string;
}

const { abi } = HASH_TIME_LOCK;

/** Draws the secret for one swap, and stores it durably in `folder`. @returns its hashlock */
export function createSwapSecret(folder: string): Hex {
  const secret = toHex(randomBytes(32));
  const path = join(folder, sha256(secret));
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(`${path}.new`, secret, { mode: 0o600 });
  renameDurably(`${path}.new`, `${path}.secret`);
  return sha256(secret);
}

/** One side of an atomic swap. It keeps no state in memory: after a crash, open it again with the same options. */
export class SwapParty {
  private readonly options: SwapPartyOptions;
  /** Without its extension, which says whether the secret is out. */
  private readonly secretPath: string;

  /** @throws {UserError} for unsafe deadlines, a missing chain or secret, or a contract with other code */
  static async open(options: SwapPartyOptions): Promise<SwapParty> {
    const { initiator, responder, marginSeconds, hashlock } = options.terms;
    const gap = initiator.deadline - responder.deadline;
    if (!isHash(hashlock)) throw new UserError("hashlock: expected 32 bytes in hexadecimal");
    if (!(marginSeconds > 0)) throw new UserError(`marginSeconds: expected more than 0, found ${marginSeconds}`);
    if (!(gap >= marginSeconds)) {
      throw new UserError(
        `the initiator's deadline: expected at least ${marginSeconds} s after the responder's, found ${gap} s`,
      );
    }
    const party = new SwapParty(options);
    if (options.role === "initiator") party.readSecret();
    for (const leg of [initiator, responder]) {
      const code = await party.chainOf(leg).client.getCode({ address: leg.contract, blockTag: "finalized" });
      if (code === undefined || keccak256(code) !== HASH_TIME_LOCK.codeHash) {
        throw new UserError(
          `${leg.contract} on chain ${leg.chainId}: expected HashTimeLock in a final block, found ${code === undefined ? "no" : "other"} code`,
        );
      }
      const isOwn = leg === options.terms[options.role];
      const moves: SwapMove[] = isOwn ? ["lock", "refund"] : ["claim"];
      const calls = moves.flatMap((move) => lockCalls(move, { ...leg, hashlock, secret: zeroHash }));
      party.chainOf(leg).check?.({ account: isOwn ? leg.sender : leg.receiver, token: leg.token, calls });
    }
    return party;
  }

  private constructor(options: SwapPartyOptions) {
    this.options = options;
    this.secretPath = join(options.folder ?? ".", options.terms.hashlock);
  }

  /** Reads both chains and sends what is due. Call it at every block until there is an outcome. */
  async poll(): Promise<{ readonly moves: readonly SwapMove[]; readonly outcome: SwapOutcome | undefined }> {
    const { terms, role } = this.options;
    const legs = role === "initiator" ? [terms.initiator, terms.responder] : [terms.responder, terms.initiator];
    const [own, other] = await Promise.all(
      legs.map(async (leg) => ({
        final: await this.inspect(leg, "finalized"),
        latest: await this.inspect(leg, "latest"),
      })),
    );
    const view = { role, own, other, margin: terms.marginSeconds, hasRevealed: this.hasRevealed };
    const outcome = swapOutcome(view);
    const moves = outcome === undefined ? swapMoves(view) : [];
    for (const move of moves) {
      const leg = legs[move === "claim" ? 1 : 0];
      const secret = move === "claim" && role === "initiator" ? this.reveal() : own.latest.secret;
      await this.chainOf(leg).submit({
        id: `${move}-${terms.hashlock}`,
        calls: lockCalls(move, { ...leg, hashlock: terms.hashlock, secret }),
        change: { token: leg.token, amount: move === "lock" ? -leg.amount : leg.amount },
      });
    }
    return { moves, outcome };
  }

  private async inspect(leg: SwapLeg, blockTag: "latest" | "finalized"): Promise<LockState & { secret: Hex }> {
    const args = [{ ...leg, hashlock: this.options.terms.hashlock }] as const;
    const [status, secret, time] = await this.chainOf(leg).client.readContract({
      address: leg.contract,
      abi,
      functionName: "inspect",
      args,
      blockTag,
    });
    return { status: LOCK_STATUSES[status], timeLeft: leg.deadline - time, secret };
  }

  private chainOf({ chainId }: SwapLeg): SwapChain {
    const { chains } = this.options;
    const chain = chains.find((each) => each.chainId === chainId);
    if (chain !== undefined) return chain;
    throw new UserError(`chains: expected chain ${chainId}, found ${chains.map((each) => each.chainId).join(", ")}`);
  }

  private get hasRevealed(): boolean {
    return existsSync(`${this.secretPath}.revealed`);
  }

  /** The disk must know that the secret is out before any endpoint does. */
  private reveal(): Hex {
    if (!this.hasRevealed) renameDurably(`${this.secretPath}.secret`, `${this.secretPath}.revealed`);
    return this.readSecret();
  }

  private readSecret(): Hex {
    const path = `${this.secretPath}.${this.hasRevealed ? "revealed" : "secret"}`;
    const secret = existsSync(path) ? boundedFile(path, BytesMax.note).toString() : "";
    if (isHash(secret) && sha256(secret) === this.options.terms.hashlock) return secret;
    throw new UserError(`${path}: expected the swap's secret, found ${secret === "" ? "nothing" : "something else"}`);
  }
}

/** The calls of one move. Only a claim uses the secret. */
export function lockCalls(move: SwapMove, terms: SwapLeg & { readonly hashlock: Hex; readonly secret: Hex }): Call[] {
  const { contract: to, token, amount, secret } = terms;
  if (move === "claim") return [{ to, data: encodeFunctionData({ abi, functionName: move, args: [terms, secret] }) }];
  const call = { to, data: encodeFunctionData({ abi, functionName: move, args: [terms] }) };
  const approval = encodeFunctionData({ abi: erc20Abi, functionName: "approve", args: [to, amount] });
  return move === "lock" ? [{ to: token, data: approval }, call] : [call];
}
