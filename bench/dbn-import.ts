/** Imports a DBN file of orders, repeated over some days: `node bench/dbn-import.ts FILE DAYS`. */
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { zstdCompressSync } from "node:zlib";
import { importRecording } from "../src/data/recordings/import-recording.ts";
import { fileSource, inspectInput } from "../src/store/import/input-file.ts";

const [path, days = "1"] = process.argv.slice(2);
const pieces: Buffer[] = [];
for await (const piece of fileSource(inspectInput(path)).pieces({})) pieces.push(piece);
const bytes = Buffer.concat(pieces);
const start = 8 + bytes.readUInt32LE(4);
const folder = mkdtempSync(join(tmpdir(), "dbn-bench-"));
const inputPath = join(folder, "days.dbn.zst");
try {
  // Its symbols hold for one day only, so the lists after the fixed part of the metadata are emptied.
  appendFileSync(inputPath, zstdCompressSync(bytes.subarray(0, start).fill(0, 108)));
  for (let day = 0; day < Number(days); day++) {
    appendFileSync(inputPath, zstdCompressSync(bytes.subarray(start)));
    for (let at = start; at < bytes.length; at += 4 * bytes[at])
      bytes.writeBigUInt64LE(bytes.readBigUInt64LE(at + 40) + 86_400_000_000_000n, at + 40);
  }
  const before = process.cpuUsage();
  const { counts } = await importRecording({ inputPath, outputPath: join(folder, "days.tsd") });
  const { user, system } = process.cpuUsage(before);
  const megabytes = Math.round(process.resourceUsage().maxRSS / 1024);
  process.stdout.write(
    `${counts["records"]} records, ${((user + system) / 1e6).toFixed(1)} CPU s, ${megabytes} MB at most\n`,
  );
} finally {
  rmSync(folder, { recursive: true });
}
