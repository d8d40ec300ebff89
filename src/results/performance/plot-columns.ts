import type { PlotPoint } from "../../agents/strategy/strategy-port.ts";
import { notePlotted } from "../../loading/watchdog/job-size.ts";

const BLOCK_ROWS = 16_384;

/** Plotted values in the order in which they were given. As objects, millions of them would fill the heap. */
export interface PlotColumns {
  readonly lines: readonly PlotLine[];
  readonly blocks: readonly PlotBlock[];
}

export type PlotLine = Pick<PlotPoint, "agent" | "name">;

export interface PlotBlock {
  /** Each value's index in `lines`. */
  readonly line: Uint32Array<ArrayBuffer>;
  readonly timeMs: Float64Array<ArrayBuffer>;
  readonly value: Float64Array<ArrayBuffer>;
}

/** Collects `PlotColumns`. */
export class PlotRecorder {
  readonly #lines: PlotLine[] = [];
  /** By agent, then by name. */
  readonly #lineIndexes = new Map<string, Map<string, number>>();
  readonly #blocks: PlotBlock[] = [];
  #block: PlotBlock = emptyBlock(0);
  /** How many rows of the last block are filled. */
  #rows = 0;
  #lastLine = -1;

  add(agent: string, name: string, timeMs: number, value: number): void {
    if (this.#rows === this.#block.line.length) {
      notePlotted(this.#blocks.length * BLOCK_ROWS);
      this.#block = emptyBlock(BLOCK_ROWS);
      this.#blocks.push(this.#block);
      this.#rows = 0;
    }
    const row = this.#rows++;
    this.#block.line[row] = this.#lineOf(agent, name);
    this.#block.timeMs[row] = timeMs;
    this.#block.value[row] = value;
  }

  get columns(): PlotColumns {
    const { line, timeMs, value } = this.#block;
    const rows = this.#rows;
    const last = { line: line.slice(0, rows), timeMs: timeMs.slice(0, rows), value: value.slice(0, rows) };
    return { lines: [...this.#lines], blocks: rows === 0 ? [] : [...this.#blocks.slice(0, -1), last] };
  }

  /** A strategy mostly plots the same lines in the same order, so the one after the last is tried first. */
  #lineOf(agent: string, name: string): number {
    const next = this.#lastLine + 1 < this.#lines.length ? this.#lastLine + 1 : 0;
    const isNext = this.#lines.length > 0 && this.#lines[next].name === name && this.#lines[next].agent === agent;
    this.#lastLine = isNext ? next : (this.#lineIndexes.get(agent)?.get(name) ?? this.#addLine(agent, name));
    return this.#lastLine;
  }

  #addLine(agent: string, name: string): number {
    const index = this.#lines.push({ agent, name }) - 1;
    const byName = this.#lineIndexes.get(agent) ?? new Map<string, number>();
    this.#lineIndexes.set(agent, byName.set(name, index));
    return index;
  }
}

function emptyBlock(rows: number): PlotBlock {
  return { line: new Uint32Array(rows), timeMs: new Float64Array(rows), value: new Float64Array(rows) };
}

export function plotColumnsOf(points: readonly PlotPoint[]): PlotColumns {
  const recorder = new PlotRecorder();
  for (const { agent, name, timeMs, value } of points) recorder.add(agent, name, timeMs, value);
  return recorder.columns;
}

export function plotPointsOf({ lines, blocks }: PlotColumns): PlotPoint[] {
  return blocks.flatMap(({ line, timeMs, value }) =>
    Array.from(line, (index, row) => ({ ...lines[index], timeMs: timeMs[row], value: value[row] })),
  );
}

/** The memory behind the columns, which a thread can hand over without a copy. */
export function plotBuffersOf({ blocks }: PlotColumns): ArrayBuffer[] {
  return blocks.flatMap(({ line, timeMs, value }) => [line.buffer, timeMs.buffer, value.buffer]);
}
