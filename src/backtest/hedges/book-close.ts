import { type Lots, NS_PER_MILLISECOND, type Nanos } from "../../core/units.ts";
import { type HedgeBook, closingStepLots, spreadMillionthsOf } from "../../desk/model/closing-steps.ts";
import { type ByLeg, hedgeStep } from "../../desk/model/hedge.ts";
import { type Side, oppositeOf } from "../../model/side.ts";
import type { TickLane } from "../ticks/tick-lane.ts";
import type { BarPair } from "./bar-pair.ts";

/** How often a close that waits looks at the hedge's book. */
const LOOK_NS = 100 * NS_PER_MILLISECOND;

/** Closes a pair on order books in steps, as a desk does. The order stays at its venue, and trades one step at a time. */
export class BookClose {
  readonly #pair: BarPair;
  readonly #lanes: ByLeg<TickLane>;
  readonly #isHedging: () => boolean;
  /** The hedge's spread when the close began, and whether it has waited for the book since. */
  #close: { readonly spreadMillionths: number; hasWaited: boolean } | undefined;
  /** The earliest time at which the next step can reach the lead's venue. */
  #dueNs: Nanos = -Infinity;

  /** @param isHedging whether an order of the rule is on its way */
  constructor(pair: BarPair, lanes: ByLeg<TickLane>, isHedging: () => boolean) {
    this.#pair = pair;
    this.#lanes = lanes;
    this.#isHedging = isHedging;
    lanes.lead.desk.venue.orders.stepLots = (side, wantedLots) => this.#stepLots(side, wantedLots);
  }

  end(): void {
    this.#lanes.lead.desk.venue.orders.stepLots = undefined;
  }

  onHedged(nowNs: Nanos): void {
    this.#dueNs = nowNs + this.#lanes.lead.latencyNs;
  }

  /** Takes the step that is due, if there is one. @returns when to look again */
  follow(nowNs: Nanos): Nanos {
    const { lead } = this.#lanes;
    const isClosing = (): boolean =>
      lead.desk.venue.orders.all.some(({ state, request }) => state === "working" && request.mayGoInSteps === true);
    if (isClosing() && nowNs >= this.#dueNs) this.#pair.tradeLead(() => lead.match());
    if (isClosing()) return nowNs < this.#dueNs ? this.#dueNs : nowNs + LOOK_NS;
    this.#close = undefined;
    return Infinity;
  }

  #stepLots(leadSide: Side, wantedLots: Lots): Lots {
    const { legs, terms } = this.#pair;
    const { desk } = this.#lanes.lead;
    const book = this.#bookFor(oppositeOf(leadSide));
    this.#close ??= book && { spreadMillionths: spreadMillionthsOf(book), hasWaited: false };
    const awaitsHedge = this.#isHedging() || desk.nowNs < this.#dueNs || hedgeStep(legs) !== undefined;
    const spreadMillionths = this.#close?.spreadMillionths ?? 0;
    const lots = closingStepLots(wantedLots, { legs, terms, spreadMillionths, book: awaitsHedge ? undefined : book });
    if (lots === 0 && !awaitsHedge && this.#close?.hasWaited === false) {
      this.#close.hasWaited = true;
      desk.note("closeWaited");
    }
    return lots;
  }

  #bookFor(side: Side): HedgeBook | undefined {
    const { book, liquidity } = this.#lanes.hedge;
    if (book?.isTrusted !== true || liquidity.midTicks === 0) return undefined;
    const [touchTicks, facingTicks] = [side, oppositeOf(side)].map((each) =>
      liquidity.shifted(liquidity.touchTicks(each)),
    );
    const lotsUpTo = (limitTicks: number): Lots =>
      liquidity.available(
        { side, triggerTicks: undefined, limitTicks },
        Infinity,
        Math.abs(this.#pair.hedge.account.lots),
      );
    return { side, touchTicks, facingTicks, lotsUpTo };
  }
}
