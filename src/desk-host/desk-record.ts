import type { DeskObserver } from "../desk/model/desk-observer.ts";
import type { ExecutionReport } from "../desk/execution/algorithms/shortfall.ts";
import type { ExecutionAlarm } from "../desk/model/alarm.ts";
import type { Holder } from "../desk/order-path/closing-orders.ts";
import { type OrderRecord, quoting } from "../desk/model/order-record.ts";
import type { OrderStatus } from "../desk/model/order-status.ts";
import type { Intent } from "../desk/model/intent.ts";
import type { IntentOutcome } from "../desk/model/intent-outcome.ts";
import type { MismatchKind, Reconciliation } from "../desk/model/reconciliation.ts";
import type { FillOutcome } from "../desk/model/fill-outcome.ts";
import type { DeniedReason } from "../desk/model/denied-reason.ts";
import type { VenueFill } from "../desk/model/venue-fill.ts";
import type { Transfer } from "../desk/model/entries/ensemble-entry.ts";
import type { PlotPoint } from "../agents/strategy/strategy-port.ts";
import { Listeners } from "../core/listeners.ts";

const NOTICES_MAX = 100;

/** What an agent's orders have come to. */
export interface AgentCounts {
  readonly intents: number;
  readonly fills: number;
  /** Why orders were made smaller; left out if none was. */
  readonly cut?: Readonly<Record<string, number>>;
  /** Why intents were denied, and how orders ended, by name. */
  readonly denied: Readonly<Record<string, number>>;
  readonly ended: Readonly<Record<string, number>>;
}

export type DeniedOrder = Pick<Intent, "agent" | "market" | "side" | "limitTicks" | "qtyLots" | "label">;

/** What a desk's earlier starts have counted. */
interface EarlierCounts {
  /** By agent. */
  readonly agents: readonly (AgentCounts | undefined)[];
  /** An agent's fills over all starts, from a source that knows which of them were booked twice after a crash. */
  readonly fillsOf?: (agent: number) => number;
}

/** A desk's event counts, for the summary. */
export class DeskRecord implements DeskObserver {
  /** By agent. */
  readonly intents: number[];
  readonly denials: Map<DeniedReason, number>[];
  /** Why the agent's last order was denied by the desk, or refused by its venue, if it was. */
  readonly lastDenials: (DeniedReason | undefined)[] = [];
  readonly lastRefusals: (string | undefined)[] = [];
  /** By agent and market: the exchange's words for refusing the last order there. */
  readonly #refusalWords = new Map<string, string>();
  readonly #subjectOf: (holder: Holder) => string;
  /** Orders that were made smaller, by reason. */
  readonly cuts: Map<string, number>[];
  readonly ends: Map<OrderStatus, number>[];
  readonly fills: number[];
  readonly nettedLots: number[];
  readonly alarms: ExecutionAlarm[] = [];
  readonly alarmCounts = new Map<ExecutionAlarm["kind"], number>();
  readonly mismatches = new Map<MismatchKind, number>();
  /** Orders that were worked off in parts, as they ended. */
  readonly executions: { readonly agent: number; readonly algorithm: string; readonly report: ExecutionReport }[] = [];
  /** What the strategy layer had to say, and how often. */
  readonly notices = new Map<string, number>();
  readonly noticeListeners = new Listeners<(text: string) => void>();
  readonly plotListeners = new Listeners<(point: PlotPoint) => void>();
  /** Hear of each order that is denied before it reaches the risk stage. */
  readonly earlyDenialListeners = new Listeners<(order: DeniedOrder, reason: DeniedReason) => void>();
  /** By agent. They are kept apart from `denials`, which strategies read. */
  readonly #earlyDenials: Map<DeniedReason, number>[];
  /** The venues whose last comparison found something for a person to look at. */
  readonly haltedVenues = new Set<number>();
  reconciliations = 0;
  halts = 0;
  /** How often the desk has set out to close a position for its operator. */
  closes = 0;
  quarantined = 0;
  #earlier: EarlierCounts = { agents: [] };

  /** @param subjectOf names an agent in a market */
  constructor(agents: number, subjectOf: (holder: Holder) => string) {
    this.#subjectOf = subjectOf;
    this.intents = Array.from({ length: agents }, () => 0);
    this.denials = Array.from({ length: agents }, () => new Map<DeniedReason, number>());
    this.#earlyDenials = Array.from({ length: agents }, () => new Map<DeniedReason, number>());
    this.cuts = Array.from({ length: agents }, () => new Map<string, number>());
    this.ends = Array.from({ length: agents }, () => new Map<OrderStatus, number>());
    this.nettedLots = Array.from({ length: agents }, () => 0);
    this.fills = Array.from({ length: agents }, () => 0);
  }

  /** Makes `countsOf` go on from earlier starts. The fields, which strategies read, keep counting this start only. */
  goOnFrom(earlier: EarlierCounts): void {
    this.#earlier = earlier;
  }

  /** The one source of the counts in the summary, in `status` and on the dashboard. */
  countsOf(agent: number): AgentCounts {
    const { intents = 0, fills = 0, denied = {}, cut = {}, ended = {} } = this.#earlier.agents[agent] ?? {};
    const cuts = addedCounts(cut, Object.fromEntries(this.cuts[agent]));
    const early = this.#earlyDenials[agent];
    return {
      intents: early.values().reduce((sum, count) => sum + count, intents + this.intents[agent]),
      fills: this.#earlier.fillsOf?.(agent) ?? fills + this.fills[agent],
      denied: addedCounts(denied, Object.fromEntries(this.denials[agent]), Object.fromEntries(early)),
      ...(Object.keys(cuts).length > 0 && { cut: cuts }),
      ended: addedCounts(ended, Object.fromEntries(this.ends[agent])),
    };
  }

  /** The exchange's words, if it has refused the agent's last order in the market. */
  refusalWords(holder: Holder): string | undefined {
    return this.#refusalWords.get(keyOf(holder));
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    const { agent } = intent;
    // Refusals take a venue off the route, so they also explain that denial.
    const isVenueOut = outcome.kind === "denied" && outcome.reason === "venueOut";
    if (this.#refusalWords.size > 0 && !isVenueOut) this.#refusalWords.delete(keyOf(intent));
    this.intents[agent]++;
    this.lastDenials[agent] = outcome.kind === "denied" ? outcome.reason : undefined;
    this.lastRefusals[agent] = undefined;
    if (outcome.kind === "denied" && outcome.reason === "positionCount")
      this.notice(
        `an entry was skipped, because the most positions allowed were already open (positionsMax=${outcome.finding.limit})`,
      );
    if (outcome.kind === "denied") countUp(this.denials[agent], outcome.reason);
    // A reduce-only order asks to be cut to the position.
    else if (outcome.clampedBy !== undefined && outcome.clampedBy !== "reducingOnly")
      this.onCut(agent, outcome.clampedBy);
  }

  onDeniedEarly(order: DeniedOrder, reason: DeniedReason): void {
    countUp(this.#earlyDenials[order.agent], reason);
    for (const listener of this.earlyDenialListeners.all) listener(order, reason);
  }

  onCut(agent: number, reason: string): void {
    countUp(this.cuts[agent], reason);
  }

  /** Listeners hear a repeated text the 1st, 2nd, 4th, 8th … time. */
  notice(text: string): void {
    const count = (this.notices.get(text) ?? 0) + 1;
    this.notices.set(text, count);
    if (this.notices.size > NOTICES_MAX) this.notices.delete([...this.notices.keys()][0]);
    if ((count & (count - 1)) !== 0) return;
    for (const listener of this.noticeListeners.all) listener(count === 1 ? text : `${text} (${count} times)`);
  }

  plot(point: PlotPoint): void {
    for (const listener of this.plotListeners.all) listener(point);
  }

  onFinal({ plan, status, reason, words }: OrderRecord): void {
    if (status === "rejected" && plan.stop === undefined) this.lastRefusals[plan.agent] = quoting(reason, words);
    countUp(this.ends[plan.agent], status);
    if (words === undefined) return;
    if (plan.stop === undefined) this.#refusalWords.set(keyOf(plan), words);
    const what = plan.stop === undefined ? "an order" : "a stop";
    this.notice(quoting(`${this.#subjectOf(plan)}: ${what} was refused as ${reason}`, words));
  }

  /** Keeps only the latest alarms and executions. The alarms' counts stay. */
  forgetBeyond(count: number): void {
    for (const list of [this.alarms, this.executions]) list.splice(0, list.length - count);
  }

  onAlarm(alarm: ExecutionAlarm): void {
    this.alarms.push(alarm);
    countUp(this.alarmCounts, alarm.kind);
  }

  onFill(_fill: VenueFill, _order: OrderRecord | undefined, outcome: FillOutcome): void {
    if (outcome.kind === "booked") this.fills[outcome.subAccount]++;
    else if (outcome.kind === "quarantined") this.quarantined++;
  }

  onInternalFill({ qtyLots }: VenueFill, agent: number, cause: Transfer["cause"] | "fee"): void {
    if (cause === "fee" || cause === "dust" || cause === "holds" || cause === "split") return;
    this.fills[agent]++;
    if (cause === "netting") this.nettedLots[agent] += qtyLots;
  }

  onFundingInDoubt(): void {
    this.notice(
      "it is not certain who held the position for a payment of funding: see the members' shares in funding.ndjson",
    );
  }

  onReconciled({ venue, mismatches, isHalted }: Reconciliation): void {
    this.reconciliations++;
    if (isHalted) {
      this.halts++;
      this.haltedVenues.add(venue);
    } else this.haltedVenues.delete(venue);
    for (const { mismatch } of mismatches) countUp(this.mismatches, mismatch.kind);
  }
}

export function addedCounts(...counts: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const [name, count] of counts.flatMap((each) => Object.entries(each))) sums[name] = (sums[name] ?? 0) + count;
  return sums;
}

function keyOf({ agent, market }: Holder): string {
  return `${agent} ${market}`;
}

function countUp<Key>(counts: Map<Key, number>, key: Key): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
