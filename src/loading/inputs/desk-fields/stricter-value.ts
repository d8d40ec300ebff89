// Which of two values of a guard holds, where a strategy's file and its swarm or scenario both state one.
import { UserError } from "../../../core/errors.ts";
import type { LimitTexts } from "../../../desk/model/limits.ts";
import { stricter } from "../swarm-limits.ts";

type LimitText = LimitTexts[string];

/** Two files set one field differently, and neither value is the stricter. */
export class Disagreement extends UserError {
  constructor(field: string, file: string) {
    super(`${file} sets ${field} otherwise than the rest of its desk: make them agree, or leave one out`);
  }
}

/** @param file the one that states `other` @throws {Disagreement} */
export function stricterLimit(name: string, one: LimitText, other: LimitText, file: string): LimitText {
  if (one === "none" || one === other) return other;
  if (other === "none") return one;
  if (name.endsWith("Max")) return stricter(name, one, other);
  if (typeof one === "boolean") return name !== "mayHold";
  throw new Disagreement(`limits.${name}`, file);
}

/** All criteria but the fill rate are maximums. */
export function stricterCriterion<Value>(name: string, one: Value, other: Value): Value {
  const isOtherStricter = name === "fillRate" ? Number(other) > Number(one) : Number(other) < Number(one);
  return isOtherStricter ? other : one;
}
