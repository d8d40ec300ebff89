import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { DeskStatus } from "../../src/live/desk/desk-status.ts";
import { ChatServer } from "../../src/testing/chat-server.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { FaultyLine } from "./faulty-line.ts";
import type { Evidence, MarketEvidence, StrategyView } from "./judge/evidence.ts";
import { TRADES_AGAIN, Violation } from "./judge/evidence.ts";
import type { Call, Case, OwnerAct, Venue } from "./judge/steps.ts";
import { CASH, FEE_RATE, LOT, OWNER_HOLDS, SYMBOLS, symbolsByDesk } from "./judge/steps.ts";
import { LiveCommand } from "./live-command.ts";
import type { Condition, Stage } from "./player.ts";
import { TROUBLE_MS } from "./player.ts";
import { SteeredExchange } from "./steered-exchange.ts";

const PUPPET = `import { appendFileSync, readFileSync } from "node:fs";
import { puppet } from "${new URL("./puppet.ts", import.meta.url).href}";
export const bars = { interval: "1s" };
export default puppet({
  callsAt(view) {
    const calls = JSON.parse(readFileSync("turns.json", "utf8"))[view.turns];
    appendFileSync("views.ndjson", JSON.stringify({ ...view, isCalling: calls !== undefined }) + "\\n");
    return calls;
  },
  onRefusal: (text) => process.stderr.write(text + "\\n"),
});`;

interface Desk {
  readonly command: LiveCommand;
  readonly symbols: readonly string[];
  readonly turns: (readonly Call[])[];
}

/** `tradeswarm live`, once or twice on one account of the local exchange, with chats on loopback. */
export class ProcessStage implements Stage {
  readonly barMs = 1_000;
  readonly patienceMs = 90_000;
  /** Longer than the watcher waits for a desk that hangs or is gone. */
  readonly outageMs = 12_000;
  readonly market: SteeredExchange;
  readonly line: FaultyLine;
  readonly desks: Desk[] = [];
  /** What the commands have printed. */
  log = "";
  readonly #venue: Venue;
  readonly #path = mkdtempSync(join(tmpdir(), "positions-"));

  /** @param source of a strategy for the first market; by default the puppet trades both */
  static async open(venue: Venue, source = PUPPET): Promise<ProcessStage> {
    const stage = new ProcessStage(venue, await SteeredExchange.start(venue === "spot" ? "spot" : "usdm"));
    await stage.line.open();
    await stage.#addDesk(source, source === PUPPET ? SYMBOLS : SYMBOLS.slice(0, 1));
    return stage;
  }

  static async openShared(secondDesk: Case["secondDesk"]): Promise<ProcessStage> {
    const holds = { ...OWNER_HOLDS, USDT: OWNER_HOLDS.USDT + 2 * CASH };
    const stage = new ProcessStage("spot", await SteeredExchange.start("spot", holds));
    await stage.line.open();
    for (const symbols of symbolsByDesk(secondDesk)) await stage.#addDesk(PUPPET, symbols);
    return stage;
  }

  private constructor(venue: Venue, market: SteeredExchange) {
    this.#venue = venue;
    this.market = market;
    this.line = new FaultyLine(market.exchange.url);
  }

  get chat(): string[] {
    return this.desks.flatMap(({ command }) => command.options.chats.paragraphs("slack"));
  }

  async call(calls: readonly Call[], desk = 0): Promise<void> {
    const { command, turns } = this.desks[desk];
    const turn = turns.push(calls) - 1;
    command.write("turns.json", JSON.stringify(turns));
    const untilMs = performance.now() + TROUBLE_MS;
    await eventually(async () => {
      // A trouble can hold up the close that it waits for.
      if (performance.now() > untilMs) await this.setCondition("normal");
      expect(this.#views(desk).some((view) => view.turns === turn && view.isCalling)).toBe(true);
    });
  }

  async recover(): Promise<void> {
    for (const desk of this.desks.keys())
      await eventually(() => this.#expectReady(desk)).catch((error: unknown) => {
        throw new Violation(TRADES_AGAIN, `desk ${desk} has not come back: ${String(error)}`);
      });
    await this.nextClose();
  }

  async nextClose(): Promise<void> {
    const seen = this.desks.map((_, desk) => this.#views(desk).length);
    for (const desk of this.desks.keys())
      await eventually(() => expect(this.#views(desk).length).toBeGreaterThan(seen[desk]));
  }

  pass(ms: number): Promise<void> {
    return sleep(ms);
  }

  move(symbol: string, price: number): Promise<void> {
    return this.market.move(symbol, price);
  }

  async setCondition(condition: Condition): Promise<void> {
    const { exchange } = this.market;
    this.line.setCondition(condition);
    await this.market.inject(`maintenance for=${condition === "maintenance" ? "1h" : "0s"}`);
    if (this.#venue === "broker") {
      // A fault that has hit nothing would wait for a later step.
      for (const kind of ["429", "no-answer"] as const) while (exchange.server.faults.take(kind, "fix") !== undefined);
      if (condition === "429") exchange.inject("429 on=fix count=10");
      if (condition === "lostAnswers") exchange.inject("no-answer on=fix");
      if (condition === "reconnect") exchange.inject("kill-sockets on=fix");
    }
    await this.market.setDepth(condition === "thinBook" ? "thin" : "deep");
  }

  async setListing(symbol: string, listing: "suspension" | "reopening"): Promise<void> {
    await this.market.inject(`${listing} symbol=${symbol}`);
  }

  async byOwner(act: OwnerAct): Promise<void> {
    expect(await this.market.byOwner(act)).toBe(true);
  }

  ownerStops(): Promise<number> {
    return this.market.ownerStops();
  }

  crash(desk = 0): Promise<void> {
    return this.desks[desk].command.crash();
  }

  start(desk = 0): void {
    this.desks[desk].command.start();
  }

  stall(desk: number): void {
    this.desks[desk].command.signal("SIGSTOP", "trader");
  }

  wake(desk: number): void {
    this.desks[desk].command.signal("SIGCONT", "all");
  }

  boot(): void {
    for (const { command } of this.desks) command.boot();
  }

  async operate(command: "halt" | "flatten" | "resume", desk = 0): Promise<void> {
    expect(await this.desks[desk].command.run(command === "resume" ? command : `kill --grade ${command}`)).toBe(0);
  }

  async look(desk = 0): Promise<Evidence> {
    const { command, symbols } = this.desks[desk];
    const { name, chats } = command.options;
    const view = this.#views(desk).at(-1) as StrategyView;
    const { holdings } = await this.#status(desk);
    const markets: Record<string, MarketEvidence> = {};
    for (const symbol of symbols) {
      const status = holdings.filter((holding) => holding.symbol === symbol);
      markets[symbol] = { ...(await this.market.records(symbol, this.desks.length > 1 ? name : undefined)), status };
    }
    const alerts = Array.from(
      this.log.matchAll(new RegExp(String.raw`: (\w+), ${name}, .*; see `, "g")),
      ([, alert]) => alert,
    );
    return { view, markets, chat: chats.paragraphs("slack"), alerts };
  }

  async close(): Promise<void> {
    for (const { command } of this.desks) {
      await command.crash();
      await command.options.chats.close();
    }
    this.line.close();
    await this.market.close();
    rmSync(this.#path, { recursive: true });
  }

  async #addDesk(source: string, symbols: readonly string[]): Promise<void> {
    const name = ["mine", "second"][this.desks.length];
    const exchange = this.#venue === "spot" ? "binance" : "binance-usdm";
    const markets = symbols.map((symbol) => `--symbol ${symbol}`).join(" ");
    const file = `${name}.ts --exchange ${exchange} ${markets} --address ${this.line.url} --cash ${CASH} --notify slack`;
    const command = new LiveCommand({
      name,
      path: join(this.#path, name),
      line: this.#venue === "broker" ? "broker.yaml" : file,
      account: this.market.account,
      chats: await ChatServer.open(),
      onOutput: (text) => (this.log += text),
    });
    command.write(`${name}.ts`, source);
    command.write("turns.json", "[]");
    command.write("views.ndjson", "");
    if (this.#venue === "broker") command.write("broker.yaml", this.#brokerScenario());
    this.desks.push({ command, symbols, turns: [] });
  }

  async #expectReady(desk: number): Promise<void> {
    const { sessions, positions, kills } = await this.#status(desk);
    expect(kills.map(({ by }) => by)).not.toContain("watcher");
    expect(sessions).toMatchObject([{ isUp: true }]);
    for (const { symbol, bid } of positions.filter((position) => this.market.isOpen(position.symbol))) {
      expect(Number(bid)).toBe(this.market.prices[symbol]);
      expect(this.#views(desk).at(-1)?.closes[symbol]).toBeCloseTo(this.market.prices[symbol], 1);
    }
  }

  async #status(desk: number): Promise<DeskStatus> {
    const status = await this.desks[desk].command.status(this.patienceMs);
    if (status === undefined) throw new Error("the desk does not answer");
    return status;
  }

  #brokerScenario(): string {
    const fix = {
      host: "127.0.0.1",
      port: this.market.exchange.server.fix?.port,
      tls: false,
      senderCompId: "DESK",
      targetCompId: "BROKER",
    };
    const instruments = SYMBOLS.map((symbol) => ({
      symbol,
      base: symbol.slice(0, 3),
      quote: "USDT",
      tick: 0.01,
      lot: LOT,
    }));
    const fees = { makerBps: 1e4 * FEE_RATE, takerBps: 1e4 * FEE_RATE };
    return JSON.stringify({
      version: 1,
      name: "mine",
      venues: [{ name: "BROKER", exchange: "fix", keys: "BINANCE", fix, fees, instruments }],
      desks: [{ name: "mine", cash: { USDT: CASH }, budget: CASH, monitor: { notify: ["slack"] } }],
      agents: [{ name: "mine.all", file: "mine.ts", desk: "mine", timeout: "1m" }],
    });
  }

  #views(desk: number): (StrategyView & { readonly isCalling?: boolean })[] {
    const lines = readFileSync(join(this.desks[desk].command.options.path, "views.ndjson"), "utf8")
      .split("\n")
      .slice(0, -1);
    return lines.map((line) => JSON.parse(line) as StrategyView);
  }
}
