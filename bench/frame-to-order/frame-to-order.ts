import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesIn, cpuMs, familyOf, LAUNCHER, type NewAccount, sumOf, writtenBytes } from "../desk-processes.ts";
import { percentilesOf } from "../percentiles.ts";
import { type BenchRow, median } from "../row.ts";
import { Front, SIGNAL_QTY } from "./front.ts";

/** The rate of the recorded BTCUSDT perpetual. A round of 100 ms has 19 quotes, one depth frame and one order. */
const QUOTE_MS = 1_000 / 190;
const QUOTES_A_ROUND = 19;
/** Rounds without an order after which a client has failed. */
const PATIENCE = 600;

const EXCHANGE = `version: 1
name: empty
start: "00:00"
duration: 24h
sampling: 10m
network: { kind: constant, delay: 1us }
exchange: { spot: { venue: SPOT, balances: {} }, usdm: { venue: USDM, balances: { USDT: 10000000 } } }
venues:
  - name: SPOT
    instruments: [{ symbol: BTCUSDT, base: BTC, quote: USDT, referencePrice: 60000, tick: 0.1, lot: 0.001 }]
  - name: USDM
    instruments: [{ symbol: BTCUSDT, base: BTC, quote: USDT, referencePrice: 60000, tick: 0.1, lot: 0.001 }]
`;

const AGENT = `let last = Infinity;
export default ({ market }) => ({
  onStart: (agent) => agent.subscribe(market),
  onQuote(agent, { bidTicks }) {
    if (bidTicks > last) agent.submit(market, { side: "buy", qty: 0.002, price: 59900, timeInForce: "IOC" });
    last = bidTicks;
  },
});
`;

const MAKER = `export const books = { levels: 10 };
export default ({ market }) => ({
  onBook(agent) {
    agent.quote(market, { bids: agent.book(market).bid > 59970 ? [{ price: 59900, qty: 0.002 }] : [], asks: [] });
  },
});
`;

export type Subject = { readonly name: string } & ({ readonly way: string } | { readonly source: string });

export const SUBJECTS: readonly Subject[] = [
  { name: "bare client, fetch", way: "fetch" },
  { name: "bare client, node:http", way: "http" },
  { name: "bare client, node:http and fsync", way: "synced" },
  { name: "desk, agent.submit", source: AGENT },
  { name: "desk, agent.quote", source: MAKER },
];

interface Trial {
  readonly folder: string;
  readonly exchange: NewAccount;
  /** So many warm the client up, and as many more are measured. */
  readonly orders: number;
}

/**
 * From a Binance frame to its order on the wire, on loopback: `live FILE` as it is, beside bare Node clients. It needs
 * Linux, and a TMPDIR on a disk.
 */
export async function benchFrameToOrder(
  say: (text: string) => void,
  { subjects = SUBJECTS, orders = 300 }: { readonly subjects?: readonly Subject[]; readonly orders?: number } = {},
): Promise<BenchRow[]> {
  if (process.platform !== "linux") {
    say("left out: it reads /proc");
    return [];
  }
  const folder = mkdtempSync(join(tmpdir(), "frame-to-order-"));
  writeFileSync(join(folder, "exchange.yaml"), EXCHANGE);
  const server = spawn(
    process.execPath,
    [LAUNCHER, ..."exchange exchange.yaml --json --port 0 --limits 10".split(" ")],
    {
      cwd: folder,
      stdio: ["ignore", "pipe", "ignore"],
    },
  );
  const ended = once(server, "close");
  try {
    const [printed] = (await Promise.race([once(server.stdout, "data"), ended])) as unknown[];
    if (!Buffer.isBuffer(printed)) throw new Error("the local exchange has not started");
    const exchange = JSON.parse(printed.toString()) as NewAccount;
    const rows: BenchRow[] = [];
    for (const [place, subject] of subjects.entries())
      rows.push(...(await measure(subject, { folder: join(folder, String(place)), exchange, orders })));
    return rows;
  } finally {
    server.kill("SIGINT");
    await ended;
    rmSync(folder, { recursive: true });
  }
}

async function measure(subject: Subject, trial: Trial): Promise<BenchRow[]> {
  const { folder, exchange, orders } = trial;
  using front = new Front(exchange.url);
  const client = start(subject, trial, await front.listen());
  const ended = once(client, "close");
  let said = "";
  client.stderr?.on("data", (part: Buffer) => (said += part.toString()));
  const play = async (): Promise<number[]> => {
    for (let round = 0; front.reactionsMs.length < orders; round++) {
      if (client.exitCode !== null || round > orders + PATIENCE)
        throw new Error(`${subject.name} sends no orders: ${said}`);
      await playRound(front, subject);
    }
    return front.reactionsMs.splice(0);
  };
  try {
    await play();
    const processes = familyOf(Number(client.pid));
    const usage = (): number[] => [
      performance.now(),
      sumOf(processes, cpuMs),
      sumOf(processes, writtenBytes),
      "source" in subject ? bytesIn(join(folder, "desk/results")) : 0,
    ];
    const before = usage();
    const reactionsMs = await play();
    const [tookMs, busyMs, written, kept] = usage().map((value, place) => value - before[place]);
    const lines = readFileSync(join(folder, "stopwatch.csv"), "utf8").trim().split("\n").slice(-orders);
    const medianMs = (column: number): number => median(lines.map((line) => Number(line.split(",")[column]))) / 1_000;
    const row = (what: string, value: number, unit: string): BenchRow => ({
      bench: "frame to order",
      case: `${subject.name}: ${what}`,
      value,
      unit,
    });
    const percentiles = percentilesOf(Float64Array.from(reactionsMs, (ms) => ms * 1e6));
    return [
      { ...row("by the clock", median(reactionsMs), "ms"), percentiles },
      row("CPU time of all threads", medianMs(0), "ms"),
      row("CPU time of the main thread", medianMs(1), "ms"),
      row("steady load", (100 * busyMs) / tookMs, "% of a core"),
      ...("source" in subject
        ? [row("disk writes", written / tookMs, "kB/s"), row("growth of the results", kept / tookMs, "kB/s")]
        : []),
    ];
  } finally {
    client.kill("SIGINT");
    await ended;
  }
}

function start(subject: Subject, { folder, exchange }: Trial, address: string): ChildProcess {
  mkdirSync(folder);
  const [{ apiKey, secret }] = exchange.accounts;
  const env = {
    ...process.env,
    BINANCE_API_KEY: apiKey,
    BINANCE_API_SECRET: secret,
    NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} --import=${new URL("./stopwatch.ts", import.meta.url).href}`,
    STOPWATCH_FILE: join(folder, "stopwatch.csv"),
    STOPWATCH_SIGNAL: `"B":"${SIGNAL_QTY}"`,
  };
  const run = (...args: string[]): ChildProcess =>
    spawn(process.execPath, args, { cwd: folder, env, stdio: ["ignore", "ignore", "pipe"] });
  if ("way" in subject) return run(join(import.meta.dirname, "bare-client.ts"), address, subject.way);
  const name = subject.name.replace(/.*\./, "");
  writeFileSync(join(folder, `${name}.ts`), subject.source);
  const options = `--exchange binance-usdm --address ${address} --symbol BTCUSDT --cash 20000 --confirm=${name}`;
  return run(LAUNCHER, "live", `${name}.ts`, "--desk", "desk", "--no-dashboard", ...options.split(" "));
}

async function playRound(front: Front, subject: Subject): Promise<void> {
  const startMs = performance.now();
  for (let place = 0; place < QUOTES_A_ROUND; place++) {
    front.quote(({ 0: "raise", 8: "lower" } as const)[place] ?? "stir");
    if (place === 13 && "source" in subject) front.depth();
    await sleep(Math.max(1, startMs + (place + 1) * QUOTE_MS - performance.now()));
  }
}
