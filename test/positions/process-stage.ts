import type { ChildProcess } from "node:child_process";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { requestDesk } from "../../src/server/control/control-socket.ts";
import { DeskFolder } from "../../src/server/desk/desk-folder.ts";
import type { DeskStatus } from "../../src/server/desk/desk-status.ts";
import { ChatServer } from "../../src/testing/chat-server.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { LAUNCHER } from "../../src/testing/desk/spawned-desk.ts";
import { FaultyLine } from "./faulty-line.ts";
import type { Evidence, MarketEvidence, StrategyView } from "./judge/evidence.ts";
import type { Call, Venue } from "./judge/steps.ts";
import { CASH, FEE_RATE, LOT, SYMBOLS } from "./judge/steps.ts";
import type { Condition, Stage } from "./player.ts";
import { TROUBLE_MS } from "./player.ts";
import { SteeredExchange } from "./steered-exchange.ts";

const PUPPET = `import { appendFileSync, readFileSync } from "node:fs";
import { puppet } from "${new URL("./puppet.ts", import.meta.url).href}";
export const bars = { interval: "1s", symbols: ${JSON.stringify(SYMBOLS)} };
export default puppet({
  callsAt(view) {
    const calls = JSON.parse(readFileSync("turns.json", "utf8"))[view.turns];
    appendFileSync("views.ndjson", JSON.stringify({ ...view, isCalling: calls !== undefined }) + "\\n");
    return calls;
  },
  onRefusal: (text) => process.stderr.write(text + "\\n"),
});`;

/** `tradeswarm live` in a process of its own, at the local exchange, with a chat on loopback. */
export class ProcessStage implements Stage {
  readonly barMs = 1_000;
  readonly patienceMs = 90_000;
  readonly market: SteeredExchange;
  readonly line: FaultyLine;
  /** What the commands have printed. */
  log = "";
  readonly #venue: Venue;
  readonly #chats: ChatServer;
  readonly #path = mkdtempSync(join(tmpdir(), "positions-"));
  readonly #turns: (readonly Call[])[] = [];
  #symbols = SYMBOLS;
  #desk: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | undefined;

  /** @param source of a strategy for the first market; by default the puppet trades both */
  static async open(venue: Venue, source = PUPPET): Promise<ProcessStage> {
    const stage = new ProcessStage(
      venue,
      await SteeredExchange.start(venue === "spot" ? "spot" : "usdm"),
      await ChatServer.open(),
    );
    await stage.line.open();
    if (source !== PUPPET) stage.#symbols = SYMBOLS.slice(0, 1);
    stage.#write("package.json", '{ "type": "module" }');
    stage.#write("mine.ts", source);
    stage.#write("turns.json", "[]");
    stage.#write("views.ndjson", "");
    if (venue === "broker") stage.#write("broker.yaml", stage.#brokerScenario());
    return stage;
  }

  private constructor(venue: Venue, market: SteeredExchange, chats: ChatServer) {
    this.#venue = venue;
    this.market = market;
    this.#chats = chats;
    this.line = new FaultyLine(market.exchange.url);
  }

  get chat(): string[] {
    return this.#chats.paragraphs("slack");
  }

  async call(calls: readonly Call[]): Promise<void> {
    const turn = this.#turns.push(calls) - 1;
    this.#write("turns.json", JSON.stringify(this.#turns));
    const untilMs = performance.now() + TROUBLE_MS;
    await eventually(async () => {
      // Where bars are gathered from trades, a trouble can hold up the close that it waits for.
      if (performance.now() > untilMs) await this.setCondition("normal");
      expect(this.#views().some(({ turns, isCalling }) => turns === turn && isCalling)).toBe(true);
    });
  }

  async recover(): Promise<void> {
    await eventually(async () => {
      const { sessions, positions, kills } = await this.#status();
      // The watcher takes a busy machine's stall for the desk's.
      if (kills.some(({ by }) => by === "watcher")) await this.operate("resume");
      expect(sessions).toMatchObject([{ isUp: true }]);
      expect(Object.fromEntries(positions.map(({ symbol, bid }) => [symbol, Number(bid)]))).toEqual(this.market.prices);
      for (const symbol of SYMBOLS)
        expect(this.#views().at(-1)?.closes[symbol]).toBeCloseTo(this.market.prices[symbol], 1);
    });
    await this.nextClose();
  }

  async nextClose(): Promise<void> {
    const seen = this.#views().length;
    await eventually(() => expect(this.#views().length).toBeGreaterThan(seen));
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
    if (this.#venue === "broker") {
      // A fault that has hit nothing would wait for a later step.
      for (const kind of ["429", "no-answer"] as const) while (exchange.server.faults.take(kind, "fix") !== undefined);
      if (condition === "429") exchange.inject("429 on=fix count=10");
      if (condition === "lostAnswers") exchange.inject("no-answer on=fix");
      if (condition === "reconnect") exchange.inject("kill-sockets on=fix");
    }
    await this.market.setDepth(condition === "thinBook" ? "thin" : "deep");
  }

  /** As in a power cut: the command dies with its trader and its watcher. */
  async crash(): Promise<void> {
    const { pid, exitCode, signalCode } = this.#desk?.child ?? {};
    if (pid !== undefined && (exitCode ?? signalCode) === null)
      for (const member of familyOf(pid)) process.kill(member, "SIGKILL");
    await this.#desk?.ended;
  }

  start(): void {
    const exchange = this.#venue === "spot" ? "binance" : "binance-usdm";
    const symbols = this.#symbols.map((symbol) => `--symbol ${symbol}`).join(" ");
    const file = `mine.ts --exchange ${exchange} ${symbols} --address ${this.line.url} --cash ${CASH} --notify slack`;
    const child = this.#command(
      `live ${this.#venue === "broker" ? "broker.yaml" : file} --confirm=mine --no-dashboard`,
    );
    this.#desk = { child, ended: once(child, "close") };
  }

  async operate(command: "halt" | "flatten" | "resume"): Promise<void> {
    const child = this.#command(command === "resume" ? command : `kill --grade ${command}`);
    expect(await once(child, "close")).toEqual([0, null]);
  }

  async look(): Promise<Evidence> {
    const view = this.#views().at(-1) as StrategyView;
    const { holdings } = await this.#status();
    const markets: Record<string, MarketEvidence> = {};
    for (const symbol of SYMBOLS) {
      const status = holdings.filter((holding) => holding.symbol === symbol);
      markets[symbol] = { ...(await this.market.records(symbol)), status };
    }
    const alerts = Array.from(this.log.matchAll(/: (\w+), mine, .*; see /g), ([, name]) => name);
    return { view, markets, chat: this.chat, alerts };
  }

  async close(): Promise<void> {
    await this.crash();
    this.line.close();
    await Promise.all([this.market.close(), this.#chats.close()]);
    rmSync(this.#path, { recursive: true });
  }

  async #status(): Promise<DeskStatus> {
    const answer = await requestDesk(
      new DeskFolder(join(this.#path, "desk")),
      { ask: "status" },
      { patienceMs: this.patienceMs },
    );
    if (typeof answer === "string" || "problem" in answer) throw new Error("the desk does not answer");
    return answer.status;
  }

  #command(line: string): ChildProcess {
    const { apiKey, secret } = this.market.account;
    const env = {
      ...process.env,
      ...this.#chats.env,
      NO_COLOR: "1",
      BINANCE_API_KEY: apiKey,
      BINANCE_API_SECRET: secret,
    };
    const child = spawn(process.execPath, [LAUNCHER, ...line.split(" "), "--desk", "./desk"], { cwd: this.#path, env });
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data: Buffer) => (this.log += String(data)));
    return child;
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

  #views(): (StrategyView & { readonly isCalling?: boolean })[] {
    const lines = readFileSync(join(this.#path, "views.ndjson"), "utf8").split("\n").slice(0, -1);
    return lines.map((line) => JSON.parse(line) as StrategyView);
  }

  /** The desk never reads half a file. */
  #write(name: string, text: string): void {
    writeFileSync(join(this.#path, "part"), text);
    renameSync(join(this.#path, "part"), join(this.#path, name));
  }
}

/** A process and all that it has started, parents first. */
function familyOf(pid: number): number[] {
  const table = execFileSync("ps", ["-A", "-o", "pid=,ppid="], { encoding: "utf8" });
  const rows = Array.from(table.matchAll(/(\d+) +(\d+)/g), ([, own, parent]) => ({
    own: Number(own),
    parent: Number(parent),
  }));
  const family = [pid];
  for (const member of family) family.push(...rows.filter(({ parent }) => parent === member).map(({ own }) => own));
  return family;
}
