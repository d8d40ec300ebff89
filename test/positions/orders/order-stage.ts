import type { OutgoingOrder } from "../../../src/desk/model/venue-port.ts";
import { holdingsOf } from "../../../src/live/desk/holdings-status.ts";
import { Side, SIDE_NAMES } from "../../../src/model/side.ts";
import { demand } from "../judge/evidence.ts";
import { FIRST_PRICES, SYMBOLS } from "../judge/steps.ts";
import { LASTING_MS, TROUBLE_MS } from "../player.ts";
import { SimulatedDesk, TICK_MS } from "../simulated-desk.ts";
import type { Arrival } from "../troubled-account.ts";
import { BrokerAccount, TroubledAccount } from "../troubled-account.ts";
import { diarist } from "./diarist.ts";
import type { Act, OrderCall, OrderCase, OrderStep, OrderTrouble } from "./order-steps.ts";
import { lotsOf, SYMBOL, ticksOf } from "./order-steps.ts";
import type { DiaryEntry, Records, SentOrder } from "./records.ts";

const FEED_LAG_MS = 3_000;
/** A desk comes back by itself from so many stalls in an hour. After the next one a person must resume it. */
const STALLS_MAX = 5;
/** After a touch the quotes stay this far from the order, so that nothing else is sent at its price. */
const RETREAT_TICKS = 2;

/** The desk of `live FILE` with the diarist, at a model of an exchange in simulated time. */
export class OrderStage {
  readonly desk: SimulatedDesk;
  readonly diary: DiaryEntry[] = [];
  readonly #turns: (readonly OrderCall[])[] = [];
  readonly #bids: Records["bids"][number][] = [];
  readonly #haltsMs: number[] = [];
  readonly #lagsQuotes: boolean;
  #stalls = 0;

  constructor({ venue, linksOrders = false, lagsQuotes = false, selfTrades }: Omit<OrderCase, "steps">) {
    const Account = venue === "broker" ? BrokerAccount : TroubledAccount;
    this.#lagsQuotes = lagsQuotes;
    this.desk = new SimulatedDesk({
      name: "diarist",
      symbols: SYMBOLS,
      kind: venue === "spot" ? "spot" : "contract",
      strategy: diarist(this.#turns, this.diary),
      openAccount: (...parts) => new Account(...parts),
      pass: (ms) => this.pass(ms),
    });
    this.#account.selfTrades = selfTrades;
    this.desk.move(ticksOf(FIRST_PRICES[SYMBOLS[1]]), 1);
    this.#move(ticksOf(FIRST_PRICES[SYMBOL] + 0.5));
    this.desk.changeRules({ replacesStops: linksOrders, carriesStops: linksOrders }).start();
  }

  get nowMs(): number {
    return this.desk.nowNs / 1e6;
  }

  /** @param pricesOf the limits that the order with a tag has been given */
  play({ acts, trouble, lasts }: OrderStep, pricesOf: (tag: string) => readonly number[]): void {
    if (typeof trouble === "string") this.#begin(trouble);
    for (const act of acts) this.#act(act, pricesOf);
    if (typeof trouble === "object") {
      this.pass(trouble.crashAfterMs);
      this.#restart("kill");
    }
    if (typeof trouble !== "string") return;
    this.pass(lasts === true ? LASTING_MS : TROUBLE_MS);
    this.#end(trouble);
  }

  /** Returns in the tick in which the strategy has handled it. */
  nextClose(): void {
    const sinceMs = this.nowMs;
    const hasClosed = (): boolean => (this.diary.findLast(({ kind }) => kind === "close")?.atMs ?? 0) > sinceMs;
    while (this.nowMs < sinceMs + LASTING_MS && !hasClosed()) this.desk.tick();
    demand(hasClosed(), "the strategy gets its bars", { chat: this.desk.said.slice(-2) });
  }

  pass(ms: number): void {
    for (let passedMs = 0; passedMs < ms; passedMs += TICK_MS) this.desk.tick();
  }

  look(): Records {
    const { arrivals, fills, repeated } = this.#account;
    demand(repeated.length === 0, "no order is sent twice", { repeated });
    const traded = { buy: 0, sell: 0 };
    for (const { side, qtyLots } of fills) traded[SIDE_NAMES[side]] += qtyLots;
    const sent = arrivals.flatMap((arrival) => [arrival, ...carriedBy(arrival)]).map((each) => this.#recordOf(each));
    const { raised, alerts: firing } = this.desk;
    const statedStops = holdingsOf(this.desk.desk)
      .flatMap(({ restingStops = [] }) => restingStops)
      .map(({ price, qty }) => ({ priceTicks: ticksOf(Number(price)), lots: lotsOf(Number(qty)) }));
    const history = { diary: this.diary, bids: this.#bids, haltsMs: this.#haltsMs };
    return { nowMs: this.nowMs, ...history, sent, traded, statedStops, raised, firing };
  }

  get #account(): TroubledAccount {
    return this.desk.accounts[0];
  }

  #recordOf({ order, atNs, crosses, refusal }: Arrival): SentOrder {
    const placed = this.#account.orders.get(order.clientOrderId);
    const rests = placed?.isOpen === true && placed.awaits === undefined;
    return {
      atMs: atNs / 1e6,
      side: SIDE_NAMES[order.side],
      priceTicks: order.stop?.triggerTicks ?? order.limitTicks,
      isStop: order.stop !== undefined,
      crosses,
      carriesStop: order.carries !== undefined,
      refusal,
      filledLots: placed?.filledLots ?? 0,
      canceledMs: (this.#account.canceledNs.get(order.clientOrderId) ?? 0) / 1e6,
      restingLots: rests ? placed.qtyLots - placed.filledLots : 0,
    };
  }

  #act(act: Act, pricesOf: (tag: string) => readonly number[]): void {
    if ("moveTo" in act) return this.#move(ticksOf(act.moveTo));
    if ("touch" in act) return this.#touch(pricesOf(act.touch), act.share);
    if ("waitMs" in act) return this.pass(act.waitMs);
    if (!this.desk.isRunning) return undefined;
    if ("operator" in act) return this.#operate(act.operator);
    if ("restart" in act) return this.#restart(act.restart);
    this.#turns.push(act.calls);
    return this.nextClose();
  }

  #move(ticks: number): void {
    this.#bids.push({ atMs: this.nowMs, ticks });
    // The rig repeats its quotes twice a second.
    if (this.#lagsQuotes) this.#account.move(ticks);
    else this.desk.move(ticks);
  }

  #touch(prices: readonly number[], share: number): void {
    const order = this.#account.open.find(({ stop, limitTicks }) => stop === undefined && prices.includes(limitTicks));
    if (order === undefined) return;
    const { side, limitTicks, qtyLots, filledLots } = order;
    this.#move(side === Side.buy ? limitTicks + RETREAT_TICKS : limitTicks - RETREAT_TICKS - 1);
    this.#account.fillPart(order, Math.floor(share * (qtyLots - filledLots)));
  }

  #operate(grade: "halt" | "flatten"): void {
    this.#haltsMs.push(this.nowMs);
    this.desk.kill(grade).run(TROUBLE_MS / 1_000);
    this.desk.kill("release").run(1);
  }

  #restart(way: "kill" | "ctrlC"): void {
    if (way === "kill") this.desk.crash();
    else this.desk.interrupt();
    this.desk.run(1).start();
  }

  #begin(trouble: Extract<OrderTrouble, string>): void {
    const { desk } = this;
    if (trouble === "away") desk.crash();
    else if (trouble === "ctrlC") desk.interrupt();
    else if (trouble === "stall") desk.haltByWatcher();
    else if (trouble === "lateFeed") desk.faults.feedLagMs = FEED_LAG_MS;
    else if (trouble === "lostFeed") desk.faults.isFeedLost = true;
    else if (trouble === "otherSuspended") desk.setListing(1, "suspension");
    else desk.setCondition(trouble);
    // The next close must be one without the other market's bar.
    if (trouble === "otherSuspended") this.nextClose();
  }

  #end(trouble: OrderTrouble): void {
    const { desk } = this;
    desk.faults.feedLagMs = 0;
    if (trouble === "otherSuspended") desk.setListing(1, "reopening");
    if (desk.isRunning) desk.setCondition("normal");
    else desk.start();
    // The watcher's halt rightly lasts a few seconds more, and so does a feed's bad name.
    if (trouble === "stall" || trouble === "lateFeed") this.pass(2 * TROUBLE_MS);
    if (trouble === "stall" && ++this.#stalls % (STALLS_MAX + 1) === 0) desk.kill("release").run(1);
  }
}

/** A carried stop arrives with its purchase. */
function carriedBy(arrival: Arrival): Arrival[] {
  const { carries } = arrival.order;
  if (carries === undefined) return [];
  const stop: OutgoingOrder = { ...arrival.order, ...carries, side: Side.sell, stop: carries };
  return [{ ...arrival, order: stop }];
}
