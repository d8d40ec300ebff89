import type { Amount } from "../amount.ts";
import { times } from "../amount.ts";
import type { UserListener } from "../broker.ts";
import type { BrokerMarket } from "../broker-market.ts";
import type { ClientFill } from "../client-order.ts";
import { ClientOrder, OrderIndex } from "../client-order.ts";
import type { Trigger } from "../trigger.ts";
import type { Peg } from "./peg.ts";

export interface Balance {
  readonly asset: string;
  free: Amount;
  locked: Amount;
}

export interface Movement {
  readonly id: number;
  readonly time: number;
  readonly type: "DEPOSIT" | "WITHDRAWAL" | "MAIN_UMFUTURE" | "UMFUTURE_MAIN";
  readonly asset: string;
  readonly change: Amount;
}

/** A row of a history that is kept as clients read it. */
export interface OrderNote {
  readonly id: number;
  readonly time: number;
  readonly orderIds: readonly number[];
  readonly body: object;
}

/** An account's activity in one symbol. */
export class SpotActivity {
  readonly orders = new OrderIndex<SpotOrder>();
  readonly fills: ClientFill<SpotOrder>[] = [];
  readonly preventedMatches: OrderNote[] = [];
  readonly amendments: OrderNote[] = [];
}

export class SpotAccount {
  readonly owner: number;
  readonly balances = new Map<string, Balance>();
  readonly movements: Movement[] = [];
  readonly lists = new OrderIndex<OrderList>();
  /** Balances that the next `outboundAccountPosition` reports. */
  readonly changed: Balance[] = [];
  updateTime = 0;
  /** What first fills have taken off the unfilled order count, in all. */
  orderCredits = 0;
  listener: UserListener | undefined;
  readonly #activities: SpotActivity[] = [];

  constructor(owner: number) {
    this.owner = owner;
  }

  in(market: BrokerMarket): SpotActivity {
    return (this.#activities[market.listed.index] ??= new SpotActivity());
  }

  balance(asset: string): Balance {
    let balance = this.balances.get(asset);
    if (balance === undefined) this.balances.set(asset, (balance = { asset, free: 0n, locked: 0n }));
    return balance;
  }
}

export interface OrderList {
  readonly id: number;
  clientId: string;
  readonly time: number;
  readonly orders: readonly SpotOrder[];
  /** The order whose fill releases the others; none in a plain OCO. */
  readonly working: SpotOrder | undefined;
  isDone: boolean;
}

export class SpotOrder extends ClientOrder {
  readonly account: SpotAccount;
  quoteOrderQty: Amount = 0n;
  trigger: Trigger | undefined;
  peg: Peg | undefined;
  expiryReason: string | undefined;
  list: OrderList | undefined;
  /** The other order of an OCO pair. The two share their locked funds. */
  sibling: SpotOrder | undefined;
  locked: Amount = 0n;
  /** The highest rate, if it pays its fees in the quote asset. Otherwise they come out of what it receives. */
  quoteFeeRate: Amount | undefined;
  prevented: { readonly matchId: number; readonly lots: number; readonly counterOrderId: number } | undefined;
  strategyId: number | undefined;
  strategyType: number | undefined;
  amendments = 0;
  /** In an OPO list: what the working order has received for it. */
  proceeds: Amount = 0n;

  constructor(account: SpotAccount, market: BrokerMarket, side: ClientOrder["side"]) {
    super(market, side);
    this.account = account;
    this.owner = account.owner;
  }

  /** The balance that it pays from. */
  get source(): Balance {
    return this.account.balance(this.side === "BUY" ? this.market.quote : this.market.base);
  }

  /** Whether it is a pending order of an OPO list, which has no quantity yet. */
  get awaitsProceeds(): boolean {
    return this.status === "PENDING_NEW" && this.lots === 0;
  }

  /** The funds that its remainder must lock. */
  get need(): Amount {
    if (this.awaitsProceeds) return this.proceeds;
    if (this.side === "SELL") return this.market.qty(this.leavesLots);
    return this.withFee(
      this.market.notional(this.ticks || (this.workingTime < 0 ? (this.trigger?.stopTicks ?? 0) : 0), this.leavesLots),
    );
  }

  withFee(cost: Amount): Amount {
    return this.quoteFeeRate === undefined ? cost : cost + times(cost, this.quoteFeeRate);
  }
}
