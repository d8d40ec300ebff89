import { Listeners } from "../../core/listeners.ts";
import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import { type OrderRecord, isRestingOfStrategy } from "../model/order-record.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { Scope } from "../model/scope.ts";
import { isExitSwap } from "../model/swap-terms.ts";
import type { TradingState } from "../model/trading-state.ts";
import { stricter } from "../model/trading-state.ts";
import { flattenIntents } from "./flatten.ts";
import type { KillEntry } from "../model/entries/kill-entry.ts";
import type { KillGrade } from "../model/kill-grade.ts";
import { openingOrders } from "./resting-risk.ts";

/** The source of a kill when the journal cannot be written. */
export const FAILING_JOURNAL = "journal";

/** The source of a kill when the desk's heartbeat has stopped. */
export const WATCHER = "watcher";

/** The source of a kill when the watcher finds that somebody has changed the journal. */
export const CHANGED_JOURNAL = "a changed journal";

/** The source of a kill when a venue has halted the desk's account. */
export const HALTING_VENUE = "venue";

/** The source of the halt with which a desk ends. */
export const SHUTDOWN = "shutdown";

/** Stands for any of the desk's own guards, in a kill that the latch has kept over a restart. */
export const OWN_GUARD = "the desk";

/**
 * External sources of a kill: an operator, a watchdog process, the latch on disk, left by an earlier epoch that
 * could write nothing else, and an outage of the bus.
 */
export const OUTSIDE_HANDS = [
  "operator",
  WATCHER,
  FAILING_JOURNAL,
  "bus",
  SHUTDOWN,
  OWN_GUARD,
  CHANGED_JOURNAL,
] as const;

const AUTOMATIC: ReadonlySet<string> = new Set([...OUTSIDE_HANDS.slice(1), "volatility halt", "full quarantine"]);

/** Whether no person has engaged a kill. Such a halt lets exits through, unless it is the venue's own. */
export function isAutomatic(by: string): boolean {
  return AUTOMATIC.has(by) || by.startsWith("circuit breaker: ");
}

/** Whether a kill is for a fault that passes, after which the desk can go on without a person. */
export function isPassing({ grade, by }: Pick<Kill, "grade" | "by">): boolean {
  return grade === "halt" && (by === WATCHER || by === FAILING_JOURNAL);
}

/** Whether a kill ends the purchases that strategies are still trying. A shutdown or a passing fault only holds them back. */
export function endsPurchases({ grade, by }: Pick<Kill, "grade" | "by">): boolean {
  return grade === "flatten" || by === OWN_GUARD || !AUTOMATIC.has(by);
}

export type SwitchEntry = Extract<KillEntry, { kind: "killEngaged" | "killReleased" }>;

/** Each engaged kill is on record until it is released. */
export interface Kill {
  readonly scope: Scope;
  readonly grade: KillGrade;
  readonly by: string;
  readonly atNs: Nanos;
  /** Orders that were working in the scope when it was engaged, by the desk's number. */
  readonly orders: readonly number[];
}

/** How far a kill has come. */
export interface KillStatus {
  readonly kill: Kill;
  /** Orders known to be gone, orders with a pending cancel, and orders in an unknown state. */
  readonly gone: number;
  readonly pending: number;
  readonly unknown: readonly number[];
  /** Markets in which the scope holds something. */
  readonly open: readonly number[];
}

const STATE_OF: Readonly<Record<KillGrade, TradingState>> = {
  reduceOnly: "reducing",
  halt: "halted",
  flatten: "reducing",
};

/**
 * Stops trading at a scope. A kill holds across restarts until it is released by name. Where kills overlap, the
 * strictest applies.
 */
export class KillSwitch implements DurableStage {
  readonly #path: OrderPath;
  /** Notified of each kill and release, once it is in the journal. */
  readonly listeners = new Listeners<(entry: SwitchEntry) => void>();
  readonly #write: (entry: SwitchEntry) => void;
  #kills: Kill[] = [];

  /** @param write appends to the journal */
  constructor(path: OrderPath, write: (entry: KillEntry) => number) {
    this.#path = path;
    this.#write = (entry): void => {
      write(entry);
      for (const listener of this.listeners.all) listener(entry);
    };
  }

  get engaged(): readonly Kill[] {
    return this.#kills;
  }

  /** Whether the desk holds back orders because its process is ending. */
  get isShuttingDown(): boolean {
    return this.#kills.some(({ by }) => by === SHUTDOWN);
  }

  /** Engages a kill, and cancels the orders that its grade covers. */
  engage(scope: Scope, grade: KillGrade, { by, nowNs }: { readonly by: string; readonly nowNs: Nanos }): Kill {
    const { orders } = this.#path.execution;
    const letsExitsGo = grade === "flatten" || isAutomatic(by);
    const goesOn = ({ plan }: OrderRecord): boolean => letsExitsGo && isExitSwap(plan, this.#path.portfolio.listing);
    const inScope =
      grade === "reduceOnly"
        ? openingOrders(scope, this.#path)
        : orders.working.filter((order) => this.#isIn(scope, order) && !goesOn(order));
    const kill: Kill = { scope, grade, by, atNs: nowNs, orders: inScope.map(({ plan }) => plan.number) };
    // Each write and each cancel lets the outbox send what is due.
    for (const order of inScope) this.#path.execution.withhold(order);
    // A strategy's limit orders come back after a halt that passes.
    for (const order of inScope) {
      if (endsPurchases(kill)) order.isKilled = true;
      else order.isDisplaced ||= !order.isUnwanted && isRestingOfStrategy(order.plan);
    }
    this.#kills.push(kill);
    this.#apply();
    this.#write(entryOf(kill));
    for (const order of kill.orders) this.#path.execution.cancel(order);
    return kill;
  }

  /**
   * Lets a scope trade again, as far as nothing else holds it.
   * @param by only what was engaged by that one; everything if left out
   * @returns how many kills that ended
   */
  release(scope: Scope, by?: string): number {
    const before = this.#kills.length;
    this.#drop(scope, by);
    const ended = before - this.#kills.length;
    if (ended > 0) this.#write({ kind: "killReleased", scope: scope.kind, name: scope.name, by });
    return ended;
  }

  /** Lifts the halt of the last shutdown. The scope's other kills stay, and count only the orders that are not yet gone. */
  endShutdown(scope: Scope): void {
    this.release(scope, SHUTDOWN);
    const isLeft = (number: number): boolean => this.#path.execution.orders.find(number) !== undefined;
    this.#kills = this.#kills.map((kill) =>
      kill.scope === scope ? { ...kill, orders: kill.orders.filter(isLeft) } : kill,
    );
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "killEngaged" && entry.kind !== "killReleased") return;
    const scope = this.#path.risk.desk.scopes.find(entry.scope, entry.name);
    assert(scope !== undefined, "a journal is taken up by a desk of the same agents and markets");
    if (entry.kind === "killReleased") {
      this.#drop(scope, entry.by);
      return;
    }
    const { grade, by, atNs, orders } = entry;
    this.#kills.push({ scope, grade, by, atNs, orders });
    this.#apply();
  }

  remembered(): readonly KillEntry[] {
    return this.#kills.map(entryOf);
  }

  /** Advances kills that take several steps. Called periodically. */
  tick(nowNs: Nanos): void {
    for (const { scope, grade, by } of this.#kills) {
      if (grade !== "flatten") continue;
      for (const intent of flattenIntents(scope, this.#path, nowNs, `flatten by ${by}`)) this.#path.onIntent(intent);
    }
  }

  status(kill: Kill): KillStatus {
    const left = kill.orders.flatMap((number) => this.#path.execution.orders.find(number) ?? []);
    const unknown = left.filter(({ status }) => status === "unknown").map(({ plan }) => plan.number);
    const { exposure } = this.#path.risk.desk;
    return {
      kill,
      gone: kill.orders.length - left.length,
      pending: left.length - unknown.length,
      unknown,
      open: kill.scope.markets.filter((market) => exposure.held(kill.scope.row, market) !== 0),
    };
  }

  #drop(scope: Scope, by: string | undefined): void {
    this.#kills = this.#kills.filter((kill) => kill.scope !== scope || (by !== undefined && kill.by !== by));
    this.#apply();
  }

  #apply(): void {
    const { trading, isFlattening, holdsExits, scopes } = this.#path.risk.desk;
    for (const { number } of scopes.all) trading[number] = "active";
    isFlattening.fill(false);
    holdsExits.fill(false);
    for (const { scope, grade, by } of this.#kills) {
      holdsExits[scope.number] ||= grade === "halt" && !isAutomatic(by);
      // Whoever halts and then flattens means the latter.
      if (grade === "flatten" && by === "operator") {
        if (scope.kind === "portfolio") holdsExits.fill(false);
        else holdsExits[scope.number] = false;
      }
      isFlattening[scope.number] ||= grade === "flatten";
      trading[scope.number] = stricter(trading[scope.number], STATE_OF[grade]);
    }
  }

  #isIn(scope: Scope, { plan }: OrderRecord): boolean {
    assert(plan.market in this.#path.portfolio.listing.markets, "an order is of one of the desk's markets");
    return this.#path.risk.desk.scopes.of(plan.market, plan.agent).includes(scope);
  }
}

function entryOf({ scope, grade, by, atNs, orders }: Kill): SwitchEntry {
  return { kind: "killEngaged", scope: scope.kind, name: scope.name, grade, by, atNs, orders };
}
