import { offerTerms } from "../../chain/cross-chain/swap-offer.ts";
import { createSwapSecret } from "../../chain/cross-chain/swap-secret.ts";
import { amountText, smallest } from "../../chain/erc20.ts";
import { TransactionRefused } from "../../chain/errors.ts";
import { PENDING_MAX } from "../../chain/transactions/sender.ts";
import type { Pool } from "../../chain/uniswap/pool.ts";
import { readPool } from "../../chain/uniswap/read-pool.ts";
import { swapInTwin } from "../../chain/uniswap/twin.ts";
import { type Holdings, ownedIn, priceOf, restOf, sumOf, type Transfer, transferOf, worthOf } from "./books.ts";
import type { BridgePhase } from "./define-bridge-agent.ts";
import { type Acts, describeTransfer, type Party, type Scene } from "./party.ts";
import { lessFee } from "./provider.ts";
import { ASSETS, type TokenSymbol } from "./scenario.ts";
import { ADDRESSES, poolCall, swapOfCall } from "./sides.ts";

const SLIPPAGE_BPS = 30n;
const DEADLINE_BLOCKS = 5;
/** A trade and a lock each take an approval and a call. */
const TRANSACTIONS_PER_ORDER = 2;

/** Buys `weth` in a chain's pool, or sells if it is negative. */
export interface Trade {
  readonly side: number;
  readonly weth: bigint;
}

/** `limit` is the most USDC that a purchase pays, or the least that a sale brings. */
type LimitedTrade = Trade & { readonly limit: bigint };
type Order = Transfer | (LimitedTrade & { readonly quote: bigint });

/**
 * The agent's trades and transfers in one block, be it the built-in agent or a user's. Each is checked against the limits
 * when it is asked for, and `send` then sends those that have passed.
 */
export class Orders {
  readonly scene: Scene;
  readonly phase: BridgePhase;
  /** By chain, as they will be after the pending trades. */
  readonly pools: Pool[];
  /** The trades that are in no block yet, including those accepted here. */
  readonly pendingTrades: LimitedTrade[] = [];
  /** The transfers accepted here. */
  readonly newTransfers: Transfer[] = [];
  readonly #party: Party;
  readonly #accepted: Order[] = [];

  /** Call it after the party has advanced its swaps. */
  static async open(party: Party, scene: Scene, phase: BridgePhase): Promise<Orders> {
    const pools = await Promise.all(scene.sides.map(({ node, pool }) => readPool(node.client, pool)));
    return new Orders(party, scene, phase, pools);
  }

  private constructor(party: Party, scene: Scene, phase: BridgePhase, pools: Pool[]) {
    this.#party = party;
    this.scene = scene;
    this.phase = phase;
    this.pools = pools;
    for (const [side, { sender }] of party.wallets.entries())
      for (const { call } of sender.pending) {
        const swap = swapOfCall(scene.sides[side], call);
        if (swap !== undefined) this.#notePending({ side, ...swap });
      }
  }

  /** The transfers whose tokens are still in the wallet. */
  get unlocked(): Transfer[] {
    const { agent, sides } = this.scene;
    const open = new Set(this.#party.openSwaps);
    const earlier = agent.unlocked.filter((terms) => open.has(terms));
    return [...earlier.map((terms) => transferOf(sides, terms)), ...this.newTransfers];
  }

  /** A pending trade can still fail, so what it may pay is gone, and what it brings is not there. */
  free(side: number): Holdings {
    const trades = this.pendingTrades.filter((trade) => trade.side === side);
    const transfers = this.unlocked.filter(({ from }) => from === side);
    return restOf(this.scene.agent.free[side], [
      ...trades.map(({ weth, limit }) => (weth > 0n ? { USDC: limit } : { WETH: -weth })),
      ...transfers.map(({ symbol, amount }) => ({ [symbol]: amount })),
    ]);
  }

  /** The USDC that a trade costs or brings; undefined if the pool cannot fill it. */
  quote(trade: Trade): bigint | undefined {
    const swapped = this.#inTwin(trade);
    return trade.weth > 0n ? swapped?.amountIn : swapped?.amountOut;
  }

  /** @returns why it is refused, if it is */
  trade(trade: Trade): string | undefined {
    const { side, weth } = trade;
    const { scenario, sides } = this.scene;
    if (weth === 0n) return "the quantity is 0";
    if (this.phase !== "trading" && !this.#reducesPosition(weth))
      return "after the duration, a trade may only bring the WETH back towards its opening amount";
    const quote = this.quote(trade) ?? 0n;
    const worst = (quote * (10_000n + (weth > 0n ? SLIPPAGE_BPS : -SLIPPAGE_BPS))) / 10_000n;
    if (worst === 0n) return `the pool on ${sides[side].name} gives no quote`;
    const room = this.pendingTrades.reduce(
      (rest, each) => (each.weth > 0n ? rest - each.limit : rest),
      scenario.agent.tradeMax,
    );
    if (weth > 0n && quote > room)
      return `it costs ${usdcText(quote)}, and tradeMax leaves ${usdcText(room)} in this block`;
    const obstacle = weth > 0n ? this.#obstacleTo(side, "USDC", quote) : this.#obstacleTo(side, "WETH", -weth);
    if (obstacle !== undefined) return obstacle;

    // Not even a move of the price takes a purchase past a limit.
    const limit = weth > 0n ? smallest(worst, room, this.free(side).USDC) : worst;
    this.#notePending({ side, weth, limit });
    this.#accepted.push({ side, weth, limit, quote });
    return undefined;
  }

  /** A transfer counts against `inTransitMax` from its offer until its end is final. @returns why it is refused, if it is */
  transfer(transfer: Transfer): string | undefined {
    const { symbol, from, amount } = transfer;
    const { scenario, sides, reserves } = this.scene;
    const { transferMin } = scenario.agent;
    if (this.phase === "closing") return "the run is closing";
    const worth = worthOf({ [symbol]: amount }, priceOf(sumOf(reserves)));
    if (worth < transferMin) return `it is worth ${usdcText(worth)}, and transferMin is ${usdcText(transferMin)}`;
    const open = this.#party.openSwaps.map((terms) => transferOf(sides, terms));
    const room = roomInTransit(this.scene, [...open, ...this.newTransfers]);
    if (worth > room) return `it is worth ${usdcText(worth)}, and inTransitMax leaves ${usdcText(room)}`;
    const obstacle = this.#obstacleTo(from, symbol, amount);
    if (obstacle !== undefined) return obstacle;

    this.newTransfers.push(transfer);
    this.#accepted.push(transfer);
    return undefined;
  }

  /** Sends what has been accepted, in order. One may hedge another, so nothing follows a trade that the wallet refuses. */
  async *send(): Acts {
    try {
      for (const [index, order] of this.#accepted.entries()) {
        if ("weth" in order) {
          await this.#sendTrade(order, index);
          yield `${order.weth > 0n ? "buys" : "sells"} ${describeTrade(this.scene, order)} for ${usdcText(order.quote)}`;
        } else {
          const id = await this.#offer(order);
          yield `asks for ${describeTransfer(this.scene.sides, order)}`;
          yield* this.#party.advanceSwaps(id);
        }
      }
    } catch (error) {
      if (!(error instanceof TransactionRefused)) throw error;
      yield `cannot trade, and sends nothing more in this block: ${error.message}`;
    }
  }

  #obstacleTo(side: number, symbol: TokenSymbol, amount: bigint): string | undefined {
    const { name } = this.scene.sides[side];
    const asset = ASSETS[symbol];
    const free = this.free(side)[symbol];
    if (amount > free) return `it takes ${amountText(asset, amount)}, and ${name} has ${amountText(asset, free)} free`;
    const orders = this.#accepted.filter((order) => ("weth" in order ? order.side : order.from) === side);
    const pending = this.#party.wallets[side].sender.pending.length + TRANSACTIONS_PER_ORDER * (orders.length + 1);
    return pending > PENDING_MAX ? `at most ${PENDING_MAX} transactions may be pending on ${name}` : undefined;
  }

  #reducesPosition(weth: bigint): boolean {
    const position = this.pendingTrades.reduce((sum, trade) => sum + trade.weth, positionIn(this.scene));
    return weth > 0n ? position + weth <= 0n : position + weth >= 0n;
  }

  #inTwin({ side, weth }: Trade): ReturnType<typeof swapInTwin> {
    const pool = this.pools[side];
    const sold = this.scene.sides[side].tokens[weth > 0n ? "USDC" : "WETH"];
    return swapInTwin(pool, { zeroForOne: BigInt(sold.address) === BigInt(pool.token0), ...sizeOf(weth) });
  }

  #notePending(trade: LimitedTrade): void {
    this.pools[trade.side] = this.#inTwin(trade)?.pool ?? this.pools[trade.side];
    this.pendingTrades.push(trade);
  }

  async #sendTrade({ side, weth, limit }: LimitedTrade, index: number): Promise<void> {
    const { sides, time, scenario } = this.scene;
    const wallet = this.#party.wallets[side];
    const sold = weth > 0n ? "USDC" : "WETH";
    const token = sides[side].tokens[sold];
    const most = weth > 0n ? limit : -weth;
    const deadline = BigInt(time + DEADLINE_BLOCKS * scenario.blockTime);
    const call = poolCall(sides[side], sold, { ...sizeOf(weth), limit, recipient: wallet.address, deadline });
    await wallet.sender.submit({
      id: `trade ${time} ${index}`,
      calls: [...(await wallet.approvalCalls(token, call.to, most)), call],
      changes: [{ token, holder: wallet.address, least: -most }],
    });
  }

  /** @returns the swap's id */
  async #offer({ symbol, from, amount }: Transfer): Promise<string> {
    const party = this.#party;
    const [pay, get] = [from, 1 - from].map((index) => ({
      wallet: party.wallets[index],
      token: this.scene.sides[index].tokens[symbol],
      amount: index === from ? amount : lessFee(amount, this.scene),
    }));
    const terms = await offerTerms(
      { pay, get, marginSeconds: this.scene.scenario.bridge.margin },
      { hashlock: createSwapSecret(party.store.folder), peer: { paid: ADDRESSES.bridge, paying: ADDRESSES.bridge } },
    );
    return party.add({ terms, role: "initiator" });
  }
}

/** The agent's WETH beyond what it began with. What is in transit is part of it. */
export function positionIn({ agent, scenario }: Scene): bigint {
  return ownedIn(agent).WETH - 2n * scenario.agent.holds.WETH;
}

/** What `inTransitMax` leaves beside these transfers, in USDC. */
export function roomInTransit({ scenario, reserves }: Scene, open: readonly Transfer[]): bigint {
  const worth = worthOf(sumOf(open.map(({ symbol, amount }) => ({ [symbol]: amount }))), priceOf(sumOf(reserves)));
  return scenario.agent.inTransitMax - smallest(worth, scenario.agent.inTransitMax);
}

/** Such as `2 WETH on east`. */
export function describeTrade({ sides }: Scene, { side, weth }: Trade): string {
  return `${amountText(ASSETS.WETH, sizeOf(weth).amount)} on ${sides[side].name}`;
}

function sizeOf(weth: bigint): { readonly exact: "in" | "out"; readonly amount: bigint } {
  return weth > 0n ? { exact: "out", amount: weth } : { exact: "in", amount: -weth };
}

function usdcText(amount: bigint): string {
  return amountText(ASSETS.USDC, amount);
}
