import type { LineMessage, LineRequest } from "../../../src/connectors/remote/exchange-adapter.ts";
import type { VenueFill } from "../../../src/desk/model/venue-fill.ts";
import type { OutgoingOrder } from "../../../src/desk/model/venue-port.ts";
import { isImmediate } from "../../../src/model/order-flags.ts";
import { Side } from "../../../src/model/side.ts";
import { ModelAccount, type ModelOrder } from "../../../src/testing/desk/model-account.ts";
import { CONFIRMATIONS, POOL_FEE } from "./pool-stage.ts";

type Parts = ConstructorParameters<typeof ModelAccount>;

interface Swap {
  readonly order: OutgoingOrder;
  readonly known: ModelOrder;
  readonly lots: number;
  /** The swap whose allowance it draws on, if it has none of its own. */
  readonly first: Swap | undefined;
  isCanceled: boolean;
  mined?: { readonly block: number; readonly priceTicks: number | undefined } | undefined;
  fill?: VenueFill | undefined;
}

/** The reserves in lots and in ticks times lots, and the lots that the router may take from the wallet. */
interface State {
  readonly lots: number;
  readonly value: number;
  readonly allowance: number;
  readonly heldLots: number;
}

/**
 * A V2 pool on a chain that reorganises, with a wallet in front that keeps the promises of docs/ethereum/ethereum.md. It
 * refuses what that refuses: an order that would rest, dear gas, a limit beyond the quote, and a swap beside a failed exit.
 */
export class ModelChain extends ModelAccount {
  isGasDear = false;
  /** Orders that no desk should have sent. */
  readonly wrongs: string[] = [];
  revivals = 0;
  readonly #states: State[] = [{ lots: 4e7, value: 1e13, allowance: 0, heldLots: 0 }];
  /** Before the last block or reorganisation. */
  #earlier = this.state;
  readonly #swaps: Swap[] = [];
  readonly #listed: Parts[1];
  readonly #host: Parts[2];

  constructor(...parts: Parts) {
    super(...parts);
    [, this.#listed, this.#host] = parts;
    this.baseUnits = 4e6 * this.#listed.lotUnits;
    this.quoteUnits = 1e8 * 1e4 * this.#listed.tickLotUnits;
  }

  get state(): State {
    return this.#states[this.#states.length - 1];
  }

  /** The average price of a swap. */
  quote(side: Side, lots: number, { lots: reserve, value } = this.state): number {
    if (side === Side.sell) return (value * (1 - POOL_FEE)) / (reserve + lots * (1 - POOL_FEE));
    return value / (reserve - lots) / (1 - POOL_FEE);
  }

  override serve(request: Parameters<ModelAccount["serve"]>[0], answer: (event: LineMessage) => void): void {
    if (request.kind === "query" || request.kind === "replace") return super.serve(request, answer);
    if (request.kind === "cancel") {
      const order = this.orders.get(request.clientOrderId);
      return order && this.cancel(order);
    }
    const { clientOrderId } = request.order;
    const reason = this.#take(request);
    if (reason === undefined) answer({ kind: "accepted", clientOrderId });
    else answer({ kind: "rejected", clientOrderId, refusal: { reason, isRetryable: false, isOrdinary: true } });
  }

  override cancel(order: ModelOrder): void {
    for (const swap of this.#swaps) swap.isCanceled ||= swap.known === order && swap.mined === undefined;
  }

  mine(move: number): void {
    this.#earlier = this.state;
    const root = Math.sqrt(1 + move / 100);
    let state = { ...this.state, lots: this.state.lots / root, value: this.state.value * root };
    for (const swap of this.isGasDear ? [] : this.#swaps.filter(({ mined }) => mined === undefined)) {
      const { lots, order, first, isCanceled } = swap;
      const isSale = order.side === Side.sell;
      if (isSale && first === undefined) state = { ...state, allowance: lots };
      const priceTicks = this.quote(order.side, lots, state);
      const fits = isSale ? priceTicks >= order.limitTicks && lots <= state.allowance : priceTicks <= order.limitTicks;
      swap.mined = { block: this.#states.length, priceTicks: fits && !isCanceled ? priceTicks : undefined };
      if (swap.mined.priceTicks === undefined) continue;
      const boughtLots = isSale ? -lots : lots;
      state = {
        lots: state.lots - boughtLots,
        value: state.value + boughtLots * priceTicks,
        allowance: state.allowance - (isSale ? lots : 0),
        heldLots: state.heldLots + boughtLots,
      };
    }
    this.#states.push(state);
  }

  /** As many empty blocks take their place. */
  reorganise(depth: number): void {
    this.#earlier = this.state;
    const height = this.#states.length - depth;
    this.#states.fill(this.#states[height - 1], height);
    for (const swap of this.#swaps) if ((swap.mined?.block ?? 0) >= height) swap.mined = undefined;
  }

  verdictOf({ fillId }: VenueFill): "fillFinalized" | "fillReverted" | undefined {
    const swap = this.#swaps.find(({ fill }) => fill?.fillId === fillId);
    if (swap === undefined) return "fillReverted";
    return this.#isFinal(swap) ? "fillFinalized" : undefined;
  }

  /** Brings orders and fills up to the chain. @param onReverted is called between the reversals and the new fills */
  follow(onReverted: () => void): void {
    for (const swap of this.#swaps) {
      const { mined, first, fill, known, order } = swap;
      const hasFailed = mined === undefined ? first?.mined?.priceTicks !== undefined : mined.priceTicks === undefined;
      if (hasFailed && fill !== undefined) this.#book(swap, undefined);
      if (!hasFailed || mined === undefined || !known.isOpen || !(order.cancelsOwn || this.#isFinal(swap))) continue;
      known.isOpen = false;
      const end = swap.isCanceled
        ? { kind: "canceled" as const }
        : { kind: "expired" as const, reason: "swapReverted" };
      this.#host.report({ ...end, clientOrderId: order.clientOrderId, filledLots: 0 });
    }
    onReverted();
    for (const swap of this.#swaps)
      if (swap.fill === undefined && swap.mined?.priceTicks !== undefined) this.#fill(swap, swap.mined.priceTicks);
  }

  #fill(swap: Swap, priceTicks: number): void {
    const { known, lots } = swap;
    const { market, clientOrderId, side, qtyLots, cancelsOwn } = swap.order;
    const isRevived = !known.isOpen && cancelsOwn === true;
    const fill = {
      market,
      clientOrderId,
      side,
      qtyLots: lots,
      priceTicks: Math.round(priceTicks),
      fillId: `${clientOrderId}/${this.#host.nowNs()}`,
      venueTimeNs: this.#host.nowNs(),
      isProvisional: true,
      feeAsset: this.#listed.quoteAsset,
      feeUnits: 0,
      liquidity: "taker" as const,
      ...(isRevived && { isRevived }),
    };
    this.revivals += Number(isRevived);
    known.isOpen = false;
    this.#book(swap, fill);
    this.#host.report({ kind: "filled", clientOrderId, fill });
    if (lots < qtyLots) this.#host.report({ kind: "expired", clientOrderId, filledLots: lots });
  }

  /** Without a fill, it takes the swap's fill back. */
  #book(swap: Swap, fill: VenueFill | undefined): void {
    const booked = fill ?? swap.fill;
    if (booked === undefined) return;
    const { side, qtyLots, priceTicks } = booked;
    const boughtLots = (side === Side.buy) === (fill !== undefined) ? qtyLots : 0 - qtyLots;
    this.baseUnits += boughtLots * this.#listed.lotUnits;
    this.quoteUnits -= boughtLots * priceTicks * this.#listed.tickLotUnits;
    if (fill === undefined) this.fills.splice(this.fills.indexOf(booked), 1);
    else this.fills.push(fill);
    swap.fill = fill;
    swap.known.filledLots = fill?.qtyLots ?? 0;
  }

  /** @returns why it is refused */
  #take({ order }: Extract<LineRequest, { kind: "submit" }>): string | undefined {
    const { clientOrderId, side, qtyLots, limitTicks, timeInForce, cancelsOwn } = order;
    if (this.orders.has(clientOrderId)) this.repeated.push(clientOrderId);
    if (!isImmediate(timeInForce)) this.wrongs.push(`${clientOrderId} would rest`);
    const roomIn = (state: State): number =>
      (side === Side.buy ? 1 : -1) * (limitTicks / this.quote(side, qtyLots, state) - 1);
    const room = roomIn(this.state);
    // The desk reads its quote from a book, whose levels are coarser than the curve. A block may come while the order travels.
    if (cancelsOwn === true && [this.#earlier, this.state].every((state) => roomIn(state) > 0.031))
      this.wrongs.push(`${clientOrderId} may slip by ${room}`);
    if (this.isGasDear) return "gasTooDear";
    const repeat = this.#repeatOf(order);
    if (repeat === "awaitsFinality") return repeat;
    if (room < 0) return "fokNotFillable";
    const known = { clientOrderId, side, qtyLots, limitTicks, rests: false, filledLots: 0, isOpen: true };
    this.orders.set(clientOrderId, known);
    this.#swaps.push({ order, known, isCanceled: false, lots: qtyLots, first: undefined, ...repeat });
    return undefined;
  }

  #repeatOf({
    side,
    qtyLots,
    swap: owner,
  }: OutgoingOrder): Pick<Swap, "first" | "lots"> | "awaitsFinality" | undefined {
    const own = this.#swaps.filter(({ order }) => order.side === side && order.swap?.agent === owner?.agent);
    const isJustRevived = ({ fill }: Swap): boolean =>
      fill?.isRevived === true && this.#host.nowNs() - fill.venueTimeNs < 1e10;
    if (own.some(isJustRevived)) return "awaitsFinality";
    const stands = ({ known, fill }: Swap): boolean => known.isOpen || fill !== undefined;
    for (const failed of own.filter((swap) => swap.order.cancelsOwn && !stands(swap) && !this.#isFinal(swap))) {
      const first = failed.first ?? failed;
      const family = own.filter((swap) => (swap.first ?? swap) === first);
      const leftLots = family.reduce((left, swap) => left - (stands(swap) ? swap.lots : 0), first.lots);
      if (leftLots <= 0) continue;
      const lastApproval = this.#swaps.findLast((swap) => swap.order.side === Side.sell && swap.first === undefined);
      return lastApproval === first ? { first, lots: Math.min(qtyLots, leftLots) } : "awaitsFinality";
    }
    return undefined;
  }

  #isFinal({ mined }: Swap): boolean {
    return mined !== undefined && this.#states.length - 1 - mined.block >= CONFIRMATIONS;
  }
}
