import type { Market } from "../../agents/market.ts";
import { lotsOf, priceOf, qtyOf } from "../../agents/strategy/plain-numbers.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { HoldsEntry } from "../../desk/model/entries/ensemble-entry.ts";
import { midHalfTicks } from "../../desk/model/reference.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import { accountLots } from "../../desk/order-path/closing-orders.ts";
import { ownBudgetOf } from "../../desk/risk/budget.ts";
import { Side } from "../../model/side.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { cashFlowOf } from "./own-cash.ts";

/** Gives a desk's strategy the coins of `holds`, once in the life of its journal. It pays their mid out of its budget. */
export class DeskHolds implements DurableStage {
  readonly #desk: DeskAgentsDependencies;
  /** By asset: the amount that was given. */
  readonly #given = new Map<string, number>();

  constructor(desk: DeskAgentsDependencies) {
    this.#desk = desk;
  }

  /** How many assets have been given. Each adds to what the account covers of the budget. */
  get count(): number {
    return this.#given.size;
  }

  start(): void {
    const { options, record } = this.#desk;
    for (const { market, qty } of options.holds ?? []) {
      const { base } = options.markets[market].instrument;
      const given = this.#given.get(base);
      if (given !== undefined && given !== qty)
        record.notice(
          `--holds ${base}=${qty} changes nothing: the strategy got ${given} at an earlier start, and keeps what has become of them`,
        );
    }
  }

  /**
   * Gives an agent what is due in its markets.
   * @returns false while a price or a balance is not known
   * @throws {UserError} if the account lacks the coins, or the budget their price
   */
  give(agent: number, own: readonly Market[]): boolean {
    const { options, path, record } = this.#desk;
    const { references, health, listing } = path.risk.desk;
    for (const { market: number, qty } of options.holds ?? []) {
      const market = options.markets[number];
      const { base } = market.instrument;
      if (this.#given.has(base) || !own.includes(market)) continue;
      const priceTicks = Math.round(midHalfTicks(references[number]) / 2);
      if (priceTicks === 0 || references[number].isDegraded || !health[listing.markets[number].venue].isReconciled)
        return false;
      const gift = { market: number, buyer: agent, qtyLots: lotsOf(market, qty), priceTicks };
      const problem = this.#problemOf(gift);
      if (problem !== undefined) throw new UserError(`--holds ${base}=${qty}: ${problem}`);
      this.#given.set(base, qtyOf(market, gift.qtyLots));
      path.transfer({ cause: "holds", seller: HOUSE, ...gift });
      record.notice(
        `${options.roster.names[agent].shown} starts with ${qty} ${base} of the account, at ${priceOf(market, priceTicks)}`,
      );
    }
    return true;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind === "holdsKept") this.#given.set(entry.asset, entry.qty);
    if (entry.kind !== "positionTransferred" || entry.cause !== "holds") return;
    const market = this.#desk.options.markets[entry.market];
    this.#given.set(market.instrument.base, qtyOf(market, entry.qtyLots));
  }

  *remembered(): IterableIterator<HoldsEntry> {
    for (const [asset, qty] of this.#given) yield { kind: "holdsKept", asset, qty };
  }

  #problemOf(gift: { market: number; buyer: number; qtyLots: Lots; priceTicks: Ticks }): string | undefined {
    const { markets, listing, reportingAsset } = this.#desk.options;
    const { venue, listed } = listing.markets[gift.market];
    const market = markets[gift.market];
    const freeLots = this.#ownersLots(gift.market);
    if (gift.qtyLots > freeLots) return `the account at ${market.venue} has only ${qtyOf(market, freeLots)} to give`;
    const quoteUnits = gift.qtyLots * gift.priceTicks * listed.tickLotUnits;
    const costUnits = this.#desk.path.risk.desk.valuation.worthOf(listed.quoteAsset, quoteUnits) ?? Infinity;
    const cashUnits = this.#budgetLeft(gift.buyer, venue);
    if (costUnits <= cashUnits) return undefined;
    const { code, decimals } = listing.assets.assets[reportingAsset];
    const [cost, cash] = [costUnits, cashUnits].map((units) => Number((units / powerOfTen(decimals)).toPrecision(6)));
    return `they are worth ${cost} ${code}, and --cash leaves ${cash} for them at ${market.venue}`;
  }

  /** The coins of the account that no agent holds, in any market of that asset. */
  #ownersLots(market: number): Lots {
    const { desk } = this.#desk.path.risk;
    const { venue, listed } = desk.listing.markets[market];
    let heldUnits = 0;
    for (const other of desk.listing.markets)
      if (other.venue === venue && other.listed.baseAsset === listed.baseAsset)
        heldUnits += desk.exposure.closable(desk.scopes.portfolio.row, other.number, Side.sell) * other.listed.lotUnits;
    return Math.max(0, accountLots(desk, market, Side.sell) - Math.ceil(heldUnits / listed.lotUnits));
  }

  /** The desk has one strategy, so all of its agents spend from this budget. */
  #budgetLeft(agent: number, venue: number): Units {
    const { desk } = this.#desk.path.risk;
    const budget = ownBudgetOf(desk, agent) ?? desk.budget;
    if (budget === undefined) return Infinity;
    let units = budget.units * (budget.shares?.[venue] ?? 1);
    for (const each of desk.roster.agents.keys())
      if (each !== HOUSE) units += cashFlowOf(this.#desk, each, budget.shares && venue);
    return units;
  }
}
