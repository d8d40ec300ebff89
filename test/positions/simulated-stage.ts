import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CandleQuestion } from "../../src/agents/strategy/candle-service.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { buildScenario } from "../../src/cli/trade/strategy-scenario.ts";
import { SIDE_NAMES } from "../../src/model/side.ts";
import type { AlertSender } from "../../src/server/alerts/alert-sender.ts";
import { DeskNews } from "../../src/server/alerts/desk-news.ts";
import { DeskFolder } from "../../src/server/desk/desk-folder.ts";
import { holdingsOf } from "../../src/server/desk/holdings-status.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import type { Scenario } from "../../src/world/scenario/schema.ts";
import type { Evidence, MarketEvidence, StrategyView } from "./judge/evidence.ts";
import { demand } from "./judge/evidence.ts";
import { bySymbol } from "./judge/judge.ts";
import type { Call, Case } from "./judge/steps.ts";
import { CASH, FEE_RATE, FIRST_PRICES, LOT, NOTIONAL_MIN, SYMBOLS } from "./judge/steps.ts";
import type { Condition, Stage } from "./player.ts";
import { puppet } from "./puppet.ts";
import { BrokerAccount, TroubledAccount } from "./troubled-account.ts";

const DATE = "2024-02-29";
const START_MS = Date.parse(DATE);
const BAR_MS = 5_000;
const THIN_LOTS = 700;

/** The desk of `live FILE` with its chat, at a model of an exchange, in simulated time. */
export class SimulatedStage implements Stage {
  readonly barMs = BAR_MS;
  readonly patienceMs = 75_000;
  readonly rig: UnattendedDesk;
  readonly #accounts: readonly TroubledAccount[];
  readonly #folder = new DeskFolder(mkdtempSync(join(tmpdir(), "positions-")));
  readonly #turns: (readonly Call[])[] = [];
  readonly #views: StrategyView[] = [];
  readonly said: string[] = [];
  readonly #alerts: string[] = [];
  readonly #lagsQuotes: boolean;

  constructor({ venue, linksOrders = false, lagsQuotes = false }: Omit<Case, "steps">) {
    this.#lagsQuotes = lagsQuotes;
    const strategy = puppet({
      onRefusal: (text) => this.said.push(text),
      callsAt: (view) => {
        this.#views.push(view);
        return this.#turns.at(view.turns);
      },
    });
    this.rig = new UnattendedDesk({
      kind: venue === "spot" ? "spot" : "contract",
      scenario: liveScenario(),
      agent: onBarsOf(strategy, { interval: "5s" }),
      serve: (question) => ({ rows: this.#candles(question as CandleQuestion) }),
      openAccount: (...parts) => (venue === "broker" ? new BrokerAccount(...parts) : new TroubledAccount(...parts)),
    });
    this.#accounts = this.rig.accounts as readonly TroubledAccount[];
    for (const symbol of SYMBOLS) this.move(symbol, FIRST_PRICES[symbol]);
    this.rig.changeRules({ replacesStops: linksOrders, carriesStops: linksOrders });
    this.rig.onStart = (life) => this.#openChat(life);
    this.start();
  }

  call(calls: readonly Call[]): void {
    this.#turns.push(calls);
    this.nextClose();
  }

  nextClose(): void {
    const seen = this.#views.length;
    const untilMs = this.#nowMs + this.patienceMs;
    while (this.#views.length === seen && this.#nowMs < untilMs) this.pass(20);
    demand(this.#views.length > seen, "the strategy gets its bars", { chat: this.said.slice(-2) });
  }

  pass(ms: number): void {
    this.rig.run(ms / 1_000);
  }

  move(symbol: string, price: number): void {
    const market = SYMBOLS.indexOf(symbol);
    const bidTicks = Math.round(100 * price);
    // The rig repeats its quotes twice a second.
    if (this.#lagsQuotes) this.#accounts[market].move(bidTicks);
    else this.rig.move(bidTicks, market);
  }

  setCondition(condition: Condition): void {
    const { faults } = this.rig;
    for (const account of this.#accounts) {
      account.isRateLimited = condition === "429";
      account.releasesLate = condition === "lateRelease";
      account.bookLots = condition === "emptyBook" ? 0 : Infinity;
      if (condition === "thinBook") account.bookLots = THIN_LOTS;
    }
    faults.losesAnswers = condition === "lostAnswers";
    faults.isFeedLost = condition === "reconnect";
    if (faults.isStreamDown !== faults.isFeedLost) this.rig.stream(faults.isFeedLost ? "down" : "up");
    for (const { bidTicks, rules } of this.#accounts) this.rig.move(bidTicks, rules.market);
  }

  crash(): void {
    this.rig.crash();
  }

  start(): void {
    this.rig.start();
  }

  operate(command: "halt" | "flatten" | "resume"): void {
    this.rig.kill(command === "resume" ? "release" : command).run(1);
  }

  look(): Evidence {
    const repeated = this.#accounts.flatMap((account) => account.repeated);
    demand(repeated.length === 0, "no order is sent twice", { repeated });
    const markets = bySymbol((symbol) => this.#lookAt(symbol));
    return {
      view: this.#views[this.#views.length - 1],
      markets,
      chat: [...this.said],
      alerts: [...this.#alerts],
      firing: this.rig.alerts,
    };
  }

  close(): void {
    rmSync(this.#folder.path, { recursive: true });
  }

  get #nowMs(): number {
    return START_MS + this.rig.nowNs / 1e6;
  }

  #lookAt(symbol: string): MarketEvidence {
    const { fills, open } = this.#accounts[SYMBOLS.indexOf(symbol)];
    return {
      fills: fills.map(({ side, qtyLots, priceTicks, venueTimeNs }) => ({
        side: SIDE_NAMES[side],
        qty: qtyLots * LOT,
        price: priceTicks / 100,
        timeMs: START_MS + venueTimeNs / 1e6,
      })),
      open: open.map(({ side, qtyLots, filledLots, limitTicks, stop }) => ({
        side: SIDE_NAMES[side],
        qty: (qtyLots - filledLots) * LOT,
        price: (stop?.triggerTicks ?? limitTicks) / 100,
        isStop: stop !== undefined,
      })),
      status: holdingsOf(this.rig.desk).filter((holding) => holding.symbol === symbol),
    };
  }

  #candles({ symbol, fromMs, toMs }: CandleQuestion): number[][] {
    const price = this.#accounts[SYMBOLS.indexOf(symbol)].bidTicks / 100;
    const rows: number[][] = [];
    for (
      let openMs = Math.max(fromMs, START_MS - BAR_MS);
      openMs < toMs && openMs + BAR_MS <= this.#nowMs;
      openMs += BAR_MS
    )
      rows.push([openMs, price, price, price, price, 100]);
    return rows;
  }

  #openChat(life: number): DeskNews {
    const log = (text: string): void => void this.said.push(text);
    const sender: Pick<AlertSender, "tell" | "send"> = {
      tell: (_, { text }) => log(text),
      send: (_, { to, state, alert }) => {
        if (state !== "firing" || to.kind !== "log") return;
        this.#alerts.push(alert.kind.name);
        log(`${alert.kind.name}: ${alert.detail}`);
      },
    };
    const process = { market: "model", life };
    return new DeskNews(this.rig.desk, sender, { chats: ["slack"], folder: this.#folder, mode: "LIVE", process, log });
  }
}

/** What `live puppet.ts --exchange binance --cash 10000 --notify slack` stands for, with the exchange's grids and fees. */
function liveScenario(): Scenario {
  const grid = { quote: "USDT", tick: 0.01, lot: LOT, minNotional: NOTIONAL_MIN };
  const instruments = SYMBOLS.map((symbol) => ({ symbol, base: symbol.slice(0, 3), ...grid }));
  const fees = { makerBps: 1e4 * FEE_RATE, takerBps: 1e4 * FEE_RATE };
  const market = { date: DATE, start: "00:00", venues: [{ name: "BINANCE", exchange: "binance", fees, instruments }] };
  const file = { path: AGENT_FILE, name: "puppet", symbols: SYMBOLS, layers: undefined, parameters: {}, warnings: [] };
  const strategy = { ...file, isPortfolio: true, intervalMs: BAR_MS, lacksInterval: false };
  return buildScenario(strategy, { cash: CASH }, { quote: "USDT", market, desk: { monitor: { notify: ["slack"] } } })
    .scenario;
}
