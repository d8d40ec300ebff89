import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AgentFactory } from "../../src/agents/port.ts";
import type { CandleQuestion } from "../../src/agents/strategy/candle-service.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { buildScenario } from "../../src/cli/trade/strategy-scenario.ts";
import { SIDE_NAMES } from "../../src/model/side.ts";
import type { AlertSender } from "../../src/live/alerts/alert-sender.ts";
import { DeskNews } from "../../src/live/alerts/desk-news.ts";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { holdingsOf } from "../../src/live/desk/holdings-status.ts";
import type { UnattendedOptions } from "../../src/testing/desk/unattended-desk.ts";
import { AGENT_FILE, UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import type { Scenario } from "../../src/world/scenario/schema.ts";
import type { Evidence, MarketEvidence, StrategyView } from "./judge/evidence.ts";
import { demand } from "./judge/evidence.ts";
import type { Call } from "./judge/steps.ts";
import { CASH, FEE_RATE, LOT, NOTIONAL_MIN, SYMBOLS } from "./judge/steps.ts";
import type { Condition } from "./player.ts";
import { puppet } from "./puppet.ts";
import { isForeign } from "./shared-account.ts";
import type { TroubledAccount } from "./troubled-account.ts";
import { DeskResults } from "../../src/live/results/desk-results.ts";

export const DATE = "2024-02-29";
const START_MS = Date.parse(DATE);
export const TICK_MS = 20;
export const BAR_MS = 5_000;
const THIN_LOTS = 700;

interface DeskOptions extends Pick<UnattendedOptions, "kind" | "openAccount" | "scenario"> {
  /** Takes the puppet's place. */
  readonly strategy?: AgentFactory;
  readonly name: string;
  readonly symbols: string[];
  readonly keepsResults?: boolean;
  /** Lets time pass for all desks. */
  readonly pass: (ms: number) => void;
}

/** The desk of `live FILE` with the puppet and its chat, in simulated time. */
export class SimulatedDesk extends UnattendedDesk {
  declare readonly accounts: readonly TroubledAccount[];
  readonly symbols: readonly string[];
  readonly turns: (readonly Call[])[] = [];
  readonly views: StrategyView[] = [];
  readonly said: string[] = [];
  /** The names of the alerts that were raised, since the first start. */
  readonly raised: string[] = [];
  readonly #folder = new DeskFolder(mkdtempSync(join(tmpdir(), "positions-")));
  readonly resultsFolder = join(this.#folder.path, "results");
  results: DeskResults | undefined;
  readonly #pass: DeskOptions["pass"];
  #assets: readonly { readonly code: string; readonly decimals: number }[] = [];
  #isHaltLatched = false;

  constructor({ name, symbols, pass, strategy, keepsResults = false, ...exchange }: DeskOptions) {
    super({
      ...exchange,
      scenario: exchange.scenario ?? liveScenario(name, symbols),
      agent: onBarsOf(
        strategy ?? puppet({ onRefusal: (text) => this.said.push(text), callsAt: (view) => this.#callsAt(view) }),
        {
          interval: "5s",
        },
      ),
      serve: (question) => ({ rows: this.#candles(question as CandleQuestion) }),
    });
    this.symbols = symbols;
    this.#pass = pass;
    this.onStart = (life) => {
      this.#assets = this.desk.options.listing.assets.assets;
      this.#openChat(life);
      const terms = { folder: this.resultsFolder, market: "model", epoch: life, keepsAll: true };
      if (keepsResults)
        this.results = new DeskResults(this.desk, {
          ...terms,
          isLeader: () => true,
          log: (text) => void this.said.push(text),
        });
      if (this.#isHaltLatched) this.kill("halt", "watcher");
      this.#isHaltLatched = false;
    };
  }

  override run(seconds: number): this {
    this.#pass(1_000 * seconds);
    return this;
  }

  tick(): void {
    super.run(TICK_MS / 1_000);
  }

  setListing(market: number, listing: "suspension" | "reopening"): void {
    const account = this.accounts[market];
    account.rules = { ...account.rules, haltedAs: listing === "suspension" ? "BREAK" : undefined };
    this.changeRules({});
  }

  listTransfer(code: string, amount: number): void {
    const asset = this.#assets.findIndex((each) => each.code === code);
    if (asset < 0) return;
    const units = BigInt(Math.round(amount * 10 ** this.#assets[asset].decimals));
    this.movements.push({ asset, units, atNs: this.nowNs });
  }

  /** What the watcher does to a desk that hangs: it ends the process, latches a halt, and cancels all but stops. */
  haltByWatcher(): void {
    this.#isHaltLatched = true;
    this.interrupt();
  }

  /** Ends the desk, and cancels all of its orders but stops, as Ctrl-C does. */
  interrupt(): void {
    this.crash();
    for (const account of this.accounts)
      for (const order of account.open) if (order.stop === undefined && !isForeign(order)) account.cancel(order);
  }

  setCondition(condition: Condition): void {
    const { faults } = this;
    for (const account of this.accounts) {
      account.isRateLimited = condition === "429";
      account.releasesLate = condition === "lateRelease";
      account.bookLots = condition === "emptyBook" ? 0 : Infinity;
      if (condition === "thinBook") account.bookLots = THIN_LOTS;
    }
    faults.losesAnswers = condition === "lostAnswers";
    faults.isUnreachable = condition === "maintenance";
    faults.isFeedLost = condition === "reconnect" || condition === "maintenance";
    if (faults.isStreamDown !== faults.isFeedLost) this.stream(faults.isFeedLost ? "down" : "up");
    for (const { bidTicks, rules } of this.accounts) this.move(bidTicks, rules.market);
  }

  look(): Evidence {
    const repeated = this.accounts.flatMap((account) => account.repeated);
    demand(repeated.length === 0, "no order is sent twice", { repeated });
    const markets = Object.fromEntries(this.symbols.map((symbol) => [symbol, this.#lookAt(symbol)]));
    return {
      view: this.views[this.views.length - 1],
      markets,
      chat: [...this.said],
      alerts: [...this.raised],
      firing: this.alerts,
    };
  }

  close(): void {
    rmSync(this.#folder.path, { recursive: true });
  }

  get #nowMs(): number {
    return START_MS + this.nowNs / 1e6;
  }

  #callsAt(view: StrategyView): readonly Call[] | undefined {
    this.views.push(view);
    return this.turns.at(view.turns);
  }

  #lookAt(symbol: string): MarketEvidence {
    const { fills, open } = this.accounts[SYMBOLS.indexOf(symbol)];
    return {
      fills: fills
        .filter((fill) => !isForeign(fill))
        .map(({ side, qtyLots, priceTicks, venueTimeNs }) => ({
          side: SIDE_NAMES[side],
          qty: qtyLots * LOT,
          price: priceTicks / 100,
          timeMs: START_MS + venueTimeNs / 1e6,
        })),
      open: open
        .filter((order) => !isForeign(order))
        .map(({ clientOrderId, side, qtyLots, filledLots, limitTicks, stop }) => ({
          id: clientOrderId,
          isTied: stop?.targetTicks !== undefined,
          side: SIDE_NAMES[side],
          qty: (qtyLots - filledLots) * LOT,
          price: (stop?.triggerTicks ?? limitTicks) / 100,
          isStop: stop !== undefined,
        })),
      status: holdingsOf(this.desk).filter((holding) => holding.symbol === symbol),
    };
  }

  #candles({ symbol, fromMs, toMs }: CandleQuestion): number[][] {
    const { bidTicks, rules } = this.accounts[SYMBOLS.indexOf(symbol)];
    if (rules.haltedAs !== undefined) return [];
    const price = bidTicks / 100;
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
        this.raised.push(alert.kind.name);
        log(`${alert.kind.name}: ${alert.detail}`);
      },
    };
    const process = { market: "model", life };
    return new DeskNews(this.desk, sender, { chats: ["slack"], folder: this.#folder, mode: "LIVE", process, log });
  }
}

/** What `live puppet.ts --exchange binance --cash 10000 --notify slack` stands for, with the exchange's grids and fees. */
function liveScenario(name: string, symbols: string[]): Scenario {
  const grid = { quote: "USDT", tick: 0.01, lot: LOT, minNotional: NOTIONAL_MIN };
  const instruments = symbols.map((symbol) => ({ symbol, base: symbol.slice(0, 3), ...grid }));
  const fees = { makerBps: 1e4 * FEE_RATE, takerBps: 1e4 * FEE_RATE };
  const market = { date: DATE, start: "00:00", venues: [{ name: "BINANCE", exchange: "binance", fees, instruments }] };
  const file = { path: AGENT_FILE, name, symbols, layers: undefined, parameters: {}, warnings: [] };
  const strategy = { ...file, isPortfolio: true, intervalMs: BAR_MS, lacksInterval: false, watched: [] };
  return buildScenario(strategy, { cash: CASH }, { quote: "USDT", market, desk: { monitor: { notify: ["slack"] } } })
    .scenario;
}
