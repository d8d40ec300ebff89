import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect } from "vitest";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_DAY, NS_PER_SECOND } from "../../core/units.ts";
import { DeskResults } from "../../live/results/desk-results.ts";
import { writeSessionReport } from "../../live/results/session-report.ts";
import { leadAtOnce } from "../../live/standby/await-lead.ts";
import { DeskJournalFile } from "../../live/standby/desk-journal-file.ts";
import { vacantDesk } from "../../world/desk/standalone-desk.ts";
import { UnattendedDesk } from "./unattended-desk.ts";

/** What a desk costs at an age. */
export type Upkeep = Readonly<
  Record<
    | "day"
    | "fills"
    | "heapBytes"
    | "stateEntries"
    | "journalBytes"
    | "curveBytes"
    | "startEntries"
    | "startMs"
    | "reportMs",
    number
  >
>;

export interface Aging {
  /** The desk trades for some seconds once in this time. In between its process is suspended. */
  readonly everyNs: Nanos;
  /** When to measure. */
  readonly days: readonly number[];
}

/** Runs one epoch of a live desk in accelerated time, with its journal and results on disk. Each round trip ends at a stop. */
export async function ageDesk({ everyNs, days }: Aging): Promise<Upkeep[]> {
  const folder = mkdtempSync(join(tmpdir(), "aging-"));
  const file = await openJournal(folder);
  try {
    await leadAtOnce(file);
    const journal = { open: () => file, lose: () => undefined, durable: 0, entries: { length: 0 } };
    const rig = new UnattendedDesk({ journal, fields: "allocation: { capital: 10000, every: 1m }" }).start();
    rig.desk.memory.listeners.add((_entry, number) => (journal.entries.length = number));
    const results = new DeskResults(rig.desk, {
      folder,
      market: "live-1798761600000-0",
      epoch: 1,
      isLeader: () => true,
      log: (text) => expect.fail(text),
    });
    const upkeeps: Upkeep[] = [];
    for (const day of days) {
      while (rig.nowNs < day * NS_PER_DAY) {
        roundTrip(rig);
        rig.act(() => rig.desk.acting.spend(everyNs));
        rig.nowNs += everyNs;
        await Promise.all([results.thinned, nextTurn()]);
      }
      upkeeps.push({ day, ...(await measure(rig, results, folder)) });
    }
    return upkeeps;
  } finally {
    await file.close();
    rmSync(folder, { recursive: true });
  }
}

function roundTrip(rig: UnattendedDesk): void {
  const algorithm = { kind: "twap", durationNs: NS_PER_SECOND, slices: 2 } as const;
  rig.move(300_000).run(3);
  // The exchange's and the test's own records would count as the desk's memory.
  for (const records of [rig.sent, rig.account.orders]) records.clear();
  for (const records of [rig.told, rig.account.fills]) records.length = 0;
  rig
    .submit({
      side: "buy",
      qtyLots: 100,
      orderType: "market",
      timeInForce: "IOC",
      algorithm,
      exits: { stopTicks: 299_000 },
    })
    .run(3);
  expect(rig.account.open.filter(({ stop }) => stop !== undefined)).not.toEqual([]);
  expect(rig.move(298_900).run(3).held()).toBe(0);
}

async function measure(
  { desk, scenario }: UnattendedDesk,
  results: DeskResults,
  folder: string,
): Promise<Omit<Upkeep, "day">> {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
  const heapBytes = process.memoryUsage().heapUsed;
  const journal = await openJournal(folder);
  const beganMs = performance.now();
  const { memory } = vacantDesk(scenario, { name: desk.name, journal });
  const entries = [...journal.earlier];
  for (const entry of entries) memory.follow(entry);
  const startedMs = performance.now();
  const summary = results.finish();
  await writeSessionReport(folder, summary);
  const reportMs = performance.now() - startedMs;
  await journal.close();
  expect(memory.isFaithful).toBe(true);
  const [journalBytes, curveBytes] = ["journal.db", "equity.ndjson"].map((name) => statSync(join(folder, name)).size);
  return {
    fills: summary.agents[0].fills,
    heapBytes,
    stateEntries: [...desk.memory.entries()].length,
    journalBytes,
    curveBytes,
    startEntries: entries.length,
    startMs: Math.round(startedMs - beganMs),
    reportMs: Math.round(reportMs),
  };
}

function openJournal(folder: string): Promise<DeskJournalFile> {
  const ignore = (): void => undefined;
  return DeskJournalFile.open({
    path: join(folder, "journal.db"),
    desk: "alpha",
    onDurable: ignore,
    onTrouble: ignore,
    onFenced: ignore,
  });
}
