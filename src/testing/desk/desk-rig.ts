import { RandomStream } from "../../core/random.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { DeskJournal } from "../../desk/journal/desk-journal.ts";
import { DeskMemory } from "../../desk/journal/desk-memory.ts";
import { DeskObservers } from "../../desk/model/desk-observer.ts";
import { DEFAULT_EXECUTION_POLICY } from "../../desk/execution/execution-policy.ts";
import type { ParentEntry } from "../../desk/model/entries/parent-entry.ts";
import { ParentOrders } from "../../desk/execution/algorithms/parent-orders.ts";
import type { ExecutionReport } from "../../desk/execution/algorithms/shortfall.ts";
import { ContingentOrders } from "../../desk/contingent/contingent-orders.ts";
import type { ExecutionAlarm } from "../../desk/model/alarm.ts";
import { parseClientOrderId } from "../../desk/execution/client-order-id.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import { KillSwitch } from "../../desk/monitor/kill-switch.ts";
import { OrderPath } from "../../desk/order-path/order-path.ts";
import type { Mismatch, MismatchKind, Resolution } from "../../desk/model/reconciliation.ts";
import { CAUTIOUS_POLICY } from "../../desk/model/reconciliation.ts";
import { Portfolio } from "../../desk/portfolio/portfolio.ts";
import type { LimitBook } from "../../desk/risk/limit-book.ts";
import type { Roster } from "../../desk/model/roster.ts";
import type { OrderReplacement, OutgoingOrder, VenuePort } from "../../desk/model/venue-port.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { EventLine } from "./event-line.ts";
import { ASK_TICKS, BID_TICKS, intentOf, riskStage } from "./risk-stage.ts";
import { RoughVenue } from "./rough-venue.ts";
import { Crash, SimulatedJournal } from "./simulated-journal.ts";

const NAME = "desk";
const DELAY_NS_MAX: Nanos = DEFAULT_EXECUTION_POLICY.arrivalNs;
/** The journal is durable this much after an entry was written. */
const SYNC_NS = 5 * NS_PER_MILLISECOND;
const RECONCILE_NS = 10 * NS_PER_SECOND;

/** One epoch of a desk, or its standby. */
interface LivingDesk {
  readonly path: OrderPath & { readonly roster: Roster };
  readonly kill: KillSwitch;
  readonly limits: LimitBook;
  readonly contingent: ContingentOrders;
  readonly parents: ParentOrders;
  readonly memory: DeskMemory;
  readonly journal: DeskJournal;
}

/**
 * A desk at two rough venues, which crashes on demand, in mid-operation. Another one takes its place: a new one that
 * reads the journal, or the standby, which has followed it.
 */
export class DeskRig {
  readonly line = new EventLine();
  readonly venues: readonly RoughVenue[];
  readonly journal: SimulatedJournal;
  readonly alarms: ExecutionAlarm[] = [];
  /** Which side prevails when accounts differ. */
  readonly policy: Record<MismatchKind, Resolution> = { ...CAUTIOUS_POLICY };
  /** The mismatches that caused halts. */
  readonly halts: Mismatch[] = [];
  /** For each order or replace that left: how far the journal was durable, as which entry it was written, and if it was wanted. */
  readonly handedOver: { readonly durable: number; readonly writtenAs: number; readonly isUnwanted: boolean }[] = [];
  /** What `compareOrders` has found. */
  readonly differences: string[] = [];
  /** Execution reports by parent order. */
  readonly reports = new Map<number, ExecutionReport>();
  crashes = 0;
  readonly #luck: RandomStream;
  #desk: LivingDesk;
  #standby: LivingDesk;
  readonly #timers = new Set<number>();

  /** @param crashesAfter the writes after which the process dies */
  constructor(seed: number, crashesAfter: readonly number[] = []) {
    const { line } = this;
    this.#luck = RandomStream.named(seed, "disk", "luck");
    this.venues = [0, 1].map(
      (venue) =>
        new RoughVenue({
          venue,
          line,
          random: RandomStream.named(seed, `venue ${venue}`, "line"),
          delayNsMax: DELAY_NS_MAX,
          tell: (number, event) => this.live(() => this.path.onVenueEvent(number, event)),
        }),
    );
    this.journal = new SimulatedJournal((done) => this.#setTimer(SYNC_NS, done), crashesAfter);
    this.#desk = this.#create();
    this.#desk.memory.takeOver();
    this.#standby = this.#create();
    this.#reconcileAgain();
  }

  get path(): LivingDesk["path"] {
    return this.#desk.path;
  }

  get kill(): KillSwitch {
    return this.#desk.kill;
  }

  get limits(): LimitBook {
    return this.#desk.limits;
  }

  get contingent(): ContingentOrders {
    return this.#desk.contingent;
  }

  get parents(): ParentOrders {
    return this.#desk.parents;
  }

  get memory(): DeskMemory {
    return this.#desk.memory;
  }

  /** Runs an action during which the desk may crash. */
  live(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (!(error instanceof Crash)) throw error;
      this.crash("restart");
    }
  }

  /** The desk is gone at once, with what its journal does not hold, and another one takes its place. */
  crash(successor: "restart" | "standby"): void {
    this.crashes++;
    for (const timer of this.#timers) this.line.callOff(timer);
    this.#timers.clear();
    this.journal.lose(this.#luck.integer(0, 2) / 2);
    this.#desk = successor === "standby" ? this.#standby : this.#create();
    this.live(() => this.memory.takeOver());
    this.#standby = this.#create();
    this.reconcile();
  }

  /** Writes a checkpoint from which later epochs start. */
  keepCheckpoint(): void {
    this.live(() => this.memory.keepNow());
  }

  /** The standby reads what has become durable. @returns its hash and the desk's, which are the same where it has all */
  follow(): { readonly hashes: readonly [standby: string, desk: string] | undefined } {
    for (const journaled of this.#standby.journal.earlier) this.#standby.memory.follow(journaled);
    const hasAll = this.journal.durable === this.journal.entries.length;
    return { hashes: hasAll ? [this.#standby.memory.hash(), this.memory.hash()] : undefined };
  }

  /** From now on nothing gets lost, doubled or refused. */
  calmDown(): void {
    for (const venue of this.venues) venue.isRough = false;
  }

  /** Notes where what works is not as the desk has it. */
  compareOrders(): void {
    for (const { plan, clientOrderId, status } of this.path.execution.orders.working.filter(isSettled)) {
      const { venue } = this.path.portfolio.listing.markets[plan.market];
      const order = this.venues[venue].orders.get(clientOrderId)?.order;
      if (order?.qtyLots === plan.qtyLots && order.limitTicks === plan.worstTicks) continue;
      const found = `${order?.qtyLots} at ${order?.limitTicks}`;
      this.differences.push(`${clientOrderId}, ${status}, is ${plan.qtyLots} at ${plan.worstTicks}, not ${found}`);
    }
  }

  reconcile(): void {
    for (const venue of this.venues.keys()) this.path.requestAccount(venue);
  }

  #reconcileAgain(): void {
    this.reconcile();
    this.line.plan(RECONCILE_NS, () => this.#reconcileAgain());
  }

  #create(): LivingDesk {
    const { engine, desk, limits } = riskStage();
    const { line } = this;
    const observers = this.#observers();
    const journal = this.journal.open();
    const memory = new DeskMemory(journal, () => line.nowNs);
    const path: OrderPath = new OrderPath({
      name: NAME,
      risk: engine,
      portfolio: new Portfolio({ listing: desk.listing, subAccounts: desk.roster.agents.slice(1) }),
      ports: this.venues.map((venue) => this.#watched(venue)),
      rateLimits: this.venues.map(() => [{ messages: 5, windowNs: NS_PER_SECOND }]),
      executionPolicy: DEFAULT_EXECUTION_POLICY,
      reconciliationPolicy: this.policy,
      host: {
        get nowNs() {
          return line.nowNs;
        },
        write: (entry) => memory.write(entry),
        setTimer: (delayNs, tag) => this.#setTimer(delayNs, () => path.onTimer(tag)),
        cancelTimer: (timer) => line.callOff(timer),
      },
      observers,
    });
    journal.onDurable = (entry) => path.onDurable(entry);
    const kill = new KillSwitch(path, (entry) => memory.write(entry));
    const contingent = new ContingentOrders(
      {
        get nowNs() {
          return line.nowNs;
        },
        path,
        intend: (agent, market, terms) =>
          path.onIntent(intentOf({ ...terms, agent, market, number: engine.nextIntent(agent), expiresNs: Infinity })),
        write: (entry) => memory.write(entry),
        after: (delayNs, run) => this.#setTimer(delayNs, run),
      },
      desk.listing.markets.length,
    );
    observers.add(contingent);
    const parents = this.#createParents(path, (entry) => memory.write(entry));
    observers.addActing({
      onFill: (fill, order, { kind }) => {
        if (order !== undefined && kind === "booked") parents.onFill(order.plan, fill);
      },
      onFinal: (order) => parents.onChildDone(order),
    });
    for (const stage of [path.memory, contingent, parents, limits, kill]) memory.add(stage);
    return { path: Object.assign(path, { roster: desk.roster }), kill, limits, contingent, parents, memory, journal };
  }

  /** Large orders of a desk whose markets are always quoted the same. */
  #createParents(path: OrderPath, write: (entry: ParentEntry) => number): ParentOrders {
    const { line } = this;
    return new ParentOrders({
      orders: () => path.execution.orders,
      view: () => ({
        nowNs: line.nowNs,
        bidTicks: BID_TICKS,
        askTicks: ASK_TICKS,
        volumeLots: line.nowNs / NS_PER_SECOND,
      }),
      isInDoubt: (order) => path.execution.orders.find(order)?.status === "unknown",
      send: (parent, { agent, market, side }, { qtyLots, limitTicks, style }) => {
        const timeInForce = style === "take" ? TimeInForce.IOC : TimeInForce.GTC;
        const terms = { agent, market, side, qtyLots, limitTicks, timeInForce, parent, expiresNs: Infinity };
        const outcome = path.onIntent(intentOf({ ...terms, number: path.risk.nextIntent(agent) }));
        return outcome.kind === "denied"
          ? []
          : [{ order: outcome.order.plan.number, lots: outcome.order.plan.qtyLots }];
      },
      cancel: (order) => path.execution.cancel(order),
      after: (delayNs, run) => this.#setTimer(delayNs, run),
      cancelTimer: (timer) => line.callOff(timer),
      onDone: (parent, _plan, report) => this.reports.set(parent, report),
      write,
    });
  }

  #observers(): DeskObservers {
    const observers = new DeskObservers();
    observers.add({
      onReconciled: ({ mismatches }) => {
        for (const { mismatch, resolution } of mismatches) if (resolution === "halt") this.halts.push(mismatch);
      },
      onAlarm: (alarm) => this.alarms.push(alarm),
    });
    return observers;
  }

  /** A timer of the desk's process, which dies with it. */
  #setTimer(delayNs: Nanos, run: () => void): number {
    const timer = this.line.plan(delayNs, () => {
      this.#timers.delete(timer);
      this.live(run);
    });
    this.#timers.add(timer);
    return timer;
  }

  #watched(venue: RoughVenue): VenuePort {
    return {
      submit: (order) => {
        const isUnwanted = this.path.execution.orders.of(order.clientOrderId)?.isUnwanted ?? true;
        this.handedOver.push({ durable: this.journal.durable, writtenAs: this.#writtenAs(order), isUnwanted });
        venue.submit(order);
      },
      cancel: (market, id) => venue.cancel(market, id),
      replace: (market, id, replacement) => {
        const order = this.path.execution.orders.of(id);
        const writtenAs = this.#replaceWrittenAs(order?.plan.number, replacement);
        this.handedOver.push({ durable: this.journal.durable, writtenAs, isUnwanted: order?.isUnwanted ?? true });
        venue.replace(market, id, replacement);
      },
      query: (market, id, query) => venue.query(market, id, query),
      cancelAll: () => venue.cancelAll(),
      requestAccount: (sinceNs) => venue.requestAccount(sinceNs),
    };
  }

  #replaceWrittenAs(order: number | undefined, { revision }: OrderReplacement): number {
    const place = this.journal.entries.findLastIndex(
      ({ entry }) => entry.kind === "replaceWanted" && entry.order === order && entry.replacement.revision === revision,
    );
    return place < 0 ? Infinity : place + 1;
  }

  /** Which entry an order was written as; Infinity where the journal does not know it. */
  #writtenAs({ clientOrderId }: OutgoingOrder): number {
    const id = parseClientOrderId(NAME, clientOrderId);
    const place = this.journal.entries.findIndex(({ entry }) =>
      id?.attempt === 0
        ? entry.kind === "orderPlaced" && entry.plan.number === id.order
        : entry.kind === "orderRetried" && entry.order === id?.order && entry.attempt === id.attempt,
    );
    return place < 0 ? Infinity : place + 1;
  }
}
