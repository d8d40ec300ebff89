import { z } from "zod";
import type { TableName, TableSpec } from "../../venues/twin/model.ts";
import { CHOICES, FEATURE_NAMES, LEVELS_MAX, TABLE_NAMES, numbersOf } from "../../venues/twin/model.ts";
import { OUTCOMES_MAX } from "../../venues/twin/table.ts";
import { duration, name, positiveDecimal, positiveDuration, ticker } from "./fields.ts";

/** A hundred times a factor's logarithm is at most this, so that no product overflows. */
const FACTOR_MAX = 2_000;

const row = z.string({ error: "expected numbers with spaces between them, as text" }).max(10_000);

const table = z.strictObject({
  base: row.describe("Weight of each outcome, as 100 times its logarithm"),
  values: z
    .array(row)
    .min(1)
    .max(OUTCOMES_MAX - 1)
    .optional()
    .describe("For an amount: the values of each outcome but the first"),
  by: z
    .partialRecord(
      z.enum(FEATURE_NAMES),
      z.strictObject({
        edges: row.describe("Where each class of the feature but the first begins"),
        factors: z.array(row).max(100).describe("For each class, a factor of each outcome's weight"),
      }),
    )
    .describe("The features on which it depends"),
});

const model = z
  .strictObject({
    version: z.literal([1, 2]).describe("Version of the model; `calibrate` writes 2"),
    levels: z.int().min(1).max(LEVELS_MAX).describe("Price levels of each side whose events are modelled"),
    hasOrders: z.boolean().describe("Whether whole orders are canceled, or amounts of a level"),
    dayNs: z.int().min(1e9).describe("The daily pattern repeats after this time"),
    spreadTicks: z.number().min(1).max(1e8).describe("The mean spread, for the opening book and for stress"),
    takeLotsMax: z.int().min(1).describe("The largest order that takes liquidity"),
    moveNs: z.int().min(1e8).describe("The value moves once in this time"),
    dayScales: row
      .refine((text) => text.trim() !== "" && numbersOf(text).every((scale) => scale >= 0 && scale <= 100), {
        error: "expected numbers from 0 to 100",
      })
      .describe("Each day one of these multiplies the value's moves"),
    reachTicks: z
      .number()
      .min(0.5)
      .describe("Orders further than this on the wrong side of the value are taken at once"),
    impactTicksPerLot: z.number().min(0).describe("How far each lot that agents have bought lifts the value"),
    impactTicksPerRootLot: z
      .number()
      .min(0)
      .optional()
      .describe("In version 2: the lift is at most this times the root of those lots"),
    tradeLots: z.number().min(1).optional().describe("In version 2: the size of an average trade"),
    tables: z
      .record(z.enum(TABLE_NAMES), table)
      .superRefine((tables, context) => {
        for (const each of TABLE_NAMES)
          for (const [path, message] of tableProblems(each, tables[each]))
            context.addIssue({ code: "custom", path: [each, ...path], message });
      })
      // Strict validators refuse required keys that are not listed as properties.
      .meta({ required: undefined, minProperties: TABLE_NAMES.length })
      .describe("One for each part of an event"),
  })
  .superRefine((fitted, context) => {
    for (const field of ["impactTicksPerRootLot", "tradeLots"] as const) {
      if (fitted.version === 1 || fitted[field] !== undefined) continue;
      const message = "missing; a model of version 2 needs it, so run tradeswarm calibrate again";
      context.addIssue({ code: "custom", path: [field], message });
    }
  })
  .describe("What `tradeswarm calibrate` has fitted");

const at = duration.describe("When it begins");

const stress = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("crash"),
    at,
    over: positiveDuration.prefault("5m").describe("How long the fall takes"),
    percent: z.number().min(-100).max(90).default(10).describe("How far the value falls; negative for a rise"),
  }),
  z.strictObject({
    kind: z.literal("dry"),
    at,
    for: positiveDuration.prefault("30m").describe("How long it lasts"),
    depth: z.number().min(0.001).max(1).default(0.1).describe("Share of the usual lots; the spread widens by its root"),
  }),
]);

export const twin = z
  .strictObject({
    symbol: ticker.describe("Instrument whose book the twin drives"),
    venue: name.optional().describe("Venue of that book; the first one that lists the instrument if left out"),
    tick: positiveDecimal.describe("The tick in which the model counts; the instrument must have the same"),
    lot: positiveDecimal.describe("Likewise, the lot"),
    stress: z.array(stress).max(100).default([]).describe("Crashes and dry books"),
    model,
  })
  .describe("Order flow that imitates a real market and reacts to the agents");

export type TwinSpec = z.output<typeof twin>;

function* tableProblems(
  each: TableName,
  { base, values, by }: TableSpec,
): Generator<[(string | number)[], string], void, void> {
  const choices = (CHOICES as Partial<Record<TableName, number>>)[each];
  if ((choices === undefined) === (values === undefined))
    return yield [
      ["values"],
      values === undefined ? "missing; expected rows of values" : "expected none in this table",
    ];
  const outcomes = choices ?? 1 + (values?.length ?? 0);
  const weights = `expected ${outcomes} numbers from -${FACTOR_MAX} to ${FACTOR_MAX}`;
  const areWeights = (numbers: number[]): boolean =>
    numbers.length === outcomes && numbers.every((number) => Math.abs(number) <= FACTOR_MAX);
  if (!areWeights(numbersOf(base))) yield [["base"], weights];
  let least = each === "wait" || each === "move" ? 0 : 1;
  for (const [index, numbers] of (values ?? []).map(numbersOf).entries()) {
    const areWhole = each === "move" || numbers.every(Number.isSafeInteger);
    if (numbers.length === 0 || !areWhole || !isRising([least, ...numbers]))
      return yield [["values", index], `expected rising ${each === "move" ? "" : "whole "}numbers from ${least} on`];
    least = numbers[numbers.length - 1];
  }
  for (const [feature, { edges, factors }] of Object.entries(by)) {
    const classes = numbersOf(edges).length + 1;
    if (!isRising(numbersOf(edges))) yield [["by", feature, "edges"], "expected rising numbers"];
    else if (factors.length !== classes) yield [["by", feature, "factors"], `expected ${classes} rows`];
    for (const [index, text] of factors.entries())
      if (!areWeights(numbersOf(text))) yield [["by", feature, "factors", index], weights];
  }
}

function isRising(numbers: readonly number[]): boolean {
  return numbers.every((number, index) => Number.isFinite(number) && (index === 0 || number >= numbers[index - 1]));
}
