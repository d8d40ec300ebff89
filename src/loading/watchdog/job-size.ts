// How large the backtest on this thread is. That tells a job too large for the memory from a strategy that hoards it.

const KIB = 2 ** 10;
const MIB = 2 ** 20;
/** What the program takes of a heap, whatever the job. */
export const PROGRAM_BYTES: number = 30 * MIB;
const Word = { symbols: 0, bars: 1, fills: 2, plotted: 3 } as const;

/** As far as it is known. All are 0 until the data has been read. */
export type JobSize = Readonly<Record<keyof typeof Word, number>>;

/** Other threads read it, since this one cannot say anything once its heap is full. */
export const JOB_COUNTS: Float64Array = new Float64Array(new SharedArrayBuffer(8 * Object.keys(Word).length));

export function beginJob(series: readonly { readonly count: number }[]): void {
  JOB_COUNTS.fill(0);
  JOB_COUNTS[Word.symbols] = series.length;
  JOB_COUNTS[Word.bars] = series.reduce((bars, { count }) => bars + count, 0);
}

/** Of the runs of one job, the largest counts. */
export function noteFills(count: number): void {
  if (count > JOB_COUNTS[Word.fills]) JOB_COUNTS[Word.fills] = count;
}

export function notePlotted(count: number): void {
  if (count > JOB_COUNTS[Word.plotted]) JOB_COUNTS[Word.plotted] = count;
}

export function jobSizeOf(counts: Float64Array): JobSize {
  return {
    symbols: counts[Word.symbols],
    bars: counts[Word.bars],
    fills: counts[Word.fills],
    plotted: counts[Word.plotted],
  };
}

/** An estimate of the engine's own objects. A fill takes about 400 bytes, and as much again in a rerun or the report. */
export function heapBytesOf({ symbols, fills }: JobSize): number {
  return PROGRAM_BYTES + 64 * KIB * symbols + 800 * fills;
}

/** An upper estimate of the engine's columns, which are outside of the heap. */
export function bufferBytesOf({ symbols, bars, plotted }: JobSize): number {
  return 128 * KIB * symbols + 100 * bars + 20 * plotted;
}

/** The memory that no agent answers for. 0 outside of backtests. */
export function jobBytesOf(size: JobSize): number {
  return size.symbols === 0 ? 0 : heapBytesOf(size) + bufferBytesOf(size);
}
