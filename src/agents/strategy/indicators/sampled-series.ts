import type { Bar } from "../../bar.ts";
import type { ColumnRequest, OpenColumn, OwnColumn } from "../own-column.ts";
import { type Declaration, DeclaredIndicator } from "./declared-indicator.ts";
import type { Reading, SeriesValues } from "./series-values.ts";
import { mismatch } from "../../guard/shape.ts";
import { plainValue } from "./series-view.ts";

/** What a function returns whose result comes from another process, before the strategy's next turn. */
export class LaterValue {
  value: unknown;
}

/** A series from a function, which is called once all bars of a close have come. */
export class SampledSeries extends DeclaredIndicator implements Reading {
  /** The series that the function has read so far. */
  readonly inputs = new Set<SeriesValues>();
  /** Whether a missing value of that series leaves this one without a value. */
  dependsOn: (input: SeriesValues) => boolean = () => true;
  closeMs = NaN;
  previousCloseMs = NaN;
  /** Whether it may follow from prices, and must be computed anew after a split. */
  readonly readsPrices: boolean;
  readonly #compute: (bar: Bar) => unknown;
  #result: unknown;
  #lacksInput = false;

  constructor(declaration: Declaration, compute: (bar: Bar) => unknown, readsPrices = true) {
    super(declaration, ["value"]);
    this.#compute = compute;
    this.readsPrices = readsPrices;
  }

  add(bar: Bar): void {
    this.begin(bar);
    this.finish(bar);
  }

  /** Calls the function. @throws whatever that throws */
  begin(bar: Bar): void {
    const compute = this.#compute;
    // A series that is computed anew starts again at its first bar.
    this.previousCloseMs = this.closeMs < bar.closeMs ? this.closeMs : bar.openMs;
    this.closeMs = bar.closeMs;
    this.#lacksInput = false;
    this.values.timeline.reading = this;
    this.#result = compute(bar);
  }

  /** Records its result. @throws {TypeError} if that is no number */
  finish(bar: Bar): void {
    const result = plainValue(this.#result instanceof LaterValue ? this.#result.value : this.#result) ?? NaN;
    this.values.timeline.reading = undefined;
    if (typeof result !== "number" && typeof result !== "boolean")
      throw new TypeError(`the series ${this.values.title}${mismatch("a number", result)}`);
    const hasValue = !this.#lacksInput && Number.isFinite(Number(result));
    if (hasValue || this.values.count > 0) this.record(bar, hasValue ? Number(result) : NaN);
  }

  onInput(input: SeriesValues, hasValue: boolean): void {
    if (input === this.values) return;
    this.inputs.add(input);
    // Otherwise `fast > slow` would count as false during their warm-up.
    if (!hasValue && this.dependsOn(input)) this.#lacksInput = true;
  }
}

/** A column of the user's own data. */
export class ColumnIndicator extends SampledSeries {
  readonly request: ColumnRequest;
  #column: OwnColumn | undefined;
  #sinceMs = NaN;

  constructor(declaration: Declaration, request: ColumnRequest) {
    super(declaration, ({ closeMs }) => this.#valueAt(closeMs), false);
    this.request = request;
    Object.defineProperty(this.view, "ageMs", { enumerable: true, get: () => this.#ageMs() });
  }

  /** A column reads no other series and gives only numbers, so it needs none of a function's care. */
  override add(bar: Bar): void {
    this.closeMs = bar.closeMs;
    const value = this.#valueAt(bar.closeMs) ?? NaN;
    if (Number.isFinite(value)) this.record(bar, value);
    else if (this.values.count > 0) this.record(bar, NaN);
  }

  /** @throws {TypeError} if the host does not have it */
  connect(open: OpenColumn | undefined): void {
    if (open === undefined)
      throw new TypeError(
        `${this.place}: this run has no column ${JSON.stringify(this.request.name)}; give its file with --extra-data`,
      );
    this.#column = open(this.request);
  }

  #valueAt(closeMs: number): number | undefined {
    const known = this.#column?.at(closeMs);
    this.#sinceMs = known?.sinceMs ?? NaN;
    return known?.value;
  }

  #ageMs(): number {
    const { closeMs, reading } = this.values.timeline;
    if (reading === undefined || reading.closeMs >= this.closeMs) return (reading?.closeMs ?? closeMs) - this.#sinceMs;
    return reading.closeMs - (this.#column?.at(reading.closeMs)?.sinceMs ?? NaN);
  }
}
