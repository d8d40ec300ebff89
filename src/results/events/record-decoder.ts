import { bytesToHex } from "@noble/hashes/utils.js";
import { assert, unreachable } from "../../core/assert.ts";
import { formatOnGrid } from "../../core/decimal.ts";
import { exactJson } from "../../core/exact-json.ts";
import { KillScope } from "../../model/command.ts";
import { HASH_WORDS, SALT_WORDS } from "../../model/commitment.ts";
import type { Listed } from "../../model/listing.ts";
import { Depth, FeedMode, SnapshotWord } from "../../model/market-data.ts";
import {
  FlagBits,
  OrderType,
  SelfTradePrevention,
  TimeInForce,
  orderTypeOf,
  selfTradePreventionOf,
  sideOf,
  timeInForceOf,
} from "../../model/order-flags.ts";
import { PHASE_NAMES } from "../../model/phase.ts";
import { Reason, reasonName } from "../../model/reason.ts";
import type { RecordField } from "../../model/record-field.ts";
import { RECORD_FIELDS } from "../../model/record-fields.ts";
import { RecordKind, recordKindName, recordLength } from "../../model/record.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { readStructured } from "../../model/structured.ts";
import { columnPlace } from "./columns.ts";
import type { EventDraft } from "./run-event.ts";

/** A record, and what is needed to decode it. */
export interface RawRecord {
  readonly words: Int32Array;
  readonly doubles: Float64Array;
  readonly at: number;
  readonly listed: Listed | undefined;
  /** Owners by account; undefined for messages, which name no account. */
  readonly names: ReadonlyMap<number, string> | undefined;
}

/** Fields of a kind, each with the name of its column. */
type Plan = readonly (RecordField & { readonly column: string })[];

const nameOf = (codes: Readonly<Record<string, number>>): ReadonlyMap<number, string> =>
  new Map(Object.entries(codes).map(([name, code]) => [code, name]));

const ORDER_TYPES = nameOf(OrderType);
const TIMES_IN_FORCE = nameOf(TimeInForce);
const SELF_TRADE = nameOf(SelfTradePrevention);
const DEPTHS = nameOf(Depth);
const FEED_MODES = nameOf(FeedMode);
const LIQUIDITY = ["taker", "maker", "auction"];
const KILL_SCOPES = nameOf(KillScope);
const INSTRUCTIONS = ["postOnly", "slide", "reduceOnly", "hidden"] as const;

/** Columns that are filled from somewhere else than a word of their own name. */
const SPREAD: Readonly<Record<string, string>> = {
  owner: "account",
  counterOwner: "counterAccount",
  flags: "orderType",
};

const plans: ReadonlyMap<number, Plan> = new Map(
  Object.entries(RECORD_FIELDS).map(([kind, fields]) => [RecordKind[kind as keyof typeof RecordKind], planOf(fields)]),
);

function planOf(fields: readonly RecordField[]): Plan {
  return fields.map((field) => {
    const column = SPREAD[field.name] ?? field.name;
    assert(columnPlace(column) >= 0, () => `the compliance log has no column for ${field.name}`);
    return { ...field, column };
  });
}

/** Whether a kind of record has its instrument in word 1. */
export function hasInstrument(kind: number): boolean {
  return plans.get(kind)?.some(({ name }) => name === "instrument") ?? false;
}

/** Writes the fields of a record into an event. */
export function decodeRecord(event: EventDraft, record: RawRecord): void {
  const { words, at } = record;
  const kind = words[at];
  const plan = plans.get(kind);
  if (plan === undefined || (record.listed === undefined && plan.some(({ type }) => isAmount(type)))) {
    event["words"] = rawWords(words, at);
  }
  for (const field of plan ?? []) decodeField(event, field, record);
  if (event["fee"] !== undefined) event["feeAsset"] = record.listed?.instrument.quote;
}

function decodeField(event: EventDraft, field: Plan[number], { words, doubles, at, listed, names }: RawRecord): void {
  const { type, word, column, absent } = field;
  // The instrument's name has been written with what it is.
  if (column === "instrument") return;
  const value = isDouble(type) ? doubles[(at + word) >> 1] : words[at + word];
  if (value === absent) return;
  if (type === "fraction") {
    event[column] = String(value);
    return;
  }
  // A client may write anything into a command.
  if (!Number.isSafeInteger(value)) {
    event["words"] = rawWords(words, at);
    return;
  }
  switch (type) {
    case "count":
    case "orderId":
    case "number":
    case "timeNs":
      event[column] = value;
      break;
    case "price":
      if (value !== 0 && listed !== undefined) event[column] = value;
      break;
    case "qty":
    case "qtyTotal":
    case "money":
      if (listed !== undefined) event[column] = value;
      break;
    case "owner":
      if (names === undefined || value < 0) break;
      event[column] = value;
      event[column === "account" ? "agent" : "counterAgent"] = names.get(value);
      break;
    case "side":
      // At the end of a call there is none.
      event[column] = SIDE_NAMES[value as 0 | 1];
      break;
    case "flags":
      decodeFlags(event, value);
      break;
    case "reason":
      if (value !== Reason.none) event[column] = reasonName(value);
      break;
    case "recordKind":
      event[column] = recordKindName(value);
      break;
    case "depth":
      event[column] = DEPTHS.get(value) ?? `depth ${value}`;
      break;
    case "feedMode":
      event[column] = FEED_MODES.get(value) ?? `mode ${value}`;
      break;
    case "hash":
      event[column] = hexText(words, at + word, HASH_WORDS);
      break;
    case "salt":
      event[column] = hexText(words, at + word, SALT_WORDS);
      break;
    case "phase":
      event[column] = PHASE_NAMES[value] ?? `phase ${value}`;
      break;
    case "killScope":
      event[column] = KILL_SCOPES.get(value) ?? `scope ${value}`;
      break;
    case "liquidity":
      event[column] = LIQUIDITY[value];
      break;
    case "structured":
      event[column] = exactJson(readStructured(words, at));
      break;
    case "levels":
      event[column] = levelsText(listed, { words, doubles, at, field });
      break;
    case "words":
      event[column] = rawWords(words, at);
      break;
    default:
      unreachable(type, "type of a field");
  }
}

/** An order's choices. Whatever a flags word holds that is no choice, the venue refuses, and its number is shown. */
function decodeFlags(event: EventDraft, flags: number): void {
  event["side"] = SIDE_NAMES[sideOf(flags)];
  event["orderType"] = ORDER_TYPES.get(orderTypeOf(flags));
  const timeInForce = timeInForceOf(flags);
  event["timeInForce"] = TIMES_IN_FORCE.get(timeInForce) ?? `time in force ${timeInForce}`;
  const instructions = INSTRUCTIONS.filter((name) => (flags & FlagBits[name]) !== 0);
  if (instructions.length > 0) event["instructions"] = instructions.join(" ");
  const prevention = selfTradePreventionOf(flags);
  if (prevention !== SelfTradePrevention.none)
    event["selfTradePrevention"] = SELF_TRADE.get(prevention) ?? `prevention ${prevention}`;
}

/** Levels stand behind the record, four words each: bids, then asks. */
function levelsText(
  listed: Listed | undefined,
  { words, doubles, at, field }: Pick<RawRecord, "words" | "doubles" | "at"> & { readonly field: Plan[number] },
): string | undefined {
  if (listed === undefined) return undefined;
  const { tick, lot } = listed.instrument;
  const first = field.word === SnapshotWord.asks ? words[at + SnapshotWord.bids] : 0;
  const count = words[at + field.word];
  const levels = Array.from({ length: count }, (_, index) => {
    const from = at + 16 + 4 * (first + index);
    const price = formatOnGrid(words[from], tick);
    return [price, formatOnGrid(doubles[(from + 2) >> 1], lot), words[from + 1]];
  });
  return JSON.stringify(levels);
}

function rawWords(words: Int32Array, at: number): string {
  return JSON.stringify([...words.subarray(at, at + recordLength(words[at]))]);
}

/** Words as the bytes that they are in memory. */
function hexText(words: Int32Array, from: number, count: number): string {
  const bytes = new DataView(new ArrayBuffer(4 * count));
  for (let word = 0; word < count; word++) bytes.setInt32(4 * word, words[from + word], true);
  return bytesToHex(new Uint8Array(bytes.buffer));
}

function isDouble(type: RecordField["type"]): boolean {
  return type === "number" || type === "fraction" || type === "timeNs" || type === "qtyTotal" || type === "money";
}

function isAmount(type: RecordField["type"]): boolean {
  return type === "price" || type === "qty" || type === "qtyTotal" || type === "money";
}
