import { createReadStream, globSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { boundedLines, BytesMax } from "../../store/bounded-read.ts";
import { regularFile } from "./run-files.ts";

/** The rows of a run's equity.csv; for a sweep, those of its best variant. */
export async function equityOf(folder: string): Promise<Record<"timeMs" | "gain" | "drawdown", number>[]> {
  const file = globSync("{,best/,desks/*/}equity.csv", { cwd: folder })
    .sort((a, b) => a.length - b.length)
    .at(0);
  if (file === undefined) return [];
  const path = regularFile(join(folder, file));
  const rows: number[][] = [];
  for await (const line of boundedLines(createReadStream(path), BytesMax.note, file)) {
    const [time, equity, drawdown] = line.split(",");
    if (time === "time" || line === "") continue;
    rows.push([Date.parse(time), Number(equity), Number(drawdown)]);
    if (rows[rows.length - 1].some(Number.isNaN)) throw new UserError(`${file} is damaged in line ${rows.length + 1}`);
  }
  return rows.map(([timeMs, equity, drawdown]) => ({ timeMs, gain: equity / rows[0][1] - 1, drawdown }));
}
