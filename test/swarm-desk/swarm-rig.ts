// The desk of `live SWARM` at the model exchange, in simulated time, with members that make the calls they are given.
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { RunningAgent } from "../../src/agents/port.ts";
import type { CandleQuestion } from "../../src/agents/strategy/candle-service.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import type { StrategyFile } from "../../src/cli/trade/strategy-file.ts";
import type { StrategyFlags } from "../../src/cli/trade/strategy-options.ts";
import { buildScenario } from "../../src/cli/trade/strategy-scenario.ts";
import { KILL_GRADES, type KillGrade } from "../../src/desk/model/kill-grade.ts";
import { listedScenario } from "../../src/live/exchange-link/listed-scenario.ts";
import { DeskAction, deskOperation } from "../../src/model/desk-control.ts";
import type { LimitTexts } from "../../src/loading/inputs/swarm-file.ts";
import { type MemberSummary, summarizeMembers } from "../../src/results/summary/swarm-summary.ts";
import { SimulatedJournal } from "../../src/testing/desk/simulated-journal.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import type { Scenario } from "../../src/world/scenario/schema.ts";
import type { AllocationRule } from "../../src/desk/strategies/allocation-rules.ts";

const DATE = "2024-02-29";
/** A day ends after one minute. */
export const START_MS = Date.parse(`${DATE}T23:59:00Z`);
const UNITS = 1e6;

export type Call = (agent: RunningAgent, eth: Market) => unknown;

export interface RigMember {
  readonly weight?: number;
  /** 5 if left out. */
  readonly barSeconds?: number;
  readonly limits?: LimitTexts;
  /** A column, whose values at its closes go to `read`. */
  readonly reads?: string;
  readonly onBar?: (agent: RunningAgent, closeSeconds: number, eth: Market) => unknown;
  readonly onFill?: Call;
  readonly onStart?: Call;
  readonly onSignal?: Call;
}

export interface RigSwarm extends StrategyFlags {
  readonly members: Readonly<Record<string, RigMember>>;
  readonly everySeconds?: number;
  readonly rule?: AllocationRule;
}

/** Ether starts at 3,000, and the swarm has 10,000. Times are in seconds from the start. */
export class SwarmRig extends UnattendedDesk {
  readonly journal: SimulatedJournal;
  /** By member: each close with the column's value there. */
  readonly read: Record<string, [close: number, value: number][]> = {};
  /** By member: its equity as it saw it at its last close. */
  readonly seen: Record<string, number> = {};
  /** What `onFill` has heard, such as "a sell 0.5". */
  readonly fills: string[] = [];
  readonly notices: string[] = [];
  /** The intervals whose candles do not come. */
  readonly lateSeconds = new Set<number>();
  #swarm: RigSwarm;
  readonly #calls = new Map<string, Call>();

  constructor(swarm: RigSwarm, kind: "spot" | "contract" = "contract") {
    const journal = new SimulatedJournal(() => undefined, []);
    const made: { rig?: SwarmRig } = {};
    const agent = defineAgent(({ name, market, indicators }) => {
      const member = name.split(".")[0];
      const own = (made.rig === undefined ? swarm : made.rig.#swarm).members[member];
      const column = own.reads === undefined ? undefined : indicators.column(own.reads);
      return {
        onStart: (self) => void own.onStart?.(self, market),
        onSignal: (self) => void own.onSignal?.(self, market),
        onBar: (self, { closeMs }) => {
          const close = (closeMs - START_MS) / 1_000;
          own.onBar?.(self, close, market);
          if (self.isWarmingUp || made.rig === undefined) return;
          if (column !== undefined) (made.rig.read[member] ??= []).push([close, column.value]);
          made.rig.#onClose(member, self, market);
        },
        onFill: (self, { side, qty }) => {
          made.rig?.fills.push(`${member} ${side} ${qty}`);
          own.onFill?.(self, market);
        },
      };
    });
    super({
      kind,
      journal,
      scenario: scenarioOf(swarm),
      agent: onBarsOf(agent, { warmUp: 2 }),
      serve: (question) => ({ rows: this.#candles(question as CandleQuestion) }),
    });
    made.rig = this;
    this.journal = journal;
    this.#swarm = swarm;
    this.onStart = (): void => this.desk.record.noticeListeners.add((text) => this.notices.push(text));
    this.start().run(6);
  }

  get members(): Record<string, MemberSummary<number>> {
    const members = summarizeMembers(this.desk, (units) => units / UNITS) ?? [];
    return Object.fromEntries(members.map((member) => [member.name, member]));
  }

  /** One figure of each member, rounded to whole dollars. */
  each(figure: "equity" | "transferred" | "due" | "cash"): Record<string, number> {
    return Object.fromEntries(Object.values(this.members).map((each) => [each.name, Math.round(each[figure]) + 0]));
  }

  qtyOf(member: string): number {
    return this.held(this.desk.roster.agents.indexOf(`${member}.ETHUSDT-1`)) / 10_000;
  }

  /** The members make their calls at the next close. */
  call(calls: Readonly<Record<string, Call>>): this {
    for (const [member, call] of Object.entries(calls)) this.#calls.set(member, call);
    return this.run(5);
  }

  price(price: number): this {
    return this.move(price * 100).run(2);
  }

  until(seconds: number): this {
    return this.run(seconds - this.nowNs / 1e9);
  }

  killMember(member: string, grade: KillGrade): this {
    const scope = this.desk.path.risk.desk.scopes.find("strategy", member)?.number;
    return this.hand(deskOperation(DeskAction.engageKill, { scope, grade: KILL_GRADES.indexOf(grade) })).run(2);
  }

  restart(changes: Partial<RigSwarm> = {}): this {
    this.#swarm = { ...this.#swarm, ...changes };
    const parsed = scenarioOf(this.#swarm);
    const listing = { filters: [parsed.venues[0].instruments], journaled: [], log: () => undefined };
    Object.assign(this, { scenario: listedScenario(parsed, listing) });
    return this.crash().start().run(9);
  }

  #onClose(member: string, agent: RunningAgent, eth: Market): void {
    const call = this.#calls.get(member);
    this.#calls.delete(member);
    this.seen[member] = Math.round(agent.equity);
    call?.(agent, eth);
  }

  #candles({ fromMs, toMs, intervalMs }: CandleQuestion): number[][] {
    if (this.lateSeconds.has(intervalMs / 1_000)) return [];
    const price = this.account.bidTicks / 100;
    const lastMs = Math.min(toMs - 1, START_MS + this.nowNs / 1e6 - intervalMs);
    const rows: number[][] = [];
    for (let openMs = Math.max(fromMs, START_MS - 4 * intervalMs); openMs <= lastMs; openMs += intervalMs)
      rows.push([openMs, price, price, price, price, 100]);
    return rows;
  }
}

function scenarioOf({ members, everySeconds, rule = "fixed", ...flags }: RigSwarm): Scenario {
  const instruments = [{ symbol: "ETHUSDT", base: "ETH", quote: "USDT", tick: 0.01, lot: 0.0001, minNotional: 5 }];
  const venue = { name: "BINANCE", exchange: "binance", fees: { makerBps: 10, takerBps: 10 }, instruments };
  const fileOf = (name: string, barSeconds = 5): StrategyFile => ({
    path: AGENT_FILE,
    name,
    symbols: ["ETHUSDT"],
    watched: [],
    layers: undefined,
    parameters: {},
    isPortfolio: false,
    intervalMs: 1_000 * barSeconds,
    lacksInterval: false,
    warnings: [],
  });
  const unset = { file: AGENT_FILE, parameters: {}, symbols: undefined, intervalMs: undefined };
  const swarm = {
    name: "book",
    members: Object.entries(members).map(([name, { weight = 1, limits = {} }]) => ({ ...unset, name, weight, limits })),
    opened: Object.entries(members).map(([name, { barSeconds }]) => fileOf(name, barSeconds)),
    rebalancing: everySeconds === undefined ? undefined : { everyMs: 1_000 * everySeconds, rule },
    fileColumns: [],
  };
  const market = { date: DATE, start: "23:59", venues: [venue] };
  return buildScenario({ ...fileOf("book"), swarm }, flags, { quote: "USDT", market, desk: {} }).scenario;
}
