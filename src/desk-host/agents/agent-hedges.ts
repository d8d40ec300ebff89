import { type HedgePort, type HedgeRule, hedgeText } from "../../agents/strategy/hedge-rules.ts";
import { DeskHedges } from "../../desk/hedges/desk-hedges.ts";
import type { HedgeHost } from "../../desk/hedges/hedge-host.ts";
import { PairAlerts } from "../../desk/hedges/pair-alerts.ts";
import type { DeskObservers } from "../../desk/model/desk-observer.ts";
import { isOfHedgeRule } from "../../desk/model/order-label.ts";
import type { AlertCause } from "../../desk/monitor/alert-book.ts";
import { FAILING_JOURNAL } from "../../desk/monitor/kill-sources.ts";
import type { HedgedPair } from "../../desk/risk/hedged-pairs.ts";
import type { ShadowDesk } from "../../desk/shadow/shadow-desk.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";

/** Joins a desk's agents to its hedges. A rule holds on the real path and in shadow, each with its own positions. */
export class AgentHedges {
  readonly real: DeskHedges;
  #shadow: DeskHedges | undefined;
  readonly #desk: DeskAgentsDependencies;
  readonly #reports: AgentReports;

  constructor(desk: DeskAgentsDependencies, reports: AgentReports) {
    this.#desk = desk;
    this.#reports = reports;
    const { path, write, observers, alerts, nowNs } = desk;
    const raise = (cause: AlertCause): void => alerts.raise(cause, nowNs());
    this.real = this.#open({ path, write, raise }, observers);
    observers.add(new PairAlerts(path.risk.desk, raise));
    desk.toAgents.add({
      onFill: (fill, order, { kind }) => {
        if (kind === "booked" && order !== undefined && isOfHedgeRule(order.plan))
          reports.serve(() => reports.fill(fill, { agent: order.plan.agent, orderId: 0, leavesLots: 0 }));
      },
    });
  }

  openShadow({ path, observers }: ShadowDesk): void {
    const shadow = this.#open({ path, write: () => undefined, raise: () => undefined }, observers);
    this.#shadow = shadow;
    this.#desk.observers.add({ onValued: () => shadow.onValued() });
    this.#copyToShadow();
  }

  /** Tells of the rules that an earlier start has left. */
  start(): void {
    this.#copyToShadow();
    for (const pair of this.#pairs) this.#tell(pair.agent, this.#ruleOf(pair));
  }

  portOf(agent: number): HedgePort {
    const { options, path, strategies } = this.#desk;
    const { markets } = options;
    return {
      closesInSteps: true,
      rules: () => this.#pairs.filter((pair) => pair.agent === agent).map((pair) => this.#ruleOf(pair)),
      ruleHedgingIn: (market) => {
        const number = markets.indexOf(market);
        const pair = path.risk.desk.hedges.of(agent, number);
        return pair?.hedge === number ? this.#ruleOf(pair) : undefined;
      },
      isExposed: (market) =>
        [path, strategies.pathOf(agent)].some(
          ({ risk }) => risk.desk.exposure.worstOfBoth(agent, markets.indexOf(market)) > 0,
        ),
      set: (rule) => {
        const pair = { agent, lead: markets.indexOf(rule.lead), hedge: markets.indexOf(rule.hedge), terms: rule.terms };
        if (path.risk.desk.hedges.of(agent, pair.lead) === undefined) this.#tell(agent, rule);
        this.#onBoth((hedges) => hedges.set(pair));
      },
      end: (lead) => this.#onBoth((hedges) => hedges.end(agent, markets.indexOf(lead))),
    };
  }

  get #pairs(): readonly HedgedPair[] {
    return [...this.#desk.path.risk.desk.hedges.all];
  }

  #ruleOf({ lead, hedge, terms }: HedgedPair): HedgeRule {
    const { markets } = this.#desk.options;
    return { lead: markets[lead], hedge: markets[hedge], terms };
  }

  #tell(agent: number, rule: HedgeRule): void {
    const stops = "The stops of both legs wait at the desk, so they hold only while it runs";
    this.#desk.record.notice(`${this.#desk.options.roster.names[agent].title}: ${hedgeText(rule)}. ${stops}`);
  }

  #copyToShadow(): void {
    for (const entry of this.real.remembered()) this.#shadow?.follow(entry);
  }

  #onBoth(change: (hedges: DeskHedges) => void): void {
    this.#reports.serve(() => {
      change(this.real);
      if (this.#shadow !== undefined) change(this.#shadow);
    });
  }

  #open(own: Pick<HedgeHost, "path" | "write" | "raise">, observers: DeskObservers): DeskHedges {
    const { nowNs, timers, kill, feed } = this.#desk;
    const hedges = new DeskHedges({
      ...own,
      nowNs,
      levels: (market, side) => feed.levelsOf(market, side),
      after: (delayNs, run) => void timers.after(delayNs, run),
      isJournalFailing: () => kill.engaged.some(({ by }) => by === FAILING_JOURNAL),
      isShuttingDown: () => kill.isShuttingDown,
      send: (intent) => {
        const outcome = own.path.onIntent(intent);
        observers.onDecided(intent, outcome);
        return outcome;
      },
    });
    observers.add(hedges);
    return hedges;
  }
}
