import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import { MAINTENANCE_RATE, marginOfLot } from "../model/instrument-terms.ts";
import type { AlertCause } from "../monitor/alert-book.ts";
import { ownBudgetOf, worthAt } from "../risk/budget.ts";
import { accountEquity } from "../risk/contract-margin.ts";
import type { HedgedPair } from "../risk/hedged-pairs.ts";
import { HALTED, lastTouchTicks, misfitOf, obstacleAt } from "../risk/pair-risk.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { marketText, aboutPosition } from "../monitor/market-text.ts";
import { misfitText } from "../model/hedge.ts";

/** A hiccup of a feed is over sooner, and so is a desk's start. */
const GRACE_NS = 3 * NS_PER_SECOND;
const START_NS = 10 * NS_PER_SECOND;
/** A leg is near its liquidation if a move by this share would bring that. */
const NEAR = 0.15;
/** Assumed where the instrument states no maintenance margin. */
const MAINTENANCE = { rate: 0.01, lotUnits: 0 };

/** Tells people of a hedged pair that cannot trade, or that is about to lose a leg. */
export class PairAlerts implements DeskObserver {
  readonly #desk: RiskDesk;
  readonly #raise: (cause: AlertCause) => void;
  /** By alert and position: since when its cause lasts. */
  #sinceNs = new Map<string, Nanos>();
  #startedNs: Nanos | undefined;

  constructor(desk: RiskDesk, raise: (cause: AlertCause) => void) {
    this.#desk = desk;
    this.#raise = raise;
  }

  onValued(nowNs: Nanos): void {
    this.#startedNs ??= nowNs;
    const before = this.#sinceNs;
    if (this.#desk.hedges.all.size + before.size === 0) return;
    this.#sinceNs = new Map();
    for (const pair of this.#desk.hedges.all)
      for (const cause of this.#problemsOf(pair, nowNs)) {
        const key = `${cause.name} ${cause.subject}`;
        const sinceNs = before.get(key) ?? nowNs;
        this.#sinceNs.set(key, sinceNs);
        const hasLasted = nowNs >= Math.max(sinceNs + GRACE_NS, this.#startedNs + START_NS);
        if (hasLasted || cause.name === "liquidationNear")
          this.#raise({ ...cause, isOver: () => !this.#sinceNs.has(key) });
      }
  }

  *#problemsOf(pair: HedgedPair, nowNs: Nanos): Iterable<AlertCause> {
    const desk = this.#desk;
    const { agent, lead, hedge } = pair;
    const prices = misfitOf(desk, pair);
    if (prices !== undefined) {
      const why = misfitText({ lead: marketText(desk, lead), hedge: marketText(desk, hedge) }, prices);
      yield { name: "hedgeWaits", ...aboutPosition(desk, agent, lead), detail: `the pair takes no entries: ${why}` };
    }
    // Whoever has halted both legs knows that they wait.
    const isHalted = [lead, hedge].every((market) => obstacleAt(desk, { agent, market }, nowNs) === HALTED);
    for (const market of [lead, hedge]) {
      const about = aboutPosition(desk, agent, market);
      const other = marketText(desk, market === lead ? hedge : lead);
      const obstacle = obstacleAt(desk, { agent, market }, nowNs);
      if (obstacle !== undefined && !isHalted)
        yield { name: "hedgeWaits", ...about, detail: `${obstacle}, so the orders and stops of ${other} wait too` };
      if (desk.exposure.held(agent, market) === 0) continue;
      const move = Math.min(moveToLiquidation(desk, market), moveToEndOfBudget(desk, agent, market));
      if (move >= NEAR) continue;
      const percent = Math.max(0, 100 * move).toFixed(1);
      const detail = `a move of ${percent}% against it would liquidate it, whatever ${other} gains: add margin, or reduce the pair`;
      yield { name: "liquidationNear", ...about, detail };
    }
  }
}

/**
 * The share by which a contract's price may move against the account. It is the nearer of the exchange's own figure, which knows
 * of isolated margin, and the point where the account's equity meets the margin if all of its contracts move alike.
 */
function moveToLiquidation(desk: RiskDesk, market: number): number {
  const { listing, rules, exposure, scopes, health, liquidationTicks } = desk;
  const { venue, listed } = listing.markets[market];
  const direction = Math.sign(exposure.held(scopes.portfolio.row, market));
  const priceTicks = lastTouchTicks(desk, market, Side.buy);
  if (rules[market]?.kind !== "contract" || !health[venue].isReconciled || direction === 0 || priceTicks === 0)
    return Infinity;

  let valueUnits = 0;
  let marginUnits = 0;
  for (const other of listing.markets) {
    if (other.venue !== venue || other.listed.quoteAsset !== listed.quoteAsset) continue;
    const lots = exposure.held(scopes.portfolio.row, other.number);
    const ofLot = lastTouchTicks(desk, other.number, Side.buy) * other.listed.tickLotUnits;
    valueUnits += direction * lots * ofLot;
    marginUnits += Math.abs(lots) * marginOfLot(other.terms?.maintenance ?? MAINTENANCE, ofLot);
  }
  const equityUnits =
    (accountEquity(desk, listing.markets[market]) ?? Infinity) - desk.funds.credit(venue, listed.quoteAsset);
  const byEquity = valueUnits > 0 ? (equityUnits - marginUnits) / valueUnits : Infinity;
  // A figure on the wrong side of the price is that of an earlier position.
  const stated = direction * (1 - liquidationTicks[market] / priceTicks);
  return Math.min(byEquity, stated > 0 ? stated : Infinity);
}

/** The same for the part of a budget that lies at a contract's exchange. Within one budget, the other leg's gain does count. */
function moveToEndOfBudget(desk: RiskDesk, agent: number, market: number): number {
  const { venue, listed } = desk.listing.markets[market];
  const budget = ownBudgetOf(desk, agent) ?? desk.budget;
  if (budget?.shares === undefined || desk.rules[market]?.kind !== "contract") return Infinity;
  const quoteUnits =
    Math.abs(desk.exposure.held(agent, market)) * lastTouchTicks(desk, market, Side.buy) * listed.tickLotUnits;
  const move = worthAt(budget, venue) / (desk.valuation.worthOf(listed.quoteAsset, quoteUnits) ?? 0) - MAINTENANCE_RATE;
  return Number.isFinite(move) ? move : Infinity;
}
