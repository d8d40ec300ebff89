import type { DecisionEvent } from "../../agents/decision-event.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { OrderRecord, ReplaceOutcome } from "../../desk/model/order-record.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../trading/desk.ts";
import { applyStep } from "../decisions/decision-record.ts";
import { watchFills } from "../events/desk-fills.ts";
import { explanation } from "./explanation.ts";
import type { Draft, HistoryTables } from "./history-tables.ts";
import { ROWS_MAX } from "./reduce.ts";
import type { DecisionRecord } from "../decisions/decision-record.ts";
import type { DecisionRow, FillRow, IntentRow, Row } from "./state.ts";

const BLANK_ROW: IntentRow = {
  id: 0,
  timeNs: 0,
  event: 0,
  desk: null,
  agent: "",
  market: 0,
  side: "buy",
  priceTicks: null,
  lots: 0,
  midTicks: null,
  bidTicks: null,
  askTicks: null,
  positionLots: 0,
  isShadow: false,
  purpose: "new",
  verdict: "allowed",
  allowedLots: 0,
  rule: null,
  explanation: null,
  filledLots: 0,
  status: "",
};

/** Turns a desk's intents, fills and AI decisions into rows. */
export class DeskRows implements DeskObserver {
  readonly #desk: Desk;
  readonly #path: Desk["path"];
  readonly #tables: HistoryTables;
  /** By order number: the intent that set its terms, and the one whose replace is pending. */
  readonly #working = new Map<number, Draft<IntentRow>>();
  readonly #replacing = new Map<number, Draft<IntentRow>>();
  readonly #records = new Map<string, DecisionRecord>();
  readonly #decisions = new Map<string, DecisionRow>();
  /** The intent of the fill that is being booked. */
  #filled: number | null = null;

  constructor(desk: Desk, tables: HistoryTables, path: Desk["path"] = desk.path) {
    this.#path = path;
    this.#desk = desk;
    this.#tables = tables;
  }

  attach(addFill: (fill: Omit<FillRow, keyof Row>) => void): void {
    const desk = this.#desk;
    desk.observers.add(this);
    desk.strategies.onShadow = ({ observers, path }): void => observers.add(new DeskRows(desk, this.#tables, path));
    desk.decisions.listeners.add((step) => this.#onStep(step));
    watchFills(desk, ({ market, side, priceTicks, qtyLots: lots }, number) => {
      const agent = desk.roster.agents[number];
      addFill({ desk: desk.name, agent, market, side: SIDE_NAMES[side], priceTicks, lots, intent: this.#filled });
      this.#filled = null;
    });
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    // An agent may name a market that does not exist. Its denial is still counted by reason.
    if (this.#desk.options.listing.markets[intent.market] === undefined) return;
    const isDenied = outcome.kind === "denied";
    const rule = isDenied ? outcome.reason : outcome.clampedBy;
    const path = this.#path;
    const { risk, portfolio } = path;
    const { bidTicks, askTicks } = risk.desk.references[intent.market];
    const row = this.#spareRow();
    row.desk = this.#desk.name;
    row.agent = this.#desk.roster.agents[intent.agent];
    row.market = intent.market;
    row.side = SIDE_NAMES[intent.side];
    row.priceTicks = intent.limitTicks ?? null;
    row.lots = intent.qtyLots;
    row.midTicks = intent.basis.midHalfTicks / 2 || null;
    row.bidTicks = bidTicks || null;
    row.askTicks = askTicks || null;
    row.positionLots = portfolio.subAccounts[intent.agent].positions[intent.market].lots;
    row.isShadow = path !== this.#desk.path;
    row.purpose = purposeOf(intent);
    row.verdict = isDenied ? "denied" : rule === undefined ? "allowed" : "cut";
    row.allowedLots = isDenied ? 0 : (outcome.order.replace ?? outcome.order.plan).qtyLots;
    row.rule = rule ?? null;
    row.explanation =
      rule === undefined ? null : explanation(risk.desk, rule, isDenied ? outcome.finding : risk.lastFinding);
    row.filledLots = 0;
    row.status = isDenied ? "denied" : "working";
    this.#tables.intents.add(row);
    if (isDenied) return;
    const { plan, closedNs, status } = outcome.order;
    if (closedNs < Infinity) row.status = status;
    else (outcome.kind === "placed" ? this.#working : this.#replacing).set(plan.number, row);
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, { kind }: FillOutcome): void {
    const row = order && this.#working.get(order.plan.number);
    if (row === undefined || kind !== "booked") return;
    this.#filled = row.id;
    row.filledLots += fill.qtyLots;
    this.#tables.intents.touch(row);
  }

  onReplaced({ plan: { number } }: OrderRecord, outcome: ReplaceOutcome): void {
    const next = this.#replacing.get(number);
    if (next === undefined) return;
    if (outcome === "kept") return this.#close(this.#replacing, number, "rejected");
    this.#close(this.#working, number, "replaced");
    this.#replacing.delete(number);
    this.#working.set(number, next);
  }

  onFinal({ plan, status }: OrderRecord): void {
    this.#close(this.#working, plan.number, status);
    if (this.#replacing.size > 0) this.#close(this.#replacing, plan.number, "rejected");
  }

  /**
   * Reuses the row that is about to leave its table, unless an order still refers to it. New rows would live just long
   * enough to be copied by the garbage collector, which costs a busy desk more than filling them does.
   */
  #spareRow(): Draft<IntentRow> {
    const row = this.#tables.intents.leaving;
    return row === undefined || row.desk === null || row.status === "working" ? { ...BLANK_ROW } : row;
  }

  #close(rows: Map<number, Draft<IntentRow>>, order: number, status: string): void {
    const row = rows.get(order);
    if (row === undefined) return;
    rows.delete(order);
    row.status = status;
    this.#tables.intents.touch(row);
  }

  #onStep(step: DecisionEvent): void {
    const row = this.#decisions.get(step.decision);
    if (row === undefined && step.kind !== "begun") return;
    applyStep(this.#records, step);
    if (row !== undefined) return this.#tables.decisions.touch(row);
    const record = Object.assign(this.#records.get(step.decision) as DecisionRecord, { reason: "Not concluded yet." });
    this.#decisions.set(step.decision, this.#tables.decisions.add({ desk: this.#desk.name, record }));
    if (this.#decisions.size <= ROWS_MAX.decisions) return;
    const [oldest] = this.#decisions.keys();
    this.#decisions.delete(oldest);
    this.#records.delete(oldest);
  }
}

function purposeOf({ isExit, replaces, parent }: Intent): IntentRow["purpose"] {
  if (isExit === true) return "exit";
  if (replaces !== undefined) return "replace";
  return parent === undefined ? "new" : "slice";
}
