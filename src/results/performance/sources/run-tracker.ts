import { assert } from "../../../core/assert.ts";
import { sum } from "../../../core/statistics/descriptive.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import { SpillingList } from "../../../store/spilling-list.ts";
import type { Desk } from "../../../desk-host/desk.ts";
import type { World } from "../../../world/world.ts";
import { quotedExit, exitPrices, valueFunding } from "../../events/desk-fills.ts";
import { eventsOf } from "../../events/event-stream.ts";
import type { RunEvent } from "../../events/run-event.ts";
import type { RunState } from "../../events/run-state.ts";
import { deskImpactUnits, ownImpactTicks, twinMarketOf } from "../../summary/own-impact.ts";
import { isPool, poolExitTicks } from "../../summary/pool-value.ts";
import type { Summary } from "../../summary/summary.ts";
import { executionCosts } from "../execution-costs.ts";
import { moneyText } from "../../../core/figure-text.ts";
import type { TrackCharge, TrackFill, TrackRecord } from "../track-record.ts";
import type { Finding } from "../../../model/finding.ts";
import { TrackRecorder } from "../track-recorder.ts";
import { breakerFindings, deskCharges, deskDetails } from "./desk-details.ts";
import { calendarIn, marketCalendarsOf, type MarketDays, marketDaysOf } from "./local-calendars.ts";
import { localDaysOf } from "../../../world/instrument-terms.ts";
import { tradedTitle } from "./traded-title.ts";
import { liveBooksOf } from "../../../world/scenario/exchange-venues.ts";
import type { PlotPoint } from "../../../agents/strategy/strategy-port.ts";
import { originMsOf } from "../../../world/scenario/origin-of.ts";
import { ExitWatch } from "../../events/desk-exits.ts";
import { type OwnedLevels, withExitPaths } from "../exit-paths.ts";
import { MemberCurves } from "./member-curves.ts";
import { joinedReadings, type MakerTrack } from "../maker/maker-result.ts";
import { AccountsMeter } from "./accounts-meter.ts";
import { DeskMeter } from "./desk-meter.ts";
import { type FundingPaid, withTradeFunding } from "../trade-funding.ts";

/** A run may go on for days. Writing this many rows holds it up for about a millisecond. */
const ROWS_IN_MEMORY = 512;

/** The user's side of a run: a desk, or a group under `agents` with accounts of its own. */
interface Party {
  readonly name: string;
  readonly asset: number;
  readonly accounts: readonly number[];
  /** The index of the market that it mainly trades. */
  readonly market: number;
  readonly desk?: Desk;
}

/** Follows the user's agents and desks through a run's event stream. Their profit equals that of the run's summary. */
export class RunTracker {
  readonly #world: World;
  readonly #opening: RunState;
  /** Those that report in the same asset as the first. */
  readonly #parties: readonly Party[];
  readonly #desks: readonly Desk[];
  readonly #leftOut: Set<string>;
  readonly #asset: number;
  readonly #unitsPerWhole: number;
  readonly #startMs: number;
  readonly #marketDays: MarketDays | undefined;
  /** The accounts of agents without a desk, and their combined change in cash and in each symbol. */
  readonly #accounts: ReadonlySet<number | undefined>;
  readonly #held = new Map<string, number>();
  #cash = 0;
  /** The groups of those agents, and what each holds of the symbols that are not valued at the last price: a twin's and pools'. */
  readonly #groupOfAgent = new Map<string, Party>();
  readonly #heldByGroup = new Map<Party, Map<string, number>>();
  /** By market. */
  readonly #isPool: readonly boolean[];
  /** By market, in ordinary units; 0 while unknown. */
  readonly #prices: { bid: number; ask: number; last: number }[];
  readonly #charges = new SpillingList<TrackCharge>(ROWS_IN_MEMORY);
  readonly #funding = new SpillingList<FundingPaid>(ROWS_IN_MEMORY);
  readonly #plots = new SpillingList<PlotPoint>(ROWS_IN_MEMORY);
  readonly #exits = new SpillingList<OwnedLevels>(ROWS_IN_MEMORY);
  /** Marks wait here until the opening inventory has a price. */
  readonly #waiting: [number, number, number][] = [];
  readonly #members = new MemberCurves();
  readonly #traded = new Set<string>();
  readonly #deskMeters: readonly DeskMeter[];
  readonly #accountsMeter: AccountsMeter | undefined;
  #recorder: TrackRecorder | undefined;
  #startingCash = 0;

  /** Call it before the first event. A run with neither a desk nor a user's agent gets no tracker, and no listener. */
  static attach(world: World): RunTracker | undefined {
    const parties = partiesOf(world);
    return parties.length === 0 ? undefined : new RunTracker(world, parties);
  }

  private constructor(world: World, parties: readonly Party[]) {
    const stream = eventsOf(world);
    this.#world = world;
    this.#opening = stream.state();
    this.#asset = parties[0].asset;
    this.#unitsPerWhole = 10 ** this.#opening.assets[this.#asset].decimals;
    this.#parties = parties.filter(({ asset }) => asset === this.#asset);
    this.#leftOut = new Set(parties.filter(({ asset }) => asset !== this.#asset).map(({ name }) => name));
    this.#desks = this.#parties.flatMap(({ desk }) => desk ?? []);
    this.#accounts = new Set(this.#parties.flatMap(({ desk, accounts }) => (desk === undefined ? accounts : [])));
    this.#deskMeters = this.#desks.map((desk) => new DeskMeter(desk));
    this.#accountsMeter = this.#accounts.size === 0 ? undefined : new AccountsMeter(world, this.#accounts);
    this.#isPool = world.markets.map((market) => isPool(world, market));
    this.#prices = world.markets.map(() => ({ bid: 0, ask: 0, last: 0 }));
    const { recorded, venues } = world.scenario;
    const instruments = venues.flatMap((venue) => venue.instruments);
    this.#marketDays = marketDaysOf(instruments.map((typed) => [typed.symbol, localDaysOf(typed)]));
    this.#startMs = recorded?.startsAt === undefined ? originMsOf(world.scenario) : Date.parse(recorded.startsAt);
    for (const { record } of world.desks) record.plotListeners.add((point) => this.#plots.add(point));
    for (const desk of this.#desks)
      desk.observers.add({
        onFunding: (share) => this.#funding.add({ ...valueFunding(desk, share), timeMs: this.#timeMs(share.atNs) }),
      });
    for (const desk of this.#desks)
      void new ExitWatch(desk, (levels) =>
        this.#exits.add({ ...levels, timeMs: this.#timeMs(levels.timeMs * NS_PER_MILLISECOND) }),
      );
    stream.subscribe((event) => this.#apply(event), {
      sources: this.#accounts.size === 0 ? ["sample", "portfolio"] : ["sample", "portfolio", "venue"],
      filter: ({ kind }) => kind === "trade" || kind === "marketSampled" || kind === "agentFilled" || kind === "charge",
    });
  }

  finish(summary: Summary): TrackRecord {
    const { scenario, recording, markets } = this.#world;
    const recorder = this.#begin();
    const desks = summary.desks.filter(({ name }) => this.#desks.some((desk) => desk.name === name));
    const endNs = Math.max(summary.simulatedNs, this.#world.kernel.nowNs);
    const charges = this.#charges.list();
    this.#mark(endNs);
    for (const charge of [...charges, ...desks.flatMap(deskCharges)]) recorder.charge(charge);
    const details = deskDetails(desks);
    const benchmark = markets[this.#parties[0].market].symbol;
    const otherMode = liveBooksOf(scenario).length === 0 ? "simulation" : "paper";
    const record = recorder.finish(
      {
        ...details,
        ...(summary.madeUp !== undefined && { madeUp: summary.madeUp }),
        name: this.#parties.map(({ name }) => name).join(", "),
        mode: recording === undefined ? otherMode : "recording",
        instrument: benchmark,
        ...tradedTitle(this.#traded, benchmark),
        marketCalendars: marketCalendarsOf(this.#marketDays, this.#traded),
        stamps: [...(summary.lookAhead === undefined ? [] : [summary.lookAhead]), ...details.stamps],
        maker: this.#makerTrack(endNs, charges),
        plots: this.#plots.list(),
        isUndated: (scenario.recorded?.startsAt ?? scenario.date) === undefined,
        findings: [...details.findings, ...breakerFindings(desks), ...this.#findings(summary)],
      },
      this.#exitPrices(),
    );
    const funded = withTradeFunding(withExitPaths(record, this.#exits.list()), this.#funding.list());
    return this.#parties.length === 1 && desks.length === 1 ? this.#members.addedTo(funded, desks[0]) : funded;
  }

  #makerTrack(endNs: number, charges: readonly TrackCharge[]): MakerTrack {
    const readings = new Map(
      this.#desks.map((desk, at) => {
        const impacts = desk.roster.agents.map((_, agent) => deskImpactUnits(this.#world, desk, agent));
        return [
          desk.name,
          this.#deskMeters[at].read(endNs, { market: twinMarketOf(this.#world), units: sum(impacts) }),
        ];
      }),
    );
    if (this.#accountsMeter !== undefined) {
      const impact = this.#groupsImpact();
      const heldValue = sum(Array.from(this.#held, ([symbol, qty]) => qty * this.#lastPrice(symbol)));
      const reading = this.#accountsMeter.read(endNs, {
        decimals: this.#opening.assets[this.#asset].decimals,
        profit: this.#cash + heldValue - impact,
        charges: sum(charges.map(({ amount }) => amount)),
        impactIn: (market) => this.#groupsImpact(market),
        lastPriceOf: (symbol) => this.#lastPrice(symbol),
      });
      readings.set("without a desk", reading);
    }
    return { ...joinedReadings(readings), originMs: this.#startMs, speed: this.#world.scenario.recorded?.speed };
  }

  /** Values open trades as their owner's equity does at this moment. */
  #exitPrices(): (entry: TrackFill) => number | undefined {
    const quotesByDesk: ReturnType<typeof exitPrices>[] = [];
    const impacts = new Map<Party | undefined, Map<string, number>>();
    for (const [group, held] of this.#heldByGroup)
      impacts.set(group, new Map(Array.from(held, ([symbol, qty]) => [symbol, this.#priceImpact(group, symbol, qty)])));
    return (entry) => {
      const { agent, instrument } = entry;
      const desk = this.#desks.findIndex(({ roster }) => roster.agents.includes(agent));
      if (desk < 0) {
        const impact = impacts.get(this.#groupOfAgent.get(agent))?.get(instrument);
        return this.#lastPrice(instrument) - (impact ?? 0);
      }
      quotesByDesk[desk] ??= exitPrices(this.#desks[desk], (market, ticks) =>
        ownImpactTicks(this.#world, this.#desks[desk].accounts, market, ticks),
      );
      return quotedExit(quotesByDesk[desk], entry);
    };
  }

  #apply(event: RunEvent): void {
    const { kind, timeNs, market = 0, agent = "", instrument = "", valued } = event;
    const { tick, quoteAsset } = this.#opening.markets[market];
    if (kind === "marketSampled") {
      this.#prices[market].bid = (event.bidPrice ?? 0) * Number(tick);
      this.#prices[market].ask = (event.askPrice ?? 0) * Number(tick);
      if (market === this.#prices.length - 1) this.#mark(timeNs);
    } else if (valued !== undefined) {
      const desk = this.#desks.find(({ name }) => name === event.desk);
      if (desk === undefined) return;
      this.#prices[market].last = (event.price ?? 0) * Number(tick);
      this.#addFill({
        timeMs: this.#timeMs(timeNs),
        agent,
        instrument,
        side: event.side as TrackFill["side"],
        ...(desk.options.division && { venue: this.#world.markets[market].venue }),
        ...valued,
        liquidity: event.liquidity as TrackFill["liquidity"],
      });
    } else if (quoteAsset !== this.#asset) {
      if (this.#accounts.has(event.account) || this.#accounts.has(event.counterAccount)) this.#leftOut.add(instrument);
    } else if (kind === "trade") {
      this.#prices[market].last = (event.price ?? 0) * Number(tick);
      if (this.#accounts.has(event.account)) this.#addSide(event, "taker");
      if (this.#accounts.has(event.counterAccount)) this.#addSide(event, "maker");
    } else if (this.#accounts.has(event.account)) {
      const amount = (event.fee ?? 0) / this.#unitsPerWhole;
      this.#cash -= amount;
      this.#charges.add({ kind: "fees", agent, amount });
    }
  }

  #addSide(trade: RunEvent, role: "maker" | "taker"): void {
    const { market = 0, instrument = "" } = trade;
    const isMaker = role === "maker";
    const { bid, ask, last: price } = this.#prices[market];
    const side = (trade.side === "buy") === isMaker ? "sell" : "buy";
    const qty = (trade.qty ?? 0) * Number(this.#opening.markets[market].lot);
    const feeUnits = (isMaker ? trade.counterFee : trade.fee) ?? 0;
    const fee = feeUnits / this.#unitsPerWhole;
    const agent = (isMaker ? trade.counterAgent : trade.agent) ?? "";
    const pointValue = this.#world.markets[market].instrument.multiplier;
    const bought = (side === "buy" ? qty : -qty) * (pointValue ?? 1);
    this.#cash -= bought * price + fee;
    this.#held.set(instrument, (this.#held.get(instrument) ?? 0) + bought);
    if (instrument === this.#world.scenario.twin?.symbol || this.#isPooled(instrument)) {
      const account = isMaker ? trade.counterAccount : trade.account;
      const group =
        this.#groupOfAgent.get(agent) ?? this.#parties.find(({ accounts }) => accounts.some((own) => own === account));
      assert(group !== undefined, "a tracked account belongs to a party");
      this.#groupOfAgent.set(agent, group);
      const held = this.#heldByGroup.get(group) ?? new Map<string, number>();
      this.#heldByGroup.set(group, held.set(instrument, (held.get(instrument) ?? 0) + bought));
    }
    const lots = (side === "buy" ? 1 : -1) * (trade.qty ?? 0);
    this.#accountsMeter?.onFill(market, {
      timeNs: trade.timeNs,
      lots,
      priceTicks: trade.price ?? 0,
      isPassive: isMaker,
      feeUnits,
    });
    const costs = executionCosts({ side, price, qty: Math.abs(bought) }, { bid, ask, isMaker });
    this.#addFill({
      timeMs: this.#timeMs(trade.timeNs),
      agent,
      instrument,
      side,
      price,
      qty,
      fee,
      pointValue,
      liquidity: role,
      ...costs,
    });
  }

  #addFill(fill: TrackFill): void {
    this.#traded.add(fill.instrument);
    this.#begin().fill(fill);
  }

  #mark(timeNs: number): void {
    this.#recorder?.openTrades.mark(this.#exitPrices());
    let profit = this.#cash - this.#groupsImpact() - this.#desksImpact();
    for (const [symbol, qty] of this.#held) profit += qty * this.#lastPrice(symbol);
    for (const { roster, equity } of this.#desks)
      for (const agent of roster.agents.keys()) profit += equity.profitOf(agent) / this.#unitsPerWhole;
    this.#markMembers(timeNs);
    const price = this.#midPrice(this.#parties[0].market) || NaN;
    if (this.#recorder !== undefined)
      return this.#recorder.mark(this.#timeMs(timeNs), this.#startingCash + profit, price);
    this.#waiting.push([this.#timeMs(timeNs), profit, price]);
    if (this.#prices.every((_, market) => this.#midPrice(market) > 0)) this.#begin();
  }

  #markMembers(timeNs: number): void {
    const desk = this.#desks.at(0);
    if (desk?.options.swarm === undefined) return;
    const { roster, equity, path } = desk;
    const profits = roster.strategies.map(() => 0);
    for (const [agent, member] of roster.strategyOf.entries())
      if (member >= 0) profits[member] += equity.profitOf(agent) - deskImpactUnits(this.#world, desk, agent);
    const marks = roster.strategies.map((name, member) => ({
      name,
      profit: profits[member] / this.#unitsPerWhole,
      budget: (path.risk.desk.strategyBudgets[member]?.units ?? 0) / this.#unitsPerWhole,
    }));
    this.#members.mark(this.#timeMs(timeNs), marks);
  }

  /** How much of the open positions' value their owners have made themselves, by moving a twin's price. */
  #ownImpact(): number {
    const market = twinMarketOf(this.#world);
    return market === undefined ? 0 : this.#groupsImpact(market) + this.#desksImpact();
  }

  #desksImpact(): number {
    if (this.#world.scenario.twin === undefined) return 0;
    let amount = 0;
    for (const desk of this.#desks)
      for (const agent of desk.roster.agents.keys())
        amount += deskImpactUnits(this.#world, desk, agent) / this.#unitsPerWhole;
    return amount;
  }

  /** By how much the positions of agents without a desk are valued below the last price, in one market or in all. */
  #groupsImpact(market?: number): number {
    let amount = 0;
    for (const [group, held] of this.#heldByGroup)
      for (const [symbol, qty] of held)
        if (market === undefined || market === this.#pricedMarket(symbol))
          amount += qty * this.#priceImpact(group, symbol, qty);
    return amount;
  }

  #priceImpact(group: Party, symbol: string, qty: number): number {
    const market = this.#pricedMarket(symbol);
    const tick = Number(this.#opening.markets[market].tick);
    const lots = Math.round(qty / Number(this.#opening.markets[market].lot));
    const { last } = this.#prices[market];
    const poolTicks = poolExitTicks(this.#world, this.#world.markets[market], lots);
    if (poolTicks !== undefined) return last - tick * poolTicks;
    return tick * ownImpactTicks(this.#world, group.accounts, market, Math.round(last / tick));
  }

  #isPooled(symbol: string): boolean {
    return this.#isPool.some((is, market) => is && this.#opening.markets[market].symbol === symbol);
  }

  #begin(): TrackRecorder {
    if (this.#recorder !== undefined) return this.#recorder;
    const { assets, accounts } = this.#opening;
    const balances = [...new Set(this.#parties.flatMap((party) => party.accounts))].map(
      (own) => accounts[own].balances,
    );
    const held = assets.map(({ decimals }, asset) => sum(balances.map((each) => each[asset])) / 10 ** decimals);
    const startingCash = sum(held.map((amount, asset) => amount * this.#rateOf(asset)));
    this.#startingCash = startingCash;
    const calendar = calendarIn(this.#marketDays, this.#world.markets[this.#parties[0].market].symbol);
    this.#recorder = new TrackRecorder({
      ...(calendar && { calendar }),
      currency: assets[this.#asset].code,
      startingCash,
      startMs: this.#startMs,
      rowsInMemory: ROWS_IN_MEMORY,
    });
    for (const [timeMs, profit, price] of this.#waiting.splice(0))
      this.#recorder.mark(timeMs, startingCash + profit, price);
    return this.#recorder;
  }

  #rateOf(asset: number): number {
    if (asset === this.#asset) return 1;
    for (const [market, { baseAsset, quoteAsset }] of this.#opening.markets.entries()) {
      const price = this.#midPrice(market) * (this.#world.markets[market].instrument.multiplier ?? 1);
      if (price > 0 && baseAsset === asset && quoteAsset === this.#asset) return price;
      if (price > 0 && quoteAsset === asset && baseAsset === this.#asset) return 1 / price;
    }
    return 0;
  }

  #midPrice(market: number): number {
    const { bid, ask, last } = this.#prices[market];
    return bid > 0 && ask > 0 ? (bid + ask) / 2 : bid || ask || last;
  }

  #lastPrice(symbol: string): number {
    const market = this.#pricedMarket(symbol);
    return market < 0 ? 0 : this.#prices[market].last;
  }

  /** The first market of a symbol that has a last price or is a pool; -1 without one. */
  #pricedMarket(symbol: string): number {
    return this.#prices.findIndex(
      ({ last }, market) => (last > 0 || this.#isPool[market]) && this.#opening.markets[market].symbol === symbol,
    );
  }

  #timeMs(timeNs: number): number {
    return this.#startMs + (timeNs * (this.#world.scenario.recorded?.speed ?? 1)) / NS_PER_MILLISECOND;
  }

  #findings({ setAside = [], ended, lookAhead }: Summary): Finding[] {
    const findings: Finding[] = [];
    if (lookAhead !== undefined) findings.push({ check: "look-ahead", severity: "critical", sentence: lookAhead });
    if (setAside.length > 0 || ended === "failed") {
      const sentence = `${setAside.at(0)?.agent ?? "The run"} failed before the end: fix the error and run again.`;
      findings.push({ check: "failure", severity: "critical", sentence });
    }
    const impact = this.#ownImpact();
    if (impact !== 0) {
      const amount = `${moneyText(Math.abs(impact))} ${this.#opening.assets[this.#asset].code}`;
      const sentence = `Open positions are valued without their own impact on the price. At the last price the result would be ${amount} ${impact > 0 ? "higher" : "lower"}.`;
      findings.push({ check: "impact", severity: "note", sentence });
    }
    if (this.#leftOut.size > 0) {
      const sentence = `These results leave out what is not counted in ${this.#opening.assets[this.#asset].code}: ${[...this.#leftOut].join(", ")}.`;
      findings.push({ check: "currency", severity: "warning", sentence });
    }
    if (this.#world.recording === undefined && liveBooksOf(this.#world.scenario).length === 0) {
      const sentence =
        "A simulated market shows how a strategy behaves, not what it would earn: try recorded data too.";
      findings.push({ check: "market", severity: "note", sentence });
    }
    return findings;
  }
}

function partiesOf(world: World): Party[] {
  const { groups, desks, markets, scenario } = world;
  const specs = [...scenario.agents, ...scenario.population];
  const hosted = desks.map((desk) => {
    const first = specs.find((spec) => spec.desk === desk.name);
    const market = markets.indexOf(groups.find(({ name }) => name === first?.name)?.market ?? markets[0]);
    return {
      name: desk.name,
      asset: desk.path.risk.desk.valuation.reportingAsset,
      accounts: desk.accounts,
      market,
      desk,
    };
  });
  const own = groups
    .filter(({ name, accounts }) => accounts.length > 0 && scenario.agents.some((spec) => spec.name === name))
    .map(({ name, market, accounts }) => ({
      name,
      asset: world.listing(market).listed.quoteAsset,
      accounts,
      market: markets.indexOf(market),
    }));
  return [...hosted, ...own];
}
