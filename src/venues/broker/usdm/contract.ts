import { type Amount, amountOf, larger, ONE, over, smaller } from "../amount.ts";
import type { BrokerMarket } from "../broker-market.ts";
import { remember } from "../history.ts";
import { Candles } from "../tape.ts";
import type { FutureTerms } from "./future-terms.ts";

/** Per funding interval. */
export const INTEREST_RATE = amountOf("0.0001");
export const FUNDING_RATE_MAX = amountOf("0.003");
export const LIQUIDATION_FEE = amountOf("0.0125");
const INTEREST_CLAMP = amountOf("0.0005");
const BASIS_SECONDS = 30n;
const MADE_UP_FUNDINGS = 3_000;

/** Leverage brackets by notional. `deduction` keeps the maintenance margin continuous. */
export const BRACKETS = (
  [
    [125, 50_000n, "0.004", 0n],
    [100, 600_000n, "0.005", 50n],
    [75, 3_000_000n, "0.0065", 950n],
    [50, 12_000_000n, "0.01", 11_450n],
    [25, 70_000_000n, "0.02", 131_450n],
  ] as const
).map(([leverage, cap, rate, deduction]) => ({
  leverage,
  cap: cap * ONE,
  rate: amountOf(rate),
  deduction: deduction * ONE,
}));

export type Sides = Readonly<Record<"long" | "short", number>>;

/** A contract's prices and positions at one time. */
export interface Positioning extends Readonly<Record<"accounts" | "topAccounts" | "topLots", Sides>> {
  readonly id: number;
  readonly time: number;
  readonly index: Amount;
  readonly mark: Amount;
  readonly price: Amount;
  readonly openLots: number;
}

/** The index price, mark price and funding rate of a perpetual, or of a dated future, whose rate is 0. */
export class Contract {
  readonly market: BrokerMarket;
  /** Whether the dead-man switch also cancels algo orders. */
  countdownCancelsStops = false;
  /** Whether a reduce-only algo order is refused while it has nothing to reduce. */
  stopsNeedPosition = false;
  readonly future: FutureTerms | undefined;
  readonly fundingIntervalMs: number;
  readonly fundings: {
    readonly id: number;
    readonly time: number;
    readonly rate: Amount;
    readonly mark: Amount;
    readonly isSpecial?: true;
  }[] = [];
  readonly markCandles = new Candles();
  readonly indexCandles = new Candles();
  /** Their ticks are 10^-8 of the index price. */
  readonly premiumCandles = new Candles();
  readonly positioning: Positioning[] = [];
  index: Amount;
  mark: Amount;
  nextFundingTime = 0;
  readonly #underlying: BrokerMarket;
  #basis = 0n;
  #premiums = 0n;
  #samples = 0n;

  constructor(
    market: BrokerMarket,
    options: {
      readonly spot: BrokerMarket | undefined;
      readonly fundingIntervalMs: number;
      readonly future?: FutureTerms | undefined;
    },
  ) {
    this.market = market;
    this.future = options.future;
    this.#underlying = options.spot ?? market;
    this.fundingIntervalMs = options.fundingIntervalMs;
    this.index = this.mark = this.#underlying.mid;
  }

  get markTicks(): number {
    return Number(this.mark / this.market.tick);
  }

  /** Binance's formula: the average premium, plus the interest rate's difference from it within ±0.05%. */
  get fundingRate(): Amount {
    if (this.future) return 0n;
    const premium = this.#premiums / (this.#samples || 1n);
    return clamp(premium + clamp(INTEREST_RATE - premium, INTEREST_CLAMP), FUNDING_RATE_MAX);
  }

  /** Payments at the interest rate, for the time before the exchange began. Oldest first. */
  madeUpFundings(): Contract["fundings"] {
    const firstDue = this.fundings.at(0)?.time ?? this.nextFundingTime;
    if (this.future || firstDue === 0) return [];
    return Array.from({ length: MADE_UP_FUNDINGS }, (_, at) => {
      const time = firstDue - (MADE_UP_FUNDINGS - at) * this.fundingIntervalMs;
      return { id: time, time, rate: INTEREST_RATE, mark: this.mark };
    });
  }

  /** Called once a second. @returns the funding rate if a payment is due */
  sample(time: number): Amount | undefined {
    this.index = this.#underlying.mid;
    const basis = this.market.mid - this.index;
    this.#basis += (basis - this.#basis) / BASIS_SECONDS;
    this.mark = larger(this.index + this.#basis, this.market.tick);
    const premium = over(basis, this.index);
    this.#premiums += premium;
    this.#samples++;
    this.premiumCandles.add({ id: 0, time, ticks: Number(premium), lots: 0, isBuyerMaker: true }, 0n);
    this.markCandles.add({ id: 0, time, ticks: this.markTicks, lots: 0, isBuyerMaker: true }, 0n);
    this.indexCandles.add(
      { id: 0, time, ticks: Number(this.index / this.market.tick), lots: 0, isBuyerMaker: true },
      0n,
    );
    const due = this.nextFundingTime;
    this.nextFundingTime = time - (time % this.fundingIntervalMs) + this.fundingIntervalMs;
    if (due === 0 || time < due || this.future) return undefined;
    const rate = this.fundingRate;
    remember(this.fundings, { id: due, time: due, rate, mark: this.mark });
    this.#premiums = this.#samples = 0n;
    return rate;
  }
}

function clamp(value: Amount, bound: Amount): Amount {
  return larger(-bound, smaller(value, bound));
}
