import type { HostedAgent, OrderRequest } from "../../agents/hosted-agent.ts";
import type { MadeAgent } from "../../agents/made-agent.ts";
import type { Means } from "../../agents/strategy/allotment.ts";
import { qtyOf } from "../../agents/strategy/plain-numbers.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { type Claim, isQuote } from "../../desk/model/order-label.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { leastLotsAt } from "../../desk/risk/risk-desk.ts";
import { Side } from "../../model/side.ts";
import type { AgentSupervisor } from "./agent-supervisor.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskAccount } from "./desk-account.ts";
import { DeskAdvice } from "./desk-advice.ts";
import { DeskBars } from "./desk-bars.ts";
import { DeskCopies } from "./desk-copies.ts";
import { type BarWitness, DeskPort } from "./desk-port.ts";
import type { DeskQuestions } from "./desk-questions.ts";
import type { PurchaseHost } from "./held-purchases.ts";
import { HeldPurchases } from "./held-purchases.ts";
import { poolNotices } from "./pool-orders.ts";
import { StrategyMemory } from "./strategy-memory.ts";
import { WarmUpWatch } from "./warm-up-watch.ts";
import { DeskOwnData } from "../own-data/desk-own-data.ts";
import { DeskSwarm } from "../swarm/desk-swarm.ts";
import type { AgentHedges } from "./agent-hedges.ts";
import type { DeskBooks } from "../books/desk-books.ts";
import { DeskHolds } from "./desk-holds.ts";
import { sameAtEachVenue } from "../../agents/find-markets.ts";

const COMMON = -1;

interface BarAgentsHost extends Pick<PurchaseHost, "reports" | "send"> {
  readonly members: readonly (HostedAgent | undefined)[];
  readonly hedges: AgentHedges;
  readonly books: DeskBooks;
  readonly questions: DeskQuestions;
  readonly supervisor: AgentSupervisor | undefined;
  restate(agent: number, orderId: number, knownLots: number | undefined): void;
}

/** What a desk does for its agents on bars. */
export class BarAgents {
  readonly bars: DeskBars;
  readonly memory: StrategyMemory;
  readonly ownData: DeskOwnData;
  readonly swarm: DeskSwarm | undefined;
  readonly holds: DeskHolds;
  witness: BarWitness | undefined;
  readonly #desk: DeskAgentsDependencies;
  readonly #host: BarAgentsHost;
  readonly #copies: DeskCopies;
  readonly #advice: DeskAdvice;
  /** By the strategy that has money of its own. All others are under `COMMON`. */
  readonly #purchases = new Map<number, HeldPurchases>();
  /** By agent: its key among those. */
  readonly #purses = new Map<number, number>();
  readonly #ports = new Map<number, DeskPort>();
  readonly #strategies = new Set<number>();
  /** Other agents than strategies do not wait for the account, so these give them their `holds` once that is known. */
  readonly #lateHolds: (() => void)[] = [];
  readonly #venueHints = new Set<string>();
  readonly #withoutCapital: string[] = [];

  constructor(desk: DeskAgentsDependencies, host: BarAgentsHost) {
    this.#desk = desk;
    this.#host = host;
    this.bars = new DeskBars(desk, host.questions);
    this.memory = new StrategyMemory(desk.options, desk.path);
    this.ownData = new DeskOwnData(desk, host.questions, () => this.bars.nowMs());
    this.#advice = new DeskAdvice(desk, host.questions);
    this.holds = new DeskHolds(desk);
    this.#copies = new DeskCopies(desk, host.members, this.memory);
    const { bars, memory, ownData } = this;
    const parts = { hosted: host.members, reports: host.reports, bars, memory, ownData };
    this.swarm = desk.options.swarm && new DeskSwarm(desk, desk.options.swarm, parts);
    desk.path.risk.desk.staleData.blocks = (agent, market) => {
      const member = host.members[agent];
      return (
        member !== undefined &&
        ownData.readBy(member.name).blocksEntry(member, desk.options.markets[market], bars.nowMs())
      );
    };
    desk.observers.add(new WarmUpWatch(desk, host.members));
    desk.observers.add({
      onFill: (fill, _order, outcome) => {
        if (outcome.kind === "booked") this.#onFill(fill, outcome.subAccount);
      },
    });
    let isKillNew = false;
    desk.kill.listeners.add(({ kind }) => void (isKillNew ||= kind === "killEngaged"));
    desk.observers.addActing({
      onValued: () => {
        if (isKillNew) for (const port of this.#ports.values()) port.wakeOrders?.();
        isKillNew = false;
      },
    });
    host.reports.onEnded = (agent, orderId) => {
      if (this.#ports.get(agent)?.ids.delete(orderId) === true) this.purchasesOf(agent).onEnded(agent, orderId);
    };
  }

  /** In a simulated market, a strategy's dust goes to the house as at an exchange: once the sale is journaled, and before it is told. */
  #onFill({ market, side, priceTicks }: VenueFill, agent: number): void {
    const { path, timers } = this.#desk;
    const { rules, exposure } = path.risk.desk;
    if (side !== Side.sell || !this.#strategies.has(agent) || rules[market] !== undefined) return;
    const isSmall = (): boolean =>
      exposure.held(agent, market) > 0 &&
      exposure.held(agent, market) < leastLotsAt(path.risk.desk, market, priceTicks);
    if (!isSmall()) return;
    timers.after(0, () => {
      if (!isSmall() || exposure.working(agent, market, Side.sell) > 0) return;
      path.transfer({
        cause: "dust",
        market,
        buyer: HOUSE,
        seller: agent,
        qtyLots: exposure.held(agent, market),
        priceTicks,
      });
    });
  }

  /** Every agent has a port, through which it can read its account. */
  portOf(agent: number, made: MadeAgent, account: DeskAccount): DeskPort {
    const { supervisor, reports } = this.#host;
    const inLife = (): ((run: () => void) => void) => {
      const epoch = supervisor?.epochOf(agent);
      return (run) => {
        reports.flush();
        if (supervisor === undefined) run();
        else if (supervisor.epochOf(agent) === epoch) supervisor.attempt(agent, run);
      };
    };
    const { roster } = this.#desk.options;
    const hasOwnMoney = this.#copies.hasOwnBudget(agent) || made.capital !== undefined;
    if (hasOwnMoney) this.#purses.set(agent, roster.strategyOf[agent]);
    if (made.market !== undefined) this.#copies.place(agent, { markets: [made.market] });
    const port = new DeskPort(agent, made, {
      desk: this.#desk,
      account,
      bars: this.bars,
      memory: this.memory,
      copies: this.#copies,
      hedges: this.#host.hedges.portOf(agent),
      books: this.#host.books.portOf(agent, inLife),
      way: this.#host.books.way,
      holds: this.holds,
      openAdvice: () => this.#advice.portOf({ agent, made, account, inLife: inLife() }),
      ownData: this.ownData,
      swarm: this.swarm,
      inLife,
      restate: (orderId, knownLots) => reports.serve(() => this.#host.restate(agent, orderId, knownLots)),
      witness: () => (made.onBars === undefined ? undefined : this.witness),
    });
    if (made.onBars !== undefined) this.#ports.set(agent, port);
    if (made.onBars === "strategy") this.#strategies.add(agent);
    else if (made.market !== undefined && this.#desk.options.holds !== undefined) {
      const own = sameAtEachVenue(made.market, port.markets);
      this.#lateHolds.push(() => port.whenReady(own, () => undefined));
    }
    if (made.onBars === "strategy" && !hasOwnMoney)
      this.#withoutCapital.push(this.#desk.options.roster.namesOf(made.name).title);
    if (made.venues !== undefined) this.bars.asksByVenue = true;
    else if (made.onBars === "strategy") this.#hintAtOtherVenues(made);
    return port;
  }

  #hintAtOtherVenues({ name, group, market }: MadeAgent): void {
    if (market === undefined) return;
    const venues = [...new Set([market, ...this.#desk.options.markets].map(({ venue }) => venue))];
    if (venues.length > 1)
      this.#venueHints.add(
        `${group?.name ?? name} sees only the markets of ${market.venue}: to trade at ${venues.slice(1).join(" and ")} too, give it \`venues: [${venues.join(", ")}]\` in the scenario`,
      );
  }

  start(): void {
    this.holds.start();
    for (const give of this.#lateHolds) give();
    const { notices = [], listing, sellsHoldings } = this.#desk.options;
    for (const text of notices) this.#desk.record.notice(text);
    for (const text of poolNotices(listing, sellsHoldings)) this.#desk.record.notice(text);
    for (const text of this.#venueHints) this.#desk.record.notice(text);
    if (this.#strategies.size < 2 || this.#withoutCapital.length === 0) return;
    if (this.#desk.options.budgetUnits !== undefined) return;
    const names = this.#withoutCapital.slice(0, 5).join(", ");
    this.#desk.record.notice(
      `several strategies share the account, and all its cash counts as the equity of ${names}: give each a \`budget\` in the desk's \`strategies\``,
    );
  }

  /** The numbers of the markets in which an agent trades. One that is not on bars may trade in any. */
  marketsOf(agent: number): number[] {
    const { markets } = this.#desk.options;
    const own = this.#ports.has(agent) ? this.#copies.marketsOf(agent) : undefined;
    return (own ?? markets).map((market) => markets.indexOf(market));
  }

  isStarting(agent: number): boolean {
    return this.#ports.get(agent)?.isStarting === true;
  }

  /** Whether the desk has taken a strategy's order, and has not reported its end. */
  isWorking(agent: number, orderId: number): boolean {
    return this.#ports.get(agent)?.ids.has(orderId) === true;
  }

  purchasesOf(agent: number): HeldPurchases {
    const purse = this.#purses.get(agent) ?? COMMON;
    const purchases = this.#purchases.get(purse) ?? this.#openPurchases();
    this.#purchases.set(purse, purchases);
    return purchases;
  }

  #openPurchases(): HeldPurchases {
    return new HeldPurchases(this.#desk, {
      ...this.#host,
      copies: this.#copies,
      meansOf: (agent) => this.#meansOf(agent),
      isOfTarget: (agent, orderId) => this.#host.members[agent]?.isOfTarget(orderId) === true,
      isWorking: (agent, orderId) => this.isWorking(agent, orderId),
      placeOf: (agent) => this.#host.members[agent]?.strategy?.place,
    });
  }

  /** Takes the orders of all agents. */
  submit(agent: number, market: number, request: OrderRequest): void {
    const port = this.#ports.get(agent);
    this.#desk.observers.stopwatch?.requested?.(agent, request.orderId);
    // A quote must not wait in any queue.
    if (port === undefined || isQuote(request)) return this.#host.send(agent, market, request);
    const { orderId, label = { orderId } } = request;
    port.ids.add(orderId);
    if (request.attempt?.isRepeat !== true) this.witness?.onOrder(agent, port.markets[market], request);
    this.purchasesOf(agent).submit(agent, market, { ...request, label });
  }

  /** Gives a strategy an order of an earlier epoch back. */
  claim({ agent, label }: Parameters<Claim>[0]): ReturnType<Claim> {
    const name = this.#desk.options.roster.agents[agent];
    const saved = label && this.memory.orderOf(name, label.orderId);
    if (saved === undefined || !this.#strategies.has(agent)) return undefined;
    this.#ports.get(agent)?.ids.add(saved.id);
    const { orderType, reduceOnly } = saved.terms["order"] as Record<string, unknown>;
    if (orderType === "market" && reduceOnly === true) this.purchasesOf(agent).awaitSale(agent, saved.id);
    return { orderId: saved.id, filledLots: this.memory.filledLotsOf(name, saved) };
  }

  #meansOf(agent: number): Means {
    const { markets, listing, reportingAsset } = this.#desk.options;
    const port = this.#ports.get(agent);
    if (port === undefined) return { buyingPower: 0, cash: 0 };
    const { subAccounts } = this.#desk.strategies.pathOf(agent).portfolio;
    const positions = this.#copies.sharersOf(agent).flatMap((sharer) => [...subAccounts[sharer].positions.entries()]);
    let room = port.ownLeverage * port.cash();
    let power = room;
    for (const [at, { lots }] of positions) {
      if (lots === 0) continue;
      const market = markets[at];
      const { listed, terms } = listing.markets[at];
      const { rate = 1, lotUnits = 0 } = terms?.initial ?? {};
      const value = qtyOf(market, lots) * port.price(market) * port.rate(market) * (market.instrument.multiplier ?? 1);
      const fixed =
        (lots * lotUnits * port.rate(market)) / powerOfTen(listing.assets.assets[listed.quoteAsset].decimals);
      room += port.ownLeverage * value - Math.abs(rate * value + fixed);
      power += port.ownLeverage * value;
    }
    const scale = powerOfTen(listing.assets.assets[reportingAsset].decimals);
    return { buyingPower: power * scale, cash: room * scale };
  }
}
