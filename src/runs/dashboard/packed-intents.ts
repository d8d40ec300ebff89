import type { DeniedReason } from "../../desk/model/denied-reason.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import { type Side, SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { explanation } from "./explanation.ts";
import type { HistoryTables, RowSource } from "./history-tables.ts";
import { ROWS_MAX } from "./reduce.ts";
import type { IntentRow } from "./state.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { askerOf, STRATEGY } from "./order-asker.ts";

const CAPACITY = ROWS_MAX.intents;
/** Where a row keeps its numbers. */
const Field = {
  timeNs: 0,
  event: 1,
  agent: 2,
  market: 3,
  side: 4,
  priceTicks: 5,
  lots: 6,
  midHalfTicks: 7,
  bidTicks: 8,
  askTicks: 9,
  positionLots: 10,
  allowedLots: 11,
  filledLots: 12,
  orderId: 13,
  order: 14,
} as const;
const FIELDS = Object.keys(Field).length;

type Terms = Pick<Intent, "agent" | "market" | "side" | "limitTicks" | "qtyLots" | "label">;

/** Why the risk stage cut or denied an intent. */
type Objection = Pick<IntentRow, "verdict" | "rule" | "explanation">;

/**
 * Keeps the intents of one order path as numbers, and builds a row only for a client. In a fast run most intents leave
 * the table unseen, and an object for each would be the dashboard's largest cost.
 */
export class PackedIntents implements RowSource<IntentRow> {
  readonly #desk: Desk;
  readonly #path: Desk["path"];
  readonly #tables: HistoryTables;
  readonly #numbers = new Float64Array(CAPACITY * FIELDS);
  readonly #purposes = new Array<IntentRow["purpose"]>(CAPACITY).fill("new");
  readonly #objections = new Array<Objection | null>(CAPACITY).fill(null);
  readonly #askers = new Array<string>(CAPACITY).fill(STRATEGY);
  readonly #heard = new Array<string | undefined>(CAPACITY).fill(undefined);
  readonly #statuses = new Array<string>(CAPACITY).fill("");

  constructor(desk: Desk, path: Desk["path"], tables: HistoryTables) {
    this.#desk = desk;
    this.#path = path;
    this.#tables = tables;
  }

  /** @returns the row's id */
  add(intent: Intent, outcome: IntentOutcome, heard: IntentRow["heard"]): number {
    const id = this.#addTerms(intent, intent.basis.midHalfTicks, heard);
    const place = id % CAPACITY;
    this.#numbers[place * FIELDS + Field.allowedLots] =
      outcome.kind === "denied" ? 0 : (outcome.order.replace ?? outcome.order.plan).qtyLots;
    if (outcome.kind !== "denied") this.#numbers[place * FIELDS + Field.order] = outcome.order.plan.number;
    this.#askers[place] = askerOf(intent);
    this.#purposes[place] = purposeOf(intent);
    this.#objections[place] = this.#objectionIn(outcome, intent.market);
    this.#statuses[place] = outcome.kind === "denied" ? "denied" : "working";
    return id;
  }

  /** For an order that waits at the desk, and has met no check yet. @returns the row's id */
  addWaiting(terms: Terms): number {
    const id = this.#addAtPresentMid(terms);
    const place = id % CAPACITY;
    this.#numbers[place * FIELDS + Field.allowedLots] = terms.qtyLots;
    this.#askers[place] = STRATEGY;
    this.#purposes[place] = "waiting";
    this.#objections[place] = null;
    this.#statuses[place] = "waiting";
    return id;
  }

  /** For an order that was denied before it reached the risk stage. */
  addDenied(terms: Terms, rule: DeniedReason): void {
    const place = this.#addAtPresentMid(terms) % CAPACITY;
    this.#numbers[place * FIELDS + Field.allowedLots] = 0;
    this.#askers[place] = STRATEGY;
    this.#purposes[place] = "new";
    this.#objections[place] = {
      verdict: "denied",
      rule,
      explanation: explanation(this.#path.risk.desk, rule, undefined),
    };
    this.#statuses[place] = "denied";
  }

  /**
   * For an order that no agent has decided on in this start, such as a flatten's or a stop that rests at the venue.
   * @param bookedLots what its fills have added to the position
   * @returns the row's id
   */
  addSent({ plan, filledLots }: OrderRecord, bookedLots: number): number {
    const { stop, part, cancelsOwn } = plan;
    const terms = { ...plan, limitTicks: stop?.triggerTicks ?? plan.limitTicks, qtyLots: plan.qtyLots - filledLots };
    const id = this.#addTerms(terms, plan.midHalfTicks, undefined);
    const place = id % CAPACITY;
    this.#numbers[place * FIELDS + Field.allowedLots] = terms.qtyLots;
    this.#numbers[place * FIELDS + Field.order] = plan.number;
    this.#numbers[place * FIELDS + Field.positionLots] -= bookedLots;
    this.#askers[place] = stop === undefined ? askerOf(plan) : (part?.stopReason ?? "stop");
    this.#purposes[place] = stop === undefined ? purposeOf({ ...plan, isExit: cancelsOwn }) : "stop";
    this.#objections[place] = null;
    this.#statuses[place] = "working";
    return id;
  }

  #addAtPresentMid(terms: Terms): number {
    const { bidTicks, askTicks } = this.#path.risk.desk.references[terms.market];
    return this.#addTerms(terms, bidTicks > 0 && askTicks > 0 ? bidTicks + askTicks : 0, undefined);
  }

  #addTerms(intent: Terms, midHalfTicks: number, heard: IntentRow["heard"]): number {
    const { risk, portfolio } = this.#path;
    const { kernel, intents } = this.#tables;
    const { bidTicks, askTicks } = risk.desk.references[intent.market];
    const id = intents.addFrom(this);
    const place = id % CAPACITY;
    const at = place * FIELDS;
    const numbers = this.#numbers;
    numbers[at + Field.timeNs] = kernel.nowNs;
    numbers[at + Field.event] = kernel.events;
    numbers[at + Field.agent] = intent.agent;
    numbers[at + Field.market] = intent.market;
    numbers[at + Field.side] = intent.side;
    numbers[at + Field.priceTicks] = intent.limitTicks ?? NaN;
    numbers[at + Field.lots] = intent.qtyLots;
    numbers[at + Field.midHalfTicks] = midHalfTicks;
    numbers[at + Field.bidTicks] = bidTicks;
    numbers[at + Field.askTicks] = askTicks;
    numbers[at + Field.positionLots] = portfolio.subAccounts[intent.agent].positions[intent.market].lots;
    numbers[at + Field.filledLots] = 0;
    numbers[at + Field.orderId] = intent.label?.orderId ?? 0;
    numbers[at + Field.order] = 0;
    this.#heard[place] = heard;
    return id;
  }

  addFill(id: number, lots: number): void {
    if (this.#tables.intents.touchId(id)) this.#numbers[(id % CAPACITY) * FIELDS + Field.filledLots] += lots;
  }

  setAsker(id: number, askedBy: string): void {
    if (this.#tables.intents.touchId(id)) this.#askers[id % CAPACITY] = askedBy;
  }

  setStatus(id: number, status: string): void {
    if (this.#tables.intents.touchId(id)) this.#statuses[id % CAPACITY] = status;
  }

  rowOf(id: number): IntentRow {
    const place = id % CAPACITY;
    const at = place * FIELDS;
    const numbers = this.#numbers;
    const priceTicks = numbers[at + Field.priceTicks];
    const objection = this.#objections[place];
    return {
      id,
      timeNs: numbers[at + Field.timeNs],
      event: numbers[at + Field.event],
      desk: this.#desk.name,
      agent: this.#desk.roster.agents[numbers[at + Field.agent]],
      market: numbers[at + Field.market],
      side: SIDE_NAMES[numbers[at + Field.side] as Side],
      priceTicks: Number.isNaN(priceTicks) ? null : priceTicks,
      lots: numbers[at + Field.lots],
      midTicks: numbers[at + Field.midHalfTicks] / 2 || null,
      bidTicks: numbers[at + Field.bidTicks] || null,
      askTicks: numbers[at + Field.askTicks] || null,
      positionLots: numbers[at + Field.positionLots],
      isShadow: this.#path !== this.#desk.path,
      orderId: numbers[at + Field.orderId] || undefined,
      order: numbers[at + Field.order] || undefined,
      askedBy: this.#askers[place],
      heard: this.#heard[place],
      purpose: this.#purposes[place],
      verdict: objection?.verdict ?? "allowed",
      allowedLots: numbers[at + Field.allowedLots],
      rule: objection?.rule ?? null,
      explanation: objection?.explanation ?? null,
      filledLots: numbers[at + Field.filledLots],
      status: this.#statuses[place],
    };
  }

  #objectionIn(outcome: IntentOutcome, market: number): Objection | null {
    const { risk } = this.#path;
    if (outcome.kind === "denied") {
      const { reason: rule, finding } = outcome;
      return { verdict: "denied", rule, explanation: explanation(risk.desk, rule, finding, market) };
    }
    const rule = outcome.clampedBy;
    if (rule === undefined) return null;
    return { verdict: "cut", rule, explanation: explanation(risk.desk, rule, risk.lastFinding, market) };
  }
}

function purposeOf({
  isExit,
  replaces,
  parent,
  timeInForce,
}: Pick<Intent, "isExit" | "replaces" | "parent" | "timeInForce">): IntentRow["purpose"] {
  if (isExit === true) return timeInForce === TimeInForce.IOC ? "close" : "exit";
  if (replaces !== undefined) return "replace";
  return parent === undefined ? "new" : "slice";
}
