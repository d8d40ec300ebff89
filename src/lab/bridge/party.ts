import { appendFileSync, existsSync } from "node:fs";
import { join } from "node:path";

import type { SwapParty, SwapTerms } from "../../chain/cross-chain/swap-party.ts";
import { type StoredSwap, SwapStore } from "../../chain/cross-chain/swap-store.ts";
import { swapChainOf } from "../../chain/cross-chain/wallet-chain.ts";
import { amountText } from "../../chain/erc20.ts";
import { ChainError } from "../../chain/errors.ts";
import { readSettings } from "../../chain/wallet/settings.ts";
import { Wallet } from "../../chain/wallet/wallet.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { type Books, type Holdings, type Transfer, transferOf } from "./books.ts";
import { ASSETS, type BridgeScenario } from "./scenario.ts";
import type { PartyName, Side } from "./sides.ts";

/** What a party sees of the latest blocks. */
export interface Scene extends Readonly<Record<PartyName, Books>> {
  readonly scenario: BridgeScenario;
  readonly sides: readonly Side[];
  /** Since the scenario's start. */
  readonly seconds: number;
  /** Unix time on both chains. */
  readonly time: number;
  /** Of the pools, by chain. */
  readonly reserves: readonly Holdings[];
  /** The agent's open transfers, oldest first. */
  readonly offers: readonly SwapTerms[];
  /** The offers on which the provider has not decided yet. */
  readonly unanswered: readonly SwapTerms[];
}

/** A party's turn. It says what it has done after each act, and may be killed there. */
export type Acts = AsyncGenerator<string, void>;

const OUTCOMES = { swapped: "has completed", kept: "has its funds back from", lost: "has LOST its funds in" };

/** The ids of a party's swaps, one a line, oldest first. Their terms do not tell the order of those in one block. */
const ORDER_FILE = "swap-order.txt";

type KnownSwap = Pick<StoredSwap, "terms" | "role" | "outcome">;

/** The wallets and swaps of the agent or the bridge's provider. A new one knows only what is in its folder. */
export class Party {
  readonly store: SwapStore;
  /** By chain. Empty while the party is down. */
  readonly wallets: Wallet[] = [];
  readonly #folder: string;
  readonly #sides: readonly Side[];
  readonly #history = new Map<string, KnownSwap>();
  readonly #open = new Map<string, { readonly terms: SwapTerms; party?: SwapParty }>();

  constructor(folder: string, sides: readonly Side[]) {
    this.#folder = folder;
    this.#sides = sides;
    this.store = new SwapStore(join(folder, "swaps"));
    const order = join(folder, ORDER_FILE);
    const ids = existsSync(order) ? boundedFile(order, BytesMax.text).toString().trimEnd().split("\n") : [];
    for (const id of ids) this.#note(id, this.store.read(id));
  }

  get openSwaps(): SwapTerms[] {
    return Array.from(this.#open.values(), ({ terms }) => terms);
  }

  get hasPending(): boolean {
    return this.wallets.some(({ sender }) => sender.pending.length > 0);
  }

  /** Oldest first. */
  history(): KnownSwap[] {
    return [...this.#history.values()];
  }

  /** @returns the swap's id */
  add(swap: KnownSwap): string {
    const { initiator, responder } = swap.terms;
    const legs = swap.role === "initiator" ? [initiator, responder] : [responder, initiator];
    const id = this.store.add({ ...swap, wallets: legs.map(({ chainId }) => String(chainId)) });
    appendFileSync(join(this.#folder, ORDER_FILE), `${id}\n`);
    this.#note(id, swap);
    return id;
  }

  /** Opens the wallets if need be, and sends again what a reorganisation has dropped. */
  async wake(): Promise<void> {
    for (const [index, { node }] of this.#sides.entries()) {
      this.wallets[index] ??= await Wallet.open(
        readSettings(join(this.#folder, String(node.chainId))),
        () => undefined,
      );
      await this.wallets[index].sender.poll();
    }
  }

  /** Sends the locks, claims and refunds that are due, in all open swaps or in the one with this id. */
  async *advanceSwaps(onlyId?: string): Acts {
    for (const [id, swap] of this.#open) {
      if (onlyId !== undefined && id !== onlyId) continue;
      const subject = this.describe(swap.terms);
      try {
        swap.party ??= await this.store.open(id, this.wallets.map(swapChainOf));
        const { moves, outcome } = await swap.party.poll();
        for (const move of moves) yield `sends its ${move} for ${subject}`;
        if (outcome === undefined) continue;
        this.store.update(id, { outcome });
        this.#note(id, this.store.read(id));
        yield `${OUTCOMES[outcome]} ${subject}`;
      } catch (error) {
        if (!(error instanceof ChainError)) throw error;
        yield `is held up in ${subject}: ${error.message}`;
      }
    }
  }

  describe(terms: SwapTerms): string {
    return describeTransfer(this.#sides, transferOf(this.#sides, terms));
  }

  async close(): Promise<void> {
    for (const wallet of this.wallets.splice(0)) await wallet.close();
  }

  #note(id: string, swap: KnownSwap): void {
    this.#history.set(id, swap);
    if (swap.outcome === undefined) this.#open.set(id, { terms: swap.terms });
    else this.#open.delete(id);
  }
}

export function describeTransfer(sides: readonly Side[], { symbol, from, amount }: Transfer): string {
  return `the transfer of ${amountText(ASSETS[symbol], amount)} to ${sides[1 - from].name}`;
}
