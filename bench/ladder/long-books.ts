import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DAY_MS } from "../../src/core/bar-interval.ts";
import type { RowKind } from "../../src/store/columnar/recording-chunk.ts";
import { readDataset, type Recording } from "../../src/store/columnar/recording-reader.ts";
import { RecordingWriter } from "../../src/store/columnar/recording-writer.ts";
import { type Cost, costOf } from "../backtest/command-cost.ts";
import { writeBook } from "../backtest/made-up-book.ts";
import { type BenchRow, median } from "../row.ts";

const AGENT = join(import.meta.dirname, "by-quotes.ts");
const TIMES = 10;
const TURNS = 3;
const bench = "long books";

/** What the whole command costs a quoting strategy on a recording, and on ten times its rows: in one file, and on ten days. */
export function benchLongBooks(data?: string): BenchRow[] {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bench-"));
  try {
    const short = data ?? join(folder, "short.tsd");
    if (data === undefined) writeBook(short, 360);
    const recording = readDataset(short);
    const long = writeRepeats(join(folder, "long.tsd"), recording, { times: TIMES, day: 0 });
    const days = Array.from({ length: TIMES }, (_, day) =>
      writeRepeats(join(folder, `${day}.tsd`), recording, { times: 1, day }),
    );
    const base = backtestCost([short], folder);
    const name = `${recording.rows.toLocaleString("en-US")} rows`;
    return [
      { bench, case: name, value: base.seconds, unit: "CPU s" },
      { bench, case: name, value: base.mib, unit: "MiB" },
      ...Object.entries({ "ten times, in one file": [long], "ten times, on ten days": days }).flatMap(
        ([title, paths]) => {
          const { seconds, mib } = backtestCost(paths, folder);
          return [
            { bench, case: title, value: seconds / base.seconds, unit: "x the CPU time", target: "<= 12" },
            { bench, case: title, value: mib / base.mib, unit: "x the memory", target: "<= 1.5" },
          ];
        },
      ),
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function backtestCost(paths: readonly string[], folder: string): Omit<Cost, "clockSeconds"> {
  const terms = ["--maker-fee", "-0.5bp", "--runs", join(folder, "runs"), "--json", "-q"];
  const costs = Array.from({ length: TURNS }, () =>
    costOf(["backtest", AGENT, ...paths.flatMap((path) => ["--data", path]), ...terms]),
  );
  return { seconds: median(costs.map(({ seconds }) => seconds)), mib: median(costs.map(({ mib }) => mib)) };
}

/** @returns the path */
export function writeRepeats(
  path: string,
  recording: Recording,
  { times, day }: Record<"times" | "day", number>,
): string {
  const { header, rows, eventTime, receiveTime, kind, side, price, qty, orderId, sequence, flags } = recording;
  const startUnixNs = String(BigInt(header.startUnixNs) + BigInt(day * DAY_MS) * 1_000_000n);
  const writer = new RecordingWriter(path, { ...header, startUnixNs });
  const lengthNs = 1e9 * Math.ceil((receiveTime[rows - 1] - receiveTime[0]) / 1e9);
  for (let time = 0; time < times; time++)
    for (let row = 0; row < rows; row++)
      writer.append({
        eventTime: eventTime[row] + time * lengthNs,
        receiveTime: receiveTime[row] + time * lengthNs,
        kind: kind[row] as RowKind,
        side: side[row],
        price: price[row],
        qty: qty[row],
        orderId: orderId[row],
        sequence: sequence[row],
        flags: flags[row],
      });
  writer.close({});
  return path;
}
