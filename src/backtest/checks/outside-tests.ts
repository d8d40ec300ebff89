import * as z from "zod";

import { UserError } from "../../core/errors.ts";
import { mismatches } from "../../core/expectation.ts";

const outsideTest = z.strictObject({
  severity: z.enum(["critical", "warning", "not checked", "passed"]),
  sentence: z.string().max(2_000),
});

/** What the Python package has found in the variables of a notebook's class, where the engine cannot look. */
export type OutsideTest = z.output<typeof outsideTest>;

/** Reads the JSON of `--look-ahead-test`. @throws {UserError} */
export function parseOutsideTest(text: string): OutsideTest {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new UserError('--look-ahead-test: expected JSON such as {"severity":"passed","sentence":"…"}');
  }
  const { data } = outsideTest.safeParse(value);
  if (data === undefined) throw new UserError(mismatches(outsideTest, value, "--look-ahead-test"));
  return data;
}
