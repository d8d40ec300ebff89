import { type ContingentOrder, isWaitingLimit } from "../../desk/model/contingent-order.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { OrderRecord, ReplaceOutcome } from "../../desk/model/order-record.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { watchFills } from "../../results/events/desk-fills.ts";
import { decisionListener } from "./decision-rows.ts";
import type { HistoryTables } from "./history-tables.ts";
import { PackedIntents } from "./packed-intents.ts";
import type { FillRow, Row } from "./state.ts";
import type { SwarmLog } from "./swarm-log.ts";
import { exitReasonOf } from "../../desk-host/agents/fill-details.ts";

/** Turns a desk's intents, fills and AI decisions into rows. */
export class DeskRows implements DeskObserver {
  readonly #desk: Desk;
  readonly #intents: PackedIntents;
  readonly #tables: HistoryTables;
  readonly #swarm: Pick<SwarmLog, "onOrder">;
  /** By order number: the id of the intent that set its terms, and of the one whose replace is pending. */
  readonly #working = new Map<number, number>();
  readonly #replacing = new Map<number, number>();
  /** By the number of an order that waits at the desk: the id of its row. */
  readonly #waiting = new Map<number, number>();
  /** The intent of the fill that is being booked. */
  #filled: number | null = null;

  constructor(desk: Desk, tables: HistoryTables, swarm: Pick<SwarmLog, "onOrder">, path: Desk["path"] = desk.path) {
    this.#swarm = swarm;
    this.#intents = new PackedIntents(desk, path, tables);
    this.#desk = desk;
    this.#tables = tables;
  }

  attach(addFill: (fill: Omit<FillRow, keyof Row>) => void): void {
    const desk = this.#desk;
    desk.observers.add(this);
    desk.strategies.onShadow = ({ observers, path }): void =>
      observers.add(new DeskRows(desk, this.#tables, this.#swarm, path));
    desk.record.earlyDenialListeners.add((order, reason) => {
      if (order.market in desk.options.markets) this.#intents.addDenied(order, reason);
    });
    desk.decisions.listeners.add(decisionListener(desk.name, this.#tables));
    watchFills(desk, ({ market, side, priceTicks, qtyLots: lots }, number, cause) => {
      if (cause === "fee" || cause === "dust") return;
      const agent = desk.roster.agents[number];
      addFill({ desk: desk.name, agent, market, side: SIDE_NAMES[side], priceTicks, lots, intent: this.#filled });
      this.#filled = null;
    });
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    // An agent may name a market that does not exist. Its denial is still counted by reason.
    if (this.#desk.options.listing.markets[intent.market] === undefined) return;
    const id = this.#intents.add(intent, outcome, this.#swarm.onOrder(this.#desk.roster.agents[intent.agent]));
    if (outcome.kind === "denied") return;
    const { plan, closedNs, status } = outcome.order;
    if (closedNs < Infinity) this.#intents.setStatus(id, status);
    else (outcome.kind === "placed" ? this.#working : this.#replacing).set(plan.number, id);
  }

  onHeld(order: ContingentOrder): void {
    // A stop shows with its position, and an order that rests at a venue has a row of its own.
    if (!isWaitingLimit(order) && (order.isExit || order.active !== undefined)) return;
    const [{ side, limitTicks, triggerTicks }] = order.legs;
    const terms = { ...order, side, limitTicks: limitTicks ?? triggerTicks, qtyLots: order.lots };
    this.#waiting.set(order.number, this.#intents.addWaiting(terms));
  }

  onHoldEnded({ number, lots }: ContingentOrder, reason: string): void {
    this.#close(this.#waiting, number, lots === 0 ? "sent" : reason === "expired" ? reason : "canceled");
  }

  onAccepted(order: OrderRecord): void {
    // An order of an earlier start has its row there.
    if (order.sentNs !== undefined) this.#rowOf(order, 0);
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, { kind }: FillOutcome): void {
    if (order === undefined || kind !== "booked") return;
    const id = this.#rowOf(order, (fill.side === Side.buy ? 1 : -1) * fill.qtyLots);
    if (id === undefined) return;
    this.#filled = id;
    this.#intents.addFill(id, fill.qtyLots);
    // A stop that rests together with its take-profit may fill as either.
    if (order.plan.stop !== undefined) this.#intents.setAsker(id, exitReasonOf(fill, order.plan, false) ?? "stop");
  }

  onReplaced({ plan: { number } }: OrderRecord, outcome: ReplaceOutcome): void {
    const next = this.#replacing.get(number);
    if (next === undefined) return;
    if (outcome === "kept") return this.#close(this.#replacing, number, "rejected");
    this.#close(this.#working, number, "replaced");
    this.#replacing.delete(number);
    this.#working.set(number, next);
  }

  onFinal(order: OrderRecord): void {
    const { plan, status, sentNs } = order;
    if (sentNs !== undefined && !this.#working.has(plan.number))
      this.#working.set(plan.number, this.#intents.addSent(order, 0));
    this.#close(this.#working, plan.number, status);
    if (this.#replacing.size > 0) this.#close(this.#replacing, plan.number, "rejected");
  }

  /** The desk sends some orders without a decision that observers hear of. They get their row when the venue answers. */
  #rowOf(order: OrderRecord, bookedLots: number): number | undefined {
    const { number } = order.plan;
    if (order.closedNs === Infinity && !this.#working.has(number))
      this.#working.set(number, this.#intents.addSent(order, bookedLots));
    return this.#working.get(number);
  }

  #close(ids: Map<number, number>, order: number, status: string): void {
    const id = ids.get(order);
    if (id === undefined) return;
    ids.delete(order);
    this.#intents.setStatus(id, status);
  }
}
