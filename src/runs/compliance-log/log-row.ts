import type { Listed } from "../../model/listing.ts";
import { COLUMNS } from "../events/columns.ts";

/**
 * One row of the log. It is used again for each: what a writer wants to keep, it copies.
 *
 * A `price` is in ticks, a `qty` in lots and `money` in units; `listed` gives their scales. They may also be
 * decimal text. All other values are as they are written.
 */
export class LogRow {
  readonly values: (number | string | undefined)[] = COLUMNS.map(() => undefined);
  /** The instrument that the row's amounts are of. */
  listed: Listed | undefined;

  clear(): void {
    this.values.fill(undefined);
    this.listed = undefined;
  }
}

/** Takes the rows of a log. */
export interface LogWriter {
  /** The row is valid during the call only. */
  write(row: LogRow): void;
  /** Everything was written and proven. */
  commit(): void;
  /** What was written is worth nothing: whatever can be removed is. */
  discard(): void;
}
