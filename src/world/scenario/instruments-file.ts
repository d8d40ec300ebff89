import * as z from "zod";
import { UserError } from "../../core/errors.ts";
import { snapToWhole } from "../../core/nearly-whole.ts";
import { fractionOf, INSTRUMENT_KINDS } from "../../model/instrument-description.ts";
import type {
  InstrumentDescription,
  InstrumentDescriptions,
  MarginAmount,
  RateText,
} from "../../model/instrument-description.ts";
import { positiveDecimal, ticker } from "./fields.ts";
import { pathText, PROBLEMS_MAX } from "./finding.ts";
import { strictFields } from "./strict-fields.ts";
import { YamlSource } from "./yaml-source.ts";
import type { InstrumentSpec } from "../../model/instrument.ts";
import { type LiftedTables, liftTables } from "./dated-tables.ts";

/** What descriptions and listings add to a venue's instrument. */
export interface Described extends Pick<InstrumentSpec, "multiplier" | "moneyDecimals"> {
  readonly described?: InstrumentDescription;
  readonly isMargined?: boolean;
  /** As its exchange tells, in Unix milliseconds. */
  readonly expiresMs?: number | undefined;
}

/** Enough for 10,000 symbols of 120 dividends each. */
export const INSTRUMENTS_CHARS_MAX = 32_000_000;
/** Of those, how many the YAML library may get: as many as of a scenario. */
const YAML_CHARS_MAX = 4_000_000;

const DAY = "expected a day such as 2024-01-31";
const day = z.iso.date({ error: DAY });
const time = z.string().regex(/^(?:[01]\d|2[0-3]):[0-5]\d$/, "expected a time of day such as 17:00");
const AMOUNT = "expected an amount of 0 or more";
const amount = z.number({ error: AMOUNT }).min(0, AMOUNT);
const symbols = z.array(z.coerce.string());
const oneOf = (words: readonly string[]): z.ZodType => z.enum(words, { error: `expected ${words.join(", ")}` });

const rate = (least: number): z.ZodType =>
  z.custom<RateText>((text) => {
    const millionths = snapToWhole(fractionOf(text as RateText) * 1e6);
    return Number.isInteger(millionths) && millionths >= least * 1e4 && millionths <= 1e5;
  }, `expected a rate with its unit, such as 0.05% or 5bp, from ${least}% to 10% in steps of 0.0001%`);

// Below 1, a bare number is more likely meant as a fraction.
const margin = z.custom<MarginAmount>(
  (value) => (typeof value === "number" ? value >= 1 && value < Infinity : isShare(fractionOf(value as RateText))),
  "expected an amount for each contract, such as 12000, or a share of the value, such as 25%",
);

const period = z.string().refine((text) => {
  const ends = text.split("..");
  return (
    ends.length === 2 && ends.every((end) => end === "" || day.safeParse(end).success) && ends[0] <= (ends[1] || "9")
  );
}, "expected a period such as 2020-01-01..2021-06-30 or 2020-01-01..");

const description = fields({
  kind: oneOf(INSTRUMENT_KINDS),
  base: ticker,
  currency: z
    .string()
    .regex(/^(?:[A-Z][A-Z0-9]{1,9}|GBp|ZAc)$/, "expected a code in capitals, such as JPY, or GBp for pence"),
  calendar: oneOf(["always", "weekdays"]),
  timeZone: z.string(),
  dayEnds: time,
  opens: time,
  reopens: time,
  breakFrom: time,
  holidays: listOf(z.array(day)),
  tick: positiveDecimal,
  lot: positiveDecimal,
  minNotional: positiveDecimal,
  multiplier: positiveDecimal,
  band: positiveDecimal,
  margin: fields({ initial: margin, maintenance: margin }),
  fees: fields({
    rate: rate(0),
    makerRate: rate(-1),
    perShare: amount,
    perContract: amount,
    perOrder: amount,
    minimum: amount,
  }),
  firstDay: day,
  lastDay: day,
  lastTime: time,
  inUniverse: listOf(z.array(period)),
  formerly: listOf(symbols),
  prices: oneOf(["raw", "splitAdjusted", "adjusted"]),
  splits: z.record(day, z.number({ error: "expected new shares for one old one, such as 4 or 0.1" }).positive()),
  dividends: z.record(day, amount),
  realJumps: listOf(z.array(day)),
  badDays: listOf(z.array(day)),
  rollDays: z.int({ error: "expected 0 to 250 trading days" }).min(0).max(250),
  contracts: listOf(symbols),
  rollGaps: z.record(day, z.number()),
});

const schema = z.record(z.string(), description, {
  error: "expected symbols with their fields, such as ES: { multiplier: 50 }",
});

/** Reads a file of instruments. @throws {UserError} with every problem and its line */
export function parseInstruments(text: string, file: string): InstrumentDescriptions {
  const lifted = liftTables(text, false);
  if (lifted.rest.length > YAML_CHARS_MAX)
    throw new UserError(
      `${file}: expected at most ${YAML_CHARS_MAX} characters besides plain lists of days and amounts, found ${lifted.rest.length}: state what symbols share once, under "*"`,
    );
  try {
    return checkLifted(lifted, file);
  } catch {
    // The same problems, at the lines that they have in the file.
    return checkLifted(liftTables(text, true), file);
  }
}

function checkLifted({ rest, restore }: LiftedTables, file: string): InstrumentDescriptions {
  const source = new YamlSource(rest, file);
  return restore(checkInstruments(source.value, file, source)) as InstrumentDescriptions;
}

/** Reads an option such as `ES:margin.initial=12000`. Without a symbol it concerns all. @throws {UserError} */
export function parseInstrumentOption(text: string): InstrumentDescriptions {
  const [, symbol = "*", path, value] = /^(?:([^{[]+?):)?([a-z][\w.-]*)=(.+)$/s.exec(text) ?? [];
  if (path === undefined)
    throw new UserError(
      `--instrument: expected field=value or SYMBOL:field=value, such as ES:multiplier=50, found ${text}`,
    );
  const place = `--instrument ${text}`;
  const nested = [symbol, ...path.split(".")].reduceRight(
    (inner, key) => ({ [key]: inner }),
    new YamlSource(value, place).value,
  );
  return checkInstruments(nested, place);
}

/** @throws {UserError} */
export function checkInstruments(value: unknown, place: string, source?: YamlSource): InstrumentDescriptions {
  const result = schema.safeParse(value, { jitless: true, reportInput: true });
  if (result.success) return result.data as InstrumentDescriptions;
  const problems = result.error.issues.slice(0, PROBLEMS_MAX).map((issue) => {
    const isUnknown = issue.code === "unrecognized_keys";
    const path = isUnknown ? [...issue.path, issue.keys[0]] : issue.path;
    const found = isUnknown ? "" : `, found ${JSON.stringify(issue.input ?? null).slice(0, 60)}`;
    const message = (issue.code === "invalid_key" ? DAY : issue.message) + found;
    return { path: pathText(path), message, ...source?.place(path) };
  });
  throw new UserError(`${place} cannot be used`, { problems });
}

function fields(shape: Readonly<Record<string, z.ZodType>>): z.ZodType {
  return strictFields(shape).partial();
}

/** One item may stand for a list of one. */
function listOf(list: z.ZodType): z.ZodType {
  return z.preprocess((value) => [value].flat(), list);
}

function isShare(fraction: number): boolean {
  return fraction > 0 && fraction <= 1;
}
