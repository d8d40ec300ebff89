import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LAUNCHER, type NewAccount } from "../desk-processes.ts";
import { Front, type Product } from "./front.ts";
import type { Subject } from "./subjects.ts";

/** The rate of the recorded BTCUSDT perpetual. */
const QUOTE_MS = 1_000 / 190;
const QUOTES_A_DEPTH_FRAME = 19;
/** Whoever waits for a turn gets a quiet market, and so stays connected and trusts its book. */
const QUIET_MS = 250;
const ANSWER_MS_MAX = 500;
const UNANSWERED_IN_A_ROW_MAX = 20;
const START_MS_MAX = 120_000;

const INSTRUMENTS = "[{ symbol: BTCUSDT, base: BTC, quote: USDT, referencePrice: 60000, tick: 0.1, lot: 0.001 }]";
const EXCHANGE = `version: 1
name: empty
start: "00:00"
duration: 24h
sampling: 10m
network: { kind: constant, delay: 1us }
exchange: { spot: { venue: SPOT, balances: { USDT: 1000000 } }, usdm: { venue: USDM, balances: { USDT: 1000000 } } }
venues: [{ name: SPOT, instruments: ${INSTRUMENTS} }, { name: USDM, instruments: ${INSTRUMENTS} }]
`;

/** Starts a local exchange, and each subject behind a front of its own. The stack ends them, and clears their folders. */
export async function openField(
  subjects: readonly Subject[],
  product: Product,
  stack: AsyncDisposableStack,
): Promise<Player[]> {
  const top = mkdtempSync(join(tmpdir(), "frame-to-order-"));
  stack.defer(() => rmSync(top, { recursive: true }));
  writeFileSync(join(top, "exchange.yaml"), EXCHANGE);
  const names = subjects.map((_, place) => `--account a${place}`).join(" ");
  const args = `exchange exchange.yaml --json --port 0 --limits 20 ${names}`.split(" ");
  const server = spawn(process.execPath, [LAUNCHER, ...args], { cwd: top, stdio: ["ignore", "pipe", "ignore"] });
  const ended = once(server, "close");
  stack.defer(async () => {
    server.kill("SIGINT");
    await ended;
  });
  const [printed] = (await Promise.race([once(server.stdout, "data"), ended])) as unknown[];
  if (!Buffer.isBuffer(printed)) throw new Error("the local exchange has not started");
  const { url, accounts } = JSON.parse(printed.toString()) as NewAccount;

  const players: Player[] = [];
  for (const [place, subject] of subjects.entries()) {
    const [{ apiKey, secret }] = accounts.filter(({ account }) => account === `a${place}`);
    const folder = join(top, String(place));
    mkdirSync(folder);
    const front = stack.use(new Front(url, product));
    const [program, ...rest] = subject.command({ folder, address: await front.listen(), product });
    const env = { ...process.env, BINANCE_API_KEY: apiKey, BINANCE_API_SECRET: secret };
    players.push(new Player(subject, front, folder, spawn(program, rest, { cwd: folder, env })));
  }
  stack.defer(async () => void (await Promise.all(players.map((player) => player.stop()))));
  return players;
}

/** A running subject, and the market that is played to it. */
export class Player {
  readonly subject: Subject;
  readonly front: Front;
  readonly folder: string;
  readonly process: ChildProcess;
  /** Its output. */
  said = "";
  readonly #ended: Promise<unknown>;
  readonly #quiet: NodeJS.Timeout;
  #quotes = 0;
  #playedMs = 0;
  #unanswered = 0;

  constructor(subject: Subject, front: Front, folder: string, child: ChildProcess) {
    this.subject = subject;
    this.front = front;
    this.folder = folder;
    this.process = child;
    this.#ended = once(child, "close");
    for (const stream of [child.stdout, child.stderr])
      stream?.on("data", (part: Buffer) => (this.said += String(part)));
    this.#quiet = setInterval(() => {
      if (performance.now() - this.#playedMs > QUIET_MS / 2) return subject.isDesk ? front.depth() : front.stir();
    }, QUIET_MS);
  }

  /** Signals until the first answer, which does not count. */
  async awaitStart(): Promise<void> {
    const { reactions } = this.front.stopwatch;
    for (const sinceMs = performance.now(); reactions.length === 0;) {
      if (this.process.exitCode !== null || performance.now() - sinceMs > START_MS_MAX) throw this.#failure();
      this.front.signal();
      await this.play(50);
    }
    reactions.length = 0;
  }

  /** Plays quotes, the last but two of which is a signal. The market goes on until that is answered, or overdue. */
  async ask(quotes: number): Promise<void> {
    const { stopwatch } = this.front;
    await this.play(quotes - 3);
    await sleep(QUOTE_MS);
    this.front.signal();
    await this.play(2);
    while (performance.now() - (stopwatch.openSinceMs ?? -Infinity) < ANSWER_MS_MAX) await this.play(1);
    this.#unanswered = stopwatch.openSinceMs === undefined ? 0 : this.#unanswered + 1;
    if (this.#unanswered > UNANSWERED_IN_A_ROW_MAX) throw this.#failure();
    stopwatch.giveUp(performance.now());
  }

  /** Plays quotes that ask for no answer, and a desk's depth frames among them. */
  async play(quotes: number): Promise<void> {
    const startMs = performance.now();
    for (let quote = 1; quote <= quotes; quote++) {
      await sleep(Math.max(1, startMs + quote * QUOTE_MS - performance.now()));
      this.#playedMs = performance.now();
      this.front.stir();
      if (this.subject.isDesk && ++this.#quotes % QUOTES_A_DEPTH_FRAME === 0) this.front.depth();
    }
  }

  async stop(): Promise<void> {
    this.process.kill("SIGINT");
    await this.#ended;
    clearInterval(this.#quiet);
  }

  #failure(): Error {
    return new Error(`${this.subject.name} does not answer: ${this.said.slice(-3_000)}`);
  }
}
