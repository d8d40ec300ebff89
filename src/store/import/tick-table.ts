import { isDecimalText } from "../../core/decimal.ts";
import type { Side } from "../../model/side.ts";
import { decimalField, ungrouped } from "./delimited-text.ts";
import { parseInstant } from "./instant-text.ts";
import { excerpt, type LineFault } from "./quarantine.ts";
import type { FrameClock } from "./recording-time.ts";
import type { TableLayout } from "./table-layout.ts";

/** What one row of a table says: a trade, or the quantity at a price level. */
export interface Tick extends FrameClock {
  readonly kind: "trade" | "level" | "snapshotLevel";
  readonly venue: string;
  /** Undefined where neither the row nor the file's name has it. */
  readonly symbol: string | undefined;
  readonly eventMicros: number;
  readonly isZoneAssumed: boolean;
  /** The level's side, or the trade's aggressor if it is known. */
  readonly side: Side | undefined;
  readonly price: string;
  readonly qty: string;
  /** The trade's id; empty without one. */
  readonly id: string;
}

/** A format with one tick a row. */
export interface TickTable {
  /** The dataset's `source.kind`. Tables of the same kind can be imported together. */
  readonly kind: string;
  readonly timeNote: string;
  readonly layout: TableLayout;
  /** Whether trade ids count up by one, so that a jump shows missing trades. */
  readonly hasConsecutiveIds: boolean;
  read(fields: readonly string[]): Tick | LineFault;
}

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ...["true", "t", "1", "yes", "wahr", "vrai"].map((word) => [word, true] as const),
  ...["false", "f", "0", "no", "falsch", "faux"].map((word) => [word, false] as const),
]);

export function parseBoolean(field: string): boolean | undefined {
  return BOOLEANS.get(field.toLowerCase());
}

export function badColumn(name: string, what: { expected: string; found: string }): LineFault {
  return { code: "bad-field", reason: `${name}: expected ${what.expected}, found ${excerpt(what.found)}` };
}

/** Completes a tick by reading the fields that every table has. */
export function readTick(
  row: Pick<Tick, "kind" | "venue" | "symbol" | "side" | "id" | "price" | "qty"> & { time: string; received?: string },
  layout: TableLayout,
): Tick | LineFault {
  const event = parseInstant(ungrouped(row.time, layout));
  const received = row.received === undefined ? event : parseInstant(ungrouped(row.received, layout));
  if ("code" in event) return event;
  if ("code" in received) return received;
  if (Math.min(event.seconds, received.seconds) <= 0) return { code: "bad-time", reason: "expected a time after 1970" };
  const price = decimalField(row.price, layout);
  const qty = decimalField(row.qty, layout);
  if (!isDecimalText(price) || !isDecimalText(qty)) {
    const reason = `expected a price and a quantity such as 1234.5, found ${excerpt(row.price)} and ${excerpt(row.qty)}`;
    return { code: "bad-number", reason };
  }
  const { kind, venue, symbol, side, id } = row;
  return {
    kind,
    venue,
    symbol,
    side,
    id,
    price,
    qty,
    receiveSeconds: received.seconds,
    receiveNanos: received.nanos,
    eventMicros: event.seconds * 1_000_000 + Math.floor(event.nanos / 1000),
    isZoneAssumed: event.isZoneAssumed === true,
  };
}
