import * as z from "zod";

import { UserError } from "../../core/errors.ts";
import { mismatches } from "../../core/expectation.ts";

const outsideTest = z.strictObject({
  severity: z.enum(["critical", "warning", "not checked", "passed"]),
  sentence: z.string().max(2_000),
  /** The columns whose making it has tested. */
  columns: z.array(z.string()).default([]),
  /** Whether it has looked at the variables that a notebook's class brings along. */
  coversVariables: z.boolean().default(false),
});

/** A test for look-ahead that the caller has made where the engine cannot look, as the Python package does. */
export type OutsideTest = z.output<typeof outsideTest>;

/** Reads the JSON of `--look-ahead-test`. @throws {UserError} */
export function parseOutsideTest(text: string): OutsideTest {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new UserError(
      '--look-ahead-test: expected JSON such as {"severity":"passed","sentence":"…","columns":["rsi"]}',
    );
  }
  const { data } = outsideTest.safeParse(value);
  if (data === undefined) throw new UserError(mismatches(outsideTest, value, "--look-ahead-test"));
  return data;
}
