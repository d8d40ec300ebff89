import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { MadeAgent } from "../../agents/made-agent.ts";
import { powerOfTen } from "../../core/decimal.ts";
import type { SwarmPolicy } from "../../desk/strategies/capital-steps.ts";
import type { AgentReports } from "../agents/agent-reports.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import type { DeskBars } from "../agents/desk-bars.ts";
import type { DeskAccount } from "../agents/desk-account.ts";
import type { Market } from "../../agents/market.ts";
import type { StrategyMemory } from "../agents/strategy-memory.ts";
import type { DeskOwnData } from "../own-data/desk-own-data.ts";
import { moneyText } from "./capital-text.ts";
import { DeskCapital } from "./desk-capital.ts";
import { DeskColumns } from "./desk-columns.ts";
import { MemberCloses } from "./member-closes.ts";
import { MemberSeat } from "./member-seat.ts";
import { type MemberState, memberStateOf } from "./member-state.ts";
import { RebalanceSales } from "./rebalance-sales.ts";

interface SwarmParts {
  readonly hosted: readonly (HostedAgent | undefined)[];
  readonly reports: AgentReports;
  readonly bars: DeskBars;
  readonly memory: StrategyMemory;
  readonly ownData: DeskOwnData;
}

/** What connects the members of a swarm on a desk: their columns, and their money. */
export class DeskSwarm {
  readonly capital: DeskCapital;
  readonly columns: DeskColumns;
  readonly closes: MemberCloses;
  readonly #desk: DeskAgentsDependencies;
  readonly #parts: SwarmParts;
  /** By agent. */
  readonly #seats = new Map<number, MemberSeat>();
  readonly #symbols = new Map<number, string | undefined>();
  #isLookDue = false;

  constructor(desk: DeskAgentsDependencies, policy: SwarmPolicy, parts: SwarmParts) {
    const { hosted, reports, bars, memory, ownData } = parts;
    const { markets, roster } = desk.options;
    const nowMs = (): number => bars.nowMs();
    this.#desk = desk;
    this.#parts = parts;
    this.closes = new MemberCloses(desk, hosted);
    const sales = new RebalanceSales(
      desk,
      reports,
      (agent, market) => hosted[agent]?.host.port.store?.mayTrade(markets[market], "other") === true,
    );
    this.capital = new DeskCapital(desk, policy, { closes: this.closes, sales, nowMs });
    this.columns = new DeskColumns(desk, {
      ownData,
      nowMs,
      symbolOf: (agent) => this.#symbols.get(agent),
      seenMs: (agent) =>
        this.closes.has(agent)
          ? Math.max(this.closes.givenMs(agent), memory.closeMsOf(roster.agents[agent]) ?? -Infinity)
          : nowMs(),
      windowOf: (agent) => {
        const request = this.#seats.get(agent)?.request;
        if (request === undefined) return { fromMs: this.closes.has(agent) ? 0 : nowMs(), gridMs: 1, nowMs: nowMs() };
        return bars.windowOf({ ...request, sinceMs: memory.closeMsOf(roster.agents[agent]) });
      },
    });
  }

  seat(agent: number, made: MadeAgent): MemberSeat {
    const { bars } = this.#parts;
    const seat = new MemberSeat(agent, made, { desk: this.#desk, swarm: this, nowMs: () => bars.nowMs() });
    this.#seats.set(agent, seat);
    this.#symbols.set(agent, made.market?.symbol);
    if (made.onBars !== undefined) this.closes.add(agent);
    return seat;
  }

  stateOf(member: number): MemberState {
    return memberStateOf(this.#desk, member);
  }

  /** An agent has ended a handler. After the present event, those that wait for it go on. */
  onProgress(): void {
    if (this.#isLookDue) return;
    this.#isLookDue = true;
    this.#desk.timers.after(0, () => {
      this.#isLookDue = false;
      for (const seat of this.#seats.values()) seat.look();
      this.capital.stepSoon();
    });
  }

  /** Names a member whose whole equity would not pay for the smallest order in one of its markets. */
  tellIfTooSmall(agent: number, account: DeskAccount, markets: readonly Market[]): void {
    const { options, record, path } = this.#desk;
    const { roster, listing, reportingAsset } = options;
    const { port } = account;
    const member = roster.strategyOf[agent];
    const { name, weight, dueUnits } = this.capital.members[member];
    const budget = path.risk.desk.strategyBudgets[member];
    if (weight === 0 || budget === undefined || this.capital.isPending) return;
    const equityUnits = budget.units + budget.profit() + Math.max(0, dueUnits);
    const scale = powerOfTen(listing.assets.assets[reportingAsset].decimals);
    for (const market of markets) {
      const { lot, multiplier = 1 } = market.instrument;
      const leastQty = Math.max(1, account.market(market).lotsMin ?? 1) * Number(lot.text);
      const leastUnits = leastQty * multiplier * port.price(market) * port.rate(market) * scale;
      if (Number.isFinite(leastUnits + equityUnits) && leastUnits > port.leverage * equityUnits)
        record.notice(
          `${name} has ${moneyText(equityUnits, options)}, and the smallest order in ${market.symbol} takes ${moneyText(leastUnits, options)}: raise its weight, or --cash`,
        );
    }
  }
}
