import * as z from "zod";
import { nearest } from "../../core/suggestion.ts";

/** A mapping whose error for an unknown field names the nearest known one. */
export function strictFields<Shape extends Record<string, z.ZodType>>(
  shape: Shape,
): z.ZodObject<Shape, z.core.$strict> {
  const names = Object.keys(shape);
  const error = (issue: z.core.$ZodRawIssue): string => {
    if (issue.code !== "unrecognized_keys") return `expected fields such as ${names[0]} and ${names[1]}`;
    const meant = nearest(issue.keys[0], names);
    return `unknown field; ${meant === undefined ? `expected ${names.join(", ")}` : `did you mean ${meant}?`}`;
  };
  return z.strictObject(shape, { error });
}
