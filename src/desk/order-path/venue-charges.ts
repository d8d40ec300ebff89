import { powerOfTen } from "../../core/decimal.ts";
import { earlierNs } from "../../core/instants.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { ChargeEntry, InForeignCurrency } from "../model/entries/portfolio-entry.ts";
import type { FundingRate, FundingShare } from "../model/funding.ts";
import type { AccountCharge, VenueAccount } from "../model/venue-account.ts";
import { netLotsOf, offsetShares, onNetSide } from "../portfolio/funding-shares.ts";
import { heldAt } from "../portfolio/held-at.ts";
import { hasBothSides } from "../portfolio/past-holdings.ts";
import type { AccountSyncOptions } from "./account-sync-options.ts";

/** Binance says that it may take the positions for a payment this much off its time. */
const FUNDING_DEVIATION_NS = 15 * NS_PER_SECOND;

/** Books what venues charge apart from trades. Funding goes to those who held the position when it was paid. */
export class VenueCharges {
  readonly #options: AccountSyncOptions;
  #tickedNs: Nanos = 0;

  constructor(options: AccountSyncOptions) {
    this.#options = options;
  }

  /** A simulated venue tells only the sum of its payments, so its account is asked for after each. */
  tick(nowNs: Nanos): void {
    const { fundingSchedules = [], portfolio, execution } = this.#options;
    const due = new Set<number>();
    for (const [market, schedule] of fundingSchedules.entries())
      if (schedule !== undefined && Math.floor(nowNs / schedule.everyNs) * schedule.everyNs > this.#tickedNs)
        due.add(portfolio.listing.markets[market].venue);
    this.#tickedNs = nowNs;
    for (const venue of due) execution.requestAccount(venue);
  }

  /**
   * Call it once the account's fills are booked.
   * @param isOurs false for a market whose charges are in the balances that the desk began with
   */
  book(account: VenueAccount, isOurs: (market: number) => boolean): void {
    const { portfolio, dividesFundingByTime = true } = this.#options;
    const rates = account.rates ?? this.#scheduledRates(account);
    for (const charge of account.charges ?? []) {
      const { market, kind, units, atNs, isContinued } = charge;
      if (isContinued === true && atNs < portfolio.fundedNs[market]) continue;
      if (portfolio.charged[market][kind] === units) continue;
      if (isOurs(market) && kind === "funding" && dividesFundingByTime)
        this.#chargeFunding(charge, { hasRates: rates !== undefined });
      else
        this.#charge({
          kind: "accountCharged",
          charge,
          heldLots: isOurs(market) ? heldAt(portfolio, charge, account.fills) : undefined,
        });
    }
    for (const rate of rates ?? []) if (rate.atNs <= account.asOfNs) this.#offset(rate);
  }

  /** Where a venue tells no rates, its payment is all that is known, and both sides get their shares of that. */
  #chargeFunding(charge: AccountCharge, { hasRates }: { readonly hasRates: boolean }): void {
    const { books, observers } = this.#options;
    const past = books.history.holdings[charge.market];
    // Somebody has held what the venue has paid for, if only a moment before or after its timestamp.
    const near = past.changesNear(charge.atNs, FUNDING_DEVIATION_NS).flatMap((atNs) => [earlierNs(atNs), atNs]);
    const heldNs = [charge.atNs, ...near].find((atNs) => netLotsOf(past.at(atNs)) !== 0) ?? charge.atNs;
    const heldLots = hasRates ? onNetSide(past.at(heldNs)) : past.at(heldNs);
    if (heldNs < past.knownSinceNs) observers.onFundingInDoubt(charge.market);
    const more = { ...(heldNs !== charge.atNs && { heldNs }), ...this.#currencyOf(charge.market) };
    this.#tell(this.#charge({ kind: "accountCharged", charge, heldLots, ...more }));
  }

  #charge(entry: ChargeEntry): readonly FundingShare[] {
    const { books, host } = this.#options;
    const shares = books.charge(entry);
    host.write(entry);
    return shares;
  }

  /** Has those on opposite sides pay each other for the lots that the venue has never seen. */
  #offset({ market, atNs, rate, priceTicks }: FundingRate): void {
    const { books, portfolio, host } = this.#options;
    const past = books.history.holdings[market];
    if (atNs <= Math.max(past.offsetUntilNs, past.knownSinceNs)) return;
    const heldLots = past.at(atNs);
    if (!hasBothSides(heldLots)) return;
    const unitsPerLot = rate * priceTicks * portfolio.listing.markets[market].listed.tickLotUnits;
    const receivedUnits = offsetShares(heldLots, unitsPerLot);
    const entry = { kind: "fundingOffset", market, atNs, receivedUnits, ...this.#currencyOf(market) } as const;
    const shares = books.offsetFunding(entry);
    host.write(entry);
    this.#tell(shares);
  }

  /** Without an exchange rate an amount counts as 0, as in the desk's own profit. */
  #currencyOf(market: number): InForeignCurrency {
    const { listing, valuation } = this.#options.risk.desk;
    const { quoteAsset } = listing.markets[market].listed;
    if (quoteAsset === valuation.reportingAsset) return {};
    const scaleOf = (asset: number): number => powerOfTen(listing.assets.assets[asset].decimals);
    const units = valuation.unitsOf(quoteAsset, scaleOf(quoteAsset));
    return { quoteWorth: units === Infinity ? 0 : units / scaleOf(valuation.reportingAsset) };
  }

  #tell(shares: readonly FundingShare[]): void {
    for (const share of shares) this.#options.observers.onFunding(share);
  }

  /** Undefined unless the venue is a simulated one with funding. Its last price stands for that of the payment. */
  #scheduledRates({ positions, asOfNs }: VenueAccount): FundingRate[] | undefined {
    const { fundingSchedules = [], books } = this.#options;
    let rates: FundingRate[] | undefined;
    for (const { market, markTicks: priceTicks = 0 } of positions) {
      const schedule = fundingSchedules.at(market);
      if (schedule === undefined) continue;
      rates ??= [];
      const { everyNs } = schedule;
      const { fromNs = Infinity, toNs = 0 } = books.history.holdings[market].unpaidOnBothSides ?? {};
      for (let atNs = Math.ceil(fromNs / everyNs) * everyNs; atNs <= Math.min(toNs, asOfNs); atNs += everyNs)
        rates.push({ market, atNs, rate: schedule.rateAt(atNs), priceTicks });
    }
    return rates;
  }
}
