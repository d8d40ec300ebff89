import { createReadStream, globSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { boundedLines, BytesMax } from "../../store/bounded-read.ts";
import { hasFile, readRunJson, regularFile } from "./run-files.ts";

interface EquityRow extends Record<"timeMs" | "gain" | "drawdown", number> {
  /** Left out where only returns were stored. */
  readonly equity?: number;
}

const FOLD = z.object({ fromMs: z.number(), toMs: z.number(), totalReturn: z.number() });
const SWEEP = z.object({ walkForward: z.object({ folds: z.array(FOLD) }).nullish() });

/** The rows of a run's equity.csv. A sweep has those of its best variant, and a walk-forward test those out of sample. */
export async function equityOf(folder: string): Promise<EquityRow[]> {
  if (hasFile(folder, "sweep.json") && !hasFile(folder, "equity.csv")) {
    const { walkForward } = readRunJson(folder, "sweep.json", SWEEP);
    if (walkForward) return rowsOfFolds(walkForward.folds);
  }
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
  return rows.map(([timeMs, equity, drawdown]) => ({ timeMs, equity, gain: equity / rows[0][1] - 1, drawdown }));
}

/** Up to 0.4.0, a walk-forward test stored only the return of each window. */
function rowsOfFolds(folds: readonly z.infer<typeof FOLD>[]): EquityRow[] {
  const rows = folds.slice(0, 1).map(({ fromMs }) => ({ timeMs: fromMs, gain: 0, drawdown: 0 }));
  let growth = 1;
  let peak = 1;
  for (const { toMs, totalReturn } of folds) {
    growth *= 1 + totalReturn;
    peak = Math.max(peak, growth);
    rows.push({ timeMs: toMs, gain: growth - 1, drawdown: growth / peak - 1 });
  }
  return rows;
}
