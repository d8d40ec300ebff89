import { formatOnGrid } from "../../core/decimal.ts";
import { type Lots, NS_PER_DAY, type Nanos } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import { type OrderRecord, isForExit } from "../model/order-record.ts";
import { mayRest } from "../model/right-of-way.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { Holder } from "../order-path/closing-orders.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { AlertCause } from "./alert-book.ts";
import { qtyText, aboutPosition } from "./market-text.ts";

/** A sale has a position's size if it is within this share of it: people round, and forget fees. */
const SIZE_ERROR = 0.1;
/** Any size can be made up of enough sales, so only this many orders in a row count as one. */
const PARTS_MAX = 10;
const SALES_KEPT = 100;
/** A sale at a limit may fill long after the stop has made way for it. */
const APART_NS_MAX = NS_PER_DAY;

/** What one order of somebody else has sold, or several in a row. */
interface Sale {
  readonly lots: Lots;
  readonly tickLots: number;
}

interface SoldOrder extends Sale {
  readonly clientOrderId: string;
  /** When the desk learned of it. */
  readonly atNs: Nanos;
}

/** A position of which somebody else has canceled a resting exit. */
interface Disturbed extends Holder {
  readonly exit: "stop" | "take-profit";
  /** The position's size at that time. */
  readonly lots: Lots;
  readonly atNs: Nanos;
  /** The sale that fits it, once there is one. */
  sale?: Sale | undefined;
}

/**
 * On a shared spot account, a sale by hand takes the owner's coins. Someone who also cancels a position's exit and sells
 * about its size has probably meant to close it. The desk cannot know, so it keeps the position and says so.
 *
 * It writes no entries: after a restart it finds the cancels and sales again in the journal since the last checkpoint. It must
 * receive an order's end before the stages that discard the order.
 */
export class SalesByHand implements DeskObserver, DurableStage {
  readonly #path: OrderPath;
  readonly #raise: (cause: AlertCause) => void;
  /** By market, for as long as the desk holds something there. */
  readonly #sales = new Map<number, SoldOrder[]>();
  /** By agent and market. */
  readonly #disturbed = new Map<string, Disturbed>();
  #hasNews = false;

  constructor(path: OrderPath, raise: (cause: AlertCause) => void) {
    this.#path = path;
    this.#raise = raise;
    path.positionListeners.add(({ agent, market }) => {
      const { exposure, scopes } = path.risk.desk;
      if (exposure.held(agent, market) === 0) this.#disturbed.delete(keyOf({ agent, market }));
      if (exposure.held(scopes.portfolio.row, market) === 0) this.#sales.delete(market);
    });
  }

  /** It takes the entries that the desk writes too, since observers do not hear of other people's fills. */
  follow(entry: DeskEntry, atNs: Nanos): void {
    if (entry.kind === "fillBooked" && entry.fill.isOfOthers === true) this.#onOthersFill(entry.fill, atNs);
    if (entry.kind !== "orderClosed" || entry.status !== "canceled") return;
    const order = this.#path.execution.orders.find(entry.order);
    if (order !== undefined) this.#onCanceled(order, atNs);
  }

  onFinal(order: OrderRecord): void {
    if (order.status === "canceled") this.#onCanceled(order, order.closedNs);
  }

  remembered(): readonly DeskEntry[] {
    return [];
  }

  /** It does not look at each fill, because the first fills of a larger sale could fit a position. */
  onValued(): void {
    if (!this.#hasNews) return;
    this.#hasNews = false;
    for (const position of this.#disturbed.values()) {
      position.sale = this.#saleOf(position) ?? position.sale;
      if (position.sale !== undefined) this.#tell(position, position.sale);
    }
  }

  #onOthersFill({ market, side, qtyLots, priceTicks, clientOrderId }: VenueFill, atNs: Nanos): void {
    const { exposure, scopes } = this.#path.risk.desk;
    if (side !== Side.sell || exposure.held(scopes.portfolio.row, market) === 0) return;
    const sales = this.#sales.get(market) ?? [];
    const before = sales.at(-1)?.clientOrderId === clientOrderId ? sales.pop() : undefined;
    const tickLots = (before?.tickLots ?? 0) + qtyLots * priceTicks;
    sales.push({ clientOrderId, atNs, lots: (before?.lots ?? 0) + qtyLots, tickLots });
    this.#sales.set(market, sales.slice(-SALES_KEPT));
    this.#hasNews = true;
  }

  #onCanceled({ plan, filledLots, isUnwanted }: OrderRecord, atNs: Nanos): void {
    const { agent, market, stop } = plan;
    const heldLots = this.#path.risk.desk.exposure.held(agent, market);
    if (isUnwanted || heldLots <= 0 || !isForExit(plan) || (stop === undefined && !mayRest(plan))) return;
    const before = this.#disturbed.get(keyOf(plan));
    const exit = stop !== undefined || before?.exit === "stop" ? "stop" : "take-profit";
    // A sale that has reached the desk's own coins may have been booked first.
    const lots = Math.max(heldLots, plan.qtyLots - filledLots);
    this.#disturbed.set(keyOf(plan), { agent, market, exit, lots, atNs, sale: before?.sale });
    this.#hasNews = true;
  }

  /** The sales in a row that come nearest to the size of the position, or of all whose exits were canceled with it. */
  #saleOf({ market, lots, atNs }: Disturbed): Sale | undefined {
    const sales = (this.#sales.get(market) ?? []).filter((sale) => Math.abs(sale.atNs - atNs) <= APART_NS_MAX);
    const together = [...this.#disturbed.values()].filter((other) => other.market === market);
    const allLots = together.reduce((sum, other) => sum + other.lots, 0);
    let nearest: Sale | undefined;
    let leastError = SIZE_ERROR;
    for (const first of sales.keys()) {
      let sum: Sale = { lots: 0, tickLots: 0 };
      for (const part of sales.slice(first, first + PARTS_MAX)) {
        sum = { lots: sum.lots + part.lots, tickLots: sum.tickLots + part.tickLots };
        const error = Math.min(Math.abs(sum.lots - lots) / lots, Math.abs(sum.lots - allLots) / allLots);
        if (error > leastError) continue;
        nearest = sum;
        leastError = error;
      }
    }
    return nearest;
  }

  #tell(position: Disturbed, sale: Sale): void {
    const { agent, market, exit } = position;
    const { desk } = this.#path.risk;
    const { symbol, tick } = desk.listing.markets[market].listed.instrument;
    const { venue } = desk.listing.markets[market];
    const name = desk.listing.venues.length > 1 ? `${symbol}@${desk.listing.venues[venue]}` : symbol;
    const price = formatOnGrid(Math.round(sale.tickLots / sale.lots), tick);
    this.#raise({
      name: "positionRemains",
      ...aboutPosition(desk, agent, market),
      detail:
        `its ${exit} was canceled and ${qtyText(desk, market, sale.lots)} were sold without the desk, but the position and its ${exit} remain, ` +
        `and the ${exit} would sell other coins of the account. If you meant to sell coins of your own, nothing needs doing. If the sale was meant to close the position, this takes it off the desk without selling`,
      command: `tradeswarm give-up ${name} --of ${desk.roster.agents[agent]} --price ${price}`,
      isOver: () => this.#disturbed.get(keyOf(position))?.sale === undefined,
      settleNs: 0,
    });
  }
}

function keyOf({ agent, market }: Holder): string {
  return `${agent} ${market}`;
}
