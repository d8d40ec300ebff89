import { formatOnGrid } from "../../core/decimal.ts";
import { type Lots, type Nanos, NS_PER_DAY, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { ContingentOrders } from "../contingent/contingent-orders.ts";
import { copyOf } from "../model/contingent-order.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { MarketEvent } from "../model/market-event.ts";
import { afterSplit, factorOf, type ShareChange, splitOf, type SplitRatio, splitText } from "../model/share-split.ts";
import type { AccountFollower } from "../order-path/account-follower.ts";
import type { Holder } from "../order-path/closing-orders.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { shareChangeOf } from "../order-path/share-changes.ts";
import { holdersOf, jumpFactor, mayHaveSplit, sharePriceTicks } from "../risk/price-jump.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { AlertCause } from "./alert-book.ts";
import { aboutMarket } from "./market-text.ts";

/** A real crash must be sold, so a jump waits no longer than this for the account. */
const WAIT_NS_MAX = 10 * NS_PER_SECOND;
/** From a jump by this factor on, the account gets so long to catch up with the price. */
const LARGE_FACTOR = 1.15;
const CATCH_UP_NS = 3 * NS_PER_SECOND;
/** After a jump has proved real, further ones delay nothing for so long. */
const CRASH_NS = NS_PER_MINUTE;
/** Some brokers credit new shares only days after the price has moved. */
const REMEMBERED_NS = 4 * NS_PER_DAY;

/** A jump that the account did not explain. */
interface PastJump {
  readonly factor: number;
  readonly atNs: Nanos;
  /** What the agents held then. */
  readonly heldLots: Lots;
}

interface SplitGuardHost {
  readonly nowNs: () => Nanos;
  readonly raise: (cause: AlertCause) => void;
  /** Whether an agent keeps trying to close all of its position. */
  readonly isClosing: (holder: Holder) => boolean;
}

/** Asks the account whether the jump of a share's price is a split. If so it calls a person, and books the split at their word. */
export class SplitGuard implements DeskObserver {
  readonly #path: OrderPath;
  readonly #desk: RiskDesk;
  readonly #contingent: ContingentOrders;
  readonly #host: SplitGuardHost;
  /** By market: when a jump was first seen, and until when it waits for the account. */
  readonly #waits = new Map<number, { readonly sinceNs: Nanos; untilNs: Nanos }>();
  /** By market: the largest of late. */
  readonly #pastJumps = new Map<number, PastJump>();
  /** By market: when its last jump proved real. */
  readonly #provedNs = new Map<number, Nanos>();

  constructor(path: OrderPath, contingent: ContingentOrders, host: SplitGuardHost) {
    this.#path = path;
    this.#desk = path.risk.desk;
    this.#contingent = contingent;
    this.#host = host;
  }

  onMarketEvent({ kind, market }: MarketEvent): void {
    if (kind === "quote" && mayHaveSplit(this.#desk, market)) this.#look(market);
  }

  onReconciled(): void {
    this.onValued();
  }

  onValued(): void {
    for (const rules of this.#desk.rules) if (rules?.maySplit === true) this.#look(rules.market);
  }

  /** A person has accepted the accounts as they are. */
  accept(): void {
    for (const [market, ratio] of this.#desk.splits) this.#book(market, ratio);
  }

  /** Shares that come after their position was closed at the new price have no owner. */
  onMoved(venue: number, asset: number, units: bigint): void {
    for (const [market, { factor, heldLots }] of this.#pastJumps) {
      const { venue: own, listed } = this.#desk.listing.markets[market];
      if (own !== venue || listed.baseAsset !== asset || heldLots <= 0) continue;
      const addedLots = Number(units) / listed.lotUnits;
      const ratio = addedLots > 0 && splitOf({ beforeLots: heldLots, afterLots: heldLots + addedLots }, factor);
      if (ratio === false || ratio === undefined) continue;
      const qty = formatOnGrid(Math.floor(addedLots), listed.instrument.lot);
      const detail = `${qty} shares of ${splitText(ratio)} have come only after the desk had traded at the new price. They have no stop, and the loss in its books is false: sell or keep them by hand`;
      this.#host.raise({ name: "shareSplit", ...aboutMarket(this.#desk, market), detail });
    }
  }

  #look(market: number): void {
    const desk = this.#desk;
    const nowNs = this.#host.nowNs();
    const follower = this.#followerOf(market);
    if (follower === undefined || sharePriceTicks(desk, market) === 0) return;
    if (nowNs - (this.#pastJumps.get(market)?.atNs ?? nowNs) > REMEMBERED_NS) this.#pastJumps.delete(market);
    const isHeld = holdersOf(desk, market).length > 0;
    const change = isHeld ? shareChangeOf(desk, market, follower.differences) : undefined;
    if (change !== undefined || nowNs - (this.#provedNs.get(market) ?? nowNs) > CRASH_NS) desk.realJumps.delete(market);

    const ratio = change && this.#ratioOf(market, change);
    if (change !== undefined && ratio !== undefined) return this.#onSplit(market, change, ratio);
    desk.splits.delete(market);
    if (mayHaveSplit(desk, market)) this.#awaitAccount(market, follower);
    else this.#waits.delete(market);
  }

  /** A split that was found stays one, wherever the price goes afterwards. */
  #ratioOf(market: number, change: ShareChange): SplitRatio | undefined {
    const known = this.#desk.splits.get(market);
    const factors = [
      known && factorOf(known),
      mayHaveSplit(this.#desk, market) ? jumpFactor(this.#desk, market) : undefined,
      this.#pastJumps.get(market)?.factor,
    ];
    return factors.flatMap((factor) => (factor === undefined ? [] : (splitOf(change, factor) ?? []))).at(0);
  }

  #awaitAccount(market: number, follower: AccountFollower): void {
    const desk = this.#desk;
    const nowNs = this.#host.nowNs();
    const { venue } = desk.listing.markets[market];
    const wait = this.#waits.get(market) ?? { sinceNs: nowNs, untilNs: nowNs + WAIT_NS_MAX };
    this.#waits.set(market, wait);
    // No exit leaves before the first account of a start anyway.
    if (!desk.arePositionsKnown[venue]) wait.untilNs = nowNs + WAIT_NS_MAX;
    const factor = jumpFactor(desk, market);
    const dueNs = wait.sinceNs + (sizeOf(factor) >= LARGE_FACTOR ? CATCH_UP_NS : 0);
    if (follower.comparedNs < dueNs && nowNs < wait.untilNs) {
      if (nowNs >= dueNs || nowNs === wait.sinceNs) this.#path.requestAccount(venue);
      return;
    }

    const heldLots = holdersOf(desk, market).reduce((sum, agent) => sum + desk.exposure.held(agent, market), 0);
    if (sizeOf(factor) >= sizeOf(this.#pastJumps.get(market)?.factor ?? 1))
      this.#pastJumps.set(market, { factor, heldLots, atNs: nowNs });
    desk.realJumps.add(market);
    this.#provedNs.set(market, nowNs);
    this.#takePrice(market);
  }

  #onSplit(market: number, { beforeLots, afterLots }: ShareChange, ratio: SplitRatio): void {
    const desk = this.#desk;
    const { execution } = this.#path;
    desk.splits.set(market, ratio);
    // Their prices and quantities are those of the old shares.
    for (const { plan } of execution.orders.working) if (plan.market === market) execution.cancel(plan.number);
    if (this.#isAnnounced(market, ratio) || this.#isBeingClosed(market)) return this.#book(market, ratio);

    const { lot } = desk.listing.markets[market].listed.instrument;
    const shares = `from ${formatOnGrid(beforeLots, lot)} to ${formatOnGrid(afterLots, lot)} shares`;
    this.#host.raise({
      name: "shareSplit",
      ...aboutMarket(this.#desk, market),
      detail: `the account has gone ${shares} without a fill, and the price the other way, as in ${splitText(ratio)}. Stops and all other orders there wait. If it is a split, book it`,
      command: "tradeswarm reconcile --accept",
      isOver: () => !desk.splits.has(market),
      settleNs: 0,
    });
  }

  #isAnnounced(market: number, ratio: SplitRatio): boolean {
    const announced = this.#desk.listing.markets[market].terms?.lastSplit?.(this.#host.nowNs());
    return announced !== undefined && sizeOf(announced / factorOf(ratio)) < 1.01;
  }

  /** A flatten, or a person's close, must get all shares, so it cannot wait. */
  #isBeingClosed(market: number): boolean {
    const { scopes, isFlattening } = this.#desk;
    return holdersOf(this.#desk, market).some(
      (agent) =>
        scopes.of(market, agent).some(({ number }) => isFlattening[number]) ||
        this.#contingent.plans.of({ agent, market })?.slices.some(({ fired }) => fired === "operator") === true,
    );
  }

  #book(market: number, ratio: SplitRatio): void {
    const contingent = this.#contingent;
    for (const order of contingent.all) {
      if (order.market !== market || order.slice !== undefined) continue;
      const { number, active: _active, ...terms } = copyOf(order);
      contingent.cancel(number, "expired");
      // A stop that stands alone goes on as an exit of the position, since its agent knows it by its old terms.
      if (order.isExit && order.legs.some(({ triggerTicks }) => triggerTicks !== undefined))
        contingent.hold({ ...afterSplit(terms, ratio), label: undefined, endsWhenFlat: true });
    }
    const closing = holdersOf(this.#desk, market).filter((agent) => this.#host.isClosing({ agent, market }));
    this.#payOutOddLots(market, ratio);
    for (const agent of holdersOf(this.#desk, market)) contingent.plans.split({ agent, market }, ratio);
    this.#path.inner.split(market, ratio);
    // Their own orders still count old shares.
    for (const agent of closing) contingent.plans.close({ agent, market }, "close");
    this.#followerOf(market)?.takeShares(market);
    this.#desk.splits.delete(market);
    this.#pastJumps.delete(market);
    this.#takePrice(market);
  }

  /** Their cash comes as a deposit, so the accounts' loss limits take them for a withdrawal. */
  #payOutOddLots(market: number, ratio: SplitRatio): void {
    const { listing, rules, valuation, scopes, equity } = this.#desk;
    const { venue, listed } = listing.markets[market];
    const oldTicks = Math.max(1, Math.round(sharePriceTicks(this.#desk, market) * factorOf(ratio)));
    const lots = this.#path.inner.payOutOddLots(market, ratio, oldTicks);
    if (rules[market]?.kind !== "spot") return;
    const worthUnits = valuation.worthOf(listed.quoteAsset, lots * oldTicks * listed.tickLotUnits) ?? 0;
    for (const scope of [scopes.portfolio, scopes.find("venue", listing.venues[venue])])
      if (scope !== undefined) equity.shift(scope.number, 0 - worthUnits);
  }

  /** The present price counts from now on, and the exits meet it. */
  #takePrice(market: number): void {
    this.#waits.delete(market);
    this.#desk.lastPrices[market] = sharePriceTicks(this.#desk, market);
    this.#contingent.onValued();
  }

  #followerOf(market: number): AccountFollower | undefined {
    return this.#path.accounts.followers.get(this.#desk.listing.markets[market].venue);
  }
}

/** A factor and its inverse are equally large. */
function sizeOf(factor: number): number {
  return Math.max(factor, 1 / factor);
}
