import type { Nanos } from "../../core/units.ts";
import type { ExecutionAlarm } from "../../desk/model/alarm.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { ReserveEntry } from "../../desk/model/entries/ensemble-entry.ts";
import type { ReservePair } from "../desk-options.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";

/**
 * Agents that stand by for others. At most one of a pair may trade, and between the two lies a time in which neither
 * does: it ends when each order of the primary is known to be done and its positions have moved to the reserve.
 */
export class Reserves implements DeskObserver, DurableStage {
  readonly #dependencies: DeskAgentsDependencies;
  readonly #reports: AgentReports;
  readonly #cancelAll: (agent: number, market: number) => void;
  readonly #pairs: readonly ReservePair[];
  /** By the reserve's name. Entries of pairs that the scenario no longer has are kept, and have no effect. */
  readonly #entries = new Map<string, ReserveEntry>();
  /** Agents that have failed and will not be restarted. */
  readonly #gone = new Set<number>();

  constructor(
    dependencies: DeskAgentsDependencies,
    reports: AgentReports,
    cancelAll: (agent: number, market: number) => void,
  ) {
    this.#dependencies = dependencies;
    this.#reports = reports;
    this.#cancelAll = cancelAll;
    this.#pairs = dependencies.options.reserves ?? [];
    this.#bench();
  }

  /** Undefined while the reserve stands by. */
  entryOf({ reserve, primary }: ReservePair): ReserveEntry | undefined {
    const { agents } = this.#dependencies.options.roster;
    const entry = this.#entries.get(agents[reserve]);
    return entry?.primary === agents[primary] ? entry : undefined;
  }

  onAlarm(alarm: ExecutionAlarm): void {
    if (alarm.kind !== "agentFailed") return;
    if (alarm.restartsNs === undefined) this.#gone.add(alarm.agent);
    for (const pair of this.#pairs) if (pair.primary === alarm.agent) this.#call(pair);
  }

  onValued(nowNs: Nanos): void {
    for (const pair of this.#pairs) {
      if (nowNs >= pair.atNs) this.#call(pair);
      // Also after the promotion, because a venue may report a fill late or revert one.
      if (this.entryOf(pair) !== undefined) this.#reports.serve(() => this.#handOver(pair));
    }
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "reserveChanged") return;
    this.#entries.set(entry.reserve, entry);
    this.#bench();
  }

  remembered(): readonly ReserveEntry[] {
    return [...this.#entries.values()];
  }

  #call(pair: ReservePair): void {
    if (this.entryOf(pair) === undefined && !this.#gone.has(pair.reserve)) this.#advance(pair, "called");
  }

  #handOver(pair: ReservePair): void {
    const { strategies, options, kill } = this.#dependencies;
    const { primary } = pair;
    const { execution, risk } = strategies.pathOf(primary);
    // A promotion must not get round a kill of the primary.
    if (kill.engaged.some(({ scope }) => scope.kind === "agent" && scope.row === primary)) return;
    for (const market of options.markets.keys()) this.#cancelAll(primary, market);
    const working = execution.orders.working.filter(({ plan }) => plan.agent === primary);
    for (const { plan, isUnwanted } of working) if (!isUnwanted) execution.cancel(plan.number);
    if (working.length > 0) return;
    const moved = options.markets.map(
      (_, market) => risk.desk.exposure.held(primary, market) === 0 || this.#move(pair, market),
    );
    if (!moved.includes(false) && this.entryOf(pair)?.stage === "called") this.#advance(pair, "promoted");
  }

  /** Moves a position at the price at which it is valued, so that neither profit jumps. @returns false without a price */
  #move({ primary, reserve }: ReservePair, market: number): boolean {
    const path = this.#dependencies.strategies.pathOf(primary);
    const lots = path.risk.desk.exposure.held(primary, market);
    const priceTicks = this.#dependencies.equity.exitTicksOf(market)[lots > 0 ? 0 : 1];
    if (priceTicks === 0) return false;
    const [buyer, seller] = lots > 0 ? [reserve, primary] : [primary, reserve];
    const [bought, sold] = path.transfer({
      cause: "promotion",
      market,
      buyer,
      seller,
      qtyLots: Math.abs(lots),
      priceTicks,
    });
    this.#reports.fill(bought, { agent: buyer, orderId: 0, leavesLots: 0 });
    this.#reports.fill(sold, { agent: seller, orderId: 0, leavesLots: 0 });
    return true;
  }

  #advance({ reserve, primary }: ReservePair, stage: ReserveEntry["stage"]): void {
    const { options, nowNs, write } = this.#dependencies;
    const { agents } = options.roster;
    const entry: ReserveEntry = {
      kind: "reserveChanged",
      reserve: agents[reserve],
      primary: agents[primary],
      stage,
      atNs: nowNs(),
    };
    this.follow(entry);
    write(entry);
  }

  #bench(): void {
    const { benched } = this.#dependencies.strategies;
    benched.clear();
    for (const pair of this.#pairs) {
      const stage = this.entryOf(pair)?.stage;
      if (stage !== undefined) benched.add(pair.primary);
      if (stage !== "promoted") benched.add(pair.reserve);
    }
  }
}
