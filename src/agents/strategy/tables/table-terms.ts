import { UserError } from "../../../core/errors.ts";
import { FLAG } from "../../guard/argument-shapes.ts";
import { checkExitsAhead, fractionOf } from "../../guard/checked-exits.ts";
import { messageOf } from "../../guard/isolation.ts";
import { check, fields, numberThat, optional, valueThat } from "../../guard/shape.ts";
import type { Market } from "../../market.ts";
import type { TableTerms } from "./table-source.ts";

const PERCENT = optional(valueThat('a per cent as text, such as "25%"', (value) => typeof value === "string"));
const SIZE = fields<TableTerms["size"]>(
  {
    qty: optional(valueThat("a quantity above 0", (qty) => typeof qty !== "boolean" && Number(qty) > 0)),
    value: optional(numberThat("an amount of money above 0, such as 1000", (value) => value > 0)),
    equity: PERCENT,
    risk: PERCENT,
  },
  (size) =>
    Object.keys(size).length === 1
      ? undefined
      : `: expected exactly one of qty, value, equity and risk, found ${Object.keys(size).join(" and ") || "none"}`,
);
const TOLERANCE = numberThat("a share of equity from 0 to 1", (share) => share >= 0 && share <= 1);

/** Finds the mistakes that would otherwise show only at the first entry. @throws {UserError} in Python's spelling */
export function checkTerms({ size, exits, exitsOnlyInProfit, tolerance }: TableTerms, market: Market): void {
  try {
    check("size", SIZE, size);
    for (const name of ["equity", "risk"] as const)
      if (size[name] !== undefined && fractionOf(`size.${name}`, size[name]) === 0)
        throw new TypeError(`size.${name}: expected more than 0%, found ${JSON.stringify(size[name])}`);
    if (exits !== undefined) checkExitsAhead("exits", exits, market);
    check("exitsOnlyInProfit", FLAG, exitsOnlyInProfit);
    check("tolerance", TOLERANCE, tolerance);
  } catch (error) {
    throw new UserError(messageOf(error).replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (first) => `_${first.toLowerCase()}`));
  }
}
