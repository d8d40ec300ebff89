import { appendFileSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ChatServer } from "../../../src/testing/chat-server.ts";
import { Dice } from "../dice.ts";
import { FaultyLine } from "../faulty-line.ts";
import { Owner } from "../judge/owner.ts";
import { LISTED_PRICES, OWNER_HOLDS, rounded } from "../judge/steps.ts";
import { LiveCommand } from "../live-command.ts";
import { ownerAct } from "../random-sharing.ts";
import { SteeredExchange } from "../steered-exchange.ts";
import { faultNames, FAULTS } from "./faults.ts";
import type { Inspection } from "./inspection.ts";
import { inspect } from "./inspection.ts";

const EXAMPLES = join(import.meta.dirname, "../../../examples/strategies");
/** Their parameters make them trade every few minutes. Limits, watcher and all else are the defaults. */
const STRATEGIES = {
  dip: "--symbol ETHUSDT --symbol SOLUSDT --set oversold=50",
  scale: "--symbol ETHUSDT --symbol BNBUSDT --set oversold=50 --set step=0.4",
  rotation: "--symbol ETHUSDT --symbol BNBUSDT --symbol SOLUSDT --set look=3 --set top=2 --set everyMs=180000",
};
const BUDGET = 5_000;
/** Memory is first measured after this time. */
const WARM_UP_MS = 120_000;
const TICK_MS = 3_000;
/** A price moves by up to this share in a tick, and is drawn back to where it began. */
const MOVE_MAX = 0.003;
const REVERSION = 0.005;
/** A desk that cannot trade so long after a fault needs a person. It distrusts a late feed for up to two minutes. */
const PATIENCE_MS = 180_000;

export interface LongRunOptions {
  readonly durationMs: number;
  /** The mean time from one fault to the next. The owner acts three times as often. */
  readonly everyMs: number;
  readonly seed: string;
  /** Takes the desks' folders, logs and chats. */
  readonly path: string;
  /** Ends it early, with its report. */
  readonly signal: AbortSignal;
}

export class LongRun {
  readonly #options: LongRunOptions;
  readonly #market: SteeredExchange;
  readonly #line: FaultyLine;
  readonly #desks: LiveCommand[] = [];
  readonly #owner = new Owner();
  readonly #beganMs = Date.now();
  readonly #personsNeeded: string[] = [];
  readonly #errors: string[] = [];
  /** How long after each fault all desks were well again. */
  readonly #recoveriesMs: number[] = [];
  #firstMegabytes: number[][] = [];
  #ownerActs = 0;
  #isOver = false;

  static async open(options: LongRunOptions): Promise<LongRun> {
    const holds = { ...OWNER_HOLDS, USDT: OWNER_HOLDS.USDT + 3 * BUDGET };
    const run = new LongRun(options, await SteeredExchange.start("spot", holds, { madeUpPast: true }));
    await run.#line.open();
    for (const [strategy, flags] of Object.entries(STRATEGIES)) await run.#addDesk(strategy, flags);
    return run;
  }

  private constructor(options: LongRunOptions, market: SteeredExchange) {
    this.#options = options;
    this.#market = market;
    this.#line = new FaultyLine(market.exchange.url);
  }

  async play(): Promise<void> {
    this.#print(`seed ${this.#options.seed}; folders, logs and chats are in ${this.#options.path}`);
    for (const desk of this.#desks) desk.start();
    await this.#attend("the start");
    const loops = [this.#injectFaults(), this.#driveMarket()].map((loop) => loop.finally(() => (this.#isOver = true)));
    for (const result of await Promise.allSettled(loops))
      if (result.status === "rejected") this.#note(this.#errors, `the run broke off: ${String(result.reason)}`);
  }

  async report(): Promise<"clean" | "faulty"> {
    const inspections = await this.#attend("the end");
    const slowestMs = Math.max(0, ...this.#recoveriesMs);
    this.#print(
      `${this.#recoveriesMs.length} faults, ${this.#ownerActs} acts of the owner; the slowest recovery took ${Math.round(slowestMs / 1_000)} s`,
    );
    for (const [index, { fills, books }] of inspections.entries()) {
      const { options, megabytes } = this.#desks[index];
      const boughtMs = fills.filter(({ side }) => side === "buy").map(({ timeMs }) => timeMs);
      const last = boughtMs.length === 0 ? "" : `; it last bought at ${this.#clock(Math.max(...boughtMs))}`;
      this.#print(`${options.name}: ${boughtMs.length} purchases and ${fills.length - boughtMs.length} sales${last}`);
      this.#print(`  books (exchange): ${books.join(", ")}`);
      this.#print(
        `  MB by process: ${this.#firstMegabytes[index].join(" + ")} at the start, ${megabytes.join(" + ")} at the end`,
      );
    }
    this.#print([`times that a person was needed: ${this.#personsNeeded.length}`, ...this.#personsNeeded].join("\n  "));
    this.#print([`errors in books and stops: ${this.#errors.length}`, ...this.#errors].join("\n  "));
    return this.#personsNeeded.length + this.#errors.length === 0 ? "clean" : "faulty";
  }

  async close(): Promise<void> {
    for (const desk of this.#desks) {
      await desk.crash();
      desk.write("chat.txt", desk.options.chats.paragraphs("slack").join("\n"));
      await desk.options.chats.close();
    }
    this.#line.close();
    await this.#market.close();
  }

  async #addDesk(strategy: string, flags: string): Promise<void> {
    const path = join(this.#options.path, strategy);
    const file = relative(path, join(EXAMPLES, `${strategy}.ts`));
    const desk = new LiveCommand({
      name: strategy,
      path,
      line: `${file} ${flags} --interval 1m --exchange binance --address ${this.#line.url} --cash ${BUDGET} --notify slack`,
      account: this.#market.account,
      chats: await ChatServer.open(),
      onOutput: (text) => appendFileSync(join(path, "log.txt"), `${this.#clock()} ${text}`),
    });
    this.#desks.push(desk);
  }

  async #injectFaults(): Promise<void> {
    const { durationMs, everyMs, seed, signal } = this.#options;
    const dice = new Dice(`faults ${seed}`);
    const endMs = this.#beganMs + durationMs;
    await this.#pause(Math.min(WARM_UP_MS, everyMs, endMs - Date.now()));
    this.#firstMegabytes = this.#desks.map(({ megabytes }) => megabytes);
    for (const name of faultNames(dice)) {
      if (this.#isOver || signal.aborted) return;
      if (Date.now() + everyMs > endMs) return this.#pause(endMs - Date.now());
      const nextMs = Date.now() + everyMs * dice.between(0.8, 1.2);
      const desk = dice.pick(this.#desks);
      const symbol = dice.pick(Object.keys(LISTED_PRICES));
      const seconds = dice.between(7, Math.max(15, everyMs / 2_000), 0);
      const fault = `${name.replace("DESK", desk.options.name).replace("SYMBOL", symbol)} (${seconds} s)`;
      this.#print(fault);
      const wait = (): Promise<void> => this.#pause(1_000 * seconds);
      await FAULTS[name]({ market: this.#market, line: this.#line, desks: this.#desks, desk, symbol, seconds, wait });
      const overMs = Date.now();
      const inspections = await this.#attend(fault);
      this.#recoveriesMs.push(Date.now() - overMs);
      const states = this.#desks.map(
        ({ options, megabytes }, index) =>
          `${options.name} ${inspections[index].fills.length} fills, ${megabytes.join("+")} MB`,
      );
      this.#print(`  ${states.join("; ")}`);
      await this.#pause(nextMs - Date.now());
    }
  }

  async #driveMarket(): Promise<void> {
    const { everyMs, seed } = this.#options;
    const dice = new Dice(`market ${seed}`);
    while (!this.#isOver) {
      for (const [symbol, price] of Object.entries(this.#market.prices)) {
        const change = price * dice.between(-MOVE_MAX, MOVE_MAX, 6) + REVERSION * (LISTED_PRICES[symbol] - price);
        await this.#market.move(symbol, rounded(price + change, 2));
      }
      if (dice.chance((3 * TICK_MS) / everyMs)) await this.#actAsOwner(dice);
      await sleep(TICK_MS);
    }
  }

  async #actAsOwner(dice: Dice): Promise<void> {
    const { prices } = this.#market;
    const act = ownerAct(dice, this.#owner, prices);
    if (!(await this.#market.byOwner(act))) return;
    this.#owner.book(act, prices[act[1]]);
    this.#ownerActs++;
    appendFileSync(join(this.#options.path, "owner.txt"), `${this.#clock()} ${act.join(" ")}\n`);
  }

  /** Waits until each desk is well, and acts as the person for one that does not get there. */
  async #attend(occasion: string): Promise<Inspection[]> {
    const inspections = await Promise.all(this.#desks.map((desk) => this.#inspectUntilWell(desk)));
    for (const [index, desk] of this.#desks.entries()) {
      if (this.#options.signal.aborted) continue;
      const { obstacle, errors } = inspections[index];
      const place = `${desk.options.name}, after "${occasion}"`;
      for (const error of errors) this.#note(this.#errors, `${place}: ${error}`);
      if (obstacle === undefined) continue;
      this.#note(this.#personsNeeded, `${place}: ${obstacle.why}; by hand: ${obstacle.remedy}`);
      await (obstacle.remedy === "restart" ? desk.crash().then(() => desk.start()) : desk.run(obstacle.remedy));
    }
    const { stops } = this.#owner;
    if ((await this.#market.ownerStops()) < stops)
      this.#note(this.#errors, `the owner's stop is gone after "${occasion}"`);
    return inspections;
  }

  /** One good look is not enough: the watcher may be about to halt a desk that has just woken. */
  async #inspectUntilWell(desk: LiveCommand): Promise<Inspection> {
    const untilMs = Date.now() + PATIENCE_MS;
    for (let wasWell = false; ; await this.#pause(TICK_MS / 2)) {
      const inspection = await inspect(desk, this.#market);
      const isWell = inspection.obstacle === undefined && inspection.errors.length === 0;
      if ((isWell && wasWell) || Date.now() > untilMs || this.#options.signal.aborted) return inspection;
      wasWell = isWell;
    }
  }

  #pause(ms: number): Promise<void> {
    return sleep(Math.max(0, ms), undefined, { signal: this.#options.signal }).catch(() => undefined);
  }

  #note(list: string[], text: string): void {
    list.push(`${this.#clock()} ${text}`);
    this.#print(text);
  }

  #print(text: string): void {
    process.stdout.write(`${this.#clock()} ${text}\n`);
  }

  #clock(atMs = Date.now()): string {
    return new Date(atMs - this.#beganMs).toISOString().slice(11, 19);
  }
}
