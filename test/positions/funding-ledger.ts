// Random funding at a model exchange, and books of its own that say what each agent has made.
import { Side } from "../../src/model/side.ts";
import type { ModelPayment } from "../../src/testing/desk/model-funding.ts";
import type { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { Dice } from "./dice.ts";
import { demand } from "./judge/evidence.ts";

/** Three bars, so that strategies trade right after payments, as those on bars of hours do. */
const EVERY_NS = 15e9;
const LISTING_SECONDS = [0, 0, 2, 8, 40];
/** A desk reads its account every ten seconds, and so has booked what was listed this long ago. */
const BOOKING_NS = 15e9;
/** In USDT. Each payment is rounded to a millionth. */
const ROUNDING = 0.001;

/** Shares no code with the desk. It goes by the exchange's fills and rates, and by who has sent each order. */
export class FundingLedger {
  readonly #rig: UnattendedDesk;
  readonly #market: number;
  readonly #ownerOf: (clientOrderId: string) => number | undefined;
  /** By the time of a payment: how many fills came before it. Times cannot tell that of a fill in the same instant. */
  readonly #fillCounts = new Map<number, number>();
  #isPaying = true;

  /** @param soleAgent owns all fills, also the exchange's own */
  constructor(
    rig: UnattendedDesk,
    { seed, market = 0, soleAgent }: { seed: number; market?: number; soleAgent?: number },
  ) {
    this.#rig = rig;
    this.#market = market;
    this.#ownerOf = (clientOrderId) => soleAgent ?? rig.sent.get(clientOrderId)?.agent;
    const dice = new Dice(`funding ${seed}`);
    const funding = rig.fundingOf(market);
    rig.onStep = (nowNs) => {
      if (!this.#isPaying || nowNs % EVERY_NS !== 0) return;
      const rate = dice.pick([0.0001, 0.0003, 0.0003, -0.0002]);
      this.#fillCounts.set(nowNs, rig.accounts[market].fills.length);
      funding.pay(rate, nowNs, nowNs + 1e9 * dice.pick(LISTING_SECONDS));
    };
  }

  /** How many payments found agents on both sides and no position at the exchange. */
  get paymentsThatNetted(): number {
    const agents = [...this.#rig.desk.roster.agents.keys()];
    return this.#payments.filter(
      ({ netLots, atNs }) => netLots === 0 && agents.some((agent) => this.#lotsAt(agent, atNs) !== 0),
    ).length;
  }

  /** Makes no further payments. @returns the seconds until the desk has booked the last one */
  stop(): number {
    this.#isPaying = false;
    return Math.max(...LISTING_SECONDS) + BOOKING_NS / 1e9;
  }

  /** What an agent has received in all. */
  fundingOf(agent: number, payments: readonly ModelPayment[] = this.#payments): number {
    let tickLots = 0;
    for (const { atNs, rate, priceTicks } of payments) tickLots -= this.#lotsAt(agent, atNs) * priceTicks * rate;
    return this.#money(tickLots, this.#market);
  }

  /**
   * Each agent's profit must be that of its own fills and its own funding.
   * @param slack what dust may account for @throws {Violation}
   */
  check(agents: readonly number[], slack = 0): void {
    const { desk, nowNs } = this.#rig;
    const listed = this.#payments.slice(0, this.#rig.fundingOf(this.#market).rates.length);
    const booked = [0, ...agents].map((agent) => desk.equity.partsOf(agent).fundingUnits / 1e6);
    // The latest payments may still be on their way.
    let count = listed.length;
    const fits = (): boolean =>
      booked.every(
        (own, at) => Math.abs(own - (at && this.fundingOf(agents[at - 1], listed.slice(0, count)))) < ROUNDING,
      );
    while (!fits() && count > 0 && listed.slice(0, count).some(({ listedNs }) => listedNs > nowNs - BOOKING_NS))
      count--;
    const due = agents.map((agent) => this.fundingOf(agent, listed.slice(0, count)));
    demand(fits(), "funding belongs to those who held the position", {
      house: booked[0],
      booked: booked.slice(1),
      due,
    });
    for (const [at, agent] of agents.entries()) {
      const profits = { desk: desk.equity.profitOf(agent) / 1e6, ledger: this.#tradingProfitOf(agent) + due[at] };
      demand(Math.abs(profits.desk - profits.ledger) < ROUNDING + slack, "each member's equity is its own", profits);
    }
  }

  get #payments(): readonly ModelPayment[] {
    return this.#rig.fundingOf(this.#market).payments;
  }

  #lotsAt(agent: number, paymentNs: number): number {
    let lots = 0;
    const fills = this.#rig.accounts[this.#market].fills.slice(0, this.#fillCounts.get(paymentNs));
    for (const { clientOrderId, side, qtyLots } of fills)
      if (this.#ownerOf(clientOrderId) === agent) lots += side === Side.buy ? qtyLots : 0 - qtyLots;
    return lots;
  }

  /** With what it holds valued at the price at which it could leave. */
  #tradingProfitOf(agent: number): number {
    let profit = 0;
    for (const [market, { fills, bidTicks, spreadTicks }] of this.#rig.accounts.entries()) {
      const { baseAsset, lotUnits } = this.#rig.desk.options.listing.markets[market].listed;
      let lots = 0;
      for (const { clientOrderId, side, qtyLots, priceTicks, feeAsset, feeUnits } of fills) {
        if (this.#ownerOf(clientOrderId) !== agent) continue;
        const boughtLots = side === Side.buy ? qtyLots : 0 - qtyLots;
        lots += boughtLots - (feeAsset === baseAsset ? feeUnits / lotUnits : 0);
        profit -= this.#money(boughtLots * priceTicks, market) + (feeAsset === baseAsset ? 0 : feeUnits / 1e6);
      }
      profit += this.#money(lots * (lots > 0 ? bidTicks : bidTicks + spreadTicks), market);
    }
    return profit;
  }

  #money(tickLots: number, market: number): number {
    return (tickLots * this.#rig.desk.options.listing.markets[market].listed.tickLotUnits) / 1e6;
  }
}
