import type { VenueFill } from "../../src/desk/model/venue-fill.ts";
import { Side } from "../../src/model/side.ts";
import type { ModelAccount, ModelOrder } from "../../src/testing/desk/model-account.ts";
import type { OwnerAct } from "./judge/steps.ts";
import { CASH, coinOf, LISTED_PRICES, LOT, OWNER_HOLDS, OWNER_STOP_SHARE, SYMBOLS } from "./judge/steps.ts";
import { TroubledAccount } from "./troubled-account.ts";

type Parts = ConstructorParameters<typeof ModelAccount>;

const UNITS_PER_USDT = 1e6;

/** One spot account with several desks and an owner. Each desk has a view of each of its markets. */
export class SharedAccount {
  readonly views: AccountView[] = [];
  #ownerOrders = 0;
  #unlistedStops = 0;

  get ownerStops(): number {
    const orders = this.views.flatMap((view) => [...view.orders.values()]);
    return this.#unlistedStops + orders.filter((order) => order.isOpen && isForeign(order)).length;
  }

  open(desk: number, parts: Parts): AccountView {
    const view = new AccountView(this, desk, parts);
    this.views.push(view);
    return view;
  }

  byOwner([verb, subject, qty]: OwnerAct): void {
    const views = this.views.filter(({ coin }) => coin === coinOf(subject));
    const qtyLots = Math.round(qty / LOT);
    if (subject === "USDT") this.pay(qty * UNITS_PER_USDT);
    else if (verb === "transfer") for (const view of views) view.baseUnits += qtyLots * view.listed.lotUnits;
    else if (views.length > 0) this.#place(views[0], verb, qtyLots);
    else if (verb === "protect") this.#unlistedStops++;
    else this.pay(Math.round((verb === "buy" ? -qty : qty) * LISTED_PRICES[subject] * UNITS_PER_USDT));
  }

  /** A desk's cash is the sum over its views, so one of them takes the change. */
  pay(units: number, exceptDesk?: number): void {
    for (const view of this.views) if (view.rules.market === 0 && view.desk !== exceptDesk) view.quoteUnits += units;
  }

  #place(view: AccountView, verb: OwnerAct[0], qtyLots: number): void {
    const triggerTicks = Math.round(OWNER_STOP_SHARE * view.bidTicks);
    const refusal = view.place({
      clientOrderId: `~owner:${++this.#ownerOrders}`,
      side: verb === "buy" ? Side.buy : Side.sell,
      qtyLots,
      limitTicks: verb === "buy" ? view.bidTicks + view.spreadTicks : triggerTicks,
      rests: verb === "protect",
      ...(verb === "protect" && { stop: { triggerTicks } }),
    });
    if (refusal !== undefined) throw new Error(`the owner cannot ${verb} his own coins: ${refusal}`);
  }
}

/** Has the whole account's balances, fills and orders. As on a real line, those of others have foreign ids. */
class AccountView extends TroubledAccount {
  readonly desk: number;
  readonly coin: string;
  readonly listed: Parts[1];
  readonly #account: SharedAccount;
  readonly #host: Parts[2];

  constructor(account: SharedAccount, desk: number, [rules, listed, host]: Parts) {
    super(rules, listed, {
      nowNs: host.nowNs,
      report: (event) => {
        host.report(event);
        if (event.kind === "filled") this.#share(event.fill);
      },
    });
    this.desk = desk;
    this.coin = coinOf(SYMBOLS[rules.market]);
    this.listed = listed;
    this.#account = account;
    this.#host = host;
    this.baseUnits = Math.round((OWNER_HOLDS[this.coin] ?? 0) / LOT) * listed.lotUnits;
    this.quoteUnits = rules.market === 0 ? (2 * CASH + OWNER_HOLDS.USDT) * UNITS_PER_USDT : 0;
  }

  override get open(): readonly ModelOrder[] {
    return [...super.open, ...this.#othersOrders.filter(({ awaits }) => awaits === undefined).map(asForeign)];
  }

  override get freeLots(): number {
    const sales = this.#othersOrders.filter(({ side }) => side === Side.sell);
    return sales.reduce((free, { qtyLots, filledLots }) => free - qtyLots + filledLots, super.freeLots);
  }

  get #others(): AccountView[] {
    return this.#account.views.filter((view) => view !== this && view.coin === this.coin);
  }

  get #othersOrders(): ModelOrder[] {
    return this.#others.flatMap(({ orders }) => [...orders.values()].filter(({ isOpen }) => isOpen));
  }

  #share(fill: VenueFill): void {
    const isPurchase = fill.side === Side.buy;
    const valueUnits = fill.qtyLots * fill.priceTicks * this.listed.tickLotUnits;
    this.#account.pay(isPurchase ? -valueUnits : valueUnits - fill.feeUnits, this.desk);
    for (const other of this.#others) {
      const seen = { ...asForeign(fill), feeAsset: isPurchase ? other.listed.baseAsset : other.listed.quoteAsset };
      other.baseUnits = this.baseUnits;
      other.fills.push(seen);
      other.#host.report({ kind: "filled", clientOrderId: seen.clientOrderId, fill: seen });
    }
  }
}

export function isForeign({ clientOrderId }: { readonly clientOrderId: string }): boolean {
  return clientOrderId.startsWith("~");
}

function asForeign<Row extends { readonly clientOrderId: string }>(row: Row): Row {
  return { ...row, clientOrderId: `~${row.clientOrderId}` };
}
