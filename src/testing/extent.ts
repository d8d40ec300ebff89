/**
 * How many cases a test tries: enough to catch regressions in the suite, and more in the soak. The test runner sets the
 * variable.
 */
export function extent<Value>({ suite, soak }: { readonly suite: Value; readonly soak: Value }): Value {
  return process.env["MODE"] === "soak" ? soak : suite;
}
