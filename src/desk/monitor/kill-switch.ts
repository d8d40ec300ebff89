import { Listeners } from "../../core/listeners.ts";
import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import { type OrderRecord, isRestingOfStrategy } from "../model/order-record.ts";
import type { Holder } from "../order-path/closing-orders.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { Scope } from "../model/scope.ts";
import { isExitSwap } from "../model/swap-terms.ts";
import type { TradingState } from "../model/trading-state.ts";
import { stricter } from "../model/trading-state.ts";
import { flattenIntents, isOwners } from "./flatten.ts";
import type { KillEntry } from "../model/entries/kill-entry.ts";
import type { KillGrade } from "../model/kill-grade.ts";
import {
  type KillOrigin,
  SHUTDOWN,
  areAlike,
  endsPurchases,
  isAutomatic,
  isHaltByPerson,
  sourceOf,
} from "./kill-sources.ts";
import { openingOrders } from "./resting-risk.ts";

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

/** Cancels the orders that wait at the desk and that a new kill covers. @returns how many there were */
type WaitingCanceler = (kill: Kill) => number;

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
 * Stops trading at a scope. A kill holds across restarts until its own release. Where kills overlap, the strictest
 * applies.
 */
export class KillSwitch implements DurableStage {
  readonly #path: OrderPath;
  /** Notified of each kill and release, once it is in the journal. */
  readonly listeners = new Listeners<(entry: SwitchEntry) => void>();
  readonly waitingCancelers = new Listeners<WaitingCanceler>();
  readonly #write: (entry: SwitchEntry) => void;
  /** How many orders that waited at the desk each kill of this epoch has canceled. */
  readonly #canceledAtDesk = new WeakMap<Kill, number>();
  /** When a person has last halted each scope, even if that halt is over. */
  readonly #haltedNs = new Map<Scope, Nanos>();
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
    const letsExitsGo = !holdsExits({ grade, by });
    const goesOn = ({ plan }: OrderRecord): boolean => letsExitsGo && isExitSwap(plan, this.#path.portfolio.listing);
    const inScope =
      grade === "reduceOnly"
        ? openingOrders(scope, this.#path)
        : orders.working.filter((order) => this.covers({ scope }, order.plan) && !goesOn(order));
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
    let waiting = 0;
    if (endsPurchases(kill)) for (const cancel of this.waitingCancelers.all) waiting += cancel(kill);
    this.#canceledAtDesk.set(kill, waiting);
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

  /** A person ends one kill of a scope, together with those that are like it. The others stay. */
  releaseLike(scope: Scope, meant: KillOrigin): void {
    for (const { grade, by } of this.#kills.filter((kill) => kill.scope === scope && areAlike(kill, meant))) {
      this.#drop(scope, by, grade);
      this.#write({ kind: "killReleased", scope: scope.kind, name: scope.name, by, grade });
    }
  }

  /** Whether a kill covers an agent's orders in a market. */
  covers({ scope }: Pick<Kill, "scope">, { agent, market }: Holder): boolean {
    assert(market in this.#path.portfolio.listing.markets, "an order is of one of the desk's markets");
    return this.#path.risk.desk.scopes.of(market, agent).includes(scope);
  }

  /** When a person has last halted an agent in a market; -Infinity if never. */
  haltedNs({ agent, market }: Holder): Nanos {
    const scopes = this.#path.risk.desk.scopes.of(market, agent);
    return Math.max(...scopes.map((scope) => this.#haltedNs.get(scope) ?? -Infinity));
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
      this.#drop(scope, entry.by, entry.grade);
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
    const { desk } = this.#path.risk;
    const isOpen = (market: number): boolean =>
      desk.roster.agents.some((_, agent) => {
        const holder = { agent, market };
        return desk.exposure.held(agent, market) !== 0 && this.covers(kill, holder) && !isOwners(desk, holder);
      });
    return {
      kill,
      gone: kill.orders.length - left.length + (this.#canceledAtDesk.get(kill) ?? 0),
      pending: left.length - unknown.length,
      unknown,
      open: kill.scope.markets.filter(isOpen),
    };
  }

  #drop(scope: Scope, by: string | undefined, grade?: KillGrade): void {
    this.#kills = this.#kills.filter((kill) => kill.scope !== scope || !isReleasedBy({ by, grade }, kill));
    this.#apply();
  }

  #apply(): void {
    const { desk } = this.#path.risk;
    const { trading, isFlattening, holdsCloses, scopes } = desk;
    for (const { number } of scopes.all) trading[number] = "active";
    for (const flags of [isFlattening, holdsCloses, desk.holdsExits]) flags.fill(false);
    for (const kill of this.#kills) {
      const { scope, grade, by } = kill;
      holdsCloses[scope.number] ||= isHaltByPerson(kill);
      if (isHaltByPerson(kill)) this.#haltedNs.set(scope, Math.max(kill.atNs, this.#haltedNs.get(scope) ?? 0));
      desk.holdsExits[scope.number] ||= holdsExits(kill);
      // Whoever asks for silence and then flattens means the latter.
      if (grade === "flatten" && scope.kind === "portfolio" && !isAutomatic(by)) desk.holdsExits.fill(false);
      isFlattening[scope.number] ||= grade === "flatten";
      trading[scope.number] = stricter(trading[scope.number], STATE_OF[grade]);
    }
  }
}

/** Whether a release ends a kill of its scope. */
export function isReleasedBy(
  release: { readonly by: string | undefined; readonly grade?: KillGrade | undefined },
  kill: KillOrigin,
): boolean {
  return (release.by ?? kill.by) === kill.by && (release.grade ?? kill.grade) === kill.grade;
}

function holdsExits(kill: KillOrigin): boolean {
  return kill.grade === "halt" && sourceOf(kill) === "silence";
}

function entryOf({ scope, grade, by, atNs, orders }: Kill): SwitchEntry {
  return { kind: "killEngaged", scope: scope.kind, name: scope.name, grade, by, atNs, orders };
}
