// Compares what test files took in a run with their rows in test/costs.tsv.
import type { Cost } from "./costs.ts";

/** The same file takes up to twice as long from run to run, and the first to import the engine pays for the others. */
const RATIO_MAX = 3;
const EXCESS_SECONDS_MAX = 15;
/** A row is renewed only if it is wrong by both of these, so that noise does not rewrite the table at each run. */
const RENEWED_RATIO_MIN = 1.3;
const RENEWED_SECONDS_MIN = 1;
/** Smaller rows are mostly rounding. */
const TELLING_SECONDS_MIN = 1;
/** With fewer files, their own growth would pass for a slow machine. */
const TELLING_FILES_MIN = 5;

export interface Measurement {
  readonly row: Cost;
  /** What the file took in this run. */
  readonly cpuSeconds: number;
}

/** @param text lines of a file and its CPU seconds, as the tests write them to `TEST_CPU_FILE` */
export function parseMeasurements(text: string, rowsOfPart: readonly Cost[]): Measurement[] {
  const seconds = new Map(text.split("\n").map((line) => line.split("\t") as [file: string, seconds: string]));
  return rowsOfPart
    .filter(({ file }) => seconds.has(file))
    .map((row) => ({ row, cpuSeconds: Number(seconds.get(row.file)) }));
}

/** How many times longer than their rows the files took, by the median. It says how slow this machine is today. */
export function slownessOf(measurements: readonly Measurement[]): number {
  const ratios = measurements
    .filter(({ row }) => row.cpuSeconds >= TELLING_SECONDS_MIN)
    .map(({ row, cpuSeconds }) => cpuSeconds / row.cpuSeconds)
    .toSorted((a, b) => a - b);
  return ratios.length < TELLING_FILES_MIN ? 1 : ratios[Math.floor(ratios.length / 2)];
}

/** The files that cost far more than their rows say, with their seconds on a machine as fast as the rows'. */
export function understatedRows(measurements: readonly Measurement[]): Measurement[] {
  return atRowsSpeed(measurements).filter(
    ({ row, cpuSeconds }) => cpuSeconds > RATIO_MAX * row.cpuSeconds + EXCESS_SECONDS_MAX,
  );
}

/** All rows, with new seconds for those that the run has shown to be wrong. */
export function renewedCosts(costs: readonly Cost[], measurements: readonly Measurement[]): Cost[] {
  const wrong = atRowsSpeed(measurements).filter(({ row, cpuSeconds }) => {
    const less = Math.min(cpuSeconds, row.cpuSeconds);
    const more = Math.max(cpuSeconds, row.cpuSeconds);
    return more > RENEWED_RATIO_MIN * less && more - less > RENEWED_SECONDS_MIN;
  });
  const seconds = new Map(wrong.map(({ row, cpuSeconds }) => [row, cpuSeconds]));
  return costs.map((row) => ({ ...row, cpuSeconds: seconds.get(row) ?? row.cpuSeconds }));
}

function atRowsSpeed(measurements: readonly Measurement[]): Measurement[] {
  const slowness = slownessOf(measurements);
  return measurements.map(({ row, cpuSeconds }) => ({ row, cpuSeconds: cpuSeconds / slowness }));
}
