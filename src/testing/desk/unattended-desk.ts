import type { NewOrder } from "../../agents/new-order.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { assert } from "../../core/assert.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import type { KillGrade } from "../../desk/model/kill-grade.ts";
import type { MarketRules } from "../../desk/model/market-rules.ts";
import type { OrderPlan } from "../../desk/model/order-record.ts";
import type { AccountCharge, VenueAccount } from "../../desk/model/venue-account.ts";
import { OUTSIDE_HANDS } from "../../desk/monitor/kill-sources.ts";
import { DeskAction, deskOperation, journalChange } from "../../model/desk-control.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { readStructured, structuredRecords } from "../../model/structured.ts";
import type { LineNote } from "../../desk-host/venue-adapter.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { LineMessage, LineRequest } from "../../connectors/remote/exchange-adapter.ts";
import { StandaloneDesk, prepareDesk } from "../../world/desk/standalone-desk.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { ModelAccount } from "./model-account.ts";
import { hearing } from "./scripted-agent.ts";
import type { Act } from "./scripted-agent.ts";
import { SimulatedJournal } from "./simulated-journal.ts";
import { laterNs } from "../../core/instants.ts";
import { listedScenario } from "../../live/exchange-link/listed-scenario.ts";
import { releasesOfAll } from "./releases.ts";
import { ModelFunding } from "./model-funding.ts";

export const AGENT_FILE = "a.ts";
const STEP_NS = 20 * NS_PER_MILLISECOND;

const NO_FAULTS = {
  delayMs: 20,
  listLagMs: 0,
  /** How old quotes are when they arrive. */
  feedLagMs: 0,
  isStreamDown: false,
  isFeedLost: false,
  isUnreachable: false,
  /** Only requests for the whole account go unanswered. */
  isAccountDown: false,
  losesAnswers: false,
  isDiskFull: false,
};
type Faults = typeof NO_FAULTS;

export interface UnattendedOptions extends Partial<Pick<MarketRules, "kind" | "stops">> {
  /** By venue, where they differ. */
  readonly kinds?: readonly MarketRules["kind"][];
  /** More fields of the desk, in YAML. */
  readonly fields?: string;
  readonly journal?: Pick<SimulatedJournal, "open" | "lose" | "durable"> & { readonly entries: { length: number } };
  /** Another scenario, with one desk. All its agents are made by `agent`. */
  readonly scenario?: Scenario;
  readonly agent?: AgentFactory;
  /** Answers the agents' questions, such as those for candles. */
  readonly serve?: (request: unknown) => unknown;
  readonly openAccount?: (...parts: ConstructorParameters<typeof ModelAccount>) => ModelAccount;
}

/** A whole live desk with the agents 1 and 2, at a `ModelAccount` in simulated time. A lot is 0.0001 ether, at 3,000 USDT. */
export class UnattendedDesk {
  /** By market. Their cash adds up at each venue. */
  readonly accounts: readonly ModelAccount[];
  /** That of the first market. */
  readonly account: ModelAccount;
  /** By venue. */
  readonly faultsAt: readonly Faults[];
  /** Those of the first venue, and of the disk. */
  readonly faults: Faults;
  readonly movements: NonNullable<VenueAccount["movements"]>[number][] = [];
  readonly charges: AccountCharge[] = [];
  /** By id: every order that has left. */
  readonly sent = new Map<string, OrderPlan>();
  readonly told: string[] = [];
  nowNs: Nanos = 0;
  /** Called before a desk hears from the exchange. */
  onStart: ((epoch: number) => void) | undefined;
  /** Called before its agents start. */
  onPrepared: ((desk: Desk) => void) | undefined;
  /** Called each time that the clock has moved, after the exchange has done what was due. */
  onStep: ((nowNs: Nanos) => void) | undefined;
  /** How much later than usual each copy of a request or an answer arrives. Without any copy it is lost. */
  extraMsOf: (message: LineRequest | LineMessage) => readonly number[] = () => [0];
  readonly scenario: Scenario;
  /** By market. */
  readonly #funding = new Map<number, ModelFunding>();
  readonly #journal: NonNullable<UnattendedOptions["journal"]>;
  readonly #options: UnattendedOptions;
  readonly #markets: readonly DeskMarket[];
  readonly #acts = new Map<number, Act>();
  readonly #silent = new Set<number>();
  #running: StandaloneDesk | undefined;
  #due: { readonly atNs: Nanos; readonly run: () => void }[] = [];
  #epoch = 0;
  #hands = 0;

  constructor(options: UnattendedOptions = {}) {
    const { openAccount = (...parts) => new ModelAccount(...parts) } = options;
    this.#options = options;
    this.#journal = options.journal ?? new SimulatedJournal(() => undefined, []);
    const parsed = options.scenario ?? twoAgentScenario(options.fields);
    const filters = parsed.venues.map(({ instruments }) => instruments);
    this.faultsAt = parsed.venues.map(() => ({ ...NO_FAULTS }));
    this.faults = this.faultsAt[0];
    this.scenario = listedScenario(parsed, { filters, journaled: [], log: () => undefined });
    this.#markets = this.#prepare().options.listing.markets;
    this.accounts = this.#markets.map(({ listed, venue }, market) =>
      openAccount(rulesOf(market, options.kinds?.[venue] ?? options.kind, options.stops), listed, {
        nowNs: () => this.nowNs,
        report: (event) => {
          const isHeard = event.kind === "filled" || !event.clientOrderId.startsWith("~");
          if (isHeard && !this.faultsAt[venue].isStreamDown) this.#answer(event, venue);
        },
      }),
    );
    this.account = this.accounts[0];
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  get desk(): Desk {
    assert(this.#running !== undefined, "the desk runs");
    return this.#running.desk;
  }

  get alerts(): readonly string[] {
    return Array.from(this.desk.monitor.alerts.active, ({ kind }) => kind.name);
  }

  held(agent = 1): Lots {
    return this.desk.path.portfolio.subAccounts[agent].positions[0].lots;
  }

  /** From the first call on, the market's venue tells its rates. */
  fundingOf(market = 0): ModelFunding {
    const funding = this.#funding.get(market) ?? new ModelFunding(this.accounts[market], this.#markets[market].listed);
    this.#funding.set(market, funding);
    return funding;
  }

  start(): this {
    this.#running = new StandaloneDesk(this.scenario, {
      desk: this.#prepare(),
      startNs: this.nowNs,
      life: ++this.#epoch,
    });
    for (const [venue, { relay }] of this.#running.venues.entries())
      relay.outside = (words) => {
        const request = readStructured(words, 0) as LineRequest;
        const order =
          request.kind === "submit" ? this.desk.path.execution.orders.of(request.order.clientOrderId) : undefined;
        if (order !== undefined) this.sent.set(order.clientOrderId, order.plan);
        if (this.faultsAt[venue].isUnreachable) return;
        for (const extraMs of this.extraMsOf(request)) this.#later(() => this.#perform(request, venue), extraMs);
      };
    this.onPrepared?.(this.desk);
    const { serve } = this.#options;
    if (serve !== undefined)
      this.#running.kernel.questions.onAsked = ({ number: question, request }) =>
        this.#laterInEpoch(() => this.hand(structuredRecords(RecordKind.answer, { question, answer: serve(request) })));
    this.#running.kernel.run(this.nowNs);
    this.onStart?.(this.#epoch);
    this.changeRules({});
    for (const [venue, { isStreamDown }] of this.faultsAt.entries())
      if (this.#silent.has(venue)) this.#tell({ kind: "sessionDown", isSilent: true }, venue);
      else this.stream(isStreamDown ? "down" : "up", venue);
    return this.run(1);
  }

  /** Crashes, and starts again while an exchange answers nothing. */
  restartWithout(venue: number): this {
    Object.assign(this.faultsAt[venue], { isUnreachable: true, isFeedLost: true, isStreamDown: true });
    this.#silent.add(venue);
    return this.crash().start();
  }

  /** That exchange is back. */
  join(venue: number): this {
    Object.assign(this.faultsAt[venue], { isUnreachable: false, isFeedLost: false });
    this.#silent.delete(venue);
    this.#tell({ kind: "joined" }, venue);
    return this.stream("up", venue);
  }

  /** What is not on the disk is lost. Orders on their way still arrive. */
  crash(): this {
    this.#running = undefined;
    this.#acts.clear();
    this.#journal.lose(0);
    this.faults.isDiskFull = false;
    return this;
  }

  run(seconds: number): this {
    for (const untilNs = this.nowNs + seconds * NS_PER_SECOND; this.nowNs < untilNs;) {
      this.nowNs += STEP_NS;
      const due = this.#due.filter(({ atNs }) => atNs <= this.nowNs);
      this.#due = this.#due.filter(({ atNs }) => atNs > this.nowNs);
      for (const { run } of due) run();
      this.onStep?.(this.nowNs);
      if (this.nowNs % (25 * STEP_NS) === 0)
        for (const { bidTicks, rules } of this.accounts) this.move(bidTicks, rules.market);
      if (!this.faults.isDiskFull && this.#journal.durable < this.#journal.entries.length)
        this.hand(journalChange((this.#journal.durable = this.#journal.entries.length)));
      this.#running?.kernel.run(this.nowNs);
    }
    return this;
  }

  submit(order: NewOrder, agent = 1): this {
    return this.act((self, market) => void self.submit(market, order), agent);
  }

  /** The agent acts within a tenth of a second. */
  act(act: Act, agent = 1): this {
    if (this.isRunning) this.#acts.set(agent, act);
    return this.run(0.1);
  }

  move(bidTicks: Ticks, market = 0): this {
    this.accounts[market].move(bidTicks);
    const askTicks = bidTicks + this.accounts[market].spreadTicks;
    const { venue } = this.#markets[market];
    const isEmpty = this.faultsAt[venue].isFeedLost || this.accounts[market].rules.haltedAs !== undefined;
    const prices = isEmpty ? { bidTicks: 0, askTicks: 0 } : { bidTicks, askTicks };
    const lots = isEmpty ? 0 : this.accounts[market].shownLots;
    const eventNs = this.nowNs - this.faultsAt[venue].feedLagMs * NS_PER_MILLISECOND;
    const head = { market, sequence: 0, eventNs, receiveNs: this.nowNs };
    this.#tell(
      {
        kind: "marketData",
        event: { kind: "quote", ...head, ...prices, bidLots: lots, askLots: lots },
      },
      venue,
    );
    return this;
  }

  /** An order of the owner's; at the market without a price. */
  byHand(side: Side, qtyLots: Lots, limitTicks?: Ticks): this {
    const clientOrderId = `~ETHUSDT:${++this.#hands}`;
    const marketTicks = this.account.bidTicks + (side === Side.buy ? 10 : 0);
    this.account.place({
      clientOrderId,
      side,
      qtyLots,
      limitTicks: limitTicks ?? marketTicks,
      rests: limitTicks !== undefined,
    });
    return this;
  }

  /** The broker cancels the account's fill with this index. */
  bust(index: number): this {
    this.#answer({ kind: "tradeInDoubt", detail: "the broker has canceled a trade" });
    this.account.bust(this.account.fills[index]);
    return this;
  }

  changeRules(change: Partial<MarketRules>): this {
    for (const account of this.accounts) account.rules = { ...account.rules, ...change };
    for (const venue of this.faultsAt.keys())
      this.#tell({ kind: "rules", rules: this.#accountsAt(venue).map(({ rules }) => rules) }, venue);
    return this;
  }

  stream(state: "up" | "down", venue = 0): this {
    this.faultsAt[venue].isStreamDown = state === "down";
    this.#tell({ kind: state === "up" ? "sessionUp" : "sessionDown" }, venue);
    return this;
  }

  /** The line tells the desk something that is not about one of its orders. */
  note(note: LineNote): this {
    this.#tell(note);
    return this;
  }

  fillDisk(): this {
    this.faults.isDiskFull = this.isRunning;
    return this.hand(journalChange("failing"));
  }

  kill(grade: KillGrade | "release", by: (typeof OUTSIDE_HANDS)[number] = "operator"): this {
    const scope = this.#running?.desk.path.risk.desk.scopes.portfolio.number;
    if (grade === "release") {
      for (const release of releasesOfAll(scope)) this.hand(release);
      return this;
    }
    return this.hand(
      deskOperation(DeskAction.engageKill, {
        scope,
        grade: KILL_GRADES.indexOf(grade),
        item: OUTSIDE_HANDS.indexOf(by),
      }),
    );
  }

  hand(records: Int32Array, actor = this.#running?.actor ?? 0): this {
    this.#running?.kernel.inject(actor, records, laterNs(this.nowNs));
    return this;
  }

  /** The state at which a standby arrives by the journal. */
  standbyHash(): string {
    this.#journal.durable = this.#journal.entries.length;
    this.hand(journalChange(this.#journal.durable));
    const { memory, options } = this.#prepare();
    for (const entry of options.journal.earlier) memory.follow(entry);
    return memory.hash();
  }

  #prepare(): Desk {
    const factory: AgentFactory = ({ market, name }) => ({
      ...hearing(this.told),
      onStart: (agent) => void agent.setTimer(1),
      onTimer: (agent) => {
        const number = Number(name.slice(-1));
        agent.setTimer(5 * STEP_NS);
        this.#acts.get(number)?.(agent, market);
        this.#acts.delete(number);
      },
    });
    return prepareDesk(this.scenario, {
      name: this.scenario.desks[0].name,
      factories: new Map([[AGENT_FILE, this.#options.agent ?? factory]]),
      journal: this.#journal.open(),
    });
  }

  #accountsAt(venue: number): readonly ModelAccount[] {
    return this.accounts.filter((_, market) => this.#markets[market].venue === venue);
  }

  #perform(request: LineRequest, venue: number): void {
    const { accounts } = this;
    if (request.kind === "subscribe") return;
    if (request.kind === "requestAccount" && this.faultsAt[venue].isAccountDown) return;
    if (request.kind === "requestAccount")
      return this.#answer({ kind: "account", account: this.#snapshot(request.fillsSinceNs, venue) }, venue);
    if (request.kind === "cancelAll") {
      for (const account of this.#accountsAt(venue))
        for (const order of account.open)
          if (order.stop === undefined && this.sent.has(order.clientOrderId)) account.cancel(order);
      return;
    }
    if (request.kind === "replace")
      return accounts[request.move.market].serve(request, (event) => this.#answer(event, venue));
    const account = accounts[request.kind === "submit" ? request.order.market : request.market];
    // As a real line does, it lets the account's fills go first.
    const hasFills = request.kind === "query" && (account.orders.get(request.clientOrderId)?.filledLots ?? 0) > 0;
    if (hasFills && this.#running?.desk.path.accounts.followers.get(venue)?.awaitsAccount !== false)
      return this.#laterInEpoch(() => this.#perform(request, venue));
    account.serve(request, (event) => this.#answer(event, venue));
  }

  #snapshot(fillsSinceNs: Nanos, venue: number): VenueAccount {
    const accounts = this.#accountsAt(venue);
    const orders = accounts.flatMap(({ open, rules: { market } }) =>
      open.map((order) => ({ ...order, market, priceTicks: order.limitTicks })),
    );
    const fills = accounts.flatMap((account) => account.fills);
    const funded = accounts.flatMap(({ rules }) => this.#funding.get(rules.market) ?? []);
    for (const funding of funded) funding.list(this.nowNs);
    const coins = accounts.map(({ baseUnits, rules: { market } }) => ({
      asset: this.#markets[market].listed.baseAsset,
      units: BigInt(baseUnits),
    }));
    const cashUnits = accounts.reduce((sum, { quoteUnits }) => sum + BigInt(quoteUnits), 0n);
    const charges = this.charges.filter(({ market }) => this.#markets[market].venue === venue);
    charges.push(...funded.flatMap((funding) => funding.charges));
    const listedNs = this.nowNs - this.faults.listLagMs * NS_PER_MILLISECOND;
    return {
      venue,
      asOfNs: this.nowNs,
      orders: this.faults.listLagMs > 0 ? [] : orders,
      fillsSinceNs,
      fills: fills.filter(({ venueTimeNs }) => venueTimeNs >= fillsSinceNs && venueTimeNs <= listedNs),
      positions: accounts.flatMap(({ rules, lots, bidTicks }) =>
        rules.kind === "spot" ? [] : { market: rules.market, lots, markTicks: bidTicks },
      ),
      movements: [...this.movements],
      ...(charges.length > 0 && { charges }),
      ...(funded.length > 0 && { rates: funded.flatMap(({ rates }) => rates) }),
      balances: [...coins, { asset: this.#markets[0].listed.quoteAsset, units: cashUnits }],
    };
  }

  #answer(message: LineMessage, venue = 0): void {
    if (this.faultsAt[venue].losesAnswers) return;
    for (const extraMs of this.extraMsOf(message)) this.#laterInEpoch(() => this.#tell(message, venue), extraMs);
  }

  #laterInEpoch(run: () => void, extraMs = 0): void {
    const epoch = this.#epoch;
    this.#later(() => void (epoch === this.#epoch && run()), extraMs);
  }

  #tell(message: LineMessage, venue = 0): void {
    this.hand(structuredRecords(RecordKind.structured, message), venue);
  }

  #later(run: () => void, extraMs = 0): void {
    this.#due.push({ atNs: this.nowNs + (this.faults.delayMs + extraMs) * NS_PER_MILLISECOND, run });
  }
}

function rulesOf(
  market: number,
  kind: MarketRules["kind"] = "spot",
  stops: MarketRules["stops"] = kind === "spot" ? "withTarget" : "alone",
): MarketRules {
  const grid = { stepLots: 1, lotsMin: 1, lotsMax: 1e8, notionalUnitsMin: 5e6 };
  return { kind, stops, ...grid, exemptsReduceOnly: kind === "contract", market };
}

function twoAgentScenario(fields = ""): Scenario {
  const instrument = "{ symbol: ETHUSDT, base: ETH, quote: USDT, tick: 0.01, lot: 0.0001, referencePrice: 3000 }";
  return parseScenario(
    `{ version: 1, name: alone, venues: [{ name: X, exchange: binance, instruments: [${instrument}] }],
       agents: [{ name: a, file: ${AGENT_FILE}, desk: alpha, count: 2 }], desks: [{ name: alpha, ${fields} }] }`,
    "alone.yaml",
  );
}
