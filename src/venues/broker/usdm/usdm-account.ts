import type { Amount } from "../amount.ts";
import { larger, magnitude, over, sumOf, times } from "../amount.ts";
import type { UserListener } from "../broker.ts";
import type { BrokerMarket } from "../broker-market.ts";
import type { ClientFill } from "../client-order.ts";
import { ClientOrder, OrderIndex } from "../client-order.ts";
import type { Trigger } from "../trigger.ts";
import type { Contract } from "./contract.ts";
import { BRACKETS } from "./contract.ts";
import { OrderFee } from "../../../model/order-fee.ts";

export const POSITION_SIDES = ["BOTH", "LONG", "SHORT"] as const;

export interface Income {
  readonly id: number;
  readonly time: number;
  readonly type: "TRANSFER" | "REALIZED_PNL" | "FUNDING_FEE" | "SPECIAL_FUNDING_FEE" | "COMMISSION" | "INSURANCE_CLEAR";
  readonly amount: Amount;
  readonly symbol: string;
  readonly tradeId: string;
}

/** A row of a history that is kept as clients read it. */
interface Note {
  readonly id: number;
  readonly time: number;
  readonly body: Readonly<Record<string, unknown>>;
}

/** A futures account in single-asset mode. */
export class UsdmAccount {
  readonly asset: string;
  readonly holdings: readonly Holding[];
  readonly positions: readonly Position[];
  readonly algos = new OrderIndex<AlgoOrder>();
  readonly income: Income[] = [];
  /** Isolated margins included. */
  wallet: Amount = 0n;
  isHedged = false;
  updateTime = 0;
  marginCallTime = 0;
  listener: UserListener | undefined;

  /** @param owners an account at the venue for each position side, so that the book can enforce reduce-only */
  constructor(contracts: readonly Contract[], owners: readonly number[]) {
    this.asset = contracts[0].market.quote;
    this.holdings = contracts.map((contract) => new Holding(this, contract, owners));
    this.positions = this.holdings.flatMap(({ positions }) => positions);
  }

  in(market: BrokerMarket): Holding {
    return this.holdings[market.listed.index];
  }

  get crossPositions(): Position[] {
    return this.positions.filter(({ holding, lots }) => !holding.isIsolated && lots !== 0);
  }

  get crossWallet(): Amount {
    return this.wallet - sumOf(this.positions, ({ isolatedWallet }) => isolatedWallet);
  }

  /** What is left for new orders; negative after losses. */
  get available(): Amount {
    const cross = sumOf(this.crossPositions, (position) => position.unrealizedPnl - position.initialMargin);
    return this.crossWallet + cross - sumOf(this.positions, ({ orderMargin }) => orderMargin);
  }
}

/** An account's settings, orders and positions in one contract. */
export class Holding {
  readonly account: UsdmAccount;
  readonly contract: Contract;
  readonly positions: readonly Position[];
  readonly orders = new OrderIndex<UsdmOrder>();
  readonly fills: ClientFill<UsdmOrder>[] = [];
  readonly amendments: Note[] = [];
  readonly marginMoves: Note[] = [];
  leverage = 20;
  isIsolated = false;
  /** When the dead-man switch cancels its orders. */
  cancelTime = Infinity;

  constructor(account: UsdmAccount, contract: Contract, owners: readonly number[]) {
    this.account = account;
    this.contract = contract;
    this.positions = POSITION_SIDES.map((side, index) => new Position(this, side, owners[index]));
  }

  get openAlgos(): AlgoOrder[] {
    return [...this.account.algos.open.values()].filter(({ order }) => order.position.holding === this);
  }

  /** The initial margin of a position of that size. */
  marginOf(notional: Amount, lots: number): Amount {
    const initial = this.contract.future?.initial;
    if (initial === undefined) return notional / BigInt(this.leverage);
    return times(notional, initial.rate) + BigInt(lots) * initial.ofLot;
  }

  notionalMax(leverage = this.leverage): Amount {
    return BRACKETS.findLast((bracket) => bracket.leverage >= leverage)?.cap ?? 0n;
  }
}

export class Position {
  readonly holding: Holding;
  readonly side: (typeof POSITION_SIDES)[number];
  readonly owner: number;
  /** Negative for a short position, like `cost`. */
  lots = 0;
  cost: Amount = 0n;
  /** Fees less realized profit since it was opened, for the break-even price. */
  expenses: Amount = 0n;
  realizedPnl: Amount = 0n;
  isolatedWallet: Amount = 0n;
  /** The notional of open orders that need margin. */
  readonly resting = { BUY: 0n, SELL: 0n };
  readonly restingLots = { BUY: 0, SELL: 0 };
  updateTime = 0;

  constructor(holding: Holding, side: Position["side"], owner: number) {
    this.holding = holding;
    this.side = side;
    this.owner = owner;
  }

  get qty(): Amount {
    return this.holding.contract.market.qty(this.lots);
  }

  get size(): Amount {
    return this.holding.contract.market.size(this.lots);
  }

  get notional(): Amount {
    return times(this.size, this.holding.contract.mark);
  }

  get unrealizedPnl(): Amount {
    return this.notional - this.cost;
  }

  get initialMargin(): Amount {
    return this.holding.marginOf(magnitude(this.notional), Math.abs(this.lots));
  }

  get orderMargin(): Amount {
    if (this.resting.BUY === 0n && this.resting.SELL === 0n) return 0n;
    return this.holding.marginOf(this.exposure(), this.exposedLots()) - this.initialMargin;
  }

  get maintenanceMargin(): Amount {
    const { rate, deduction } = this.#bracket;
    return times(magnitude(this.notional), rate) - deduction;
  }

  /** The mark price at which the margin balance equals the maintenance margin, other things being equal. */
  get liquidationPrice(): Amount {
    const { account, isIsolated } = this.holding;
    const others = account.crossPositions.filter((other) => other !== this);
    const margin = isIsolated
      ? this.isolatedWallet
      : account.crossWallet + sumOf(others, (other) => other.unrealizedPnl - other.maintenanceMargin);
    const { rate, deduction } = this.#bracket;
    return larger(0n, over(margin + deduction - this.cost, times(magnitude(this.size), rate) - this.size));
  }

  /** The largest notional that the orders of one side could bring about. */
  exposure({ BUY, SELL } = this.resting): Amount {
    const { notional } = this;
    return larger(magnitude(notional + BUY), magnitude(notional - SELL));
  }

  exposedLots({ BUY, SELL } = this.restingLots): number {
    return Math.max(Math.abs(this.lots + BUY), Math.abs(this.lots - SELL));
  }

  /** Books a fill; `lots` is negative for a sale. @returns the realized profit */
  trade({ ticks, lots }: { readonly ticks: number; readonly lots: number }, fee: Amount): Amount {
    const { contract, isIsolated } = this.holding;
    const closed = this.lots * lots < 0 ? Math.sign(this.lots) * Math.min(Math.abs(lots), Math.abs(this.lots)) : 0;
    const closedShare = (amount: Amount): Amount => (closed === 0 ? 0n : (amount * BigInt(closed)) / BigInt(this.lots));
    const pnl = contract.market.notional(ticks, closed) - closedShare(this.cost);
    const opened = contract.market.notional(ticks, lots + closed);
    this.cost += opened - closedShare(this.cost);
    if (isIsolated)
      this.isolatedWallet +=
        this.holding.marginOf(magnitude(opened), Math.abs(lots + closed)) - closedShare(this.isolatedWallet);
    this.expenses = closed === this.lots ? fee : this.expenses + fee - pnl;
    this.realizedPnl += pnl;
    this.lots += lots;
    return pnl;
  }

  get #bracket(): Readonly<Record<"rate" | "deduction", Amount>> {
    const own = this.holding.contract.future?.maintenance;
    if (own) return { rate: own.rate, deduction: -BigInt(Math.abs(this.lots)) * own.ofLot };
    const notional = magnitude(this.notional);
    return BRACKETS.find(({ cap }) => notional <= cap) ?? BRACKETS[BRACKETS.length - 1];
  }
}

export class UsdmOrder extends ClientOrder {
  readonly position: Position;
  /** Its share of `Position.resting`. */
  resting: Amount = 0n;
  restingLots = 0;
  readonly fee = new OrderFee();
  goodTillDate = 0;
  amendments = 0;
  /** The client's id of the last modification. */
  modifyId: number | undefined;
  priceMatch = "NONE";
  closesPosition = false;
  isLiquidation = false;
  /** The conditional order that places it. */
  algo: AlgoOrder | undefined;

  constructor(position: Position, side: ClientOrder["side"]) {
    super(position.holding.contract.market, side);
    this.position = position;
    this.owner = position.owner;
  }

  /** How much of the position an order on its side can close. */
  get reducibleLots(): number {
    return Math.max(0, this.side === "BUY" ? -this.position.lots : this.position.lots);
  }
}

/** A conditional order, which places `order` when it triggers. */
export interface AlgoOrder {
  readonly id: number;
  clientId: string;
  readonly time: number;
  readonly type: string;
  readonly order: UsdmOrder;
  trigger: Trigger;
  readonly workingType: "MARK_PRICE" | "CONTRACT_PRICE";
  readonly priceProtect: boolean;
  status: "NEW" | "CANCELED" | "TRIGGERING" | "TRIGGERED" | "FINISHED" | "REJECTED" | "EXPIRED";
  updateTime: number;
}
