import { closeSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { WrittenTrades } from "../../results/report/results/write-results.ts";
import { addBlock, type BlockSpool, piecesOf } from "./block-spool.ts";
import { type ChartIndex, CHARTS_FILE } from "./chart-file.ts";
import { TableWriter } from "./table-writer.ts";
import { indexOfTrades } from "./trade-index.ts";

/** All of `charts.bin` that is known at a backtest's end, as plain data. */
export interface RecordedCharts {
  readonly index: Omit<ChartIndex, "trades" | "labels" | "tradesBytes">;
  readonly spool: BlockSpool;
}

export function writeCharts(folder: string, { index, spool }: RecordedCharts, written: WrittenTrades): void {
  const { trades, offsets } = written;
  const { entryMs, exitMs, profit, label, twins, labels } = indexOfTrades(trades);
  const table = new TableWriter(spool, [1, 1, 1, 1, 1, 1, 1]);
  for (let at = 0; at < trades.length; at++)
    table.add([
      offsets[at],
      offsets[at + 1] - offsets[at] - 2,
      entryMs[at],
      exitMs[at],
      profit[at],
      label[at],
      twins[at],
    ]);
  const whole: ChartIndex = {
    ...index,
    tables: [...index.tables, table.finish()],
    trades: index.tables.length,
    labels: addBlock(spool, Buffer.from(JSON.stringify(labels()))),
    tradesBytes: written.bytes,
  };
  const json = Buffer.from(JSON.stringify(whole));
  const fd = openSync(join(folder, CHARTS_FILE), "w");
  try {
    for (const piece of piecesOf(spool)) writeFileSync(fd, piece);
    writeFileSync(fd, json);
    writeFileSync(fd, Uint32Array.of(json.length, crc32(json)));
  } finally {
    closeSync(fd);
  }
}
