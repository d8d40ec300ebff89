import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DAY_MS } from "../src/core/bar-interval.ts";
import type { NewAccount } from "./desk-processes.ts";
import {
  bytesIn,
  cpuMs,
  familyOf,
  LAUNCHER,
  privateBytes,
  sumOf,
  untilTrading,
  writtenBytes,
} from "./desk-processes.ts";
import type { BenchRow } from "./row.ts";
import { median } from "./row.ts";

const STRATEGY = `export const bars = { interval: "1m" };\nexport default () => ({ onBar(): void {} });\n`;
/** By then V8 has given back what the start needed. */
const SETTLE_MS = 60_000;
const MEASURED_MS = 120_000;
const SAMPLES = 12;
const MIB = 2 ** 20;

interface Subject {
  readonly exchange: string;
  /** What its account holds. Coins change the equity each second, as a position does, and the journal keeps that. */
  readonly holds: readonly string[];
  readonly target: string;
}

const SUBJECTS: readonly Subject[] = [
  { exchange: "binance", holds: ["USDT=1000"], target: "<= 200 MiB" },
  { exchange: "binance", holds: ["USDT=1000", "ETH=1"], target: "<= 200 MiB" },
  { exchange: "binance-ccxt", holds: ["USDT=1000"], target: "<= 350 MiB" },
];

/**
 * What `live FILE` takes with all its processes, while a strategy gets bars of one symbol and does nothing. The exchange is on
 * loopback. It needs Linux, a fresh `npm run build`, and a TMPDIR on a disk.
 */
export async function benchIdleDesk(say: (text: string) => void): Promise<BenchRow[]> {
  if (process.platform !== "linux") {
    say("left out: it reads /proc");
    return [];
  }
  const folder = mkdtempSync(join(tmpdir(), "idle-desk-"));
  const server = spawn(process.execPath, [LAUNCHER, "exchange", "--json", "--port", "0", "--limits", "10"], {
    cwd: folder,
    stdio: ["ignore", "pipe", "ignore"],
  });
  const ended = once(server, "close");
  try {
    await Promise.race([once(server.stdout, "data"), ended]);
    const rows = await Promise.all(SUBJECTS.map((subject, place) => measure(subject, `idle${place}`, folder)));
    return rows.flat();
  } finally {
    server.kill("SIGINT");
    await ended;
    rmSync(folder, { recursive: true });
  }
}

async function measure({ exchange, holds, target }: Subject, name: string, folder: string): Promise<BenchRow[]> {
  const addAccount = ["exchange", "--json", "--account", name, ...holds.flatMap((each) => ["--holds", each])];
  const added = execFileSync(process.execPath, [LAUNCHER, ...addAccount], { cwd: folder, encoding: "utf8" });
  const { url, accounts } = JSON.parse(added) as NewAccount;
  const [{ apiKey, secret }] = accounts.filter(({ account }) => account === name);
  const desk = join(folder, name);
  writeFileSync(`${desk}.ts`, STRATEGY);
  const options = `--exchange ${exchange} --address ${url} --symbol ETHUSDT --cash 500 --confirm=${name}`;
  const command = spawn(process.execPath, [LAUNCHER, "live", `${desk}.ts`, "--desk", desk, ...options.split(" ")], {
    cwd: folder,
    env: { ...process.env, BINANCE_API_KEY: apiKey, BINANCE_API_SECRET: secret },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const ended = once(command, "close");
  try {
    await untilTrading(command);
    await sleep(SETTLE_MS);
    const processes = familyOf(Number(command.pid));
    const before = {
      busyMs: processes.map(cpuMs),
      written: sumOf(processes, writtenBytes),
      kept: bytesIn(join(desk, "results")),
    };
    const memory: number[] = [];
    while (memory.length < SAMPLES) {
      await sleep(MEASURED_MS / SAMPLES);
      memory.push(sumOf(processes, privateBytes) / MIB);
    }
    const megabytesADay = (bytes: number): number => (bytes / 1e6) * (DAY_MS / MEASURED_MS);
    const written = megabytesADay(sumOf(processes, writtenBytes) - before.written);
    const kept = megabytesADay(bytesIn(join(desk, "results")) - before.kept);
    const each = processes.map((pid) => Math.round(privateBytes(pid) / MIB)).join(" + ");
    const loads = processes.map((pid, place) => (100 * (cpuMs(pid) - before.busyMs[place])) / MEASURED_MS);
    const bench = "idle desk";
    const subject = `${exchange}, ${holds.join(" ")}`;
    return [
      { bench, case: `${subject}: private memory (${each})`, value: median(memory), unit: "MiB", target },
      {
        bench,
        case: `${subject}: processor (${loads.map((load) => load.toFixed(1)).join(" + ")})`,
        value: sumOf(loads, Number),
        unit: "% of a core",
      },
      { bench, case: `${subject}: disk writes`, value: written, unit: "MB a day", target: "<= 300 MB" },
      { bench, case: `${subject}: growth of the results`, value: kept, unit: "MB a day" },
    ];
  } finally {
    command.kill("SIGINT");
    await ended;
  }
}
