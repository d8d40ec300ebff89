import type { DeniedReason } from "../../desk/model/denied-reason.ts";
import type { RiskVerdict } from "../../desk/model/intent-outcome.ts";
import { Side } from "../../model/side.ts";
import type { Market } from "../market.ts";
import type { SessionCore } from "./session-core.ts";

/** What denies any order, whatever the model proposes. The owner is told of those that do not pass by themselves soon. */
const CAUSES: Partial<Record<DeniedReason, string | null>> = {
  tradingHalted: "trading is halted",
  reducingOnly: "positions may only be reduced",
  flattening: "the desk is closing its positions",
  restricted: "its markets are restricted",
  strategyDisabled: "its strategy is switched off",
  dailyLoss: "the day's loss has reached its limit",
  drawdown: "the drawdown has reached its limit",
  budget: "the budget pays for no order",
  freeBalance: "the account pays for no order",
  inReserve: null,
  outsideWindow: null,
  reconciling: null,
  venueOut: null,
  feedDegraded: null,
  staleReference: null,
};

/** Knows when the desk would let a trader do nothing, so that no model is paid for orders that must be denied. */
export class Standstill {
  readonly #session: SessionCore;
  #told: string | undefined;

  constructor(session: SessionCore) {
    this.#session = session;
  }

  /** Whether the risk stage would deny every entry and every reduction now. Working orders are the caller's concern. */
  holds(): boolean {
    const { account, markets, settings } = this.#session;
    const verdicts: RiskVerdict[] = [];
    for (const market of markets)
      for (const verdict of this.#tryOrders(market)) {
        if (verdict.lots > 0 || verdict.rule === undefined || CAUSES[verdict.rule] === undefined) return this.#end();
        verdicts.push(verdict);
      }
    // A trader that tunes other strategies has work as long as those may trade.
    const isDeskHalted = verdicts.some(
      ({ rule, finding }) => rule === "tradingHalted" && finding?.scope?.kind === "portfolio",
    );
    if (settings.leases.length > 0 && !isDeskHalted) return this.#end();
    const cause = CAUSES[verdicts[0].rule ?? "reconciling"] ?? undefined;
    if (cause !== undefined && cause !== this.#told) {
      account.port.notice(`its model is not asked while no order would be allowed, and now ${cause}`);
      this.#told = cause;
    }
    return true;
  }

  #end(): false {
    this.#told = undefined;
    return false;
  }

  /** The verdicts on the smallest entry to each side, and on closing the position. Nothing is sent. */
  *#tryOrders(market: Market): Iterable<RiskVerdict> {
    const { account } = this.#session;
    const { lots, isDust } = account.holding(market);
    const { bidTicks, askTicks, lastTicks, lotsMin = 0 } = account.market(market);
    const qtyLots = Math.max(1, lotsMin, market.instrument.qtyLotsMin);
    const anyTicks = bidTicks || askTicks || lastTicks || 2;
    const [buyTicks, sellTicks] = [bidTicks || anyTicks, askTicks || anyTicks];
    if (lots !== 0 && isDust !== true)
      yield account.preview(market, {
        side: lots > 0 ? Side.sell : Side.buy,
        qtyLots: Math.abs(lots),
        limitTicks: undefined,
        reduceOnly: true,
      });
    // An order against a position would count as a reduction, also of a rest that cannot be sold.
    if (lots >= 0)
      yield account.preview(market, {
        side: Side.buy,
        qtyLots,
        limitTicks: buyTicks,
        exits: { stopTicks: buyTicks - 1 },
      });
    if (lots <= 0)
      yield account.preview(market, {
        side: Side.sell,
        qtyLots,
        limitTicks: sellTicks,
        exits: { stopTicks: sellTicks + 1 },
      });
  }
}
