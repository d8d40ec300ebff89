import { addTradeToBar } from "../../core/extend-bar.ts";
import type { Kernel } from "../../kernel/kernel.ts";
import type { Update } from "./protocol.ts";
import { ROWS_MAX } from "./reduce.ts";
import type {
  BarRow,
  DashboardState,
  DecisionRow,
  FillRow,
  History,
  IntentRow,
  MarkRow,
  PointRow,
  Row,
} from "./state.ts";

export type Draft<T> = { -readonly [Name in keyof T]: T[Name] };

export interface RowSource<T> {
  rowOf(id: number): T;
}

/** A run's recent history. Each row remembers when it last changed, so no client needs a queue. */
export class HistoryTables {
  sequence = 0;
  readonly kernel: Pick<Kernel, "events" | "nowNs">;
  readonly bars: Table<BarRow>;
  readonly points: Table<PointRow> = new Table(this, ROWS_MAX.points);
  readonly fills: Table<FillRow> = new Table(this, ROWS_MAX.fills);
  readonly intents: Table<IntentRow> = new Table(this, ROWS_MAX.intents);
  readonly decisions: Table<DecisionRow> = new Table(this, ROWS_MAX.decisions);
  readonly marks: Table<MarkRow> = new Table(this, ROWS_MAX.marks);

  readonly #openBars: (Draft<BarRow> | undefined)[] = [];

  constructor(kernel: HistoryTables["kernel"], barsMax: number = ROWS_MAX.bars) {
    this.bars = new Table(this, barsMax);
    this.kernel = kernel;
  }

  addPrice(market: number, ticks: number, lots: number, barNs: number): void {
    const { nowNs } = this.kernel;
    const bar = this.#openBars[market];
    if (bar === undefined || nowNs >= bar.timeNs + barNs) {
      const fields = { market, open: ticks, high: ticks, low: ticks, close: ticks, lots };
      this.#openBars[market] = this.bars.add(fields, nowNs - (nowNs % barNs));
      return;
    }
    addTradeToBar(bar, ticks, lots);
    this.bars.touch(bar);
  }

  /** The changes since the sequence `after`, or a snapshot if there are none to give. */
  update({ run, status, now }: Pick<DashboardState, "run" | "status" | "now">, after: number | undefined): Update {
    const { sequence } = this;
    return after !== undefined && after <= sequence
      ? { kind: "changes", after, sequence, status, now, history: this.since(after) }
      : { kind: "snapshot", run, sequence, status, now, history: this.since(0) };
  }

  /** The rows are shared: serialize them before the run continues. */
  since(sequence: number): History {
    return {
      bars: this.bars.since(sequence),
      points: this.points.since(sequence),
      fills: this.fills.since(sequence),
      intents: this.intents.since(sequence),
      decisions: this.decisions.since(sequence),
      marks: this.marks.since(sequence),
    };
  }
}

/** A ring of the latest rows. */
class Table<T extends Row> {
  readonly #owner: HistoryTables;
  readonly #rows: (T | RowSource<T>)[] = [];
  readonly #changedAt: Float64Array;
  #count = 0;

  constructor(owner: HistoryTables, capacity: number) {
    this.#owner = owner;
    this.#changedAt = new Float64Array(capacity);
  }

  /** Takes ownership of `fields`, and overwrites those of `Row`. */
  add(fields: Omit<T, keyof Row> & Partial<Row>, timeNs: number = this.#owner.kernel.nowNs): Draft<T> {
    const row = fields as Draft<T>;
    row.id = this.#push(row);
    row.timeNs = timeNs;
    row.event = this.#owner.kernel.events;
    return row;
  }

  /** Adds a row that `source` builds when a client needs it. @returns its id */
  addFrom(source: RowSource<T>): number {
    return this.#push(source);
  }

  touch({ id }: Row): void {
    this.touchId(id);
  }

  /** Marks a row as changed. @returns false if it has left the ring */
  touchId(id: number): boolean {
    const capacity = this.#changedAt.length;
    if (id < this.#count - capacity) return false;
    this.#changedAt[id % capacity] = ++this.#owner.sequence;
    return true;
  }

  since(sequence: number): T[] {
    const capacity = this.#changedAt.length;
    const rows: T[] = [];
    for (let id = Math.max(0, this.#count - capacity); id < this.#count; id++) {
      if (this.#changedAt[id % capacity] <= sequence) continue;
      const entry = this.#rows[id % capacity];
      rows.push("rowOf" in entry ? entry.rowOf(id) : entry);
    }
    return rows;
  }

  #push(entry: T | RowSource<T>): number {
    const place = this.#count % this.#changedAt.length;
    this.#rows[place] = entry;
    this.#changedAt[place] = ++this.#owner.sequence;
    return this.#count++;
  }
}
