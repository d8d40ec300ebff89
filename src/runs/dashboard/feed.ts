import { NS_PER_DAY } from "../../core/units.ts";
import type { Kernel } from "../../kernel/kernel.ts";
import { PHASE_NAMES, PhaseChangedWord } from "../../model/phase.ts";
import { TradeWord } from "../../model/report.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { hasPlayMoney } from "../../connectors/local.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { World } from "../../world/world.ts";
import { AgentRows } from "./agent-rows.ts";
import { DeskRows } from "./desk-rows.ts";
import { deskAgents, deskProfits, deskView, equityOf, feedMarket } from "./desk-view.ts";
import { HistoryTables } from "./history-tables.ts";
import { InterventionLog } from "./intervention-log.ts";
import { twinStresses } from "../../results/summary/twin-stresses.ts";
import { Marks } from "./marks.ts";
import { networkAndLedger } from "./network-view.ts";
import type { Update } from "./protocol.ts";
import { joined, ROWS_MAX } from "./reduce.ts";
import { runInfo } from "./run-info.ts";
import type { AgentView, FillRow, IntentRow, Moment, Row, RunInfo, RunStatus } from "./state.ts";
import { SwarmLog } from "./swarm-log.ts";
import { RecentCharts } from "./trades/recent-charts.ts";
import { WorldTrades } from "./trades/world-trades.ts";
import { groupAgents, groupProfits, outageOf, venueMarkets } from "./world-view.ts";

const BARS_PER_CHECKPOINT = 4;
/** A desk may run for years, so its samples thin out: each is at least this share of its age after the last. */
const SAMPLE_GROWTH = 1 / 200;

/** Desks in processes of their own, which know the markets only through their feeds. */
interface RemoteDesk {
  readonly scenario: Scenario;
  readonly kernel: Pick<Kernel, "events" | "nowNs">;
  readonly desks: readonly Desk[];
  readonly mode: "PAPER" | "LIVE";
  readonly capital?: number | undefined;
}

/**
 * Produces a dashboard's updates from a run, live or replayed. History is collected as it happens and the rest is read
 * on request, so the cost does not depend on the traffic of the order books.
 */
export class DashboardFeed {
  /** Past moments, to show while a replay catches up. Those of updates cost nothing; `isThorough` adds the rest. */
  readonly checkpoints: Moment[] = [];
  /** A desk in its own process keeps its trades in its results. */
  readonly trades: WorldTrades | undefined;
  readonly charts: RecentCharts = new RecentCharts();
  readonly #swarm: SwarmLog;
  readonly #isThorough: boolean;
  readonly #run: RunInfo;
  readonly #subject: World | RemoteDesk;
  readonly #world: World | undefined;
  readonly #tables: HistoryTables;
  readonly #marks: Marks;
  readonly #interventions: InterventionLog | undefined;
  #earlierOrders: readonly IntentRow[] = [];
  #fills = { buy: 0, sell: 0 };
  #nextPointNs = 0;
  #points = 0;

  /** @param name that of a simulation, which for a fork is not its scenario's */
  constructor(subject: World | RemoteDesk, { isThorough = false, name = subject.scenario.name } = {}) {
    this.#isThorough = isThorough;
    this.#subject = subject;
    this.#tables = new HistoryTables(subject.kernel);
    this.#marks = new Marks(this.#tables);
    if (subject instanceof World) {
      this.trades = new WorldTrades(subject);
      this.#world = subject;
      this.#interventions = new InterventionLog(subject);
      this.#run = { ...runInfo(subject.scenario, subject.groups), name };
    } else {
      // In real time, wide bars would leave the chart empty for minutes.
      const { scenario, mode, capital } = subject;
      const isRehearsal = mode === "LIVE" && scenario.venues.every(hasPlayMoney);
      const day = { ...scenario, duration: Math.min(scenario.duration, NS_PER_DAY) };
      this.#run = { ...runInfo(day, [], ROWS_MAX.bars), durationNs: scenario.duration, mode, capital, isRehearsal };
    }
    this.#swarm = new SwarmLog(subject.kernel, subject.scenario, this.#run.markets);
    if (this.#world !== undefined) this.#watchWorld(this.#world);
    for (const desk of subject.desks) this.watch(desk);
  }

  /** Also for a restarted desk that has replaced one of the subject's. */
  watch(desk: Desk, replaced?: Desk): void {
    // A later start keeps the agents' numbers.
    if (replaced !== undefined)
      desk.record.goOnFrom({ agents: replaced.roster.agents.map((_, agent) => replaced.record.countsOf(agent)) });
    if (this.#world === undefined) this.#watchFeeds(desk);
    new DeskRows(desk, this.#tables, this.#swarm).attach((fill) => this.#addFill(fill));
    this.#marks.watch(desk);
    this.charts.watch(desk);
    this.#swarm.watch(desk.options.peers);
    this.#swarm.name(desk.roster);
  }

  /** Call it between two events, and serialize the result before the next one. */
  update(status: RunStatus, after?: number): Update {
    const now = this.#moment();
    if (this.#world && this.#isCheckpointDue) this.checkpoints.push(now);
    const update = this.#tables.update({ run: this.#run, status, now }, after);
    if (update.kind === "changes") return update;
    return { ...update, history: { ...update.history, intents: joined(this.#earlierOrders, update.history.intents) } };
  }

  get run(): RunInfo {
    return this.#run;
  }

  /** The orders that a snapshot has. */
  get orders(): readonly IntentRow[] {
    return joined(this.#earlierOrders, this.#tables.intents.since(0));
  }

  /** This start's orders that have changed since a sequence, and the sequence to ask with next. */
  ordersSince(sequence: number): { readonly rows: readonly IntentRow[]; readonly sequence: number } {
    return { rows: this.#tables.intents.since(sequence), sequence: this.#tables.sequence };
  }

  /** Takes the orders of a desk's earlier starts. Call it before the first update. */
  recallOrders(rows: readonly IntentRow[]): void {
    this.#earlierOrders = rows;
  }

  get #isCheckpointDue(): boolean {
    const lastNs = this.checkpoints.at(-1)?.timeNs ?? -Infinity;
    const nowNs = Math.min(this.#subject.kernel.nowNs, this.#run.durationNs);
    return nowNs >= lastNs + BARS_PER_CHECKPOINT * this.#run.barNs;
  }

  #moment(): Moment {
    const { kernel, desks } = this.#subject;
    const swarm = this.#swarm.view();
    return {
      timeNs: kernel.nowNs,
      event: kernel.events,
      markets: this.#world
        ? venueMarkets(this.#world)
        : this.#run.markets.map((_, market) =>
            feedMarket(desks.find(({ feed }) => feed.lastQuote(market)) ?? desks[0], market),
          ),
      desks: desks.map((desk) => deskView(desk, kernel.nowNs)),
      agents: this.#agents(),
      ...swarm,
      ...(this.#interventions && { interventions: this.#interventions.view }),
      ...(this.#world && networkAndLedger(this.#world, swarm?.swarm.talks ?? [])),
    };
  }

  /** Valuing a whole population is the dearest part of a sample, and a sparkline needs only ninety points. */
  get #profitStride(): number {
    return this.#world ? Math.ceil(this.#run.durationNs / this.#run.barNs / 90) : 1;
  }

  #agents(): AgentView[] {
    const failed = new Set(this.#world?.failures.setAside.map(({ failure }) => failure.actor));
    const hosted = this.#subject.desks.flatMap((desk) => {
      const agents = this.#agentsOf(desk, failed);
      const outage = this.#world && outageOf(this.#world, desk.name);
      return outage === undefined ? agents : agents.map((agent) => ({ ...agent, state: outage }));
    });
    return this.#world ? [...hosted, ...groupAgents(this.#world, failed)] : hosted;
  }

  #agentsOf(desk: Desk, failed: ReadonlySet<string>): AgentView[] {
    return deskAgents(desk, failed, this.#subject.kernel.nowNs).map((agent) => {
      const charts = this.charts.of(agent.name);
      return Object.assign(agent, charts && { charts });
    });
  }

  #profits(): (number | null)[] {
    return this.#subject.desks.flatMap(deskProfits).concat(this.#world ? groupProfits(this.#world) : []);
  }

  #watchWorld(world: World): void {
    const { venues, markets, scenario, observer, network } = world;
    this.#swarm.watch(world.peers);
    if (network !== undefined) this.#marks.watchNetwork(network.alerts);
    for (const agent of scenario.agents.flatMap((group) => world.actorsOf(group)))
      agent.observer = new AgentRows(agent, {
        markets,
        intents: this.#tables.intents,
        swarm: this.#swarm,
        addFill: (fill, report) => {
          this.#addFill(fill);
          this.trades?.addFill(fill.agent, report);
        },
      });
    for (const { venue, listeners } of venues) {
      const first = markets.findIndex((market) => market.venue === venue.name);
      listeners.add({
        phase: (words, _doubles, at) => {
          const { symbol } = markets[first + words[at + PhaseChangedWord.instrument]];
          this.#marks.onPhase(`${symbol} at ${venue.name}`, PHASE_NAMES[words[at + PhaseChangedWord.phase]]);
        },
        trade: (words, _doubles, at) => {
          const market = first + words[at + TradeWord.instrument];
          const priceTicks = words[at + TradeWord.priceTicks];
          const lots = words[at + TradeWord.qtyLots];
          this.#tables.addPrice(market, priceTicks, lots, this.#run.barNs);
        },
      });
    }
    const stresses = twinStresses(scenario);
    observer.listeners.add(() => {
      this.#marks.followStresses(stresses);
      if (network !== undefined) this.#marks.followFaults(network.faults);
      this.#marks.followAlerts();
      this.#sample();
    });
  }

  /** A desk need not subscribe to trades, so its bars follow the mid. */
  #watchFeeds(desk: Desk): void {
    const { references } = desk.path.risk.desk;
    desk.observers.add({
      onMarketEvent: (event) => {
        const { market } = event;
        const { bidTicks, askTicks } = references[market];
        const { symbol, venue } = this.#run.markets[market];
        if (event.kind === "status") this.#marks.onPhase(`${symbol} at ${venue}`, event.status);
        else if (bidTicks > 0 && askTicks > 0)
          this.#tables.addPrice(
            market,
            Math.round((bidTicks + askTicks) / 2),
            event.kind === "trade" ? event.qtyLots : 0,
            this.#run.barNs,
          );
      },
      // A desk that has just started has no prices to value its positions at.
      onValued: () => {
        if (desk.equity.isOpen) this.#sample();
      },
    });
  }

  #addFill(fill: Omit<FillRow, keyof Row>): void {
    this.#fills[fill.side]++;
    this.#tables.fills.add(fill);
  }

  #sample(): void {
    const { kernel, desks } = this.#subject;
    if (kernel.nowNs < this.#nextPointNs) return;
    const { barNs, durationNs } = this.#run;
    const leastNs = Math.min(
      durationNs / (ROWS_MAX.points - 1),
      this.#world ? Infinity : 1 + kernel.nowNs * SAMPLE_GROWTH,
    );
    const stepNs = Math.ceil(leastNs / barNs) * barNs;
    this.#nextPointNs = kernel.nowNs - (kernel.nowNs % (this.#world ? stepNs : barNs)) + stepNs;
    this.#tables.points.add({
      equity: desks.map(equityOf),
      profits: this.#points++ % this.#profitStride > 0 ? [] : this.#profits(),
      positionLots: desks.map(({ path }) => path.portfolio.positions.map(({ lots }) => lots)),
      buys: this.#fills.buy,
      sells: this.#fills.sell,
    });
    this.#fills = { buy: 0, sell: 0 };
    if (this.#isThorough && this.#isCheckpointDue) this.checkpoints.push(this.#moment());
  }
}
