import type { Lots } from "../../../core/units.ts";
import type { JointLeg, SidePayment } from "./joint-trade.ts";
import type { Delivery } from "../peer-port.ts";
import { deliveries, matchLegs, shareProfit, sidePayments } from "./joint-trade.ts";
import type { Terms } from "./messages.ts";

/** One member's view of a joint trade that it has agreed to. */
export class Deal {
  readonly terms: Terms;
  readonly own: JointLeg;
  readonly agreed = new Set<string>();
  /** What each member says it has traded. */
  readonly reports = new Map<string, JointLeg>();
  /** Whether the member has sent its order, or has decided never to. */
  hasActed = false;
  #surplusLots = 0;

  constructor(terms: Terms, own: JointLeg) {
    this.terms = terms;
    this.own = own;
    this.agreed.add(own.member);
  }

  get isAgreed(): boolean {
    return this.terms.legs.every(({ member }) => this.agreed.has(member));
  }

  /** Members whose report is missing. */
  get silent(): string[] {
    return this.terms.legs.map(({ member }) => member).filter((member) => !this.reports.has(member));
  }

  /** The member's part of the profit, in ticks times lots. */
  get share(): number {
    return shareProfit(this.#traded)[this.terms.legs.indexOf(this.own)];
  }

  /** What the member owes its partners. */
  get debts(): SidePayment[] {
    return sidePayments(this.terms.legs, this.#traded).filter(({ from }) => from === this.own.member);
  }

  /** Those to which the member is a party. */
  get deliveries(): Delivery[] {
    return deliveries(this.terms.legs, this.#traded).filter(({ from, to }) => [from, to].includes(this.own.member));
  }

  /** Keeps a member's first report. @returns false if it is not within that member's leg */
  report(traded: JointLeg): boolean {
    const leg = this.terms.legs.find(({ member }) => member === traded.member);
    if (leg === undefined || traded.lots / leg.lots < 0 || traded.lots / leg.lots > 1) return false;
    if (!this.reports.has(leg.member)) this.reports.set(leg.member, traded);
    return true;
  }

  /** @returns the change, since the last call, in the member's lots that no reported leg offsets */
  takeSurplus(): Lots {
    const traded = this.#traded;
    const index = this.terms.legs.indexOf(this.own);
    const before = this.#surplusLots;
    this.#surplusLots = traded[index].lots - matchLegs(traded).matched[index].lots;
    return this.#surplusLots - before;
  }

  get #traded(): JointLeg[] {
    return this.terms.legs.map((leg) => this.reports.get(leg.member) ?? { ...leg, lots: 0 });
  }
}

/** Whether terms buy as much as they sell, at most `lotsMax`, all at a profit, with one leg for each member. */
export function isSound({ legs }: Terms, lotsMax: Lots): boolean {
  if (new Set(legs.map(({ member }) => member)).size < legs.length) return false;
  return matchLegs(legs, lotsMax).matched.every(({ lots }, index) => lots !== 0 && lots === legs[index].lots);
}
