import type { OrderRequest } from "../../../agents/order-request.ts";
import type { OrderEvent } from "../../../agents/port.ts";
import type { Mutable } from "../../../core/mutable.ts";
import type { Lots, Ticks } from "../../../core/units.ts";
import { stopOf } from "../../../desk/model/exits.ts";
import type { Leg } from "../../../desk/model/order-leg.ts";
import { isPriceOf } from "../../../model/instrument.ts";
import type { ReasonName } from "../../../model/reason.ts";
import { SIDE_NAMES } from "../../../model/side.ts";
import type { Row } from "../../engine/bar-cursor.ts";
import { TRIM_MAX } from "../../orders/bar-desk.ts";
import { isTraded } from "../../engine/bar-loop.ts";
import { type BarClient, type BarFill, type BarOrder, barOrder, signOf, takerTicks } from "../../bars/bar-order.ts";
import { BarVenue } from "../../bars/bar-venue.ts";
import { fitBand, keepClearOfLiquidation, type QuietBand } from "../../bars/quiet-band.ts";
import type { Sleeve } from "../../engine/sleeve.ts";
import type { PeriodRows } from "./period-rows.ts";

export const LIQUIDATION = "a liquidation";
export const REFUSED = "a refused order";
const HELD_BACK = "an order that was held back";

/**
 * Stands for the loop and the desk of a new sleeve, with a venue of its own and no risk stage. It knows only market orders
 * that end at the next opening, and their exits.
 */
export class BareDesk implements BarClient {
  /** Why the whole engine must take over. Nothing counts once it is set. */
  obstacle: string | undefined;
  readonly #sleeve: Sleeve;
  readonly #venue: BarVenue;
  readonly #band: QuietBand = { lowTicks: NaN, highTicks: NaN, untilNs: NaN };
  readonly #row: Mutable<Row> = {
    openMs: NaN,
    closeMs: NaN,
    open: NaN,
    high: NaN,
    low: NaN,
    close: NaN,
    volume: NaN,
    side: 0,
  };
  /** The opening of the row in which the position began. */
  #entryMs = NaN;
  /** Whether the venue must see the next row, whatever its prices. */
  #isDue = true;

  constructor(sleeve: Sleeve) {
    this.#sleeve = sleeve;
    this.#venue = new BarVenue(sleeve.desk.account, sleeve.desk.rules, this);
  }

  get lots(): Lots {
    return this.#sleeve.lane.lots;
  }

  giveUp(obstacle: string): void {
    this.obstacle ??= obstacle;
  }

  submit(request: OrderRequest): void {
    this.#venue.orders.submit(barOrder(request, Infinity));
    this.#isDue = true;
  }

  /** Tells the exits how old the position is at this close. */
  age(closeMs: number): void {
    const { exits } = this.#venue.orders;
    if (this.lots === 0 || !exits.plan.changesAt(closeMs - this.#entryMs)) return;
    exits.age(closeMs - this.#entryMs);
    this.#isDue = true;
  }

  /** The first row from `first` on that the venue must see. It is at most the one after `last`, or after an exit has aged. */
  endOfSleep(rows: PeriodRows, first: number, last: number): number {
    if (this.#isDue) return first;
    const { ticker } = this.#sleeve.desk;
    const agedMs = this.lots === 0 ? Infinity : this.#entryMs + this.#venue.orders.exits.plan.nextAgeMs;
    if (agedMs > rows.closeMs[last] && ticker.sleepsBetween(rows.lowest, rows.highest)) return last + 1;
    ticker.setClock(rows.closeMs[first - 1]);
    return ticker.endOfSleep(rows, first, 0, Math.min(rows.closeMs[last], agedMs) + 1);
  }

  /** Takes a row through the venue, and marks its close. */
  play(rows: PeriodRows, at: number): void {
    const { desk, loop, books } = this.#sleeve;
    const { ticker } = desk;
    const venue = this.#venue;
    const row = this.#rowAt(rows, at);
    ticker.setClock(row.openMs);
    const bar = loop.barAtVenue(row, row.openMs - rows.closeMs[at - 1]);
    if (isTraded(bar, row.volume)) venue.open(bar);
    else venue.holdBack();
    venue.finish(bar);
    if (books.mark(row.closeMs, bar.close, row.close) <= 0) this.giveUp(LIQUIDATION);

    fitBand(this.#band, venue.orders);
    keepClearOfLiquidation(this.#band, desk.account);
    ticker.mayTrade = venue.orders.all.length > 0;
    ticker.fallAsleep(this.#band, Infinity, false);
    this.#isDue = false;
  }

  #rowAt({ openMs, closeMs, open, high, low, close, volume }: PeriodRows, at: number): Row {
    const row = this.#row;
    row.openMs = openMs[at];
    row.closeMs = closeMs[at];
    row.open = open[at];
    row.high = high[at];
    row.low = low[at];
    row.close = close[at];
    row.volume = volume[at];
    return row;
  }

  lotsOf(order: BarOrder, marketTicks: Ticks): Lots {
    return this.#sleeve.desk.risk.lotsOf(order, marketTicks);
  }

  /** Without limits, the risk stage cuts a close to what the exits have left, and an entry to the cash. */
  admit({ request }: BarOrder, leg: Leg, lots: Lots, marketTicks: Ticks): Lots {
    const { account, rules } = this.#sleeve.desk;
    const sign = signOf(leg.side);
    if (!this.#isValid(request, marketTicks)) this.giveUp(REFUSED);
    else if (request.reduceOnly === true) return Math.min(lots, Math.max(0, -sign * account.lots));
    else {
      const priceTicks = takerTicks(leg, marketTicks, rules);
      const affordableLots = account.affordableLots(sign, priceTicks, rules.takerMillionths, rules.fixed);
      if (affordableLots >= lots) return lots;
      // An entry with nearly all of the equity is trimmed for its fee. That takes a whole lot, however large that is.
      const lostUnits = (lots - affordableLots - 1) * account.exposureOfLot(marketTicks);
      const isTrim = lostUnits <= TRIM_MAX * account.terms.leverage * account.equityAt(marketTicks);
      if (isTrim && affordableLots >= rules.instrument.qtyLotsMin) return affordableLots;
      this.giveUp(affordableLots === 0 ? REFUSED : "an order that was cut");
    }
    return 0;
  }

  #isValid({ qtyLots, side, exits }: OrderRequest, marketTicks: Ticks): boolean {
    const { instrument } = this.#sleeve.desk.rules;
    if (!Number.isInteger(qtyLots) || qtyLots < instrument.qtyLotsMin || qtyLots > instrument.qtyLotsMax) return false;
    if (exits === undefined) return true;
    const prices = [stopOf(side, marketTicks, exits), exits.profitTicks, exits.trailTicks];
    return prices.every((ticks) => ticks === undefined || isPriceOf(instrument, ticks));
  }

  release(): void {
    // Nothing is reserved.
  }

  onOrder(_order: BarOrder, status: OrderEvent["status"], reason: ReasonName): void {
    if (status === "rejected" || reason === "insufficientFunds") this.giveUp(REFUSED);
  }

  onFill(fill: BarFill): void {
    const { desk, lane, books } = this.#sleeve;
    const { side, priceTicks, qtyLots, liquidity, feeUnits, exit } = fill;
    if (exit === "liquidation" || exit === "marginCall") this.giveUp(LIQUIDATION);
    if (lane.lots === 0) this.#entryMs = this.#row.openMs;
    books.fill(this.#row.openMs, fill);
    const { market, account } = desk;
    lane.onFill({
      market,
      side: SIDE_NAMES[side],
      priceTicks,
      qtyLots,
      liquidity,
      feeUnits,
      heldLots: account.lots,
      orderId: 0,
      tradeId: 0,
      leavesLots: 0,
    });
    // The port's cash leaves out the fills that the agent has not been told of, and here it hears of each at once.
    desk.tradedUnits = lane.toldUnits;
  }

  onHeldBack(): void {
    this.giveUp(HELD_BACK);
  }

  onTooSmall(): void {
    this.giveUp(HELD_BACK);
  }
}
