import type { AgentFactory } from "../../agents/port.ts";
import type { CandleQuestion } from "../../agents/strategy/candle-service.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import type { MarketRules } from "../../desk/model/market-rules.ts";
import type { VenueAccount } from "../../desk/model/venue-account.ts";
import { OUTSIDE_HANDS, SHUTDOWN } from "../../desk/monitor/kill-sources.ts";
import { DeskAction, deskOperation, journalChange } from "../../model/desk-control.ts";
import { RecordKind } from "../../model/record.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { readStructured, structuredRecords } from "../../model/structured.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { LineMessage, LineRequest } from "../../connectors/remote/exchange-adapter.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { Prices } from "../strategy-hosts.ts";
import { BAR_MS, candlesOf, lengthMsOf, marketText, priceAt, START_MS } from "../strategy-hosts.ts";
import { ModelAccount } from "./model-account.ts";
import { SimulatedJournal } from "./simulated-journal.ts";
import { CANDLE_SERVICE } from "../../agents/strategy/candle-service.ts";
import { MODEL_SERVICE } from "../../agents/ai/model-protocol.ts";

const STEP_MS = 20;

export interface CandleDeskOptions {
  readonly kind?: MarketRules["kind"];
  readonly feeRate?: number;
  /** More fields of the agent's group and of the desk, in YAML. */
  readonly group?: string;
  readonly desk?: string;
  /** The scenario's descriptions of its instruments, in YAML. */
  readonly instruments?: string;
  /** What tells several groups of the same file apart, such as `name: one`. */
  readonly agents?: readonly string[] | undefined;
  /** The process dies with exactly this many entries on its disk, and starts again at once. */
  readonly diesAfter?: number;
  /** How long after its close the exchange has a candle. */
  readonly lagMs?: (symbol: string, closeMs: number) => number;
  /** What an answer has beside its candles. @param closesMs those of its candles */
  readonly fundingFor?: (closesMs: readonly number[], nowMs: number) => object;
  /** How long an answer takes. */
  readonly answerMs?: number;
  /** The same for a language model, and for a service named `team`. */
  readonly modelMs?: () => number;
  /** Answers the questions that are not about candles. */
  readonly serve?: (request: unknown) => unknown;
  readonly onDesk?: (desk: Desk, scenario: Scenario) => void;
}

/** A live desk with one agent's file, in simulated time, at `ModelAccount`s that follow given candles and share 100,000 USD. */
export class CandleDesk {
  readonly accounts: readonly ModelAccount[];
  readonly journal = new SimulatedJournal(() => undefined, []);
  agent: AgentFactory;
  desk: Desk;
  readonly #prices: Prices;
  readonly #options: CandleDeskOptions;
  readonly #scenario: Scenario;
  readonly #due: (() => void)[] = [];
  #running: StandaloneDesk | undefined;
  #nowMs = 0;
  #epoch = 0;
  #wasEnded = false;

  constructor(agent: AgentFactory, prices: Prices, options: CandleDeskOptions = {}) {
    const { kind = "spot", feeRate = 0, group = "", desk = "", instruments } = options;
    this.agent = agent;
    this.#prices = prices;
    this.#options = options;
    const groups = (options.agents ?? ["name: mine"]).map(
      (name) => `{ ${name}, file: agent, desk: alpha, barInterval: 4s, ${group} }`,
    );
    // Binance's own markets have no hours. Nothing is sent to this address.
    const address = instruments === undefined ? "" : ', address: "http://127.0.0.1:1"';
    this.#scenario = parseScenario(
      `${marketText(prices, `exchange: binance${address}`)}desks: [{ name: alpha, ${desk} }]
agents: [${groups.join(", ")}]${instruments === undefined ? "" : `\ninstruments: { ${instruments} }`}`,
      "bars.yaml",
    );
    this.desk = this.#prepare();
    const bounds = { stepLots: 1, lotsMin: 1, lotsMax: 1e8, exemptsReduceOnly: false };
    this.accounts = this.desk.options.listing.markets.map(({ number: market, listed }) => {
      const notionalUnitsMin = (prices.minNotional ?? 0) * 1_000 * listed.tickLotUnits;
      const rules = {
        market,
        kind,
        stops: kind === "spot" ? "withTarget" : "alone",
        ...bounds,
        notionalUnitsMin,
      } as const;
      const account = new ModelAccount(rules, listed, {
        nowNs: () => this.#nowNs,
        report: (event) => this.#tell(event),
      });
      return Object.assign(account, { quoteUnits: 0, spreadTicks: 1, feeRate });
    });
  }

  /** By market: what was traded, and in which bar. */
  get trades(): string[][] {
    return this.accounts.map(({ fills }) =>
      fills.map(
        ({ side, qtyLots, venueTimeNs }) => `${Math.floor(venueTimeNs / 1e6 / BAR_MS)}: ${SIDE_NAMES[side]} ${qtyLots}`,
      ),
    );
  }

  start(): this {
    this.desk = this.#prepare();
    this.#options.onDesk?.(this.desk, this.#scenario);
    const running = new StandaloneDesk(this.#scenario, { desk: this.desk, startNs: this.#nowNs, life: ++this.#epoch });
    this.#running = running;
    running.venues[0].relay.outside = (words) =>
      this.#due.push(this.#perform.bind(this, readStructured(words, 0) as LineRequest));
    running.kernel.questions.onAsked = ({ number, service, request }) => {
      const candles = service === CANDLE_SERVICE && this.#answer(request as CandleQuestion);
      const answer = { question: number, answer: candles || this.#options.serve?.(request) };
      const isSlow = service === MODEL_SERVICE || service === "team";
      const modelMs = isSlow ? this.#options.modelMs?.() : undefined;
      const dueMs = this.#nowMs + (modelMs ?? this.#options.answerMs ?? 0);
      const deliver = (): void => {
        if (this.#nowMs < dueMs) this.#due.push(deliver);
        else if (running === this.#running) this.#hand(structuredRecords(RecordKind.answer, answer));
      };
      this.#due.push(deliver);
    };
    running.kernel.run(this.#nowNs);
    if (this.#wasEnded) this.#operate(DeskAction.releaseKill);
    this.#tell({ kind: "rules", rules: this.accounts.map(({ rules }) => rules) });
    this.#tell({ kind: "sessionUp" });
    this.#quote();
    return this;
  }

  crash(): this {
    this.#running = undefined;
    this.journal.lose(0);
    return this;
  }

  /** As by Ctrl-C. */
  end(): this {
    this.#wasEnded = true;
    this.#operate(DeskAction.engageKill);
    return this.runTo(this.#nowMs / BAR_MS + 0.05).crash();
  }

  haltByPerson(): this {
    this.#operate(DeskAction.engageKill, "operator");
    return this;
  }

  resume(): this {
    this.#operate(DeskAction.releaseKill, "operator");
    return this;
  }

  haltByWatcher(): this {
    this.#operate(DeskAction.engageKill, "watcher");
    return this;
  }

  /** @param bars since the start; to the end by default */
  runTo(bars = lengthMsOf(this.#prices) / BAR_MS): this {
    const [{ journal }, { diesAfter = Infinity }] = [this, this.#options];
    while (this.#nowMs < bars * BAR_MS) {
      this.#nowMs += STEP_MS;
      for (const run of this.#due.splice(0)) run();
      if (this.#nowMs % 1_000 === 0) this.#quote();
      if (this.#epoch === 1 && journal.entries.length > diesAfter) {
        journal.durable = diesAfter;
        this.crash().start();
      }
      if (journal.durable < journal.entries.length)
        this.#hand(journalChange((journal.durable = journal.entries.length)));
      this.#running?.kernel.run(this.#nowNs + 1);
    }
    return this;
  }

  /** A desk that has followed the journal. */
  standby(): Desk {
    this.journal.durable = this.journal.entries.length;
    const standby = this.#prepare();
    for (const entry of standby.options.journal.earlier) standby.memory.follow(entry);
    return standby;
  }

  get #nowNs(): number {
    return this.#nowMs * NS_PER_MILLISECOND;
  }

  #prepare(): Desk {
    const factories = new Map([["agent", this.agent]]);
    return prepareDesk(this.#scenario, { name: "alpha", factories, journal: this.journal.open() });
  }

  #answer(question: CandleQuestion): object {
    const rows = this.#candles(question);
    const closesMs = rows.map(([openMs]) => openMs + BAR_MS);
    return { rows, ...this.#options.fundingFor?.(closesMs, START_MS + this.#nowMs) };
  }

  #candles({ symbol, fromMs, toMs }: CandleQuestion): number[][] {
    const isThere = (closeMs: number): boolean =>
      closeMs + (this.#options.lagMs?.(symbol, closeMs) ?? 0) <= START_MS + this.#nowMs;
    return candlesOf(this.#prices, symbol).filter(
      ([openMs]) => openMs >= fromMs && openMs < toMs && isThere(openMs + BAR_MS),
    );
  }

  #quote(): void {
    for (const [market, { symbol }] of this.desk.options.markets.entries()) {
      const bidTicks = Math.round(1_000 * priceAt(this.#prices, symbol, this.#nowMs));
      const head = { market, sequence: 0, eventNs: this.#nowNs, receiveNs: this.#nowNs };
      this.accounts[market].move(bidTicks);
      this.#tell({
        kind: "marketData",
        event: { kind: "quote", ...head, bidTicks, askTicks: bidTicks + 1, bidLots: 1e6, askLots: 1e6 },
      });
    }
  }

  #perform(request: LineRequest): void {
    const { accounts } = this;
    if (request.kind === "requestAccount")
      this.#tell({ kind: "account", account: this.#snapshot(request.fillsSinceNs) });
    else if (request.kind === "cancelAll") {
      for (const account of accounts)
        for (const order of account.open) if (order.stop === undefined) account.cancel(order);
    } else if (request.kind === "submit") accounts[request.order.market].serve(request, (event) => this.#tell(event));
    else if (request.kind === "cancel" || request.kind === "query")
      (accounts.find(({ orders }) => orders.has(request.clientOrderId)) ?? accounts[0]).serve(request, (event) =>
        this.#tell(event),
      );
  }

  #snapshot(fillsSinceNs: number): VenueAccount {
    const { accounts } = this;
    const { listing, reportingAsset } = this.desk.options;
    const cash = accounts.reduce(
      (sum, { quoteUnits }) => sum + quoteUnits,
      1e5 * 10 ** listing.assets.assets[reportingAsset].decimals,
    );
    return {
      venue: 0,
      asOfNs: this.#nowNs,
      orders: accounts.flatMap(({ open }, market) =>
        open.map((order) => ({ ...order, market, priceTicks: order.limitTicks })),
      ),
      fillsSinceNs,
      fills: accounts.flatMap(({ fills }) => fills).filter(({ venueTimeNs }) => venueTimeNs >= fillsSinceNs),
      positions: accounts.flatMap(({ rules, lots, bidTicks }, market) =>
        rules.kind === "spot" ? [] : { market, lots, markTicks: bidTicks },
      ),
      balances: [
        { asset: reportingAsset, units: BigInt(cash) },
        ...accounts.map(({ baseUnits }, market) => ({
          asset: listing.markets[market].listed.baseAsset,
          units: BigInt(baseUnits),
        })),
      ],
    };
  }

  #operate(
    action: (typeof DeskAction)["engageKill" | "releaseKill"],
    by: (typeof OUTSIDE_HANDS)[number] = SHUTDOWN,
  ): void {
    const scope = this.desk.path.risk.desk.scopes.portfolio.number;
    this.#hand(deskOperation(action, { scope, grade: KILL_GRADES.indexOf("halt"), item: OUTSIDE_HANDS.indexOf(by) }));
  }

  #tell(message: LineMessage): void {
    this.#hand(structuredRecords(RecordKind.structured, message), 0);
  }

  #hand(records: Int32Array, actor = this.#running?.actor ?? 0): void {
    this.#running?.kernel.inject(actor, records, this.#nowNs + 2);
  }
}
